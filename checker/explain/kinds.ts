/** The table of all anomaly kinds, each with its title, meaning and sentence. */

import { ISOLATION_KINDS } from './isolation-kinds.ts';
import { type Facts, type Kind, kind } from './kind.ts';
import { LOG_KINDS } from './log-kinds.ts';
import { OBJECT_KINDS } from './object-kinds.ts';
import { REGISTER_KINDS } from './register-kinds.ts';
import { SESSION_KINDS } from './session-kinds.ts';
import { INVARIANTS, SYSTEM_KINDS } from './system-kinds.ts';
import { TRANSACTION_KINDS } from './transaction-kinds.ts';

export const KINDS = {
  ...REGISTER_KINDS,
  ...SESSION_KINDS,
  ...OBJECT_KINDS,
  ...LOG_KINDS,
  ...TRANSACTION_KINDS,
  ...ISOLATION_KINDS,
  ...SYSTEM_KINDS,
  judged: kind({
    title: 'Broken promise',
    meaning: 'The model or workload has its own correctness check, and this history fails it.',
    roles: ['read'],
    sentence: ({ read }, { summary }) => `${summary}: ${read.call}`,
  }),
  /**
   * The fallback when no other kind fits. The report writes its sentence, because only the report has the times and
   * keys.
   */
  'no-order': kind({
    title: 'No possible order',
    meaning:
      'All answers must fit one order in which the operations took effect, each between its call and its answer. For these operations there is none.',
    roles: [],
    sentence: () => 'no order of these operations explains what they returned',
  }),
};

export type KindName = keyof typeof KINDS;
export type RolesOf<Name extends KindName> = (typeof KINDS)[Name]['roles'][number];

/** Maps kinds from version 0.1.0 to their replacements. Stored anomalies still use the old names. */
const FORMER: { readonly [name: string]: KindName } = {
  'lifo-violation': 'fifo-violation',
  'priority-violation': 'fifo-violation',
  'gone-then-seen': 'no-order',
  'listed-twice': 'no-order',
  'added-twice': 'no-order',
  'stale-count': 'lost-increment',
  'count-too-low': 'lost-increment',
  'failed-add-counted': 'count-too-high',
  'impossible-count': 'no-order',
  'same-count-twice': 'no-order',
  'too-many-holders': 'two-holders',
  'non-repeatable-read': 'internal-inconsistency',
};

/** Every name that a stored anomaly can have. */
export const STORED_NAMES: readonly string[] = [...Object.keys(KINDS), ...Object.keys(FORMER)];

/** The current name of a stored kind. Unknown names fall back to "no-order". */
export function currentKind(name: string): KindName {
  if (Object.hasOwn(KINDS, name)) return name as KindName;
  return Object.hasOwn(FORMER, name) ? (FORMER[name] as KindName) : 'no-order';
}

/** Looks up an anomaly's kind. For a broken invariant, uses that invariant's title and meaning. */
export function kindOf({ shape, facts }: { readonly shape: string; readonly facts: Facts }): Kind {
  const entry: Kind = KINDS[currentKind(shape)] as Kind;
  const { invariant } = facts;
  const known =
    typeof invariant === 'string' && Object.hasOwn(INVARIANTS, invariant) ? INVARIANTS[invariant] : undefined;
  return shape === 'invariant' && known !== undefined ? { ...entry, ...known } : entry;
}

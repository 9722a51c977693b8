/** The table of all anomaly kinds, each with its title, meaning and sentence. */

import type { AnomalyFacts } from '../../history/schemas/anomaly-facts.ts';
import { ISOLATION_KINDS } from './kinds/isolation.ts';
import { type AnomalyKind, defineKind } from './kinds/kind.ts';
import { LOG_KINDS } from './kinds/logs.ts';
import { OBJECT_KINDS } from './kinds/objects.ts';
import { RANGE_KINDS } from './kinds/ranges.ts';
import { REGISTER_KINDS, REPLACED_TWICE } from './kinds/registers.ts';
import { SESSION_KINDS } from './kinds/sessions.ts';
import { INVARIANTS, SYSTEM_KINDS } from './kinds/system.ts';
import { TRANSACTION_KINDS } from './kinds/transactions.ts';
import { WATCH_KINDS } from './kinds/watches.ts';

export const ANOMALY_KINDS = {
  ...REGISTER_KINDS,
  ...SESSION_KINDS,
  ...OBJECT_KINDS,
  ...LOG_KINDS,
  ...WATCH_KINDS,
  ...RANGE_KINDS,
  ...TRANSACTION_KINDS,
  ...ISOLATION_KINDS,
  ...SYSTEM_KINDS,
  /** A finding of a model's or a user's own check that names no other kind. */
  judged: defineKind({
    title: 'Broken promise',
    meaning: 'The model or workload has its own correctness check, and this history fails it.',
    roles: ['read'],
    sentence: ({ read }, { summary }) => `${summary}: ${read.call}`,
  }),
  /**
   * The fallback when no other kind fits. The report writes its sentence, because only the report has the times and
   * keys.
   */
  'no-order': defineKind({
    title: 'No possible order',
    meaning:
      'All answers must fit one order in which the operations took effect, each between its call and its answer. For these operations there is none.',
    roles: [],
    sentence: () => 'no order of these operations explains what they returned',
  }),
};

export type AnomalyKindName = keyof typeof ANOMALY_KINDS;
export type RolesOf<Name extends AnomalyKindName> = (typeof ANOMALY_KINDS)[Name]['roles'][number];

/** Maps kinds from version 0.1.0 to their replacements. Stored anomalies still use the old names. */
const FORMER_NAMES: { readonly [name: string]: AnomalyKindName } = {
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
export const STORED_KIND_NAMES: readonly string[] = [...Object.keys(ANOMALY_KINDS), ...Object.keys(FORMER_NAMES)];

/** The current name of a stored kind. Unknown names fall back to "no-order". */
export function toCurrentKindName(name: string): AnomalyKindName {
  if (Object.hasOwn(ANOMALY_KINDS, name)) return name as AnomalyKindName;
  return Object.hasOwn(FORMER_NAMES, name) ? (FORMER_NAMES[name] as AnomalyKindName) : 'no-order';
}

/**
 * Looks up an anomaly's kind, whose name is stored as `shape`. For a violated invariant, uses that invariant's title
 * and meaning.
 */
export function kindOf({ shape, facts }: { readonly shape: string; readonly facts: AnomalyFacts }): AnomalyKind {
  const entry: AnomalyKind = ANOMALY_KINDS[toCurrentKindName(shape)] as AnomalyKind;
  if (shape === 'double-cas' && facts.hasSwap === true) return { ...entry, ...REPLACED_TWICE };
  const { invariant } = facts;
  const known = invariant !== undefined && Object.hasOwn(INVARIANTS, invariant) ? INVARIANTS[invariant] : undefined;
  return shape === 'invariant' && known !== undefined ? { ...entry, ...known } : entry;
}

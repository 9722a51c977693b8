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

export const KIND_NAMES = Object.keys(ANOMALY_KINDS) as AnomalyKindName[];

/**
 * Looks up an anomaly's kind, whose name is stored as `shape`. For a violated invariant, uses that invariant's title
 * and meaning.
 */
export function kindOf({ shape, facts }: { readonly shape: string; readonly facts: AnomalyFacts }): AnomalyKind {
  const entry: AnomalyKind = (
    Object.hasOwn(ANOMALY_KINDS, shape) ? ANOMALY_KINDS[shape as AnomalyKindName] : ANOMALY_KINDS['no-order']
  ) as AnomalyKind;
  if (shape === 'double-cas' && facts.hasSwap === true) return { ...entry, ...REPLACED_TWICE };
  const { invariant } = facts;
  const known = invariant !== undefined && Object.hasOwn(INVARIANTS, invariant) ? INVARIANTS[invariant] : undefined;
  return shape === 'invariant' && known !== undefined ? { ...entry, ...known } : entry;
}

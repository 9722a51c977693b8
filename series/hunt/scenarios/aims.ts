/**
 * What a scenario is for, where its trials can pass without it. For example, a crash that waits in vain for its site
 * strikes anyway. A hunt with `--scenario` is vacuous until its scenario has met each aim.
 */

import { type CrashCounts, countCrashes } from '../../../nemesis/crash-sites/counts.ts';
import type { FaultPredicate } from '../../../nemesis/lookup.ts';
import type { WorldKind } from '../../../trial/spec/world-kind.ts';

/** The part of a hunt's tally that shows whether an aim was met. */
interface Evidence {
  readonly crashCounts: CrashCounts | undefined;
  readonly ageing: { readonly crashed: number } | undefined;
  readonly pairs: ReadonlyMap<string, number>;
  readonly tested: ReadonlyMap<string, number>;
  readonly triedShapes: ReadonlySet<string>;
}

export interface Aim {
  /** Completes "the scenario did not". */
  readonly what: string;
  /** Default: in every kind of world. */
  readonly onlyIn?: WorldKind;
  /** Default: under each of the scenario's names. */
  readonly onlyAs?: string;
  isMet(evidence: Evidence): boolean;
}

export const CRASH_AT_SITE: Aim = {
  what: 'crash a node at a crash site',
  onlyIn: 'servers',
  isMet: ({ crashCounts = {} }) => Object.values(crashCounts).some((counts) => countCrashes(counts) > 0),
};

export const CRASH_WHEN_AGED: Aim = {
  what: 'crash an aged store at a change of its files',
  isMet: ({ ageing }) => (ageing?.crashed ?? 0) > 0,
};

export const PAIR_OF_FAULTS: Aim = { what: 'inject a pair of faults', isMet: ({ pairs }) => pairs.size > 0 };

export const aimAtFault = (what: string, does: FaultPredicate): Aim => ({
  what,
  isMet: ({ tested }) => tested.keys().some((name) => does(name)),
});

/** Any one of the shapes will do. */
export const aimAtShape = (...shapes: readonly string[]): Aim => ({
  what: `write ${shapes.join(' or ')}`,
  isMet: ({ triedShapes }) => shapes.some((name) => triedShapes.has(name)),
});

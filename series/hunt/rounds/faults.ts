/** Sorts a hunt's faults by the part that they can play in a round, and deals the rarer ones out to its trials. */

import type { Fault } from '../../../nemesis/fault.ts';
import {
  blocksLinks,
  changesMembers,
  compactsLogs,
  crashesAbruptly,
  crashesOnly,
  delaysMessages,
  freezesNodes,
  handsOver,
  resizesCluster,
} from '../../../nemesis/lookup.ts';
import { chance, draws } from '../../../runtime/draw.ts';

export interface RoundFaults {
  readonly crash: readonly Fault[];
  readonly isolation: readonly Fault[];
  readonly freeze: readonly Fault[];
  readonly stall: readonly Fault[];
  readonly delay: readonly Fault[];
  readonly compact: readonly Fault[];
  // The operator's faults.
  readonly handover: readonly Fault[];
  readonly resize: readonly Fault[];
  readonly diskError: readonly Fault[];
  /** These can only happen meanwhile, such as a shifted clock, the loss of a member or the system's own faults. */
  readonly extra: readonly Fault[];
}

export const OPERATOR_PARTS = ['handover', 'resize', 'diskError'] as const;

function sortRoundFaults(faults: readonly Fault[]): RoundFaults {
  const onNodes = faults.filter(({ uses }) => uses !== 'client-proxy');
  const parts = {
    crash: onNodes.filter(crashesAbruptly),
    isolation: onNodes.filter(blocksLinks),
    freeze: onNodes.filter(freezesNodes),
    delay: onNodes.filter(delaysMessages),
    compact: onNodes.filter(compactsLogs),
    handover: onNodes.filter(handsOver),
    resize: onNodes.filter(resizesCluster),
    diskError: onNodes.filter(({ errorParams }) => errorParams !== undefined),
  };
  const placed = Object.values(parts).flat();
  return {
    ...parts,
    stall: faults.filter(({ stallParams }) => stallParams !== undefined),
    extra: faults.filter((fault) => !placed.includes(fault)),
  };
}

/** So many successive trials with rounds have every fault. */
const TURNS = 4;
const NAMED_EXTRAS_PER_TRIAL = 2;

export interface Deal {
  readonly seed: number;
  /** Counts the hunt's trials with rounds. */
  readonly turn: number;
  readonly isBrief: boolean;
  /** The user has named the faults, so each must take effect soon. */
  readonly areNamed: boolean;
}

/**
 * The faults of one trial. A fault that never takes effect makes its trials vacuous, so none is in all of them unless
 * the user has named it. Half of the trials go without power cuts, which lose what a kill would have left half done.
 */
export function dealRoundFaults(possible: readonly Fault[], { seed, turn, isBrief, areNamed }: Deal): RoundFaults {
  const faults = sortRoundFaults(possible);
  const kills = faults.crash.filter(crashesOnly);
  const parts = OPERATOR_PARTS.filter((part) => faults[part].length > 0);
  const isLeftOut = (index: number): boolean =>
    isBrief ? index !== turn % parts.length : !areNamed && index + 1 === turn % TURNS;
  const leftOut = parts.filter((_, index) => isLeftOut(index));
  return {
    ...faults,
    ...(kills.length > 0 && chance(draws(seed, 'hunt.rounds.faults')(0), 500_000) && { crash: kills }),
    ...Object.fromEntries(leftOut.map((part) => [part, []])),
    extra: dealExtras(faults.extra, turn, areNamed),
  };
}

function dealExtras(extras: readonly Fault[], turn: number, areNamed: boolean): Fault[] {
  const turns = areNamed ? Math.ceil(extras.length / NAMED_EXTRAS_PER_TRIAL) : TURNS;
  // Counting from the end leaves the losses of a member, which need a further node, to a hunt's later trials.
  const ordered = [...extras.filter(changesMembers), ...extras.filter((fault) => !changesMembers(fault))];
  const dealt = ordered.filter((_, index) => turns - 1 - (index % turns) === turn % turns);
  // One loss of a member excludes the next.
  const losses = dealt.filter(changesMembers);
  return dealt.filter((fault) => !losses.includes(fault) || fault === losses[turn % losses.length]);
}

/** How the first node of a round leaves. */
export type Departure = 'crash' | 'crash in maintenance' | 'isolation' | 'freeze' | 'stall' | 'delay' | 'diskError';

/** How often each way comes. A node that keeps running may go on granting or revoking leases by its own clock. */
const SHARES: Record<Departure, { readonly usual: number; readonly withLeases: number }> = {
  crash: { usual: 2, withLeases: 1 },
  'crash in maintenance': { usual: 2, withLeases: 0 },
  isolation: { usual: 3, withLeases: 2 },
  freeze: { usual: 3, withLeases: 2 },
  stall: { usual: 1, withLeases: 3 },
  delay: { usual: 1, withLeases: 1 },
  // It has rounds of its own.
  diskError: { usual: 0, withLeases: 0 },
};

/** The ways that these faults allow, each as often as its share. */
export function listDepartures(faults: RoundFaults, hasLeases: boolean): Departure[] {
  const isAllowed = (way: Departure): boolean =>
    way === 'crash in maintenance' ? faults.crash.length > 0 && faults.compact.length > 0 : faults[way].length > 0;
  return (Object.keys(SHARES) as Departure[])
    .filter(isAllowed)
    .flatMap((way) => new Array<Departure>(SHARES[way][hasLeases ? 'withLeases' : 'usual']).fill(way));
}

/** Sorts a hunt's faults by the part that they can play in a round. */

import type { Fault } from '../../../nemesis/fault.ts';
import {
  blocksLinks,
  compactsLogs,
  crashesAbruptly,
  delaysMessages,
  freezesNodes,
  strikesRepeatedly,
} from '../../../nemesis/lookup.ts';

export interface RoundFaults {
  readonly crash: readonly Fault[];
  readonly isolation: readonly Fault[];
  readonly freeze: readonly Fault[];
  readonly stall: readonly Fault[];
  readonly delay: readonly Fault[];
  readonly compact: readonly Fault[];
  /** These can only happen meanwhile, such as a change of members, a disk error or the system's own faults. */
  readonly extra: readonly Fault[];
}

export function sortRoundFaults(faults: readonly Fault[]): RoundFaults {
  const onNodes = faults.filter(({ uses }) => uses !== 'client-proxy');
  const parts = {
    crash: onNodes.filter(crashesAbruptly),
    isolation: onNodes.filter(blocksLinks),
    freeze: onNodes.filter(freezesNodes),
    delay: onNodes.filter(delaysMessages),
    compact: onNodes.filter(compactsLogs),
  };
  const placed = Object.values(parts).flat();
  return {
    ...parts,
    stall: faults.filter(({ stallParams }) => stallParams !== undefined),
    // A chase is a series of faults itself.
    extra: faults.filter((fault) => !placed.includes(fault) && !strikesRepeatedly(fault)),
  };
}

/** How the first node of a round leaves. */
export type Departure = 'crash' | 'crash in maintenance' | 'isolation' | 'freeze' | 'stall' | 'delay';

/** How often each way comes. A node that keeps running may go on granting or revoking leases by its own clock. */
const SHARES: Record<Departure, { readonly usual: number; readonly withLeases: number }> = {
  crash: { usual: 2, withLeases: 1 },
  'crash in maintenance': { usual: 2, withLeases: 0 },
  isolation: { usual: 3, withLeases: 2 },
  freeze: { usual: 3, withLeases: 2 },
  stall: { usual: 1, withLeases: 3 },
  delay: { usual: 1, withLeases: 1 },
};

/** The ways that these faults allow, each as often as its share. */
export function listDepartures(faults: RoundFaults, hasLeases: boolean): Departure[] {
  const isAllowed = (way: Departure): boolean =>
    way === 'crash in maintenance' ? faults.crash.length > 0 && faults.compact.length > 0 : faults[way].length > 0;
  return (Object.keys(SHARES) as Departure[])
    .filter(isAllowed)
    .flatMap((way) => new Array<Departure>(SHARES[way][hasLeases ? 'withLeases' : 'usual']).fill(way));
}

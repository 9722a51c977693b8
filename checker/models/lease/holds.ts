/**
 * The times at which an owner certainly held a lease. The store may have started the hold time as soon as the acquire
 * was called, and may have freed the key as soon as the release was called. So slow answers only shorten a hold.
 */

import { groupBy } from '../../../history/lists.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import type { ClockFault } from '../../judge-options.ts';

/** Stores round their times, and no two clocks run at quite the same rate. */
const MARGIN = { ms: 2, share: 0.01 };

export interface Hold {
  readonly grant: Operation;
  readonly owner: string;
  readonly from: number;
  /** Infinite if nothing ends it. */
  readonly until: number;
}

export const isGrant = ({ f, outcome, result }: Operation): boolean =>
  f === 'acquire' && outcome === 'ok' && result !== false;

export const ownerOf = ({ value, process }: Operation): string =>
  value === null ? `process ${process}` : JSON.stringify(value);

/** The holds of one key, in the order of their beginnings. With a hold time of 0, none expires. */
export function holdsOf(operations: readonly Operation[], holdMs: number, clockFaults: readonly ClockFault[]): Hold[] {
  const faults = clockFaults.toSorted((a, b) => a.from - b.from);
  const owners = groupBy(
    operations.toSorted((a, b) => a.invokedAt - b.invokedAt),
    ownerOf,
  );
  // A release that names nobody who asked for the key may be anybody's.
  const unnamed = [...owners.values()].filter((own) => own.every(({ f }) => f === 'release')).flat();
  const unnamedEnd = firstEnding(unnamed.sort((a, b) => a.invokedAt - b.invokedAt));
  // A client whose renewal does not succeed may give up the lease, as with a release.
  const ownEnds = new Map([...owners].map(([owner, own]) => [owner, firstEnding(own.filter((one) => !isGrant(one)))]));
  return operations
    .filter(isGrant)
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map((grant): Hold => {
      const owner = ownerOf(grant);
      const calledAt = grant.invokedAt;
      const givenUpAt = Math.min(ownEnds.get(owner)?.(calledAt) ?? Infinity, unnamedEnd(calledAt));
      return { grant, owner, from: endTimeOf(grant), until: Math.min(givenUpAt, expiryOf(calledAt, holdMs, faults)) };
    })
    .filter(({ from, until }) => from < until)
    .sort((a, b) => a.from - b.from);
}

/** For rising times: the earliest call among the operations that can still take effect. They must be sorted by call. */
function firstEnding(endings: readonly Operation[]): (at: number) => number {
  let next = 0;
  return (at) => {
    const isOver = (one?: Operation): boolean => one !== undefined && one.outcome !== 'info' && endTimeOf(one) < at;
    while (isOver(endings[next])) next++;
    return endings[next]?.invokedAt ?? Infinity;
  };
}

function expiryOf(calledAt: number, holdMs: number, faults: readonly ClockFault[]): number {
  if (holdMs === 0) return Infinity;
  let expiry = calledAt + Math.floor((holdMs * (1 - MARGIN.share) - MARGIN.ms) * MS);
  for (const { from, to = Infinity, gainMs = Infinity } of faults)
    if (from < expiry && to >= calledAt) expiry = Math.max(from, expiry - gainMs * MS);
  return expiry;
}

/** The first two holds of different owners that overlap. */
export function firstOverlap(holds: readonly Hold[]): readonly [Hold, Hold] | null {
  let longest: Hold | undefined;
  for (const hold of holds) {
    if (longest !== undefined && hold.from < longest.until && hold.owner !== longest.owner) return [longest, hold];
    if (longest === undefined || hold.until > longest.until) longest = hold;
  }
  return null;
}

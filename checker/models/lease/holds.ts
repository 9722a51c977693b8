/**
 * Computes holds: the intervals in which an owner certainly held a lease. lease.ts reports two that overlap as a
 * violation. The store may have started the hold time as soon as the acquire was called, and may have freed the key as
 * soon as the release was called. So slow answers only shorten a hold.
 */

import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import type { ClockFault } from '../../judge-options.ts';
import { type LockOwner, ownerOf } from '../lock-owner.ts';

/** Stores round their times, and no two clocks run at quite the same rate. */
const MARGIN = { ms: 2, share: 0.01 };

export interface LeaseHold {
  readonly grant: Operation;
  readonly owner: LockOwner;
  readonly from: number;
  /** Infinite if nothing ends it. */
  readonly until: number;
}

export interface HoldOverlap {
  readonly earlier: LeaseHold;
  readonly later: LeaseHold;
}

export const isGrant = ({ f, outcome, result }: Operation): boolean =>
  f === 'acquire' && outcome === 'ok' && result !== false;

export const isRefusedRelease = ({ f, outcome, result }: Operation): boolean =>
  f === 'release' && (outcome === 'fail' || (outcome === 'ok' && result === false));

/**
 * The holds of one key, in the order of their beginnings. With a hold time of 0, none expires. A grant has no hold if
 * that may have ended before the grant arrived.
 */
export function computeHolds(
  operations: readonly Operation[],
  holdMs: number,
  clockFaults: readonly ClockFault[],
): LeaseHold[] {
  const faults = clockFaults.toSorted((a, b) => a.from - b.from);
  const owners = Map.groupBy(
    operations.toSorted((a, b) => a.invokedAt - b.invokedAt),
    ownerOf,
  );
  const strayReleases = [...owners.values()].flatMap(findStrayReleases);
  const strayEndAfter = createEndFinder(strayReleases.sort((a, b) => a.invokedAt - b.invokedAt));
  // A client whose renewal does not succeed may give up the lease, as with a release.
  const endFinders = new Map(
    [...owners].map(([owner, ownerOperations]) => [
      owner,
      createEndFinder(ownerOperations.filter((operation) => !isGrant(operation))),
    ]),
  );
  return operations
    .filter(isGrant)
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map((grant): LeaseHold => {
      const owner = ownerOf(grant);
      const calledAt = grant.invokedAt;
      const givenUpAt = Math.min(endFinders.get(owner)?.(calledAt) ?? Infinity, strayEndAfter(calledAt));
      return {
        grant,
        owner,
        from: endTimeOf(grant),
        until: Math.min(givenUpAt, computeExpiry(calledAt, holdMs, faults)),
      };
    })
    .filter(({ from, until }) => from < until)
    .sort((a, b) => a.from - b.from);
}

/**
 * A release whose owner never tried to acquire the key may end anybody's hold. So may a release without a name whose
 * process only happens to have the number of a named owner. Neither ends a hold if it was refused.
 */
function findStrayReleases(ownerOperations: readonly Operation[]): Operation[] {
  const namedAndUnnamed = Map.groupBy(ownerOperations, ({ value }) => value === null);
  return [...namedAndUnnamed.values()]
    .filter((group) => group.every(({ f }) => f === 'release'))
    .flat()
    .filter((release) => !isRefusedRelease(release));
}

/** A release that timed out may still reach the store. An acquire that arrives late can only prolong a hold. */
const mayEndHoldsUntil = (ending: Operation): number =>
  ending.f === 'release' && ending.outcome === 'info' ? Infinity : endTimeOf(ending);

/**
 * Returns a function that gives the earliest invocation among the `endings` that can still take effect at a given time.
 * `endings` must be sorted by invocation, and the times asked for must not decrease.
 */
function createEndFinder(endings: readonly Operation[]): (time: number) => number {
  let next = 0;
  return (time) => {
    const isOver = (operation?: Operation): boolean => operation !== undefined && mayEndHoldsUntil(operation) < time;
    while (isOver(endings[next])) next++;
    return endings[next]?.invokedAt ?? Infinity;
  };
}

/** The earliest time at which the lease may expire. A clock fault during the hold can bring that forward. */
function computeExpiry(calledAt: number, holdMs: number, faults: readonly ClockFault[]): number {
  if (holdMs === 0) return Infinity;
  let expiry = calledAt + Math.floor((holdMs * (1 - MARGIN.share) - MARGIN.ms) * MS);
  for (const { from, to = Infinity, gainMs = Infinity } of faults)
    if (from < expiry && to >= calledAt) expiry = Math.max(from, expiry - gainMs * MS);
  return expiry;
}

/** The first two holds of different owners that overlap. */
export function findFirstOverlap(holds: readonly LeaseHold[]): HoldOverlap | null {
  let longest: LeaseHold | undefined;
  for (const hold of holds) {
    if (longest !== undefined && hold.from < longest.until && hold.owner !== longest.owner)
      return { earlier: longest, later: hold };
    if (longest === undefined || hold.until > longest.until) longest = hold;
  }
  return null;
}

/**
 * Decides whether a history tested a lease's mutual exclusion. It did only if some acquire was refused or had to wait;
 * otherwise a pass is vacuous.
 */

import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import { ownerOf } from '../lock-owner.ts';
import { isGrant, type LeaseHold } from './holds.ts';

/** Some locks let an acquire wait instead of refusing it. A shorter wait than this may be mere latency. */
const WAIT_MIN_NS = 50 * MS;
/** Up to this many runs of failed acquires per grant are put down to outages. More count as refusals. */
const OUTAGES_PER_GRANT_MAX = 0.05;

const isRefusal = ({ f, outcome, result }: Operation): boolean =>
  f === 'acquire' && (outcome === 'fail' || result === false);

/** Whether an acquire was refused, or had to wait, while another owner held the key. */
export function hasContention(operations: readonly Operation[], holds: readonly LeaseHold[]): boolean {
  const acquires = operations.filter(({ f }) => f === 'acquire').sort((a, b) => a.invokedAt - b.invokedAt);
  let next = 0;
  return acquires.some((acquire) => {
    while ((holds[next]?.until ?? Infinity) <= acquire.invokedAt) next++;
    const hold = holds[next];
    if (hold === undefined || hold.owner === ownerOf(acquire)) return false;
    if (isRefusal(acquire)) return hold.from <= endTimeOf(acquire) && endTimeOf(acquire) < hold.until;
    const waitedUntil = Math.min(acquire.completedAt ?? acquire.invokedAt, hold.until);
    return waitedUntil - Math.max(acquire.invokedAt, hold.from) >= WAIT_MIN_NS;
  });
}

/**
 * Whether no acquire was ever refused.
 */
export function lacksRefusal(operations: readonly Operation[]): boolean {
  const acquires = operations.filter(({ f }) => f === 'acquire');
  if (acquires.some(({ result }) => result === false) || onlyIssuesTokens(operations)) return false;
  // A client may refuse by throwing NotDone. Such failures alternate with grants, whereas an outage fails all in a row.
  const failuresAfterSuccess = [...Map.groupBy(acquires, ({ node }) => node).values()].flatMap((nodeAcquires) =>
    nodeAcquires.filter(({ outcome }, index) => outcome === 'fail' && nodeAcquires[index - 1]?.outcome === 'ok'),
  );
  return failuresAfterSuccess.length <= OUTAGES_PER_GRANT_MAX * acquires.filter(isGrant).length;
}

/**
 * A service that only hands out rising numbers, such as epochs, has no reason to refuse. It is recognised by that,
 * and by its releases, which succeed without saying whether the owner held anything.
 */
export function onlyIssuesTokens(operations: readonly Operation[]): boolean {
  const releases = operations.filter(({ f, outcome }) => f === 'release' && outcome === 'ok');
  const hasRefused = operations.some(({ f, result }) => f === 'acquire' && result === false);
  return !hasRefused && releases.length > 0 && releases.every(({ result }) => result === null);
}

/**
 * Finds trouble in a trial's clean stops. None of it accuses the store, but the trial does not pass: a crash may be
 * only in an exit handler of the program that hosts the store, and a node that seems to hang may only be slow.
 */

import { isObservedMismatch } from '../../checker/models/mismatch.ts';
import type { Operation } from '../../history/operation.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { CLOSING_LIMIT_NS } from '../../nemesis/faults/clean-stop.ts';

/** So many calls do not all go to other nodes by chance. A client that turns to another node records no failure. */
const DIVERTED_CALLS_MIN = 30;

type RecordedClosing = NonNullable<FaultRecord['evidence']['closings']>[number];

export function findClosingTrouble(
  faults: readonly FaultRecord[],
  operations: readonly Operation[],
): Reason | undefined {
  const closings = faults.flatMap((stop) => (stop.evidence.closings ?? []).map((closing) => ({ stop, ...closing })));
  const crash = closings.find(({ hasCrashed }) => hasCrashed);
  if (crash) return because('crashed-while-closing', { node: String(crash.node), how: String(crash.note) });
  const late = closings.map((one) => ({ ...one, conduct: findConduct(one.stop, one, faults, operations) }));
  const hang = late.find(({ stop, node, conduct }) => {
    const ofNode = late.filter((other) => other.node === node);
    // After one full wait, a node gets less time. A user may also cut a stop short on purpose.
    if (conduct !== 'silent' || !ofNode.some(({ waitedNs = 0 }) => waitedNs >= CLOSING_LIMIT_NS)) return false;
    // A node that is known to stay for its clients cannot serve them once its peers have gone.
    const hasLostPeers = stop.evidence.closings?.some(({ outcome }) => outcome !== 'late');
    return !(hasLostPeers && ofNode.some((other) => other.conduct === 'served'));
  });
  return hang && because('hung-while-closing', { node: String(hang.node), how: String(hang.note) });
}

const wasServed = (call: Operation): boolean => call.outcome === 'ok' || isObservedMismatch(call);

/**
 * A server may ignore SIGTERM, or wait for its clients to leave, but then it goes on serving them. It is 'silent' if it
 * had served calls since the last fault, but in the later half of its wait such calls failed or all went to other
 * nodes. Undefined if it was not late, or no client needed it.
 */
function findConduct(
  stop: FaultRecord,
  { node, waitedNs }: RecordedClosing,
  faults: readonly FaultRecord[],
  operations: readonly Operation[],
): 'served' | 'silent' | undefined {
  if (waitedNs === undefined) return undefined;
  const killedAt = stop.startedAt + waitedNs;
  const earlier = faults.filter((other) => other !== stop && other.targets.length > 0 && other.startedAt < killedAt);
  const calmSince = Math.max(0, ...earlier.map(({ endedAt }) => endedAt ?? Infinity));
  const calls = operations.filter((call) => call.invokedAt < killedAt);
  const wasServedHere = (call: Operation): boolean => call.node === node && wasServed(call);
  const served = calls.filter((call) => wasServedHere(call) && call.invokedAt >= calmSince);
  const servedKinds = new Set(served.map(({ f }) => f));
  const endOf = ({ completedAt }: Operation): number => Math.min(completedAt ?? Infinity, killedAt);
  // The clients may have finished long before the kill.
  const calledUntil = calls.reduce((latest, call) => Math.max(latest, endOf(call)), stop.startedAt);
  const lastCalls = calls.filter((call) => endOf(call) > (stop.startedAt + calledUntil) / 2);
  // The kill itself ends a call that had only just begun.
  const hasFailed = (call: Operation): boolean => endOf(call) < killedAt || call.invokedAt < killedAt - waitedNs / 4;
  if (lastCalls.some(wasServedHere)) return 'served';
  const unserved = lastCalls.filter(({ f }) => servedKinds.has(f));
  const hasRefused = unserved.some((call) => call.node === node && hasFailed(call));
  return hasRefused || unserved.length >= DIVERTED_CALLS_MIN ? 'silent' : undefined;
}

/**
 * Chooses the calls, among those that the simulator has refused, that a verdict names. In a violation, the reason
 * 'call-refused' marks a suspect, 'call-tolerated' an unlikely cause, and 'call-probed' one too unlikely to show. None
 * changes the outcome here: the runner first tries the failure on real processes (series/confirm/compare-worlds.ts).
 *
 * A refusal counts on any node and at any time, because it may leave a bad file that is read much later or sent on.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { RefusedCall } from '../../world/refused-call.ts';
import { isMissedDeadline } from './missed-deadline.ts';

type RefusalCode = 'program-unfit' | 'call-refused' | 'call-tolerated' | 'call-probed' | 'datagram-dropped';

const NAMED_CALLS_MAX = 3;

export function explainRefusals(
  calls: readonly RefusedCall[],
  outcome: TrialOutcome,
  found: readonly Anomaly[],
): Reason[] {
  if (outcome === 'violation') return explainViolation(calls, found);
  const unreachable = calls.filter(({ isUnreachable }) => isUnreachable);
  const others =
    outcome === 'broken' ? calls.filter(({ isUnreachable, isRoutine }) => !isUnreachable && !isRoutine) : [];
  return [...toReasons('program-unfit', unreachable), ...toReasons('call-refused', others)];
}

function explainViolation(calls: readonly RefusedCall[], found: readonly Anomaly[]): Reason[] {
  const hasCrash = found.some(({ shape }) => shape === 'crash');
  const isOutage = !hasCrash && found.some(isMissedDeadline);
  // A client's call can explain only an outage, and only by keeping the client from a host. A reverse lookup serves
  // for logs, so it matters only if its error is fatal.
  const relevant = calls
    .filter(({ node, isUnreachable }) => node !== null || (isOutage && isUnreachable))
    .filter(({ name }) => name !== 'reverse-dns' || hasCrash)
    .filter(({ name }) => name !== 'udp');
  // Most dropped datagrams are metrics, so they are named but never suspected.
  const dropped = toReasons('datagram-dropped', hasCrash || isOutage ? calls.filter(({ name }) => name === 'udp') : []);
  const suspects = relevant.filter(({ wasTolerated, isUnreachable }) => !wasTolerated || (isOutage && isUnreachable));
  if (suspects.length > 0) return [...toReasons('call-refused', suspects), ...dropped];
  if (!hasCrash && !isOutage) return [];
  const tolerated = relevant.filter(({ isRoutine }) => !isRoutine);
  const named = [...toReasons('call-tolerated', tolerated), ...dropped];
  return named.length > 0 ? named : toReasons('call-probed', relevant);
}

/** All nodes tend to make the same calls, so each is named once. */
function toReasons(code: RefusalCode, calls: readonly RefusedCall[]): Reason[] {
  return calls
    .filter((call, index) => calls.findIndex(({ name }) => name === call.name) === index)
    .slice(0, NAMED_CALLS_MAX)
    .map(({ node, name, how }) => because(code, { node: node ?? 'client', name, how }));
}

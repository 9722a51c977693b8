/**
 * Adds a few words of context to an anomaly's title, because two anomalies of one kind can arise very differently. The
 * words state only facts that the record proves, and never claim a cause.
 */

import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { isRead } from '../../wording.ts';
import { showsNoEffect } from '../faults/describe.ts';
import { lossOf } from '../loss/loss.ts';
import { killTimes } from '../nodes/kill-times.ts';
import { shareOf, sidesAt } from '../nodes/partition-sides.ts';
import { attendance } from '../nodes/timeline.ts';
import { type SentenceContext, witnessesOf } from './context.ts';

/** Returns a phrase such as "after every node had been killed", or null if the record shows nothing notable. */
export function contextTitle(context: SentenceContext): string | null {
  const witnesses = witnessesOf(context);
  if (witnesses === null) return null;
  const { seen, other } = witnesses;
  const { fault } = lossOf(context.data, context.anomaly) ?? {};
  if (fault?.kind === 'power') return 'after a power cut';
  const written = other !== null && other.outcome === 'ok' && !isRead(other) ? other : null;
  if (written !== null && allKilledBetween(context, written, seen)) return 'after every node had been killed';
  // Both compare-and-sets succeeded; the phrase describes only one of them.
  const one = context.anomaly.shape === 'double-cas' ? 'one ' : '';
  if (written !== null && ledMinority(context, written)) return `${one}acknowledged by a leader without a majority`;
  if (seen.outcome !== 'ok') return null;
  const verb = `${one}${isRead(seen) ? 'answered' : 'acknowledged'}`;
  if (ledMinority(context, seen)) return `${verb} by a leader without a majority`;
  const { call, pausedMeanwhile } = attendance(context.spans, seen);
  if (call?.role === 'leader' && (call.paused || pausedMeanwhile)) return `${verb} by a leader that had been paused`;
  return null;
}

function allKilledBetween({ data }: SentenceContext, written: Operation, seen: Operation): boolean {
  const { nodes } = data.trial;
  return data.faults.some((fault) => {
    if (fault.kind !== 'kill' || showsNoEffect(fault) || nodes.length < 2) return false;
    if (!nodes.every((node) => fault.targets.includes(node))) return false;
    const { killedAt, deadBy } = killTimes(fault, data.nodeEvents);
    return killedAt > endTimeOf(written) && (deadBy ?? killedAt) < endTimeOf(seen);
  });
}

/** Whether the operation ran entirely on a leader that was cut off from a majority. */
function ledMinority({ data, spans }: SentenceContext, operation: Operation): boolean {
  const { node, invokedAt } = operation;
  const { call, end, pausedMeanwhile } = attendance(spans, operation);
  if (node === null || call?.role !== 'leader' || end?.role !== 'leader' || call.paused || pausedMeanwhile)
    return false;
  const split = sidesAt(data, endTimeOf(operation));
  const side = split?.sides.find((one) => one.includes(node));
  if (split === null || side === undefined || split.fault.startedAt > invokedAt) return false;
  return !shareOf(data, side, endTimeOf(operation), node).majority;
}

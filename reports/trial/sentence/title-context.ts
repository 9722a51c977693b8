/**
 * Adds a few words of context to an anomaly's title, because two anomalies of one kind can arise very differently. The
 * words state only facts that the record proves, and never claim a cause.
 */

import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { isRead } from '../../wording.ts';
import { showsNoEffect } from '../faults/describe.ts';
import { lossOf } from '../loss/loss.ts';
import { deriveKillTimes } from '../nodes/kill-times.ts';
import { findPartitionAt, measureSide } from '../nodes/partition-sides.ts';
import { findServingStates } from '../nodes/timeline.ts';
import { type SentenceContext, witnessesOf } from './context.ts';

/** Returns a phrase such as "after every node had been killed", or null if the record shows nothing notable. */
export function describeTitleContext(context: SentenceContext): string | null {
  // The impossible answer and the operation that it contradicts, such as a stale read and the write that it missed.
  const witnesses = witnessesOf(context);
  if (witnesses === null) return null;
  const { impossible, contradicted } = witnesses;
  const { fault } = lossOf(context.data, context.anomaly) ?? {};
  if (fault?.kind === 'power') return 'after a power cut';
  const write = contradicted !== null && contradicted.outcome === 'ok' && !isRead(contradicted) ? contradicted : null;
  if (write !== null && wereAllKilledBetween(context, write, impossible)) return 'after every node had been killed';
  // Both compare-and-sets succeeded; the phrase describes only one of them.
  const prefix = context.anomaly.shape === 'double-cas' ? 'one ' : '';
  if (write !== null && ranOnMinorityLeader(context, write))
    return `${prefix}acknowledged by a leader without a majority`;
  if (impossible.outcome !== 'ok') return null;
  const verb = `${prefix}${isRead(impossible) ? 'answered' : 'acknowledged'}`;
  if (ranOnMinorityLeader(context, impossible)) return `${verb} by a leader without a majority`;
  const { call, pausedMeanwhile } = findServingStates(context.spans, impossible);
  if (call?.role === 'leader' && (call.paused || pausedMeanwhile)) return `${verb} by a leader that had been paused`;
  return null;
}

function wereAllKilledBetween({ data }: SentenceContext, write: Operation, impossible: Operation): boolean {
  const { nodes } = data.trial;
  return data.faults.some((fault) => {
    if (fault.kind !== 'kill' || showsNoEffect(fault) || nodes.length < 2) return false;
    if (!nodes.every((node) => fault.targets.includes(node))) return false;
    const { killedAt, deadBy } = deriveKillTimes(fault, data.nodeEvents);
    return killedAt > endTimeOf(write) && (deadBy ?? killedAt) < endTimeOf(impossible);
  });
}

/** Whether the operation ran entirely on a leader that was cut off from a majority. */
function ranOnMinorityLeader({ data, spans }: SentenceContext, operation: Operation): boolean {
  const { node, invokedAt } = operation;
  const { call, end, pausedMeanwhile } = findServingStates(spans, operation);
  if (node === null || call?.role !== 'leader' || end?.role !== 'leader' || call.paused || pausedMeanwhile)
    return false;
  const partition = findPartitionAt(data, endTimeOf(operation));
  const side = partition?.sides.find((nodes) => nodes.includes(node));
  if (partition === null || side === undefined || partition.fault.startedAt > invokedAt) return false;
  return !measureSide(data, side, endTimeOf(operation), node).isMajority;
}

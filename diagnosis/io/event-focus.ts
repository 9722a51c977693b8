/** Finds a violation in the I/O record: its calls, the nodes to suspect, and the time at which it was complete. */

import type { Anomaly } from '../../checker/verdict.ts';
import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import { CLOCK_SLACK_NS, type IoRecord, type TransferEvent } from '../../history/io-events.ts';
import { endTimeOf } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { diagnose, diagnoseAnomaly } from '../diagnose.ts';
import { showsNoEffect } from '../faults/nearby.ts';
import type { TrialRecord } from '../record.ts';
import { isDuring, type ProofCalls, type TracedCall, traceProofCalls } from './calls.ts';
import { type EventIndex, findReply, indexEvents, involvesClient, isSend } from './event-index.ts';
import { findValueProgress, type ValueProgress } from './value-progress.ts';

/** What the diagram is about. */
export interface EventFocus extends EventIndex, ProofCalls {
  /** The central calls that change something. */
  readonly changes: readonly TracedCall[];
  /** How far the missed value had got on the suspect, if the record tells. */
  readonly progress: ValueProgress | null;
  /** The nodes that play a part. Others appear only where they exchange messages with a suspect. */
  readonly participants: readonly string[];
  /** When the first of the `changes` began, or else 0. */
  readonly since: number;
  readonly faults: readonly FaultRecord[];
}

export function chooseEventFocus(record: TrialRecord, io: IoRecord, anomaly: Anomaly): EventFocus {
  const index = indexEvents(io);
  const proof = traceProofCalls(record, index, diagnoseAnomaly(record, anomaly));
  const { calls, wrong, missed, suspects } = proof;
  const central = calls.filter(({ isCentral }) => isCentral);
  const changes = central.filter(({ operation }) => !isReadOnlyOperation(operation));
  const progress = missed && wrong ? findValueProgress(record, io, index, { call: missed, wrong }) : null;
  // Other replicas explain nothing if the suspect still had the value, or lost it for want of a sync.
  const isLocal =
    (progress?.stage === 'synced' && !diagnoseAnomaly(record, anomaly).missing) ||
    (progress?.stage === 'never-synced' && progress.isUndone);
  const participants = [
    ...suspects,
    ...central.flatMap(({ request, operation }) => request?.peer ?? operation.node ?? []),
    ...changes.flatMap((call) => (isLocal ? [] : listAcknowledgers(index, call))),
  ];
  return {
    ...index,
    ...proof,
    changes,
    progress,
    participants: changes.length === 0 ? record.trial.nodes : [...new Set(participants)],
    since: changes.length === 0 ? 0 : Math.min(...changes.map(({ operation }) => operation.invokedAt)),
    faults: diagnose(record).periods.filter((period) => !showsNoEffect(period)),
  };
}

/** The nodes that were sent a call's value, and replied before the call ended. */
function listAcknowledgers(index: EventIndex, { carriers, operation }: TracedCall): string[] {
  return [...carriers.keys()]
    .filter(isSend)
    .filter((send) => !involvesClient(send) && isDuring(send, operation))
    .flatMap((send) => findReply(index, send, endTimeOf(operation))?.node ?? []);
}

/**
 * Whether a partition kept a message from its receiver. TCP delivers it afterwards ('held'), unless the connection or
 * the trial ends first ('blocked').
 */
export function findObstruction({ faults, receives }: EventFocus, send: TransferEvent): 'held' | 'blocked' | null {
  const readAt = receives.get(send)?.at ?? Infinity;
  const isObstructed = faults.some(({ evidence, startedAt, endedAt }) => {
    const healedAt = endedAt ?? Infinity;
    const isOnLink = evidence.blockedLinks?.includes(`${send.node}>${send.peer}`);
    return isOnLink && send.at >= startedAt - CLOCK_SLACK_NS && send.at < healedAt && readAt >= healedAt;
  });
  if (!isObstructed) return null;
  return receives.has(send) ? 'held' : 'blocked';
}

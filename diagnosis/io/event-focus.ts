/** Finds a violation in the I/O record: its calls, the nodes to suspect, and the time at which it was complete. */

import type { Anomaly } from '../../checker/verdict.ts';
import type { IoRecord } from '../../history/io-events.ts';
import { endTimeOf } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { diagnose, diagnoseAnomaly } from '../diagnose.ts';
import { showsNoEffect } from '../faults/nearby.ts';
import type { TrialRecord } from '../record.ts';
import { type TracedCall, traceProofCalls } from './calls.ts';
import { type EventIndex, indexEvents } from './event-index.ts';

/** What the diagram is about. */
export interface EventFocus extends EventIndex {
  /** Empty if no call proves the anomaly, as with a crash. */
  readonly calls: readonly TracedCall[];
  /** The nodes that gave the impossible answer, crashed or did not serve. */
  readonly suspects: readonly string[];
  /** When the anomaly was complete. */
  readonly until: number;
  readonly faults: readonly FaultRecord[];
}

export function chooseEventFocus(record: TrialRecord, io: IoRecord, anomaly: Anomaly): EventFocus {
  const { operations, nodes, at } = diagnose(record).focus;
  const index = indexEvents(io);
  const calls = traceProofCalls(record, index, anomaly, operations);
  const culprit = calls.find(({ operation }) => operation.index === anomaly.culprit);
  const answeredBy = culprit?.answer?.node ?? culprit?.operation.node;
  const answerTimes = calls.flatMap(({ operation }) => (operation.outcome === 'ok' ? endTimeOf(operation) : []));
  // An outage is dated at the start of the recovery, and lasts to the end. So does the absence of a queue's element.
  const lastsToEnd = anomaly.violation === 'liveness' || diagnoseAnomaly(record, anomaly).loss?.read === null;
  return {
    ...index,
    calls,
    suspects: answeredBy ? [answeredBy] : nodes,
    until: lastsToEnd ? record.trial.durationNs : Math.max(at, ...answerTimes),
    faults: diagnose(record).periods.filter((period) => !showsNoEffect(period)),
  };
}

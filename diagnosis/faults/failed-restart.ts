/**
 * Recognises a crash that happened while Ordeal was restarting a node after a fault. The fault's record lasts until its
 * nodes serve again, so the report would otherwise say that the node crashed during the fault.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import type { TrialRecord } from '../record.ts';
import { listFailingNodes } from '../record.ts';
import type { FaultPeriod } from './periods.ts';

/** The fault at whose end Ordeal was restarting the node, if the anomaly is a crash in that restart. */
export function findFaultBeforeRestart(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  anomaly: Anomaly,
): FaultPeriod | undefined {
  const { shape, at } = anomaly;
  const node = listFailingNodes(anomaly).at(-1);
  if (shape !== 'crash' || node === undefined) return undefined;
  const lastStartupEvent = record.nodeEvents.findLast(
    (event) => event.node === node && event.at <= at && (event.kind === 'started' || event.kind === 'serving'),
  );
  // The node must have started, but not yet begun to serve.
  if (lastStartupEvent?.kind !== 'started') return undefined;
  const fault = record.faults.findLast(
    ({ targets, startedAt, endedAt, evidence }) =>
      evidence.restarted?.some(({ served }) => served === false) &&
      targets.includes(node) &&
      startedAt <= lastStartupEvent.at &&
      lastStartupEvent.at <= (endedAt ?? at),
  );
  return periods.findLast(({ index, targets }) => index === fault?.index && targets.includes(node));
}

/**
 * Recognises a crash that happened while Ordeal was restarting a node after a fault. The fault's record lasts until its
 * nodes serve again, so the report would otherwise say that the node crashed during the fault.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { fieldOf, textFieldOf } from '../../reports/json-field.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { type FaultPeriod, faultPeriodsOf } from './periods.ts';

/** The fault at whose end Ordeal was restarting the node, if the anomaly is a crash in that restart. */
export function findFaultBeforeRestart(data: TrialData, { shape, facts, at }: Anomaly): FaultPeriod | undefined {
  const node = textFieldOf(facts.detail ?? null, 'node');
  if (shape !== 'crash' || node === null) return undefined;
  const lastStartupEvent = data.nodeEvents.findLast(
    (event) => event.node === node && event.at <= at && (event.kind === 'started' || event.kind === 'serving'),
  );
  // The node must have started, but not yet begun to serve.
  if (lastStartupEvent?.kind !== 'started') return undefined;
  const fault = data.faults.findLast(({ targets, startedAt, endedAt, raw: { effect: evidence } }) => {
    const restarts = fieldOf(fieldOf(evidence, 'whileItLasted'), 'restarted');
    const hasFailedRestart =
      Array.isArray(restarts) && restarts.some((restart) => fieldOf(restart, 'served') === false);
    return (
      hasFailedRestart &&
      targets.includes(node) &&
      startedAt <= lastStartupEvent.at &&
      lastStartupEvent.at <= (endedAt ?? at)
    );
  });
  return faultPeriodsOf(data).findLast(({ index, targets }) => index === fault?.index && targets.includes(node));
}

/**
 * Finds what the nodes involved in an anomaly logged around its time, for a report to quote. Involved are the nodes
 * that served its operations or led at the time, and those named by its facts or by the verdict's clues (broken Raft
 * rules).
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { findLatestLeader } from '../../../diagnosis/nodes/timeline.ts';
import { listFailingNodes } from '../../../diagnosis/record.ts';
import { endTimeOf } from '../../../history/operation.ts';
import type { LogLine } from '../../../history/trial-records.ts';
import type { TrialData } from '../trial-data.ts';

/** How far to look before and after each time of interest. */
const AROUND_NS = 1e9;

/** Also covers the time since the last fault began, but not the start-up, unless the anomaly came that early. */
export function findLinesNearAnomaly(data: TrialData, anomaly: Anomaly): LogLine[] {
  const { at } = anomaly;
  const { clues = [] } = data.verdict;
  const operations = diagnoseAnomaly(data, anomaly).core;
  const times = [at, ...operations.flatMap((operation) => [operation.invokedAt, endTimeOf(operation)])];
  // The node that answered may only have forwarded the request.
  const leaders = times.flatMap((time) => findLatestLeader(diagnose(data).spans, time) ?? []);
  times.push(...clues.map((clue) => clue.at));
  const involvedNodes = [...operations.map(({ node }) => node), ...listFailingNodes(anomaly)];
  involvedNodes.push(...leaders, ...clues.flatMap((clue) => clue.nodes));
  const startUpEnd = startUpEndOf(data);
  const earliest = Math.min(...clues.map((clue) => clue.at), at) <= startUpEnd ? -Infinity : startUpEnd;
  const lastFaultAt = data.faults.findLast(({ startedAt }) => startedAt <= at)?.startedAt ?? at;
  const isNear = (line: LogLine): boolean =>
    (line.at >= lastFaultAt && line.at <= at) || times.some((time) => Math.abs(line.at - time) <= AROUND_NS);
  // If nodes have different roles, such as an app and its database, the cause is often in a node that no client talks
  // to, so include them all. Include a client program's log too.
  const { roles, client } = data.trial.provenance;
  const extraSources = new Set([
    ...(roles === undefined ? [] : data.trial.nodes),
    ...(client === undefined ? [] : ['client']),
  ]);
  return data.logs.filter(
    (line) => (extraSources.has(line.node) || involvedNodes.includes(line.node)) && line.at >= earliest && isNear(line),
  );
}

/** The time of the first operation or fault. What the nodes logged before it is mostly their banner. */
export const startUpEndOf = ({ operations, faults }: TrialData): number =>
  Math.min(operations[0]?.invokedAt ?? Infinity, faults[0]?.startedAt ?? Infinity);

/** Finds what the nodes and a client program logged around the time of an anomaly, for a report to quote. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { findExcerptStart } from '../../../diagnosis/focus.ts';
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
  times.push(...clues.map((clue) => clue.at));
  const startUpEnd = startUpEndOf(data);
  const earliest = Math.min(...clues.map((clue) => clue.at), at) <= startUpEnd ? -Infinity : startUpEnd;
  const lastFaultAt = data.faults.findLast(({ startedAt }) => startedAt <= at)?.startedAt ?? at;
  const isNear = (line: LogLine): boolean =>
    (line.at >= lastFaultAt && line.at <= at) || times.some((time) => Math.abs(line.at - time) <= AROUND_NS);
  return data.logs.filter((line) => line.at >= earliest && isNear(line));
}

export const excerptStartOf = (data: TrialData, anomaly: Anomaly): number =>
  findExcerptStart(data, diagnose(data).periods, diagnoseAnomaly(data, anomaly));

/** The time of the first operation or fault. What the nodes logged before it is mostly their banner. */
export const startUpEndOf = ({ operations, faults }: TrialData): number =>
  Math.min(operations[0]?.invokedAt ?? Infinity, faults[0]?.startedAt ?? Infinity);

/** Ranks the crashes before an anomaly, and finds the answers that were on their way when a node crashed. */

import { endTimeOf, type Operation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultFacts, FaultRecord, PowerCut } from '../../history/trial-records.ts';
import { crashesNodes, dropsUnsynced } from '../../nemesis/lookup.ts';
import type { Findings } from '../findings.ts';
import { rankCrashes } from '../io/crash/choose-crash.ts';
import type { NodeCrash } from '../io/crash/node-crashes.ts';
import type { TrialRecord } from '../record.ts';
import { type FaultPeriod, isDownAt } from './periods.ts';

/**
 * An answer that arrives within this time of a crash is attributed to the crashed node. A later one may come from
 * another node, to which the client's library has failed over.
 */
const IN_FLIGHT_NS = 15 * MS;

export type ReachedCrashPoint = NonNullable<FaultFacts['crashPoint']>;

/** Null unless a node of this period reached it. Nodes that restart at different times have different periods. */
export const reachedCrashPointOf = ({ facts: { crashPoint }, targets }: FaultPeriod): ReachedCrashPoint | null =>
  crashPoint && targets.includes(crashPoint.node) ? crashPoint : null;

/** Whether the fault stopped the write's own node after the call began. Its answer may have been on its way. */
export const crashesWriter = (write: Operation, fault: FaultPeriod): boolean =>
  crashesNodes(fault) && fault.targets.includes(write.node ?? '') && fault.startedAt > write.invokedAt;

/** The crashes that may have done the harm, the likeliest first. The storage calls decide, or else the times. */
export function rankCrashPeriods(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  findings: Findings,
): FaultPeriod[] {
  const crashes = periods.filter(crashesNodes);
  const byCalls = new Set(rankCrashes(record, findings).flatMap((crash) => findPeriodOf(crashes, crash) ?? []));
  return byCalls.size > 0 ? [...byCalls] : rankByTime(record, crashes, findings);
}

/** If the node exited by itself, its period begins only with the restart. */
export const findPeriodOf = (
  crashes: readonly FaultPeriod[],
  { node, at, restartedAt }: NodeCrash,
): FaultPeriod | undefined =>
  crashes.findLast((period) => isDownAt(period, node, at)) ??
  crashes.find((period) => isDownAt(period, node, restartedAt));

/**
 * For a missing write, the earliest after it comes first, above all on its node. Otherwise the proof's latest does,
 * above all a power cut of all nodes.
 */
function rankByTime(
  { trial }: TrialRecord,
  crashes: readonly FaultPeriod[],
  { anomaly, core, missing }: Findings,
): FaultPeriod[] {
  const from = (missing?.write ?? core.toSorted((a, b) => a.index - b.index)[0])?.invokedAt ?? 0;
  const during = crashes.filter(
    ({ targets, startedAt }) => targets.length > 0 && startedAt >= from && startedAt <= anomaly.at,
  );
  const hitsAll = (crash: FaultPeriod): boolean => core.length > 0 && cutsOf(crash).length >= trial.nodes.length;
  if (missing === null) return during.reverse().sort((a, b) => Number(hitsAll(b)) - Number(hitsAll(a)));
  return during.sort((a, b) => Number(crashesWriter(missing.write, b)) - Number(crashesWriter(missing.write, a)));
}

/** The operations that the node must have answered before it stopped, because their answers arrived just afterwards. */
export function findAnswersInFlight({ operations, nodeEvents }: TrialRecord, node: string, at: number): Operation[] {
  const restart = nodeEvents.find((event) => event.node === node && event.kind === 'started' && event.at > at);
  const until = Math.min(at + IN_FLIGHT_NS, restart?.at ?? Infinity);
  return operations
    .filter((operation) => operation.node === node && operation.outcome === 'ok' && operation.invokedAt < at)
    .filter((operation) => endTimeOf(operation) >= at && endTimeOf(operation) < until)
    .sort((a, b) => endTimeOf(a) - endTimeOf(b));
}

export const cutsOf = (fault: FaultRecord): readonly PowerCut[] =>
  dropsUnsynced(fault) ? (fault.evidence.cuts ?? []) : [];

export const hasDroppedData = ({ lost }: PowerCut): boolean =>
  Boolean(lost?.files?.length || lost?.undone?.length || lost?.directoryChanges);

/** Finds the crash that is nearest to an anomaly, and the answers that were on their way when a node crashed. */

import { isRecoverySite } from '../../history/crash-sites.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultFacts, FaultRecord, PowerCut } from '../../history/trial-records.ts';
import { crashesNodes, dropsUnsynced } from '../../nemesis/lookup.ts';
import type { TrialRecord } from '../record.ts';
import type { FaultPeriod } from './periods.ts';

/**
 * An answer that arrives within this time of a crash is attributed to the crashed node. A later one may come from
 * another node, to which the client's library has failed over.
 */
const IN_FLIGHT_NS = 15 * MS;

export type ReachedCrashPoint = NonNullable<FaultFacts['crashPoint']>;

export interface SuspectedCrash {
  readonly period: FaultPeriod;
  /** An operation of the proof whose answer was on its way. */
  readonly answer: Operation | undefined;
  /** A second crash during the recovery. Either may have done the harm. */
  readonly sequel: FaultPeriod | undefined;
  /** How many other crashes may be the cause. */
  readonly otherCount: number;
}

/** Null unless a node of this period reached it. Nodes that restart at different times have different periods. */
export const reachedCrashPointOf = ({ facts: { crashPoint }, targets }: FaultPeriod): ReachedCrashPoint | null =>
  crashPoint && targets.includes(crashPoint.node) ? crashPoint : null;

/** For a missing write, the first crash after it began. Otherwise the last one in the time of the proof. */
export function findSuspectedCrash(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  proof: readonly Operation[],
  at: number,
  missingWrite: Operation | undefined,
): SuspectedCrash | null {
  const from = (missingWrite ?? proof[0])?.invokedAt ?? 0;
  const crashes = periods
    .filter(crashesNodes)
    .filter(({ targets, startedAt }) => targets.length > 0 && startedAt >= from && startedAt <= at);
  const nearest = crashes.at(missingWrite === undefined ? -1 : 0);
  if (nearest === undefined) return null;
  const struckNode = nearest.facts.crashPoint?.node ?? missingWrite?.node ?? '';
  const period =
    crashes.find(({ index, targets }) => index === nearest.index && targets.includes(struckNode)) ?? nearest;
  const [answer] = period.targets.flatMap((node) =>
    findAnswersInFlight({ ...record, operations: proof }, node, period.startedAt),
  );
  const sequel = crashes.find(
    (other) => other.index === period.index + 1 && isRecoverySite(reachedCrashPointOf(other)?.site ?? ''),
  );
  return { period, answer, sequel, otherCount: new Set(crashes.map(({ index }) => index)).size - (sequel ? 2 : 1) };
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

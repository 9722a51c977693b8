/** Ranks the faults that may matter to an anomaly. Only a needed one is a proved cause; the others were near it. */

import type { MissingWrite } from '../../checker/loss/fate.ts';
import type { Anomaly, Blame } from '../../checker/verdict.ts';
import { actsOn } from '../../history/declarations/questions.ts';
import { endTimeOf } from '../../history/operation.ts';
import { blocksLinks, compactsLogs, crashesNodes, delaysMessages, losesMessages } from '../../nemesis/lookup.ts';
import { type Findings, findAnomalyInterval, findProofStart } from '../findings.ts';
import { listFailingNodes, type TrialRecord } from '../record.ts';
import { crashesWriter, rankCrashPeriods } from './crashes.ts';
import { findFaultBeforeRestart } from './failed-restart.ts';
import { findFaultsDuring, showsNoEffect } from './nearby.ts';
import { chooseNeededFaults, matchNeed, mayNeedSimulatedCrashes } from './needed.ts';
import { type FaultPeriod, isSameAttack, isStall } from './periods.ts';
import { findSimulatedCrashes } from './restarts.ts';

/** In order of rank. Of the reasons from 'failed-restart' to 'ended', a list has only one. */
export type FaultReason =
  /** Reruns did not fail without such a fault. */
  | 'needed'
  /** The node crashed while Ordeal restarted it at the end of this fault. */
  | 'failed-restart'
  /** The missing write was acknowledged during it or before it. */
  | 'near-write'
  /** It was among the last before the store failed to recover. */
  | 'before-recovery'
  /** It was active at the anomaly. */
  | 'active'
  /** It was the last to end before the anomaly. */
  | 'ended'
  /** A failing node had just restarted from it. */
  | 'recent-crash'
  /** It crashed a node at a time when that could do the harm. */
  | 'possible-crash';

export interface RankedFault {
  readonly period: FaultPeriod;
  readonly reason: FaultReason;
}

const LAST_FAULTS = 2;
const RECENT_NS = 2e9;

export const selectFaults = (faults: readonly RankedFault[], ...reasons: FaultReason[]): FaultPeriod[] => [
  ...new Set(faults.filter(({ reason }) => reasons.includes(reason)).map(({ period }) => period)),
];

/** A period is listed once for each of its reasons. With `blame`, those that fit none of its needs are left out. */
export function rankFaults(
  record: TrialRecord,
  allPeriods: readonly FaultPeriod[],
  findings: Findings,
  blame: Blame | undefined,
): RankedFault[] {
  const attacks = allPeriods.filter((period) => !isStall(period));
  const matches = blame && new Set(blame.needs.flatMap((need) => matchNeed(record, attacks, need)));
  const periods = attacks.filter((period) => matches?.has(period) ?? !showsNoEffect(period));
  // A crash that lacks evidence of its whole effect may still have stopped a node.
  const crashes = rankCrashPeriods(record, blame ? periods : attacks, findings);
  const near = [
    ...findNearest(record, periods, findings, crashes),
    ...withReason('recent-crash', [findRecentCrash(record, periods, findings.anomaly, blame)]),
    ...withReason('possible-crash', crashes),
  ];
  if (blame === undefined) return near;
  const earlier = periods.filter(({ startedAt }) => startedAt <= findings.anomaly.at).reverse();
  const likeliest = new Set([...crashes, ...near.map(({ period }) => period), ...earlier, ...periods]);
  return [...withReason('needed', chooseNeededFaults(record, [...likeliest], blame)), ...near];
}

const withReason = (reason: FaultReason, periods: readonly (FaultPeriod | undefined)[]): RankedFault[] =>
  periods.flatMap((period) => (period ? { period, reason } : []));

/** Compactions, and slow or lossy links, also occur in a healthy system. */
const isMild = (period: FaultPeriod): boolean =>
  compactsLogs(period) || delaysMessages(period) || losesMessages(period);

function findNearest(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  findings: Findings,
  crashes: readonly FaultPeriod[],
): RankedFault[] {
  const { anomaly, missing } = findings;
  const interval = findAnomalyInterval(findings);
  if (interval === null) return [];
  const { from, to } = interval;
  const failing = listFailingNodes(anomaly);
  // A compaction of a failing node has changed its files, so it is not mild, and others must not crowd it out.
  const isHarsh = (period: FaultPeriod): boolean =>
    !isMild(period) || (compactsLogs(period) && period.targets.some((node) => failing.includes(node)));
  const endOf = ({ endedAt }: FaultPeriod): number => endedAt ?? Infinity;
  // A call that began at the instant of a heal came after the fault.
  const active = findFaultsDuring(periods, from, to).filter(({ endedAt }) => from === to || endedAt !== from);
  const ended = periods.filter((period) => endOf(period) <= to).sort((a, b) => endOf(a) - endOf(b));
  const choices = [
    withReason('failed-restart', [findFaultBeforeRestart(record, periods, anomaly)]),
    withReason('near-write', missing ? [findFaultNearWrite(periods, missing, crashes[0])] : []),
    withReason('before-recovery', anomaly.facts.healedAt === undefined ? [] : periods.slice(-LAST_FAULTS)),
    withReason(
      'active',
      active.filter(isHarsh).sort((a, b) => Number(compactsLogs(b)) - Number(compactsLogs(a))),
    ),
    withReason('ended', [findFaultsDuring(ended, findProofStart(findings), to).findLast(isHarsh)]),
    withReason('active', active),
    withReason('ended', ended.slice(-1)),
  ];
  return choices.find(({ length }) => length > 0) ?? [];
}

/** The nemesis's crashes count only for a broken invariant, because an exit and an outage have their own reasons. */
function findRecentCrash(
  { nodeEvents }: TrialRecord,
  periods: readonly FaultPeriod[],
  anomaly: Anomaly,
  blame?: Blame,
) {
  const planned = anomaly.violation === 'invariant' ? periods.filter(crashesNodes) : [];
  const events = mayNeedSimulatedCrashes(blame) ? nodeEvents : [];
  return listFailingNodes(anomaly)
    .flatMap((node) =>
      [...planned.filter(({ targets }) => targets.includes(node)), ...findSimulatedCrashes(events, node)].sort(
        (a, b) => b.startedAt - a.startedAt,
      ),
    )
    .find(({ endedAt }) => endedAt !== null && endedAt <= anomaly.at && anomaly.at - endedAt <= RECENT_NS);
}

/**
 * Prefers, in order: a partition during the write, the suspected crash, the next crash of any node, a later or active
 * fault that is not mild, and the next fault. For a job, the nearest partition or crash wins.
 */
function findFaultNearWrite(
  periods: readonly FaultPeriod[],
  { write, read }: MissingWrite,
  crash: FaultPeriod | undefined,
): FaultPeriod | undefined {
  const laterFaults = periods.filter(
    ({ startedAt }) => startedAt >= endTimeOf(write) && startedAt < (read === null ? Infinity : endTimeOf(read)),
  );
  const stops = laterFaults.filter(crashesNodes);
  const active = findFaultsDuring(periods, write.invokedAt, endTimeOf(write));
  const partitions = active.filter(blocksLinks);
  if (actsOn(write, 'job')) {
    // A job can go to any worker, also to one that died just before the submit was acknowledged.
    const distance = ({ startedAt }: FaultPeriod): number => Math.abs(startedAt - endTimeOf(write));
    const [nearest] = [...partitions, ...active.filter(crashesNodes), ...stops].sort(
      (a, b) => distance(a) - distance(b),
    );
    return nearest ?? laterFaults[0];
  }
  // A node may stop while its answer is on the way.
  const crashes = [...active.filter((period) => crashesWriter(write, period)), ...stops];
  const suspected = crashes.filter((period) => crash && isSameAttack(period, crash));
  const parts = suspected.length > 0 ? suspected : crashes;
  const stop = parts.find((period) => crashesWriter(write, period)) ?? parts[0];
  const harsh = [...laterFaults, ...active].find((period) => !isMild(period));
  return partitions[0] ?? stop ?? harsh ?? laterFaults[0];
}

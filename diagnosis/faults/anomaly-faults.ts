/** Chooses the faults and restarts that may matter to an anomaly. They are near it in time; none is a proved cause. */

import { kindOf } from '../../checker/explain/kinds.ts';
import type { MissingWrite } from '../../checker/loss/fate.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { actsOn } from '../../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { blocksLinks, crashesNodes } from '../../nemesis/lookup.ts';
import type { Findings } from '../findings.ts';
import { rankCrashes } from '../io/crash/choose-crash.ts';
import type { NodeCrash } from '../io/crash/node-crashes.ts';
import type { TrialRecord } from '../record.ts';
import { findOperation, listFailingNodes } from '../record.ts';
import { isMild, promoteCompaction, selectCandidates, sortMildLast } from './candidates.ts';
import { crashesWriter, cutsOf, findSuspectedCrash, hasDroppedData, type SuspectedCrash } from './crashes.ts';
import { findFaultBeforeRestart } from './failed-restart.ts';
import type { NearbyFaults } from './nearby.ts';
import { findFaultsDuring, findNearbyFaults, listSuspects, RECENT_NS, showsNoEffect } from './nearby.ts';
import type { FaultPeriod } from './periods.ts';
import { isSameAttack, isStall } from './periods.ts';
import { findSimulatedCrashes, isSimulatedCrash } from './restarts.ts';

/** The faults that a one-sentence verdict names. */
export interface HeadlineFaults {
  /**
   * How the anomaly relates to them. A missing write was acknowledged 'before' or 'during' them, and a system that did
   * not recover has a 'last' one.
   */
  readonly relation: 'before' | 'during' | 'after' | 'last';
  readonly periods: readonly FaultPeriod[];
}

export interface AnomalyFaults {
  /** Null if no fault can matter. */
  readonly headline: HeadlineFaults | null;
  /** The crash from which a failing node had just restarted, unless `headline` has it. Verdicts name it too. */
  readonly recentCrash: FaultPeriod | undefined;
  /** The faults at the time of the impossible answer or the event. */
  readonly nearby: NearbyFaults;
  /** The fault at whose end Ordeal was restarting the node, if the anomaly is a crash in that restart. */
  readonly beforeRestart: FaultPeriod | undefined;
  /** The few faults that stand for the anomaly's time. For a system that did not recover, these are the last ones. */
  readonly suspects: readonly FaultPeriod[];
  /** The latest fault that took effect before the anomaly. */
  readonly latest: FaultPeriod | undefined;
  /** For a missing write: the partition during which it was acknowledged, or else `crash` or the next fault. */
  readonly nearWrite: FaultPeriod | undefined;
  readonly crash: SuspectedCrash | null;
  /** The crashes that the I/O events point to. The first decides `crash`, and a report shows its storage calls. */
  readonly nodeCrashes: readonly NodeCrash[];
  /** The likeliest of the power cuts that dropped data. */
  readonly cut: FaultPeriod | undefined;
  /** The faults that a reader must see, each with the stall of syncs that led up to it. */
  readonly relevant: readonly FaultPeriod[];
  /** Apart from the nemesis's faults, the simulator crashes nodes between two steps. These are the earlier crashes. */
  readonly simulatedCrashes: readonly NodeEvent[];
}

const LAST_FAULTS = 2;

export function findAnomalyFaults(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  findings: Findings,
): AnomalyFaults {
  const { anomaly, core, staleAnswer, missing } = findings;
  const { at, shape, facts } = anomaly;
  const [from, to] = staleAnswer === null ? findInterval(record, anomaly) : [staleAnswer.read?.invokedAt ?? at, at];
  const hasTime = shape !== 'judged' || core.length > 0;
  const since = core.reduce((first, { invokedAt }) => Math.min(first, invokedAt), from);
  const candidates = selectCandidates(
    periods,
    listFailingNodes(anomaly),
    core.length > 0 ? since : since - RECENT_NS,
    to,
  );
  const nearby = promoteCompaction(findNearbyFaults(hasTime ? sortMildLast(candidates) : [], from, to));
  const beforeRestart = findFaultBeforeRestart(record, periods, anomaly);
  let suspects = beforeRestart ? [beforeRestart] : listSuspects(nearby);
  if (typeof facts.healedAt === 'number')
    suspects = periods.filter((period) => period.tookEffect && !isStall(period)).slice(-LAST_FAULTS);
  const latest = periods.findLast((period) => !showsNoEffect(period) && period.startedAt <= at);
  const nodeCrashes = rankCrashes(record, findings);
  const crash = findSuspectedCrash(record, periods, findings, nodeCrashes);
  const shownCrash = nodeCrashes.length > 0 ? crash?.period : undefined;
  const nearWrite = missing === null ? undefined : findFaultNearWrite(periods, missing, crash?.period);
  const headline =
    missing && nearWrite
      ? { relation: relateWrite(missing.write, nearWrite), periods: listParts(periods, nearWrite) }
      : chooseHeadlineFaults(anomaly, candidates, since, { nearby, beforeRestart, suspects }, shownCrash);
  const chosen = nearWrite ? [nearWrite] : [...new Set([...suspects, ...(headline?.periods ?? [])])];
  const stalls = periods.filter((period) => isStall(period) && chosen.some(({ index }) => index === period.index));
  const simulatedCrashes = record.nodeEvents.filter((event) => isSimulatedCrash(event) && event.at <= at);
  const proof = core.toSorted((a, b) => a.index - b.index);
  const until = proof.reduce((last, { completedAt }) => Math.max(last, completedAt ?? 0), at);
  const cuts = periods.filter((period) => period.startedAt <= until && cutsOf(period).some(hasDroppedData));
  const cut = chooseCut(record, cuts, missing?.write ?? proof[0], nearWrite ?? shownCrash);
  const relevant = [...stalls, ...chosen];
  const lastCrash = findRecentCrash(record, periods, anomaly);
  const recentCrash = lastCrash && headline?.periods.includes(lastCrash) ? undefined : lastCrash;
  return {
    headline,
    recentCrash,
    nearby,
    beforeRestart,
    suspects,
    latest,
    nearWrite,
    crash,
    nodeCrashes,
    cut,
    relevant,
    simulatedCrashes,
  };
}

/**
 * Takes the first failing node that has one. The nemesis's crashes count only for a broken invariant, because an exit
 * and an outage have their own rules.
 */
function findRecentCrash({ nodeEvents }: TrialRecord, periods: readonly FaultPeriod[], anomaly: Anomaly) {
  const planned =
    anomaly.violation === 'invariant' ? periods.filter((period) => crashesNodes(period) && !showsNoEffect(period)) : [];
  return listFailingNodes(anomaly)
    .flatMap((node) =>
      [...planned.filter(({ targets }) => targets.includes(node)), ...findSimulatedCrashes(nodeEvents, node)].sort(
        (a, b) => b.startedAt - a.startedAt,
      ),
    )
    .find(({ endedAt }) => endedAt !== null && endedAt <= anomaly.at && anomaly.at - endedAt <= RECENT_NS);
}

const listParts = (periods: readonly FaultPeriod[], fault: FaultPeriod): FaultPeriod[] =>
  periods.filter((period) => isSameAttack(period, fault));

/** It follows `nearby`, from which the longer sentences are made, so that both say "during" or both say "after". */
function chooseHeadlineFaults(
  { facts }: Anomaly,
  candidates: readonly FaultPeriod[],
  proofBeganAt: number,
  { nearby, beforeRestart, suspects }: Pick<AnomalyFaults, 'nearby' | 'beforeRestart' | 'suspects'>,
  shownCrash: FaultPeriod | undefined,
): HeadlineFaults | null {
  const name = (relation: HeadlineFaults['relation'], ...faults: (FaultPeriod | undefined)[]) => {
    const periods = new Set(faults.flatMap((fault) => (fault ? [...listParts(candidates, fault), fault] : [])));
    return periods.size === 0 ? null : { relation, periods: [...periods] };
  };
  const begun = candidates.filter((period) => !showsNoEffect(period) && period.startedAt <= nearby.at);
  if (typeof facts.healedAt === 'number') {
    const last = suspects.at(-1);
    const harsh = candidates.findLast((period) => period.tookEffect && !isStall(period) && !isMild(period));
    return harsh && harsh !== last ? name('after', harsh) : name('last', last);
  }
  if (beforeRestart)
    return name(
      'after',
      candidates.findLast(({ restart }) => restart?.partOf?.index === beforeRestart.index) ?? beforeRestart,
    );
  if (!nearby.active.every(showsNoEffect)) return { relation: 'during', periods: listSuspects(nearby) };
  const last = nearby.last ?? begun.at(-1);
  // Another fault within the proof may have done the harm.
  const other = findFaultsDuring(begun, proofBeganAt, nearby.at)
    .filter(({ index }) => index !== last?.index && index !== last?.restart?.partOf?.index)
    .findLast((period) => !isMild(period) && !isStall(period));
  // The crash whose storage calls the report shows replaces any other crash.
  return name(
    'after',
    ...[other, last].map((fault) => (fault && shownCrash && crashesNodes(fault) ? shownCrash : fault)),
  );
}

export const relateWrite = (write: Operation, fault: FaultPeriod): 'before' | 'during' =>
  fault.startedAt >= endTimeOf(write) || crashesWriter(write, fault) ? 'before' : 'during';

/** A write is lost in the first cut after it, above all in one of all nodes. Otherwise the latest is the suspect. */
function chooseCut({ trial }: TrialRecord, cuts: readonly FaultPeriod[], write?: Operation, suspect?: FaultPeriod) {
  const later = cuts.filter(({ startedAt }) => startedAt >= (write?.invokedAt ?? Infinity));
  const total = later.find((period) => cutsOf(period).length >= trial.nodes.length);
  return later.find((period) => period === suspect) ?? total ?? later[0] ?? cuts.at(-1);
}

/** The time of the transaction or the call whose answer is impossible, or else the anomaly's own instant. */
function findInterval(record: TrialRecord, anomaly: Anomaly): [from: number, to: number] {
  const { at, facts, culprit } = anomaly;
  const example = record.verdict.isolation?.anomalies[Number(facts.example ?? -1)];
  if ((example !== undefined && example.name !== 'no-order') || facts.missing !== undefined)
    return [findOperation(record, culprit)?.invokedAt ?? at, at];
  const [call, ...others] = kindOf(anomaly).roles.map((role) => findOperation(record, facts[role]));
  if (call !== undefined && others.every(Boolean)) return [call.invokedAt, endTimeOf(call)];
  const to = typeof facts.sinceNs === 'number' ? facts.sinceNs : at;
  // A node that overran a time bound did so during the faults of that whole time.
  return [to - Number(facts.boundNs ?? 0), to];
}

/**
 * Prefers, in order: a partition during the write, the suspected crash, the next crash of any node, a later or active
 * fault that is not mild, and the next fault. For a job, the nearest partition or crash wins.
 */
function findFaultNearWrite(
  all: readonly FaultPeriod[],
  { write, read }: MissingWrite,
  crash: FaultPeriod | undefined,
): FaultPeriod | undefined {
  const periods = all.filter((period) => !showsNoEffect(period) && !isStall(period));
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
  const suspected = crash ? listParts(crashes, crash) : [];
  const parts = suspected.length > 0 ? suspected : crashes;
  const stop = parts.find((period) => crashesWriter(write, period)) ?? parts[0];
  const harsh = [...laterFaults, ...active].find((period) => !isMild(period));
  return partitions[0] ?? stop ?? harsh ?? laterFaults[0];
}

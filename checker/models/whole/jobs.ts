/**
 * Background jobs: each accepted job is done in the end, at least once or exactly once. A read lists a job once for
 * each time it was done.
 */

import { isAfter, type Json, type Operation } from '../../../history/operation.ts';
import { because } from '../../../history/reasons/reason.ts';
import { findQuiescenceTime } from '../../absence.ts';
import { classifyAs, formatBriefly, toMapKey } from '../../explain/detection.ts';
import { wasMalformed } from '../../malformed.ts';
import { ANSWER, ARGUMENT } from '../judged-parts.ts';
import type { Finding } from '../user/user-model.ts';
import { checkListReadForm, elementsOf, findUnexpectedElement, indexAddsByElement } from './elements.ts';
import {
  createPerKeyJudge,
  joinFindings,
  type KeyCheckOptions,
  type KeyCheckResult,
  type WholeModel,
} from './whole-model.ts';

export const jobsModel: WholeModel = {
  name: 'jobs',
  summary: 'each accepted job is done in the end: at least once, or with --expect exactly-once',
  conventions: 'submit job, read → the jobs that were done, each as often as it was done',
  traits: {
    holds: 'other',
    readBack: 'list',
    // After the faults, a trial reads again until no job is missing.
    finalReads: 'repeated',
    // An undone job shows only in the final reads, so --fail-fast cannot check a running trial.
    isJudgedEarly: false,
    // A trial needs neither concurrent operations nor a fault on a leader to test this model.
    needsOverlap: false,
    needsLeader: false,
  },
  reads: { submit: ARGUMENT, read: ANSWER },
  expectedForm: checkListReadForm,
  acceptedOptions: ['jobs'],
  listsEveryKind: true,
  judge: createPerKeyJudge(['submit', 'read'], checkJobs),
};

/**
 * Returns its anomalies (none is a pass), the reason why the outcome is unknown, or `{ vacuous }` if nothing was
 * tested.
 */
function checkJobs(
  operations: readonly Operation[],
  { expect, checkTime, everyAnomaly }: KeyCheckOptions,
): KeyCheckResult {
  const submits = operations.filter(({ f }) => f === 'submit');
  const submitByJob = indexAddsByElement(submits);
  const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  const submitsByJob = expect?.includes('exactly-once')
    ? Map.groupBy(submits.filter(mayHaveSucceeded), ({ value }) => toMapKey(value))
    : null;
  const findings: Finding[] = [];
  for (const read of reads) {
    checkTime();
    findings.push(
      ...findUnexpectedElement(read, elementsOf(read), submitByJob, everyAnomaly),
      ...(submitsByJob ? findDuplicateJob(read, reads, submitsByJob) : []),
    );
    if (findings.length > 0 && !everyAnomaly) return findings.slice(0, 1);
  }
  return joinFindings(findings, checkFinalReads(operations, reads));
}

function checkFinalReads(operations: readonly Operation[], reads: readonly Operation[]): KeyCheckResult {
  const accepted = operations.filter(({ f, outcome }) => f === 'submit' && outcome === 'ok');
  if (accepted.length === 0) return { vacuous: 'no job was accepted' };
  const quiescentAt = findQuiescenceTime(operations);
  const finalReads = [...reads, ...operations.filter(wasMalformed)]
    .filter(({ invokedAt }) => invokedAt >= quiescentAt)
    .sort((a, b) => a.invokedAt - b.invokedAt);
  // A node whose last answer is malformed may have done any job.
  if (lastOfEachNode(finalReads).some(wasMalformed)) return because('jobs-unread');
  return findUndoneJob(
    accepted,
    finalReads.filter((read) => !wasMalformed(read)),
  );
}

const lastOfEachNode = (reads: readonly Operation[]): Operation[] => [
  ...new Map(reads.map((read) => [read.node, read])).values(),
];

const mayHaveSucceeded = ({ outcome }: Operation): boolean => outcome !== 'fail';

function countOccurrences(jobs: readonly Json[]): Map<Json, number> {
  const counts = new Map<Json, number>();
  for (const job of jobs.map(toMapKey)) counts.set(job, (counts.get(job) ?? 0) + 1);
  return counts;
}

function findDuplicateJob(
  read: Operation,
  reads: readonly Operation[],
  submitsByJob: ReadonlyMap<Json, readonly Operation[]>,
): Finding[] {
  const surplusIn = (listing: Operation) =>
    [...countOccurrences(elementsOf(listing))].filter(
      ([job, times]) =>
        times > 1 && times > (submitsByJob.get(job)?.filter((submit) => !isAfter(submit, listing)).length ?? Infinity),
    );
  const [job = null, times = 0] = surplusIn(read)[0] ?? [];
  const submit = submitsByJob.get(job)?.[0];
  if (submit === undefined) return [];
  const repeated = new Map([read, ...lastOfEachNode(reads)].flatMap(surplusIn));
  const facts = { job: formatBriefly(submit.value), times, more: repeated.size - 1 };
  const classified = classifyAs('job-done-twice', { read: read.index, submit: submit.index }, facts);
  return [{ text: `Job ${facts.job} was done ${times} times.`, operations: [submit, read], found: classified }];
}

/**
 * A job counts as done if the last read through any node lists it. If jobs were still being completed in the second
 * half of the final reads, the outcome is unknown, since the workers may only be slow.
 */
function findUndoneJob(accepted: readonly Operation[], finalReads: readonly Operation[]): KeyCheckResult {
  const first = finalReads[0];
  const last = finalReads.at(-1);
  if (first === undefined || last === undefined) return because('jobs-unread');
  const pendingAfter = (reads: readonly Operation[]): Operation[] => {
    const done = new Set(lastOfEachNode(reads).flatMap(elementsOf).map(toMapKey));
    return accepted.filter(({ value }) => !done.has(toMapKey(value)));
  };
  const pending = pendingAfter(finalReads);
  const [submit] = pending;
  if (submit === undefined) return [];
  const halfway = (first.invokedAt + last.invokedAt) / 2;
  if (pendingAfter(finalReads.filter(({ invokedAt }) => invokedAt <= halfway)).length > pending.length)
    return because('jobs-still-running', { count: pending.length });
  const facts = { job: formatBriefly(submit.value), more: pending.length - 1 };
  const classified = classifyAs('job-never-done', { read: last.index, submit: submit.index }, facts);
  return [
    {
      text: `Job ${facts.job} was accepted, but never done.`,
      operations: [submit, last],
      found: classified,
      isAbsence: true,
    },
  ];
}

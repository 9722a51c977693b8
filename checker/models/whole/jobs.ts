/**
 * Background jobs: each accepted job is done in the end, at least once or exactly once. A read lists a job once for
 * each time it was done.
 */

import type { Json, Operation } from '../../../history/operation.ts';
import { because } from '../../../history/reasons/reason.ts';
import { findQuiescenceTime } from '../../absence.ts';
import { found, identity, shown } from '../../explain/part.ts';
import { wasMalformed } from '../../malformed.ts';
import type { Finding } from '../own-model.ts';
import { addsByElement, elementsOf, expectedElements, unexpected } from './elements.ts';
import { eachKey, type Findings, type FindOptions, type WholeModel } from './whole-model.ts';

export const jobsModel: WholeModel = {
  name: 'jobs',
  summary: 'each accepted job is done in the end: at least once, or with --expect exactly-once',
  conventions: 'submit job, read → the jobs that were done, each as often as it was done',
  traits: {
    holds: 'other',
    readBack: 'list',
    finalReads: 'repeated',
    isJudgedEarly: false,
    needsOverlap: false,
    needsLeader: false,
  },
  expectedForm: expectedElements,
  takes: ['jobs'],
  judge: eachKey(['submit', 'read'], findInJobs),
};

function findInJobs(operations: readonly Operation[], { expect, checkTime }: FindOptions): Findings {
  const submits = operations.filter(({ f }) => f === 'submit');
  const byJob = addsByElement(submits);
  const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  const submitted = expect?.includes('exactly-once')
    ? counted(submits.filter(mayCount).map(({ value }) => value))
    : null;
  for (const read of reads) {
    checkTime();
    const wrong = [
      ...unexpected(read, elementsOf(read), byJob),
      ...(submitted ? doneTooOften(read, reads, submitted, byJob) : []),
    ];
    if (wrong.length > 0) return wrong.slice(0, 1);
  }
  const accepted = submits.filter(({ outcome }) => outcome === 'ok');
  if (accepted.length === 0) return { vacuous: 'no job was accepted' };
  const quiet = findQuiescenceTime(operations);
  const final = [...reads, ...operations.filter(wasMalformed)]
    .filter(({ invokedAt }) => invokedAt >= quiet)
    .sort((a, b) => a.invokedAt - b.invokedAt);
  // A node whose last answer is malformed may have done any job.
  if (lastOfEachNode(final).some(wasMalformed)) return because('jobs-unread');
  return neverDone(
    accepted,
    final.filter((read) => !wasMalformed(read)),
  );
}

const lastOfEachNode = (reads: readonly Operation[]): Operation[] => [
  ...new Map(reads.map((read) => [read.node, read])).values(),
];

const mayCount = ({ outcome }: Operation): boolean => outcome !== 'fail';

function counted(jobs: readonly Json[]): Map<Json, number> {
  const counts = new Map<Json, number>();
  for (const job of jobs.map(identity)) counts.set(job, (counts.get(job) ?? 0) + 1);
  return counts;
}

function doneTooOften(
  read: Operation,
  reads: readonly Operation[],
  submitted: ReadonlyMap<Json, number>,
  byJob: ReadonlyMap<Json, Operation>,
): Finding[] {
  const surplusIn = (one: Operation) =>
    [...counted(elementsOf(one))].filter(([job, times]) => times > (submitted.get(job) ?? Infinity));
  const [job = null, times = 0] = surplusIn(read)[0] ?? [];
  const submit = byJob.get(job);
  if (submit === undefined) return [];
  const repeated = new Map([read, ...lastOfEachNode(reads)].flatMap(surplusIn));
  const facts = { job: shown(submit.value), times, more: repeated.size - 1 };
  const kind = found('job-done-twice', { read: read.index, submit: submit.index }, facts);
  return [{ text: `Job ${facts.job} was done ${times} times.`, operations: [submit, read], found: kind }];
}

/**
 * A job counts as done if the last read through any node lists it. Workers that are still catching up have lost nothing
 * yet.
 */
function neverDone(accepted: readonly Operation[], final: readonly Operation[]): Findings {
  const first = final[0];
  const last = final.at(-1);
  if (first === undefined || last === undefined) return because('jobs-unread');
  const openAfter = (reads: readonly Operation[]): Operation[] => {
    const done = new Set(lastOfEachNode(reads).flatMap(elementsOf).map(identity));
    return accepted.filter(({ value }) => !done.has(identity(value)));
  };
  const open = openAfter(final);
  const [submit] = open;
  if (submit === undefined) return [];
  const halfway = (first.invokedAt + last.invokedAt) / 2;
  if (openAfter(final.filter(({ invokedAt }) => invokedAt <= halfway)).length > open.length)
    return because('jobs-still-running', { count: open.length });
  const facts = { job: shown(submit.value), more: open.length - 1 };
  const kind = found('job-never-done', { read: last.index, submit: submit.index }, facts);
  return [
    {
      text: `Job ${facts.job} was accepted, but never done.`,
      operations: [submit, last],
      found: kind,
      isAbsence: true,
    },
  ];
}

/**
 * The titles and sentences for anomalies of queues, stacks, sets, banks, counters, locks, jobs and etcd.
 *
 * `roles` names the operations that a sentence mentions; `read` is the one with the impossible answer, even if it is
 * not a read. `sentence` gets ready-made phrases for each role (kind.ts), and the detector's facts. The fact `more`
 * counts further elements or jobs with the same anomaly.
 */

import { defineKind } from './kind.ts';
import { buildExcerpt } from './registers.ts';

const describeOtherJobs = (otherJobCount: unknown, state: string): string =>
  otherJobCount === 0 ? '' : `; ${otherJobCount === 1 ? 'one more job is' : `${otherJobCount} more jobs are`} ${state}`;

export const OBJECT_KINDS = {
  'never-added': defineKind({
    title: 'Element never added',
    meaning: 'Only elements that were added can be returned. This one was never added.',
    roles: ['read'],
    sentence: ({ read }, facts) =>
      `${read.answered(buildExcerpt('with', facts))}, but nobody ever added ${facts.more === undefined ? 'it' : 'them'}`,
  }),
  'failed-add-seen': defineKind({
    title: 'Element of a failed operation',
    meaning: 'The client was told that adding its element failed, but the element was returned anyway.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.answered(buildExcerpt('with', facts))}, although ${other.name} failed${other.error}`,
  }),
  'added-later': defineKind({
    title: 'Element from the future',
    meaning: 'An element was returned before any client asked to add it.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.answered(buildExcerpt('with', facts))}, but ${other.name} began only after that`,
  }),
  'taken-twice': defineKind({
    title: 'Element taken twice',
    meaning:
      'An element that was added once may be taken only once. Two clients got this one, and may both do the same work.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { times }) =>
      `${read.answered()}, but ${other.call} got it too, and it was put in only ${times === 1 ? 'once' : `${times} times`}`,
  }),
  'lost-element': defineKind({
    title: 'Lost element',
    meaning:
      'An acknowledged element must stay until a client removes it. This one is missing, although nobody removed it.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.answered(buildExcerpt('without', facts))}, although ${other.name} ${other.acknowledgedBefore(read)}${facts.isFinal === true ? '; this was the final read' : '; nobody found it later'}`,
  }),
  'never-taken': defineKind({
    title: 'Element never came out',
    meaning: 'Every acknowledged element must come out of a queue that is drained. This one did not.',
    roles: ['add'],
    sentence: ({ add }, { lost }) =>
      `${add.call} was acknowledged, but no dequeue or drain returned it${lost === 1 ? '' : `; ${lost} elements of this queue are missing`}`,
  }),
  'wrong-total': defineKind({
    title: 'Wrong total',
    meaning:
      'Transfers only move money, so the balances must always add up to the same total. Here money appeared or vanished.',
    roles: ['read'],
    sentence: ({ read }, { sum, total, others: agreeingReads }) =>
      `${read.call} found ${sum} in all accounts together, but ${agreeingReads === 0 ? 'they began with' : `${agreeingReads === 1 ? 'another read' : `${agreeingReads} other reads`} found`} ${total}`,
  }),
  'wrong-balance': defineKind({
    title: 'Impossible balance',
    meaning: 'Every account must have a balance, and a transfer must not take more than is there.',
    roles: ['read'],
    sentence: ({ read }, { account, balance }) => `${read.call} found ${balance ?? 'no balance'} in account ${account}`,
  }),
  'wrongly-empty': defineKind({
    title: 'Empty answer while something was there',
    meaning: '“Empty” is correct only if the collection was empty at some point during the operation. It never was.',
    roles: ['read', 'other'],
    sentence: ({ read, other }) =>
      `${read.answered()}, although ${other.name} ${other.acknowledgedBefore(read)} and nobody had taken it out yet`,
  }),
  'fifo-violation': defineKind({
    title: 'Out of order',
    meaning:
      'A queue must return its oldest element, a stack its newest, and a priority queue the one with the highest priority. Here a different element came first.',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.answered()}, but the element of ${other.name} should have come out first`,
  }),
  'skipped-elements': defineKind({
    title: 'Skipped elements',
    meaning:
      'An acknowledged element must stay until a client removes it. A request that timed out may have removed one, but more elements are gone than such requests explain.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { skipped, unknown: indeterminateTakes }) =>
      `${read.answered()}, although at least ${skipped} elements that were due earlier never came out, such as that of ${other.name}; requests that timed out can have taken only ${indeterminateTakes}`,
  }),
  'still-there': defineKind({
    title: 'Removed element still there',
    meaning:
      'A removed element must stay absent until a client adds it again. This one was seen without being added again.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.answered(buildExcerpt('with', facts))}, although ${other.name} ${other.acknowledgedBefore(read)}`,
  }),
  'seen-then-gone': defineKind({
    title: 'Element seen, then gone',
    meaning:
      'An element seen in a set must stay until a client removes it. This one was not removed, but a later read lacks it.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.answered(buildExcerpt('without', facts))}, although ${other.name} had found it ${other.before(read)}`,
  }),
  'lost-increment': defineKind({
    title: 'Count too low',
    meaning: 'A counter must count every increment that was acknowledged before it is read. This count is too low.',
    roles: ['read'],
    sentence: ({ read }, facts) => `${read.answered()}, but must return at least ${facts.least}`,
  }),
  'count-too-high': defineKind({
    title: 'Count too high',
    meaning: 'A counter may count only increments that clients requested, each at most once. This count is too high.',
    roles: ['read'],
    sentence: ({ read }, facts) => `${read.answered()}, but can return at most ${facts.most}`,
  }),
  'two-holders': defineKind({
    title: 'Too many holders',
    meaning:
      'A lock allows one holder at a time, and a semaphore one per permit. Here there was one holder too many, so the resource was unprotected.',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.call} and ${other.call} both succeeded, which is one holder too many`,
  }),
  'lease-held-twice': defineKind({
    title: 'Lease held twice',
    meaning:
      'Until a lease is released or its hold time is over, no other owner may get it. Here two owners held it at once, so the resource was unprotected.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, { holdMs, afterMs }) =>
      `${read.call} succeeded ${afterMs} ms after ${other.name} began, whose hold ` +
      `${holdMs === 0 ? 'never expires' : `lasts at least ${holdMs} ms`} and had not been released`,
  }),
  'release-without-hold': defineKind({
    title: 'Release without holding',
    meaning: 'Only a lock that is held can be released. This release succeeded although its client held nothing.',
    roles: ['read'],
    sentence: ({ read }) => `${read.call} succeeded, although there was nothing left to release`,
  }),
  'token-not-higher': defineKind({
    title: 'Fencing token that did not rise',
    meaning:
      'Each holder of the lock must get a higher token than all earlier holders, so that stale holders can be detected. This token was not higher.',
    roles: ['read', 'other'],
    sentence: ({ read, other }) =>
      `${read.answered()}, although ${other.name} ${other.hadAnswered}, ${other.before(read)}`,
  }),
  'token-given-twice': defineKind({
    title: 'Fencing token given out twice',
    meaning: 'Two owners got the same token, so the resource cannot tell which of them is the stale one.',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.answered()}, and so did ${other.call}`,
  }),
  'job-never-done': defineKind({
    title: 'Job never done',
    meaning: 'Every job that was accepted must be done in the end. This one was not.',
    roles: ['read', 'submit'],
    sentence: ({ read, submit }, { job, more: otherJobCount }) =>
      `${submit.call} was accepted, but ${read.call} does not list job ${job} as done${describeOtherJobs(otherJobCount, 'missing')}`,
  }),
  'job-done-twice': defineKind({
    title: 'Job done twice',
    meaning: 'A job must take effect exactly once, even if its worker fails halfway. This one took effect again.',
    roles: ['read', 'submit'],
    sentence: ({ read, submit }, { job, times, more: otherJobCount }) =>
      `${read.call} lists job ${job} ${times === 2 ? 'twice' : `${times} times`}, after ${submit.name}${describeOtherJobs(otherJobCount, 'repeated')}`,
  }),
  'id-given-twice': defineKind({
    title: 'Id given out twice',
    meaning: 'A unique id may be given out only once. This one was given out twice.',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.answered()}, and so did ${other.call}`,
  }),
  'wrongly-refused': defineKind({
    title: 'Wrongly refused',
    meaning:
      'An acquire may be refused only while the lock is held, and a release only if the client does not hold the lock.',
    roles: ['read'],
    sentence: ({ read }) => `${read.call} was refused, although it should have succeeded`,
  }),
  'contradicts-revisions': defineKind({
    title: 'Answer that contradicts the revisions',
    meaning:
      'Each change to etcd gets the next revision, and each answer must show the store as it was at its revision. This one does not.',
    roles: ['read'],
    sentence: ({ read }, { summary }) => `${read.call} ${summary}`,
  }),
};

import { expect, it } from 'vitest';
import { parseFault } from '../../../history/fault-record.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { createTermPollFilter } from '../../../systems/define/term-polls.ts';
import { TermRegressionCheck } from '../../../trial/verdict/term-regression.ts';
import { buildNodeEvent } from '../../../world/node-event.ts';

/** Plays one step a nanosecond. A poll is a role, a term, and perhaps how many steps its answer took. */
function findSummary(steps: string): string | undefined {
  const check = new TermRegressionCheck();
  const faults: FaultRecord[] = [];
  for (const [at, step] of steps.split(', ').entries()) {
    const [word = '', argument = 'n1', duration = 0] = step.split(' ');
    if (word === 'restart' || word === 'wipe')
      check.onNodeEvent(buildNodeEvent(at, 'n1', 'started', { firstStart: word === 'wipe' }));
    else if (word === 'ok' || word === 'fail') {
      check.onInvoked(at);
      check.onCompleted(at, { outcome: word, result: null, error: null, completedAt: at, node: argument });
    } else if (['flip', 'power', 'restore'].includes(word)) {
      const period = { startedAt: at, endedAt: at };
      faults.push(
        parseFault({ index: at, kind: word, targets: [argument], ...period, asked: null, effect: null, bit: true }),
      );
    } else
      check.onPoll({ node: 'n1', group: '', role: word, term: Number(argument), at, durationNs: Number(duration) });
  }
  return check.findViolation(faults, ['restore'])?.summary;
}

it.each([
  'leader 5, restart, leader 1, ok, leader 2',
  'leader 5, power, restart, follower 0, follower 2, ok, follower 2',
  'leader 5, flip n2, restart, leader 2, ok, leader 2, flip',
  'ok, restart, leader 5 2, leader 2, ok, leader 2',
  'leader 9, wipe, leader 5, restart, leader 2, ok, leader 2',
])('a former leader that serves in a lower term is found: %s', (steps) => {
  expect(findSummary(steps)).toMatch(/^n1 served as \w+ in term 2, although it had been leader of term 5$/);
});

it.each([
  ['never led', 'follower 5, restart, follower 4, ok, follower 4'],
  ['shows term 0', 'leader 5, restart, follower 0, ok, follower 0'],
  ['says that it loads', 'leader 5, restart, loading 2, ok, loading 2'],
  ['serves only after its replay', 'leader 5, restart, leader 2, fail, ok n2, leader 2, ok, leader 6'],
  ['forwards during its replay', 'leader 5, restart, follower 2, ok, follower 3'],
  ['answers a poll late', 'leader 5, restart, follower 2, ok, follower 2 2'],
  ['loads twice', 'leader 5, restart, follower 2, ok, restart, follower 2'],
  ['was wiped', 'leader 5, wipe, leader 5 2, leader 1, ok, leader 1'],
  ['was damaged', 'flip, leader 5, restart, leader 1, ok, leader 1'],
  ['met a custom fault', 'leader 5, restore n2, restart, leader 1, ok, leader 1'],
])('a node that %s is not accused', (_, steps) => {
  expect(findSummary(steps)).toBeUndefined();
});

it('polls are reported only from the last one before a fall of the term', () => {
  const terms: number[] = [];
  const onAnswer = createTermPollFilter({ now: () => 0, after: () => () => {} }, ({ term }) => terms.push(term));
  for (const term of [4, 5, 0, 1, 1, 6]) onAnswer({ node: 'n1', group: '', role: 'leader', term, askedAtMs: 0 });
  expect(terms).toEqual([5, 1, 1, 6]);
});

/** On one clock, no model explains an answer by a call that began after that answer had arrived. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { EXPECTATIONS, type Expectation, WEAK_CONSISTENCY_MODELS } from '../../checker/expectations.ts';
import { checkFiles } from '../../checker/files/check-files.ts';
import { checkHistory } from '../../checker/files/check-history.ts';
import { judge } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import { OFFERED_MODELS } from '../../checker/models/registry.ts';
import { whyOptionsUnsupported } from '../../checker/models/settings.ts';
import { readHistory } from '../../history/files/read-history.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { seriesLength } from '../series-length.ts';
import { type ClientMove, type ModelSubject, playMoves, SUBJECTS } from './played-histories.ts';

/** These judge no answer by the other clients' changes, or only final reads, which follow all changes. */
const EXEMPT = ['echo', 'unique-ids', 'lease', 'bank', 'pn-counter'];

const CASES = OFFERED_MODELS.filter(({ name }) => !EXEMPT.includes(name)).map((model) => ({
  model: model.name,
  levels: EXPECTATIONS.filter((level) => whyOptionsUnsupported(model, { expect: [level] }) === null),
}));

/** A new client makes the last change only when all other moves are over, although they have shown it. */
function postponeLastChange(history: readonly Operation[], moves: readonly ClientMove[]): Operation[] {
  const at = moves.lastIndexOf('change') + 1;
  const change = { ...(history[at] as Operation), process: 3 };
  const reordered = history.toSpliced(at, 1).toSpliced(moves.length, 0, change);
  return reordered.map((one, index) => ({ ...one, index, invokedAt: 10 * index, completedAt: 10 * index + 5 }));
}

it.each(CASES)(
  '$model accepts no answer that shows a later change, whatever is expected',
  async ({ model, levels }) => {
    const subject = SUBJECTS[model] as ModelSubject;
    const starts = fc.array(fc.constantFrom<ClientMove>('change', 'look'), { maxLength: 6 });
    const property = fc.asyncProperty(starts, async (start) => {
      // There are enough looks at the end to empty a queue.
      const moves: ClientMove[] = [...start, 'look', 'change', ...Array<ClientMove>(start.length + 2).fill('look')];
      const history = playMoves(subject, moves);
      expect((await judge(history, { model, ...subject.options })).outcome).toBe('pass');
      for (const level of [undefined, ...levels]) {
        const options = { model, ...subject.options, ...(level && { expect: [level] }) };
        const { outcome } = await judge(postponeLastChange(history, moves), options);
        // A lease may have expired.
        expect({ level, outcome }).toEqual({ level, outcome: model === 'lock-or-lease' ? 'unknown' : 'violation' });
      }
    });
    await fc.assert(property, { numRuns: seriesLength({ suite: 3, nightly: 25 }) });
  },
);

type Call = readonly [process: number, f: string, value: Json, result?: Json, outcome?: Operation['outcome']];

const inTurn = (calls: readonly Call[]): Operation[] =>
  calls.map(([process, f, value, result = null, outcome = 'ok'], index) => ({
    ...{ index, process, f, key: null, value, outcome, result, error: null, node: null },
    ...{ invokedAt: 10 * index, completedAt: 10 * index + 5 },
  }));
const txn = (process: number, step: Json, outcome: Operation['outcome'] = 'ok'): Call => [
  process,
  'txn',
  [step],
  [step],
  outcome,
];

// biome-ignore format: a table
const LATER_TWINS: readonly (readonly [string, JudgeOptions, readonly Call[], string])[] = [
  ['a delete', { expect: ['read-your-writes'] }, [[0, 'write', 1], [0, 'read', null], [1, 'delete', null]], 'own-write-missed'],
  ['a write of the same value', { expect: ['monotonic-reads'] }, [[0, 'write', 1], [0, 'write', 2], [1, 'read', null, 2], [1, 'read', null, 1], [2, 'write', 1]], 'no-write-fits'],
  ['a retry of a failed transaction', { expect: ['serializable'] }, [txn(0, ['w', 'x', 1], 'fail'), txn(1, ['r', 'x', 1]), txn(0, ['w', 'x', 1])], 'aborted-read'],
  ['a second submission', { model: 'jobs', expect: ['exactly-once'] }, [[0, 'submit', 1], [0, 'read', null, [1, 1]], [0, 'submit', 1], [0, 'read', null, [1, 1]]], 'job-done-twice'],
  ['a second enqueue', { model: 'total-queue' }, [[0, 'enqueue', 1], [0, 'dequeue', null, 1], [0, 'dequeue', null, 1], [0, 'enqueue', 1], [0, 'dequeue', null]], 'never-taken'],
  ['a lower commit', { model: 'log' }, [[0, 'send', 7, 0], [0, 'send', 8, 1], [0, 'poll', 0, [[0, 7], [1, 8]]], [0, 'commit_offsets', 1], [1, 'list_committed_offsets', null, 0], [2, 'commit_offsets', 0, null, 'info']], 'lost-commit'],
];

it.each(LATER_TWINS)('%s that begins later excuses no answer', async (_, options, calls, shape) => {
  expect((await judge(inTurn(calls), options)).anomalies.map((anomaly) => anomaly.shape)).toContain(shape);
});

it('an element that was added twice may show after the first add, although that timed out', async () => {
  const calls: Call[] = [
    [0, 'add', 1, null, 'info'],
    [1, 'read', null, [1]],
    [1, 'add', 1],
    [1, 'read', null, [1]],
  ];
  expect((await judge(inTurn(calls), { model: 'set-full' })).outcome).toBe('pass');
});

it.each<[Expectation, string, Json, Json]>([
  ...WEAK_CONSISTENCY_MODELS.map((level): [Expectation, string, Json, Json] => [level, 'read', 1, 1]),
  ['serializable', 'txn', [['r', 'x', 1]], [['w', 'x', 1]]],
])('in a file without times, %s lets a read stand before its write', async (level, f, read, written) => {
  const write = { process: 1, f: f === 'txn' ? f : 'write', value: written };
  const calls = [{ process: 0, f, value: read }, { process: 0, f, value: read }, write, { process: 1, f, value: read }];
  const events = calls.flatMap((call) => ['invoke', 'ok'].map((type) => ({ ...call, type })));
  const outcomeOf = async (rows: readonly object[]) => {
    const history = await readHistory(Readable.from(rows.map((row) => `${JSON.stringify(row)}\n`)));
    return (await checkHistory('', history, { expect: [level] })).verdict?.outcome;
  };
  expect(await outcomeOf(events)).toBe('pass');
  expect(await outcomeOf(events.map((event, time) => ({ ...event, time })))).toBe('violation');
});

it('a read from the future leaves the isolation levels as they are defined', async () => {
  const history = inTurn([txn(0, ['r', 'x', 1]), txn(1, ['w', 'x', 1])]);
  expect(await judge(history, { expect: ['serializable'] })).toMatchObject({
    outcome: 'violation',
    isolation: { strongest: 'strong-session-serializable', broken: ['strong-read-committed'] },
  });
});

// biome-ignore format: a table
it.each<[Expectation, Call[]]>([
  ['serializable', [txn(0, ['r', 'x', 1]), txn(1, ['w', 'x', 1])]],
  ['sequential', [[0, 'read', null, 1], [1, 'write', 1], [0, 'read', null, 1]]],
])('operations from several clocks are %s with the flag that the violation names', async (level, calls) => {
  const path = join(scratchDirectory(), 'history.ndjson');
  writeFileSync(path, inTurn(calls).map((operation) => JSON.stringify(operation)).join('\n'));
  const check = async (flags = {}) => (await checkFiles([path], { expect: [level], ...flags }).next()).value;
  expect((await check()).verdict.reasons[0]).toContain('--columns time=none');
  expect((await check({ columns: 'time=none' })).outcome).toBe('pass');
});

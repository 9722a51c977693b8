/** An answer that happens to equal its argument must count in a file of events as it does in a table. */

import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkRun } from '../../../checker/files/check-run.ts';
import type { FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { createUserModel, OFFERED_MODELS } from '../../../checker/models/registry.ts';
import { joinHistories } from '../../../history/files/join-histories.ts';
import { readRawHistory } from '../../../history/files/read-history.ts';
import { writeJepsenEdn } from '../../../history/formats/writers/jepsen-edn.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { returnsFoundValue } from '../../../history/operation-names.ts';
import { operation } from '../../history/formats/text.ts';
import { seriesLength } from '../../series-length.ts';
import { type ModelSubject, SUBJECTS } from '../played-histories.ts';

const RUNS = seriesLength({ suite: 12, nightly: 300 });

type Call = readonly [f: string, value: Json, result: Json];
type Files = readonly [string, ...string[]];

const sum = (held: readonly number[]): number => held.reduce((a, b) => a + b, 0);
const spell = (held: readonly number[]): string => held.map((letter) => 'abc'[letter]).join('');
const counting = (f: string): ModelSubject => ({
  change: (held, amount) => [f, amount, sum(held.slice(0, held.push(amount)))],
  look: (held) => ['read', null, sum(held)],
  formed: [],
});
const appending = (answersPrevious: boolean): ModelSubject => ({
  change: (held, letter) => ['append', spell([letter]), spell(held.slice(0, held.push(letter) - +answersPrevious))],
  look: (held) => ['get', null, spell(held) || null],
  formed: [],
  key: 'k',
});
const swapping: ModelSubject = {
  change: (held, value) => ['put', value, held[held.push(value) - 2] ?? null],
  look: (held) => ['get', null, held.at(-1) ?? null],
  formed: [],
  key: 'k',
};
const sending: ModelSubject = {
  change: (held) => ['send', held.length, held.push(held.length) - 1],
  look: (held) => ['poll', 0, [...held.entries()]],
  formed: [],
  key: 'k',
};
const STORES: [model: string, store: string, subject: ModelSubject][] = [
  ...OFFERED_MODELS.map(({ name }): (typeof STORES)[number] => [name, 'its store', SUBJECTS[name] as ModelSubject]),
  ['counter', 'inc', counting('inc')],
  ['counter', 'add-and-get', counting('add-and-get')],
  ['kv', 'appends that answer the new text', appending(false)],
  ['kv', 'appends that answer the previous text', appending(true)],
  ['kv', 'puts that answer the previous value', swapping],
  ['log', 'messages that equal their offsets', sending],
];

const toOperations = (calls: readonly Call[], key: string | null = null): Operation[] =>
  calls.map(([f, value, result], index) =>
    operation({ index, process: index % 2, f, key, value, result, invokedAt: 10 * index, completedAt: 10 * index + 5 }),
  );
const toLines = (records: readonly object[]): string => records.map((record) => JSON.stringify(record)).join('\n');
const toTable = (operations: readonly Operation[]): string =>
  toLines(
    operations.map(({ process, f, key, value, result, outcome, invokedAt: start, completedAt: end }) => {
      return { client: process, f, key, value, result, outcome, start, end };
    }),
  );

/** As in Jepsen, the completions of a function without answers repeat the argument. */
function toEvents(operations: readonly Operation[], answerField = 'value', all = operations): string {
  const answering = new Set(all.filter(({ f, result }) => result !== null || returnsFoundValue(f)).map(({ f }) => f));
  return toLines(
    operations.flatMap(({ process, f, key, value, result, outcome, invokedAt, completedAt }) => {
      const call = { process, f, ...(key !== null && { key }) };
      const answer = outcome === 'ok' && answering.has(f) ? { [answerField]: result } : { value };
      return [
        { ...call, type: 'invoke', value, time: invokedAt },
        { ...call, type: outcome, ...answer, time: completedAt },
      ];
    }),
  );
}

function toFilePerClient(operations: readonly Operation[]): Files {
  const eventsOf = (client: number): string =>
    toEvents(
      operations.filter(({ process }) => process === client),
      'value',
      operations,
    );
  return [eventsOf(0), eventsOf(1)];
}

const checkFiles = ([first, ...others]: Files, options: FileCheckOptions = {}) =>
  checkRun(
    'run',
    async (flags) => {
      const read = async (text: string, at = -1) => ({
        ...(await readRawHistory(Readable.from([text]), flags)),
        path: `client-${at + 1}`,
      });
      return others.length === 0
        ? read(first)
        : joinHistories([await read(first), ...(await Promise.all(others.map(read)))]);
    },
    { tuples: false, ...options },
  );

const moves = fc.array(
  fc.tuple(fc.constantFrom('change', 'change', 'change', 'look', 'forget', 'time out', 'fail'), fc.nat(2)),
  { minLength: 1, maxLength: 7 },
);

it.each(STORES)('%s gives a table and events the same verdict, with %s', (model, _, { change, look, key, options }) =>
  fc.assert(
    fc.property(moves, async (drawn) => {
      let held: number[] = [];
      const calls = [change(held, 1), look(held, 1)];
      const outcomes: Operation['outcome'][] = ['ok', 'ok'];
      for (const [move, small] of drawn) {
        if (move === 'forget') held = [];
        const [f, value, result] = (move === 'look' ? look : change)(move === 'fail' ? [...held] : held, small);
        outcomes.push(move === 'fail' ? move : move === 'time out' ? 'info' : 'ok');
        calls.push([f, value, outcomes.at(-1) === 'ok' ? result : null]);
      }
      const operations = toOperations(calls, key).map((call) => ({ ...call, outcome: outcomes[call.index] ?? 'ok' }));
      const check = (files: Files) => checkFiles(files, { model, ...options });
      const table = await check([toTable(operations)]);
      expect((await check([toEvents(operations, 'result')])).outcome).toBe(table.outcome);
      for (const files of [[toEvents(operations)] as const, toFilePerClient(operations)]) {
        const { outcome, notes, operations: read } = await check(files);
        // If every answer equals its argument, events cannot show that these are answers.
        const isAmbiguous = notes.some((note) => note.includes('taken to have no answer'));
        if (!isAmbiguous) expect(outcome).toBe(table.outcome);
        if (outcome === 'broken') continue;
        const exported = await checkFiles([[...writeJepsenEdn(read)].join('')], { model, ...options });
        expect(exported.operations.map(({ result }) => result)).toEqual(read.map(({ result }) => result));
      }
    }),
    { numRuns: RUNS },
  ),
);

it("one client's answers of 0 count if another client's file has other numbers", async () => {
  const calls: Call[] = [
    ['put', 0, null],
    ['put', 4, 0],
    ['put', 5, 4],
    ['get', null, 5],
  ];
  const { operations } = await checkFiles(toFilePerClient(toOperations(calls, 'k')));
  expect(operations.map(({ result }) => result)).toEqual([null, 0, 4, 5]);
});

describe('completions that repeat their argument', () => {
  const check = (...calls: Call[]) => checkFiles([toEvents(toOperations(calls))]);

  it('are echoes, without a note, if a read shows that the store added them up', async () => {
    const { outcome, notes } = await check(['inc', 2, 2], ['inc', 3, 3], ['read', null, 5]);
    expect({ outcome, notes }).toEqual({ outcome: 'pass', notes: [] });
  });

  it('get a note if the store may as well have lost the key', async () => {
    const { outcome, notes } = await check(['inc', 2, 2], ['read', null, 2], ['inc', 3, 3]);
    expect({ outcome, notes }).toEqual({
      outcome: 'pass',
      notes: [expect.stringContaining('every completion of inc')],
    });
  });

  it('are answers of dec if inc has answers', async () => {
    const rising = [1, 2, 3].map((total): Call => ['inc', 1, total]);
    expect((await check(...rising, ['read', null, 3], ['dec', 1, 1])).outcome).toBe('violation');
  });

  it('are answers if the function must answer, even in its only call', async () => {
    expect((await check(['add-and-get', 4, 4], ['read', null, 4])).outcome).toBe('pass');
    expect((await check(['append', 0, 0], ['append', 1, 1], ['poll', 1, [[1, 1]]])).error).toBeNull();
  });

  it('are answers in an export that was edited to hold others', async () => {
    const calls = [1, 2, 3, 1].map((total): Call => ['inc', 1, total]);
    const text = [...writeJepsenEdn(toOperations(calls))]
      .join('')
      .replace(/:value 1(.*), :ordeal\/result (\d)/g, ':value $2$1');
    expect((await checkFiles([text])).operations.map(({ result }) => result)).toEqual([1, 2, 3, 1]);
  });

  it("reach a user's model if another file of the run has other answers", async () => {
    const operations = toOperations([
      ['bump', 1, 1],
      ['bump', 1, 2],
      ['look', null, 2],
      ['look', null, 2],
    ]);
    const [first, second = ''] = toFilePerClient(operations).map((text) =>
      text.replace(/("look","type":"ok"),"value"/, '$1,"result"'),
    );
    const model = createUserModel('mine', () => []);
    const { operations: read } = await checkFiles([first ?? '', second], { model });
    expect(read.map(({ result }) => result)).toEqual([1, 2, 2, 2]);
  });
});

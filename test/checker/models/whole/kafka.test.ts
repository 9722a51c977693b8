/** The kafka workload of Jepsen and Maelstrom, from its operations to a verdict. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkFiles } from '../../../../checker/files/check-files.ts';
import { checkHistory } from '../../../../checker/files/check-history.ts';
import { createRandom } from '../../../../checker/isolation/test/random-histories.ts';
import { judge } from '../../../../checker/judge.ts';
import { convertKafkaToLog } from '../../../../history/conventions/workloads/kafka.ts';
import { readHistory } from '../../../../history/files/read-history.ts';
import { writeJepsenEdn } from '../../../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../../../history/formats/writers/ndjson.ts';
import type { Json, Operation } from '../../../../history/operation.ts';
import { scratchDirectory } from '../../../history/scratch.ts';

type Step = Partial<Operation>;

/** The message at each offset is 100 more than it. */
const send = (offset: number, key = 'k', message = 100 + offset): Step => ({
  process: 9,
  f: 'send',
  value: [[':send', key, message]],
  result: [[':send', key, [offset, message]]],
});
const pairs = (offsets: readonly number[]): Json => offsets.map((offset) => [offset, 100 + offset]);
const answer = (found: Json): Step => ({ f: 'poll', value: [[':poll']], result: [[':poll', found]] });
const poll = (...offsets: number[]): Step => answer({ k: pairs(offsets) });
const other = (f: string): Step => ({ f, value: ['k'] });
const unansweredPoll = (outcome: Operation['outcome']): Step => ({ ...poll(), result: null, outcome });
const txn = (...steps: Step[]): Step => ({
  f: 'txn',
  value: steps.flatMap(({ value }) => value as Json[]),
  result: steps.flatMap(({ result }) => result as Json[]),
});

function asLog(steps: readonly Step[]) {
  const usual = {
    process: 0,
    f: '',
    key: null,
    value: null,
    result: null,
    outcome: 'ok',
    error: null,
    node: null,
  } as const;
  const operations = steps.map((step, index) => ({
    ...usual,
    index,
    invokedAt: 2 * index,
    completedAt: 2 * index + 1,
    ...step,
  }));
  return convertKafkaToLog({
    operations,
    notes: [],
    lineOf: (index) => index + 1,
    notation: { clients: { 0: 'ann' } },
  });
}

async function judgeSteps(steps: readonly Step[]): Promise<string> {
  const { anomalies, outcome } = await judge(asLog(steps).operations);
  return anomalies[0]?.shape ?? outcome;
}

const SENT = [send(0), send(1), send(2)];
const ALL_READ = [...SENT, { ...poll(0, 1, 2), process: 5 }];

it.each<[string, string, Step[]]>([
  ['a consumer that goes on', 'pass', [...SENT, poll(0), poll(), poll(1, 2)]],
  ['a skip between polls', 'skipped-message', [...ALL_READ, poll(0), poll(), poll(2)]],
  ['a step back between polls', 'reordered-message', [...SENT, poll(0, 1), poll(1, 2)]],
  ['a skip between the polls of a transaction', 'skipped-message', [...ALL_READ, txn(poll(0), poll(2))]],
  ['a skip after an assign', 'pass', [...ALL_READ, poll(0), other('assign'), poll(2)]],
  ['a skip after a failed poll', 'pass', [...ALL_READ, poll(0), unansweredPoll('fail'), poll(2)]],
  ['a skip after a poll whose answer is not recorded', 'pass', [...ALL_READ, poll(0), unansweredPoll('ok'), poll(2)]],
  ['a step back after a crash', 'pass', [...SENT, poll(0, 1), other('crash'), poll(1, 2)]],
  ['a rebalance', 'pass', [...ALL_READ, other('subscribe'), poll(0), poll(2), poll(1)]],
  [
    'a skip after a subscription ended',
    'skipped-message',
    [...ALL_READ, other('subscribe'), other('assign'), poll(0), poll(2)],
  ],
  ['a gap in one poll of a subscriber', 'lost-message', [...SENT, other('subscribe'), poll(0, 2)]],
  ['a first message that nobody got', 'lost-message', [...SENT, poll(1, 2)]],
  [
    'a first message that an unanswered poll may have got',
    'unknown',
    [...SENT, unansweredPoll('info'), { ...poll(1, 2), process: 1 }],
  ],
  ['a last message that nobody got', 'unknown', [...SENT, poll(0, 1), poll()]],
  ['polls that all return nothing', 'unknown', [...SENT, poll()]],
  ['a message at two offsets', 'duplicate-message', [...SENT, answer({ k: [[3, 102]] })]],
  ['an offset given twice', 'offset-conflict', [...SENT, send(2, 'k', 7)]],
  ['sends that go back', 'reordered-message', [send(1), send(0)]],
  ['sends that go back in a transaction', 'reordered-message', [txn(send(1), poll(), send(0))]],
  ['a message of an aborted transaction', 'failed-add-seen', [{ ...txn(send(0), send(1)), outcome: 'fail' }, poll(0)]],
  ['keys that look like numbers', 'pass', [send(0, '7'), send(0, '8'), answer({ '"7"': pairs([0]), 8: pairs([0]) })]],
])('judges %s as %s', async (_name, expected, steps) => expect(await judgeSteps(steps)).toBe(expected));

it('passes any correct run, and none in which a message is withheld', async () => {
  for (let seed = 0; seed < 40; seed++) {
    const draw = createRandom(seed);
    const offsets = [0];
    const turns: (Step | { readonly process: number; readonly polled: number[] })[] = [send(0)];
    const positions = [0, 0];
    for (let turn = 0; turn < 30; turn++) {
      const process = draw(2);
      const kind = draw(6);
      const from = positions[process] ?? 0;
      if (kind < 2) {
        offsets.push(Number(offsets.at(-1)) + 1 + draw(2));
        turns.push(send(Number(offsets.at(-1))));
      } else if (kind === 2) {
        turns.push({ ...(draw(2) === 0 ? other('assign') : unansweredPoll('fail')), process });
        positions[process] = draw(offsets.length);
      } else {
        const polled = offsets.slice(from, from + draw(3));
        turns.push({ process, polled });
        positions[process] = from + polled.length;
      }
    }
    turns.push({ process: 2, polled: offsets });
    const without = (gone?: number): Step[] =>
      turns.map((one) =>
        'polled' in one ? { ...poll(...one.polled.filter((at) => at !== gone)), process: one.process } : one,
      );
    expect(await judgeSteps(without()), `seed ${seed}`).toBe('pass');
    const at = draw(offsets.length);
    const isInside = at > 0 && at < offsets.length - 1;
    expect(await judgeSteps(without(offsets[at])), `seed ${seed}`).toMatch(
      isInside ? /lost-message/ : /lost-message|unknown/,
    );
  }
});

const MIXED = [
  other('assign'),
  txn(send(0), send(1), send(0, 'j')),
  poll(),
  answer({ k: pairs([0, 1]), j: pairs([0]) }),
  unansweredPoll('info'),
];

it('keeps lines and client names, and counts what it does not judge', () => {
  const { operations, lineOf, notation, notes } = asLog(MIXED);
  expect(operations.map(({ index }) => lineOf(index))).toEqual([2, 2, 2, 4, 4, 5]);
  expect(new Set(operations.map(({ process }) => notation?.clients?.[process]))).toEqual(new Set(['ann']));
  expect(notes.at(-1)).toMatch(/1 assign, 1 empty poll$/);
  expect(() => asLog([send(0), { f: 'txn', value: [[':r', 'k', null]] }])).toThrow(/^line 2/);
});

it.each([writeNdjson, writeJepsenEdn])('gives operations that read back from an export', async (write) => {
  const { operations } = asLog(MIXED);
  expect((await readHistory(Readable.from(write(operations)))).operations).toEqual(operations);
});

it("takes the answers that Maelstrom's history.edn lacks from the history.txt of the same run", async () => {
  const folder = scratchDirectory();
  const events = (message: number, found: string): string[][] => [
    [':invoke', ':send', `[[:send "4" ${message}]]`],
    [':ok', ':send', `[[:send "4" [0 ${message}]]]`],
    [':invoke', ':poll', '[[:poll]]'],
    [':ok', ':poll', `[[:poll${found}]]`],
  ];
  const edn = events(1, '').map(([type, f, value]) => `{:process 0, :type ${type}, :f ${f}, :value ${value}}\n`);
  writeFileSync(join(folder, 'history.edn'), edn.join(''));
  const outcomeWith = async (message: number): Promise<string> => {
    const lines = events(message, ` {"4" [[0 ${message}]]}`).map((event) => `0\t${event.join('\t')}\n`);
    writeFileSync(join(folder, 'history.txt'), lines.join(''));
    return (await checkFiles([folder]).next()).value.outcome;
  };
  expect(await outcomeWith(1)).toBe('pass');
  expect(await outcomeWith(2)).toBe('unknown');
});

it('a pass says how many transactions were not judged as a whole', async () => {
  const listReasons = async (...steps: Step[]) => {
    const rows = steps.map((step, at) => JSON.stringify({ process: 0, ...step, start: 2 * at, end: 2 * at + 1 }));
    const history = await readHistory(Readable.from([rows.join('\n')]));
    const { outcome, verdict } = await checkHistory('file', history, {});
    return { outcome, reasons: verdict?.reasons };
  };
  expect(await listReasons(send(0), txn(send(1)), poll(0, 1))).toEqual({ outcome: 'pass', reasons: [] });
  expect(await listReasons(txn(send(0), send(1)), poll(0, 1))).toEqual({
    outcome: 'pass',
    reasons: ['not judged: the atomicity and isolation of 1 transaction'],
  });
});

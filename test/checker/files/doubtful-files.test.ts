/**
 * Files with a field of an invented name, from the text to the verdict. If the field marks outcomes, the file must be
 * refused with a flag that gives the true verdict. If it is harmless, the file must be judged.
 */

import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { checkRun } from '../../../checker/files/check-run.ts';
import type { FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { readRawHistory } from '../../../history/files/read-history.ts';
import type { Json } from '../../../history/operation.ts';
import { seriesLength } from '../../series-length.ts';

interface Call {
  readonly op: string;
  readonly value: string | undefined;
  readonly isMarked: boolean;
}
type Fields = (call: Call, at: number) => object;

/** Runs calls such as "put a,cas b a!" in turn, after `rounds` correct puts and gets. "!" marks a call. */
function check(script: string, rounds: number, fields: Fields, options: FileCheckOptions = {}) {
  const before = Array.from({ length: rounds }, (_, round) => `put old${round},get old${round},`).join('');
  const lines = (before + script).split(',').map((text, at) => {
    const [op = '', value, expected] = text.replace('!', '').split(' ');
    const more = fields({ op, value, isMarked: text.endsWith('!') }, at);
    return JSON.stringify({ client: at, op, key: 'k', value, expected, start: 10 * at, end: 10 * at + 5, ...more });
  });
  return checkRun('run', (flags) => readRawHistory(Readable.from([lines.join('\n')]), flags), {
    ...options,
    onlyVerdict: true,
  });
}

async function expectOffer(script: string, rounds: number, fields: Fields, meaning: string, truth: string) {
  const { outcome, error } = await check(script, rounds, fields);
  expect(outcome).toBe('broken');
  const offer = new RegExp(`--columns '?(${meaning}=[^\\s']+)'? \\(${truth}\\)`);
  expect(error).toMatch(offer);
  const columns = `${offer.exec(`${error}`)?.[1]}`;
  expect(await check(script, rounds, fields, { columns })).toMatchObject({ outcome: truth, error: null });
}

const _ = undefined;
const LATE = 'put a,put b!,get a,get b';
/** The usual value of a field, and that of a marked call. */
const CODES: [Json | undefined, Json | undefined][] = [
  [false, true],
  [true, false],
  [_, true],
  [true, _],
  ['zuki', 'mova'],
  ['', 'mova'],
  [0, 14],
  [1, 0],
  [200, 503],
  ['E0', 'E4'],
  [[], ['x']],
];

describe.each([12, 1].slice(0, seriesLength({ suite: 1, nightly: 2 })))('after %i rounds', (rounds) => {
  describe.each([
    ['info', 'pass', LATE],
    ['fail', 'violation', 'put a,get a,put b!,get b'],
    ['info', 'pass', 'put a,get a,get!'],
    ['refused', 'pass', 'put a,cas b a,get b,cas c a!,get b'],
    ['refused', 'violation', 'put a,cas b a,get b,cas c b!'],
  ])('a mark that means %s gives a %s in %s', (meaning, truth, script) => {
    it.each(CODES)('if all calls have %j or else %j', (usual, mark) =>
      expectOffer(script, rounds, ({ isMarked }) => ({ gimo: isMarked ? mark : usual }), meaning, truth),
    );

    it.each(CODES)('if only its function has %j or else %j', (usual, mark) => {
      const f = /(\w+)[^,]*!/.exec(script)?.[1];
      const fields: Fields = ({ op, isMarked }) => (op === f ? { vabo: isMarked ? mark : usual } : {});
      return expectOffer(script, rounds, fields, meaning, truth);
    });
  });

  it.each([0, -1, _])('a serial number that is %s on one write may mean a timeout', (blank) =>
    expectOffer(LATE, rounds + 1, ({ isMarked }, at) => ({ kizu: isMarked ? blank : 100 + at }), 'info', 'pass'),
  );

  it.each([
    ['absent', 'put a,get a,get!'],
    ['ok', 'put a,put b,get a!'],
    ['refused', 'put a,get a,cas b a!'],
  ])('an unknown error may mean %s', async (meaning, script) => {
    for (const failure of [{ error: 'mova' }, { status: 'error', boki: 7 }, { error: { boki: 'zuva' } }])
      await expectOffer(script, rounds, ({ isMarked }) => (isMarked ? failure : {}), meaning, 'violation');
  });

  it.each<[string, (call: Call, at: number) => unknown]>([
    ['a constant', () => 'zuki'],
    ['a node', (_, at) => `n${at % 3}`],
    ['a node that is seldom used', ({ isMarked }) => (isMarked ? 'n2' : 'n1')],
    ['an address', (_, at) => `10.0.0.${at % 5}:2379`],
    ['a region', (_, at) => ['east', 'west', 'north'][at % 3]],
    ['a serial number', (_, at) => at],
    ['a serial number of writes', ({ op }, at) => (op === 'put' ? at + 1 : 0)],
    ['a term', (_, at) => 1 + (at >> 2)],
    ['a latency', (_, at) => 300 + ((at * 7919) % 900)],
    ['a fraction', (_, at) => Math.abs(Math.sin(at + 1))],
    ['a shard', (_, at) => at % 3],
    ['a trace', (_, at) => ({ zubo: `f3a${at}` })],
    ['a method', ({ op }) => (op === 'put' ? 'post' : 'fetch')],
    ['a flag of all writes', ({ op }) => op === 'put'],
    ['a flag of some reads', ({ op }, at) => op === 'get' && at % 3 === 0],
    ['a copy of the value', ({ value }) => value],
    ['a sentence', ({ op }, at) => `${op} took ${1000 + at} us`],
  ])('%s is harmless', async (_what, fill) => {
    const fields: Fields = (call, at) => ({ moki: fill(call, at) });
    const start = 'put a,get a,get a,put b!';
    expect(await check(`${start},get a`, rounds, fields)).toMatchObject({ outcome: 'violation', error: null });
    expect(await check(`${start},get b`, rounds, fields)).toMatchObject({ outcome: 'pass', error: null });
  });

  it.each(['put a,get a,get!', 'put a,get a,cas b a!'])('a timeout is no answer in %s', async (script) => {
    const fields: Fields = ({ isMarked }) => (isMarked ? { error: 'timeout', boki: 7 } : {});
    expect((await check(script, rounds, fields)).outcome).toBe('pass');
  });

  it('an error that writes have too is no answer', async () => {
    const fields: Fields = ({ isMarked }) => (isMarked ? { error: 'mova' } : {});
    expect((await check('put a,get a,get!,cas b a!,put c!', rounds, fields)).outcome).toBe('pass');
  });
});

it("an answer that a user's model judges is not doubted", async () => {
  const step = (state: unknown, _call: unknown, result: unknown) => (result === 'mova' ? undefined : state);
  const fields: Fields = ({ isMarked }) => ({ result: isMarked ? 'mova' : 'zuki' });
  const model = { name: 'own', own: { init: () => 0, step } };
  expect((await check('put a,put b,put c!,get', 0, fields, { model })).outcome).toBe('violation');
});

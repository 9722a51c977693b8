/** Trials of a store in its client's memory, whose `scan` or `delete` is foreign, flawed or mistaken. */

import { expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { because } from '../../../history/reasons/reason.ts';
import { reasonSchema } from '../../../history/schemas/reason.ts';
import { planHunt } from '../../../series/hunt/processes/plan.ts';
import type { Runner } from '../../../series/runner.ts';
import { summarizeWithoutVerdict } from '../../../series/summary.ts';
import { Tally } from '../../../series/tally.ts';
import { defineSystem, type System } from '../../../systems/define/system.ts';
import type { SpecInput } from '../../../trial/spec/schema.ts';
import { addSystem, own } from '../../own-definitions.ts';
import { runVirtualStore } from '../virtual-store.ts';

type Rows = Map<string, Json>;
type Method = (rows: Rows, key: string, end: string) => unknown;

const listRange = (rows: Rows, from: string, to: string) =>
  [...rows].filter(([key]) => key >= from && key < to).sort(([a], [b]) => (a < b ? -1 : 1));
const hang = () => new Promise(() => {});
function refuse(): never {
  throw new Error('not implemented');
}

function defineStore(methods: { readonly [name: string]: Method }): System {
  const rows: Rows = new Map();
  const all: typeof methods = {
    read: (_, key) => rows.get(key) ?? null,
    write: (_, key, value) => void rows.set(key, value),
    ...methods,
  };
  const bind = (method: Method) => (key: string, argument: string) => method(rows, key, argument);
  const client = () => Object.fromEntries(Object.entries(all).map(([name, method]) => [name, bind(method)]));
  return defineSystem({ name: 'map', nodes: 1, command: () => ['true'], client });
}

const BRIEF = { seed: 1, nodes: 1, clients: 4, faults: [], timeMs: 500, ratePerSecond: 200, recoveryMs: 2000 };
const run = async (methods: Parameters<typeof defineStore>[0], fields: Partial<SpecInput>) =>
  (await runVirtualStore({ ...BRIEF, ...fields }, defineStore(methods))).verdict;
const GUESSED_SCAN = { workload: 'scan', guessedWorkload: true };

it.each<[string, Method, boolean]>([
  ['fails', refuse, true],
  ['lists only keys', (...args) => listRange(...args).map(([key]) => key), true],
  ['hangs', hang, false],
  ['finds nothing', () => [], false],
  ['damages its keys', (...args) => listRange(...args).map(([key, value]) => [`${key}!`, value]), false],
])('the preflight says whether a scan that %s is foreign', async (_, scan, isForeign) => {
  const verdict = await run({ scan }, GUESSED_SCAN);
  const { method } = reasonSchema.parse(verdict.codedReasons?.[0]).data;
  expect({ outcome: verdict.outcome, isForeign: method === 'foreign' }).toEqual({ outcome: 'broken', isForeign });
});

it.each([
  ['list-append', 'w', true],
  ['rw-register', 'append', true],
  ['list-append', 'nothing', false],
  ['rw-register', 'nothing', false],
])('for %s, whether a txn that keeps only %s is foreign: %s', async (workload, kept, isForeign) => {
  const txn: Method = (rows, steps) =>
    (steps as unknown as [string, string, Json][]).map(([f, key, value]) => {
      if (f === kept) rows.set(key, f === 'w' ? value : [value]);
      return [f, key, f === 'r' ? (rows.get(key) ?? null) : value];
    });
  const verdict = await run({ txn }, { workload });
  const { method } = reasonSchema.parse(verdict.codedReasons?.[0]).data;
  expect({ outcome: verdict.outcome, isForeign: method === 'foreign' }).toEqual({ outcome: 'broken', isForeign });
});

it('a scan that includes its end is a violation, although nobody named the workload', async () => {
  const scan: Method = (rows, from, to) => listRange(rows, from, `${to}!`);
  expect((await run({ scan }, { ...GUESSED_SCAN, timeMs: 100, ratePerSecond: 1 })).outcome).toBe('violation');
});

it.each([
  { isForeign: true, testedEarlier: [], workloads: ['register'], spoiled: 0 },
  { isForeign: true, testedEarlier: ['scan'], workloads: ['register', 'scan'], spoiled: 1 },
  { isForeign: false, testedEarlier: [], workloads: ['register', 'scan'], spoiled: 1 },
])('a hunt leaves out only a foreign method that never worked: %j', async ({ isForeign, testedEarlier, ...wanted }) => {
  const failure = because('preflight-failed', {
    name: 'scan',
    call: '',
    node: '',
    got: '',
    ...(isForeign && { method: 'foreign' }),
  });
  const runTrial: Runner['run'] = async (spec, { purpose, tally }) => {
    const summary = summarizeWithoutVerdict(spec, spec.workload === 'scan' ? 'broken' : 'vacuous', failure);
    const trial = { ...summary, purpose, methods: { offered: ['read', 'write', 'scan'], succeeded: [] } };
    tally.add(trial);
    return trial;
  };
  const tally = new Tally();
  const target = { system: addSystem('map', defineStore({}), import.meta.dirname), ...own };
  const runner: Pick<Runner, 'run' | 'capacity'> = { run: runTrial, capacity: () => 1 };
  const { workloads } = await planHunt(target, runner as Runner, { tally, testedEarlier });
  expect({ workloads, spoiled: tally.brokenOrUnknown.length }).toEqual(wanted);
});

it.each<[string, () => unknown, string]>([
  ["a TypeError in the client's code", () => (undefined as unknown as Rows).size, 'broken'],
  ['a network error of fetch', () => Promise.reject(new TypeError('fetch failed', { cause: 'reset' })), 'violation'],
  ["the store's error", refuse, 'violation'],
])('final scans that end in %s', async (_, fail, outcome) => {
  const scan: Method = (...args) => (listRange(...args).length > 3 ? fail() : listRange(...args));
  expect((await run({ scan }, { workload: 'scan' })).outcome).toBe(outcome);
});

it.each<[string, Parameters<typeof defineStore>[0], string]>([
  ['hangs', { delete: hang }, 'broken'],
  ['answers false, and leaves the key', { delete: () => false }, 'violation'],
  [
    'makes the key unreadable',
    {
      delete: (rows, key) => void rows.set(key, 'gone'),
      read: (rows, key) => (rows.get(key) === 'gone' ? refuse() : rows.get(key)),
    },
    'broken',
  ],
])('a delete that %s is no gap', async (_, methods, outcome) => {
  expect((await run(methods, { deletes: true, timeMs: 100, ratePerSecond: 1 })).outcome).toBe(outcome);
});

it('a delete that is refused is a gap', async () => {
  const { valid, coverage } = await run({ delete: refuse }, { deletes: true });
  expect({ valid, gap: coverage?.noDeletes }).toEqual({ valid: true, gap: expect.stringContaining('not implemented') });
});

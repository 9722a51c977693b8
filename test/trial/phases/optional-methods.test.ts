/** Trials of a store in its client's memory, whose `scan` or `delete` is flawed or mistaken. */

import { expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { because } from '../../../history/reasons/reason.ts';
import { planHunt } from '../../../series/hunt/planning/plan.ts';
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

it.each<[string, Method]>([
  ['fails', refuse],
  ['lists only keys', (...args) => listRange(...args).map(([key]) => key)],
  ['hangs', hang],
  ['finds nothing', () => []],
  ['damages its keys', (...args) => listRange(...args).map(([key, value]) => [`${key}!`, value])],
])('a scan that %s is broken', async (_, scan) => {
  expect((await run({ scan }, { workload: 'scan' })).outcome).toBe('broken');
});

it('a scan that includes its end is a violation', async () => {
  const scan: Method = (rows, from, to) => listRange(rows, from, `${to}!`);
  expect((await run({ scan }, { workload: 'scan' })).outcome).toBe('violation');
});

it('a hunt takes each workload that the client has the methods for, and tries none beforehand', async () => {
  const started: (boolean | undefined)[] = [];
  const runTrial: Runner['run'] = async (spec, { onlyStart }) => {
    started.push(onlyStart);
    const summary = summarizeWithoutVerdict(spec, 'vacuous', because('no-operations'));
    return { ...summary, methods: { offered: ['read', 'write', 'scan'], succeeded: [] } };
  };
  const target = { system: addSystem('map', defineStore({}), import.meta.dirname), ...own };
  const { workloads } = await planHunt(target, { run: runTrial } as Runner, { tally: new Tally() });
  expect({ workloads, started }).toEqual({ workloads: ['register', 'scan'], started: [true] });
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
  ['fails', { delete: refuse }, 'broken'],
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

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ordealIn } from '../cli/command.ts';
import { projectWith } from '../project/projects.ts';

/** A correct store that is already running, so that each trial's keys get a prefix. */
const values = new Map<string, unknown>();
const listWhere = (isWanted: (key: string) => boolean) =>
  [...values].filter(([key]) => isWanted(key)).sort(([a], [b]) => (a < b ? -1 : 1));
const METHODS: { readonly [name: string]: (key: string, argument: string) => unknown } = {
  read: (key) => values.get(key),
  write: (key, value) => void values.set(key, value),
  range: (from, to) => listWhere((key) => key >= from && key < to),
  inclusive: (from, to) => listWhere((key) => key >= from && key <= to),
  prefix: (prefix) => listWhere((key) => key.startsWith(prefix)),
  keys: (from, to) => listWhere((key) => key >= from && key < to).map(([key]) => key),
};
const server = createServer(async (request, response) => {
  const [name = '', key = '', argument = ''] = (await json(request).catch(() => [])) as string[];
  response.setHeader('content-type', 'application/json').end(JSON.stringify(METHODS[name]?.(key, argument) ?? null));
});
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => void server.close());

const describeSystem = (scan: string): string => `
const call = (url, name) => (...args) => fetch(url, { method: 'POST', body: JSON.stringify([name, ...args]) });
export default {
  name: 'running',
  urls: ['http://127.0.0.1:${(server.address() as AddressInfo).port}'],
  client: ({ url }) => ({ read: call(url, 'read'), write: call(url, 'write'), scan: call(url, '${scan}') }),
};`;

const describeWorkload = (operations: string): string => `
export default {
  name: 'own',
  operations: ${operations},
  next: ({ draw, key, unique }) => {
    const group = key();
    return draw(2) ? { f: 'scan', key: group + '/', value: group + '/~' } : { f: 'write', key: group + '/a', value: unique(group) };
  },
  judge: (history) => {
    const isAfterWrite = (scan) =>
      history.some((write) => write.key === scan.key + 'a' && write.outcome === 'ok' && write.completedAt < scan.invokedAt);
    return history
      .filter((scan) => scan.f === 'scan' && scan.outcome === 'ok' && isAfterWrite(scan) && scan.result[0]?.[0] !== scan.key + 'a')
      .map((scan) => ({ text: 'a key is missing', operations: [scan] }));
  },
};`;

const BRIEF = '--system ./system.mjs --faults none --time 1s --json'.split(' ');

it.each([
  { scan: 'range', outcome: 'pass' },
  { scan: 'inclusive', outcome: 'violation' },
  { scan: 'keys', outcome: 'broken' },
])('the named workload judges a scan by $scan as $outcome', async ({ scan, outcome }) => {
  const root = projectWith({ 'system.mjs': describeSystem(scan) });
  const { out } = await ordealIn(root, 'run', ...BRIEF, '--workload', 'scan', '--seed', '1');
  expect(JSON.parse(out).outcome).toBe(outcome);
});

it.each([
  { scan: 'range', expected: 'pass' },
  { scan: 'inclusive', expected: 'violation' },
  { scan: 'keys', expected: 'broken' },
])('a hunt of a client that scans by $scan is $expected', async ({ scan, expected }) => {
  const root = projectWith({ 'system.mjs': describeSystem(scan) });
  const { outcome, plan } = JSON.parse((await ordealIn(root, 'hunt', ...BRIEF, '--seeds', '3')).out);
  expect({ outcome, workloads: plan.workloads }).toEqual({ outcome: expected, workloads: ['register', 'scan'] });
});

it.each([
  { scan: 'prefix', operations: '{}', outcome: 'pass' },
  { scan: 'range', operations: "{ scan: { readOnly: true, argument: 'end' } }", outcome: 'pass' },
  { scan: 'range', operations: '{}', outcome: 'unknown' },
  { scan: 'range', operations: "{ scan: { argument: { to: 'end' } } }", outcome: 'unknown' },
])("a user's own scan by $scan with $operations is $outcome", async ({ scan, operations, outcome }) => {
  const root = projectWith({ 'system.mjs': describeSystem(scan), 'own.mjs': describeWorkload(operations) });
  const { out } = await ordealIn(root, 'run', ...BRIEF, '--workload', './own.mjs', '--seed', '1');
  expect(JSON.parse(out).outcome, out).toBe(outcome);
});

it("does not blame the store for an undeclared key in a user's operation that has a usual name", async () => {
  const [system, own] = [describeSystem('range'), describeWorkload('{}')].map((text) =>
    text.replaceAll('scan', 'peek'),
  );
  const root = projectWith({ 'system.mjs': system as string, 'own.mjs': own as string });
  const { out } = await ordealIn(root, 'run', ...BRIEF, '--workload', './own.mjs', '--seed', '1');
  expect(JSON.parse(out).outcome, out).toBe('unknown');
});

import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openResultsDatabase } from '../../../../history/store/results-database.ts';
import { ordealIn } from '../../../cli/command.ts';
import { lacks } from '../../../needs.ts';
import { projectWith } from '../../../project/projects.ts';

/** Notes what its host sees. Every node listens on the same port of its own loopback. */
const LOOK_AROUND = `
import { lookup, lookupService } from 'node:dns/promises';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { hostname } from 'node:os';
export async function lookAround() {
  await new Promise((resolve) => createServer().listen(7000, '127.0.0.1', resolve).unref());
  const seen = {
    file: readFileSync('/etc/hostname', 'utf8').trim(),
    own: (await lookup(hostname())).address,
    peer: (await lookup('n2')).address,
    reverse: (await lookupService('10.77.0.2', 0)).hostname,
    unknown: await lookup('nowhere.invalid').catch(({ code }) => code),
  };
  writeFileSync(new URL(hostname() + '.json', import.meta.url), JSON.stringify(seen));
}`;
const NODE = `
import { createServer } from 'node:net';
import { lookAround } from './look.mjs';
await lookAround();
createServer().listen(Number(process.argv[2]));`;
const SYSTEM = `
import { lookAround } from './look.mjs';
export default {
  name: 'hosts',
  nodes: 2,
  network: 'namespaces',
  command: ({ port }) => [process.execPath, './node.mjs', port],
  prepare: lookAround,
  client: () => ({ read: () => process.exit(7), write: () => process.exit(7) }),
};`;

it.skipIf(lacks('namespaces'))('nodes and clients are hosts with names, and the machine keeps its own', async () => {
  const hostsBefore = readFileSync('/etc/hosts', 'utf8');
  const root = projectWith({ 'look.mjs': LOOK_AROUND, 'node.mjs': NODE, 'system.mjs': SYSTEM });
  const { code, out, err } = await ordealIn(root, 'run', '--system', './system.mjs', '--faults', 'none', '--json');

  for (const [name, own] of Object.entries({ n1: '10.77.0.1', n2: '10.77.0.2', clients: '10.77.0.254' })) {
    const seen = JSON.parse(readFileSync(path.join(root, `${name}.json`), 'utf8'));
    expect(seen, err).toEqual({ file: name, own, peer: '10.77.0.2', reverse: 'n2', unknown: 'ENOTFOUND' });
  }
  expect(readFileSync('/etc/hosts', 'utf8')).toBe(hostsBefore);

  // The client has ended the trial's process, and the command reports that once.
  expect({ code, outcome: JSON.parse(out).outcome }).toEqual({ code: 4, outcome: 'broken' });
  const database = openResultsDatabase(path.join(root, 'ordeal-data'), 'read');
  onTestFinished(() => database.close());
  expect(database.getTrial('latest').provenance).toMatchObject({ network: 'namespaces', host: hostname() });
});

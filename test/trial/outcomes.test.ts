/** Flawed stores, flawed clients, and stores that are unusual but correct, each with its right outcome. */

import { describe, expect, it } from 'vitest';
import type { SpecInput } from '../../trial/spec/schema.ts';
import { gSet } from '../../workload/g-set.ts';
import { addWorkload } from '../own-definitions.ts';
import { flawedSystem, runVirtualStore } from './virtual-store.ts';

const converging = addWorkload('converging', { ...gSet, agreesInMs: 1000 });
const oneKey = addWorkload('one-key', {
  name: 'one-key',
  judge: 'register',
  next: ({ draw, unique }) => (draw(2) === 0 ? { f: 'read', key: 'a' } : { f: 'write', key: 'a', value: unique('a') }),
  last: () => [{ f: 'read', key: 'a' }],
});
/** Its first turns use up 1,200 keys. */
const manyKeys = addWorkload('many-keys', {
  name: 'many-keys',
  model: 'register',
  next: ({ key, count }) => ({
    f: 'write',
    key: Array.from({ length: count === 10 ? 200 : 1 }, key)[0] ?? '',
    value: 1,
  }),
  last: (keys) => keys.map((key) => ({ f: 'read', key })),
});

/**
 * All nodes stay down until the clients stop, so only the recovery and the final reads can notice what the restart did.
 */
const killAll = [{ kind: 'kill', at: 4e8, durationNs: 1e9, asked: { target: 'all', order: ['n1', 'n2', 'n3'] } }];
const USUAL = { seed: 1, nodes: 1, clients: 6, keys: 1, ratePerSecond: 0, timeMs: 500, schedule: killAll };
const gossip = { workload: converging, nodes: 3, schedule: [] };

type Row = [name: string, options: NonNullable<SpecInput['options']>, sentence: RegExp, spec?: Partial<SpecInput>];

// biome-ignore format: a table
const ROWS: Record<string, Row[]> = {
  violation: [
    ['loses all data', { store: 'amnesia' }, /found nothing/],
    ['loses all data and answers 404', { store: 'amnesia+404' }, /found nothing/],
    ['loses the only key, which a probe overwrites', { store: 'amnesia' }, /found nothing/, { workload: oneKey }],
    ['loses only the oldest of over 1,000 keys', { store: 'loses-oldest' }, /k2\b/, { workload: manyKeys, operationsPerKey: 1 }],
    ['loses a write in the preflight', { store: 'loses-first-write' }, /k1\b/, { schedule: [] }],
    ['shows writes late, in the preflight too', { store: 'lags' }, /had been acknowledged/, { schedule: [], recoveryMs: 30_000 }],
    ['never takes a write again', { store: 'read-only' }, /No progress: no write succeeded through n1 \(HTTP 503/],
    ['drops the writes that it takes after a restart', { store: 'forgets-new-writes' }, /found nothing/],
    ['takes writes only to new keys', { store: 'locked' }, /No progress: no write succeeded.*locked/],
    ['never serves again', { store: 'dead' }, /No progress/],
    ['has followers that never serve again', { store: 'wedged' }, /no read succeeded through n2 and n3/, { nodes: 3 }],
    ['has such a follower without a client', { store: 'wedged' }, /through n2/, { nodes: 2, clients: 1 }],
    ['cannot read its old data', { store: 'damaged' }, /Unreadable data: read\("k\d+"\).*bad checksum/],
    ['waits for an operator who never comes', { store: 'needs-operator' }, /No progress/],
    ['leaves behind a node without a client', { store: 'n3-hears-nothing', client: 'keyless' }, /Element did not spread.*n3/, { ...gossip, clients: 2 }],
    ['converges, but never takes a write again', { store: 'read-only', client: 'keyless' }, /no add succeeded/, { workload: converging }],
  ],
  broken: [
    ['a read without return', { client: 'no-return' }, /returned undefined; expected \d+, as written \(see .*system.mjs/],
    ['a read that returns text', { client: 'text' }, /read\("k1"\) through n1 returned "(\d+)"; expected \1, as written/],
    ['a set of texts', { client: 'list-of-texts' }, /returned \["\d+"\]; expected a list that includes \d+/, { workload: 'set' }],
    ['a wrapped value', { client: 'wrapped' }, /returned \{"value":null\}; expected null for a key that was never written/],
    ['0 for a missing key', { client: 'zero-if-missing' }, /returned 0; expected null/],
    ['an error for a missing key', { store: '404', client: 'throws-if-missing' }, /status 404"; expected null/],
    ['a typo in read', { client: 'typo' }, /jsn is not a function.*system.mjs:\d+/],
    ['a typo that only a few reads meet', { client: 'rare-typo' }, /putt is not defined.*system.mjs:\d+/, { schedule: [] }],
    ['a wrong path', { client: 'wrong-path' }, /returned HTTP 404.*no write was ever read back/],
    ['a typo in cas', { client: 'cas-typo' }, /cas\(.*putt is not defined/],
    ['swapped arguments of cas', { client: 'cas-swapped' }, /cas\(.*returned false; expected true/],
    ['a cas that compares text with numbers', { client: 'cas-of-text' }, /cas\("k\d+", \d+, \d+\).*expected true/],
    ['a write without await', { client: 'unawaited' }, /returned before its request was answered/],
    ['a missing login', { store: 'needs-login' }, /HTTP 401/],
    ['a missing login, without a preflight', { store: 'needs-login' }, /HTTP 401/, { clientsAfterMs: 0, schedule: [] }],
  ],
  vacuous: [
    ['operations that succeed only outside the faults', {}, /succeeded/, { schedule: killAll.map((kill) => ({ ...kill, at: 0 })), timeMs: 900, ratePerSecond: 10 }],
  ],
  pass: [
    ['answers 404 for a missing key', { store: '404', client: 'cas' }, /Pass/, { operationsPerKey: 4 }],
    ['has a client that returns undefined for it', { client: 'undefined-if-missing' }, /Pass/],
    ['elects a leader long after its port opens', { store: 'slow-election' }, /Pass/],
    ['converges late', { store: 'lags', client: 'keyless' }, /Pass/, { workload: converging, schedule: [] }],
    ['needs an operator after a restart', { store: 'needs-operator', operator: true }, /Pass/],
    ['has a client that ignores HTTP errors', { store: 'sheds-load', client: 'ignores-errors' }, /Pass/],
    ['has a client that retries after them', { client: 'retries' }, /Pass/],
  ],
};

describe.each(Object.entries(ROWS))('%s', (outcome, rows) => {
  for (const [name, options, expected, spec] of rows)
    it(name, async () => {
      const recoveryMs = outcome === 'pass' ? 30_000 : 200;
      const { verdict, sentence } = await runVirtualStore({ ...USUAL, options, recoveryMs, ...spec });
      expect({ outcome: verdict.outcome, sentence }).toEqual({ outcome, sentence: expect.stringMatching(expected) });
    });
});

it.each([
  ['leader-only+leader-moves', 'plain', { nodes: 2, recoveryMs: 30_000 }, 'pass'],
  ['n3-refuses-reads', 'keyless', { ...gossip, recoveryMs: 200 }, 'unknown'],
])('a store that is %s is broken unless it states leaderOnly', async (store, client, spec, outcome) => {
  const fields = { ...USUAL, options: { store, client }, ...spec };
  expect((await runVirtualStore(fields)).sentence).toContain('expected every node to serve');
  expect((await runVirtualStore(fields, { ...flawedSystem, leaderOnly: true })).verdict.outcome).toBe(outcome);
});

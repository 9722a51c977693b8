/** Flawed stores, flawed clients, and stores that are unusual but correct, each with its right outcome. All run as real processes. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { openStore } from '../../history/store/store.ts';
import { verdictSentence } from '../../reports/trial/sentence/sentence.ts';
import { runTrial } from '../../trial/run.ts';
import type { SpecInput } from '../../trial/spec/schema.ts';
import { trialData } from '../../trial/trial-report.ts';
import { gSet } from '../../workload/g-set.ts';
import { ordealIn } from '../cli/command.ts';
import { lacks } from '../needs.ts';
import { addSystem, addWorkload, ownSpec } from '../own-definitions.ts';

vi.setConfig({ maxConcurrency: 2 });
const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-outcomes-'));
const store = openStore(path.join(folder, 'store'), 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true, force: true });
});

const file = fileURLToPath(new URL('stores/system.mjs', import.meta.url));
const system = addSystem('flawed', (await import(file)).default, path.dirname(file), file);
const converging = addWorkload('converging', { ...gSet, agreesInMs: 1000 });
const oneKey = addWorkload('one-key', {
  name: 'one-key',
  judge: 'register',
  next: ({ draw, unique }) => (draw(2) === 0 ? { f: 'read', key: 'a' } : { f: 'write', key: 'a', value: unique('a') }),
  last: () => [{ f: 'read', key: 'a' }],
});
/** Its first turns use up 1,200 keys, so that the machine's speed does not decide how old the oldest key is. */
const manyKeys = addWorkload('many-keys', {
  name: 'many-keys',
  model: 'register',
  next: ({ key, count }) => ({
    f: 'write',
    key: Array.from({ length: count === 20 ? 200 : 1 }, key)[0] ?? '',
    value: 1,
  }),
  last: (keys) => keys.map((key) => ({ f: 'read', key })),
});

/** All nodes stay down until the clients stop, so only the recovery and the final reads can notice what the restart did. */
const killAll = [{ kind: 'kill', at: 1.4e9, durationNs: 1e9, asked: { target: 'all', order: ['n1', 'n2', 'n3'] } }];
const USUAL = { seed: 1, nodes: 1, clients: 6, keys: 1, ratePerSecond: 0, timeMs: 1500, schedule: killAll };
const gossip = { workload: converging, nodes: 3, schedule: [] };

type Row = [name: string, options: NonNullable<SpecInput['options']>, sentence: RegExp, spec?: Partial<SpecInput>];

// biome-ignore format: a table
const ROWS: Record<string, Row[]> = {
  violation: [
    ['loses all data', { store: 'amnesia' }, /found nothing/],
    ['loses all data and answers 404', { store: 'amnesia+404' }, /found nothing/],
    ['loses the only key, which a probe overwrites', { store: 'amnesia' }, /found nothing/, { workload: oneKey }],
    ['loses only the oldest of over 1,000 keys', { store: 'loses-oldest' }, /k2\b/, { workload: manyKeys, operationsPerKey: 1, ratePerSecond: 0 }],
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
    ['leaves behind a node without a client', { store: 'n3-hears-nothing', client: 'keyless' }, /Lost element.*n3/, { ...gossip, clients: 2 }],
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
    ['a wrong path', { client: 'wrong-path' }, /returned HTTP 404.*no write was ever read back/],
    ['a typo in cas', { client: 'cas-typo' }, /cas\(.*putt is not defined/],
    ['swapped arguments of cas', { client: 'cas-swapped' }, /cas\(.*returned false; expected true/],
    ['a cas that compares text with numbers', { client: 'cas-of-text' }, /cas\("k\d+", \d+, \d+\).*expected true/],
    ['a write without await', { client: 'unawaited' }, /returned before its request was answered/],
    ['a missing login', { store: 'needs-login' }, /HTTP 401/],
    ['a missing login, without a preflight', { store: 'needs-login' }, /HTTP 401/, { clientsAfterMs: 0, schedule: [] }],
    ['a server in the background', { launcher: 'background' }, /foreground/],
  ],
  vacuous: [
    ['nodes that never meet', { store: 'never-meets' }, /no peer connected/, { nodes: 2, schedule: [] }],
    ['a node that cannot be read for convergence', { store: 'n3-refuses-reads', client: 'keyless' }, /final read of every node.*n3/, gossip],
    ['operations that succeed only outside the faults', {}, /succeeded/, { schedule: killAll.map((kill) => ({ ...kill, at: 0 })), timeMs: 900, ratePerSecond: 10 }],
  ],
  pass: [
    ['answers 404 for a missing key', { store: '404', client: 'cas' }, /Pass/, { operationsPerKey: 4 }],
    ['has a client that returns undefined for it', { client: 'undefined-if-missing' }, /Pass/],
    ['serves only at its leader, which moves', { store: 'leader-only+leader-moves' }, /Pass/, { nodes: 2 }],
    ['elects a leader long after its port opens', { store: 'slow-election' }, /Pass/],
    ['converges late', { store: 'lags', client: 'keyless' }, /Pass/, { workload: converging, schedule: [] }],
    ['needs an operator after a restart', { store: 'needs-operator', operator: true }, /Pass/],
    ['has a client that ignores HTTP errors', { store: 'sheds-load', client: 'ignores-errors' }, /Pass/],
    ['has a client that retries after them', { client: 'retries' }, /Pass/],
    ['is started by a script', { launcher: 'script' }, /Pass/],
    ['is started in a new session', { launcher: 'daemon' }, /Pass/],
  ],
};

describe.each(Object.entries(ROWS))('%s', (outcome, rows) => {
  for (const [name, options, sentence, spec] of rows)
    it.skipIf(options.launcher === 'daemon' && lacks('linux')).concurrent(name, async () => {
      const recoveryMs = outcome === 'pass' ? 30_000 : 200;
      // A pass needs operations that overlap, and so the highest rate.
      const ratePerSecond = outcome === 'violation' ? 200 : 0;
      const given = { ...USUAL, system, options, recoveryMs, ratePerSecond, ...spec };
      const { id, verdict } = await runTrial(ownSpec(given), { store });
      expect([verdict.outcome, verdictSentence(trialData(store, id))]).toEqual([
        outcome,
        expect.stringMatching(sentence),
      ]);
    });
});

it('a fault that is due before the end still happens if Ordeal stalls past both', async () => {
  const stall = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, USUAL.timeMs);
  const prepare = (): void => {
    setTimeout(stall, USUAL.timeMs - 100);
    // Node runs this timer in one batch with the trial's end, because both have the same duration.
    setTimeout(() => {}, USUAL.timeMs);
  };
  const stalling = { ...(await import(file)).default, prepare };
  const spec = {
    ...USUAL,
    system: addSystem('stalling', stalling, path.dirname(file), file),
    options: { store: 'amnesia' },
    ratePerSecond: 200,
    schedule: killAll.map((kill) => ({ ...kill, at: 1.499e9 })),
  };
  const { id } = await runTrial(ownSpec(spec), { store });
  expect(verdictSentence(trialData(store, id))).toMatch(/found nothing/);
});

it('a store with a leader for each shard does not wait for a single one', async () => {
  const sharded = { ...(await import(file)).default, status: () => ({ role: 'leader' }) };
  const spec = { ...USUAL, system: addSystem('sharded', sharded, path.dirname(file), file), nodes: 2, schedule: [] };
  const { verdict, durationNs } = await runTrial(ownSpec({ ...spec, timeMs: 1000, recoveryMs: 120_000 }), { store });
  expect([verdict.anomalies, durationNs < 120e9]).toEqual([[], true]);
});

describe('on the command line', () => {
  const run = (...flags: string[]) => ordealIn(folder, 'run', '--system', file, '--nodes', '1', ...flags);

  it('a pass with a fixed schedule says what it covered, and its page names the version and the settings', async () => {
    writeFileSync(path.join(folder, 'spec.json'), JSON.stringify({ ...USUAL, nodes: undefined }));
    const { out } = await run('--spec', 'spec.json', '--set', 'store=404');
    expect(out).toMatch(
      /covered 1 restart, .* keys read at the end\n {2}gaps {4}.*cas; never called: add; unsynced data was not dropped\n/,
    );
    const page = readFileSync(path.resolve(folder, /report {2}(.*)/.exec(out)?.[1] ?? ''), 'utf8');
    for (const text of ['1.2.3 on n1', 'store=404', 'Unsynced data was not dropped']) expect(page).toContain(text);
  });

  it('a violation is told while the trial runs, and --fail-fast ends it there', async () => {
    const { code, err } = await run(
      '--set',
      'store=lags',
      '--faults',
      'none',
      '--time',
      '1h',
      '--seed',
      '1',
      '--fail-fast',
    );
    expect([code, err]).toEqual([1, expect.stringMatching(/violation at .* on key k\d+; ending the trial/)]);
  });

  it('an unhandled rejection names its line in the system file', async () => {
    const { code, out } = await run('--set', 'client=stray', '--seed', '1');
    expect([code, out]).toEqual([
      4,
      expect.stringMatching(/system.mjs:\d+:\d+ left a rejected promise unhandled.*lost/),
    ]);
  });
});

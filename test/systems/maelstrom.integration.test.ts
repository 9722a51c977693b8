import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { openStore } from '../../history/store/store.ts';
import { shellWord } from '../../runtime/shell-word.ts';
import { services } from '../../systems/maelstrom/services.ts';
import { runTrial } from '../../trial/run.ts';
import type { SpecInput } from '../../trial/spec/schema.ts';
import { register } from '../../workload/register.ts';
import { ordealIn } from '../cli/command.ts';
import { lacks } from '../needs.ts';
import { addFile, addWorkload, ownSpec } from '../own-definitions.ts';

// The trials mostly wait for their partitions to end.
vi.setConfig({ maxConcurrency: 2 });
const QUORUM = shellWord(path.resolve('test/systems/maelstrom-nodes/quorum.py'));
const GOSSIP = shellWord(path.resolve('test/systems/maelstrom-nodes/gossip.mjs'));
const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-maelstrom-'));
const store = openStore(path.join(folder, 'store'), 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true, force: true });
});

async function verdictOn(node: string, more: Partial<SpecInput> = {}) {
  await addFile('node', node);
  const spec = { seed: 1, system: 'maelstrom', options: { node }, workload: 'lin-kv', timeMs: 3000, ...more };
  return (await runTrial(ownSpec(spec), { store })).verdict;
}

/** Two nodes on one side, three on the other. */
const minority = (at: number, durationNs: number) => ({
  kind: 'partition',
  at,
  durationNs,
  asked: { shape: 'minority', mode: 'drop', order: ['n0', 'n1', 'n2', 'n3', 'n4'] },
});

function script(name: string, text: string): string {
  const file = path.join(folder, name);
  writeFileSync(file, `#!/usr/bin/env node\n${text}`);
  chmodSync(file, 0o755);
  return file;
}

// Majorities alone cannot serve a compare-and-set.
const WITHOUT_CAS = addWorkload('without-cas', {
  ...register,
  next(turn) {
    const key = turn.key();
    return turn.draw(2) === 0 ? { f: 'read', key } : { f: 'write', key, value: turn.unique(key) };
  },
});

describe('a Maelstrom node', () => {
  it.skipIf(lacks('python3')).concurrent.each([
    ['asks a majority', QUORUM, 'pass'],
    ['counts one answer for several nodes', `${QUORUM} --late-binding`, 'violation'],
    ['replicates nothing', `${GOSSIP} --alone`, 'violation'],
    ['leaves everything to a linearizable service', GOSSIP, 'pass'],
  ])('that %s gets the right verdict', async (_, node, outcome) => {
    const schedule = [minority(500e6, 2500e6), minority(3500e6, 2500e6)];
    // Light load and long timeouts, because the machine may be overloaded.
    const load = { clients: 10, ratePerSecond: 100, operationTimeoutMs: 3000 };
    const verdict = await verdictOn(node, {
      ...load,
      workload: WITHOUT_CAS,
      timeMs: 6500,
      schedule,
      faults: ['partition'],
    });
    expect([verdict.outcome, verdict.reasons]).toEqual([outcome, []]);
  });

  it('that gossips converges, although links lose, duplicate, delay and reorder messages', async () => {
    const faults = ['lossy', 'slow'];
    const right = await verdictOn(GOSSIP, { workload: 'g-set', faults, timeMs: 5000 });
    expect([right.outcome, right.reasons]).toEqual(['pass', []]);
    const brief = { workload: 'g-set', faults: [], timeMs: 1000, recoveryMs: 2000 };
    const wrong = await verdictOn(`${GOSSIP} --alone`, brief);
    expect(wrong.anomalies[0]?.shape).toBe('lost-element');
  });

  it('that logs to its standard output, or exits immediately, is reported, and nothing is left running', async () => {
    const chatty = script('chatty.mjs', 'console.log("starting"); setInterval(() => {}, 1000);');
    expect((await verdictOn(chatty)).reasons[0]).toMatch(/wrote "starting" to its standard output, .* logs go to/);
    const dead = script('dead.mjs', 'throw new Error("no config");');
    expect((await verdictOn(dead)).reasons[0]).toMatch(/node n\d exited unexpectedly .*no config/);
  });

  it('runs only if named on the command line, never from a spec alone', async () => {
    const spec = { seed: 1, system: 'maelstrom', options: { node: 'rm' } };
    expect(() => ownSpec(spec)).toThrow(/rm is a program, and a spec alone may not run code/);
    expect(() => ownSpec({ seed: 1, system: 'maelstrom' })).toThrow(/--node/);
    const node = script('echo.mjs', '');
    chmodSync(node, 0o644);
    const { code, err } = await ordealIn(folder, 'run', '--node', './echo.mjs');
    expect([code, err]).toEqual([64, expect.stringContaining("./echo.mjs can't be run: make it executable")]);
  });
});

describe('a service for Maelstrom nodes', () => {
  const all = services(1);
  const ask = (name: string, src: string, type: string, more = {}) => all.get(name)?.(src, { type, ...more });

  it.each(['lin-kv', 'seq-kv'])('%s applies a compare-and-set only if the value matches', (name) => {
    expect(ask(name, 'n1', 'cas', { key: 1, from: 0, to: 1 })).toMatchObject({ code: 20 });
    expect(ask(name, 'n1', 'cas', { key: 1, from: 0, to: [1], create_if_not_exists: true })).toEqual({
      type: 'cas_ok',
    });
    expect(ask(name, 'n1', 'cas', { key: 1, from: [2], to: 3 })).toMatchObject({ code: 22 });
    expect(ask(name, 'n1', 'cas', { key: 1, from: [1], to: 3 })).toEqual({ type: 'cas_ok' });
    expect(ask(name, 'n1', 'read', { key: 1 })).toEqual({ type: 'read_ok', value: 3 });
  });

  it('seq-kv may return stale values, but is monotonic for each node', () => {
    for (let value = 1; value <= 20; value++) ask('seq-kv', 'n1', 'write', { key: 'a', value });
    const reads = Array.from({ length: 50 }, () => Number(ask('seq-kv', 'n2', 'read', { key: 'a' })?.value ?? 0));
    expect(reads).toEqual([...reads].sort((a, b) => a - b));
    expect(reads[0]).toBeLessThan(20);
    expect(ask('seq-kv', 'n1', 'read', { key: 'a' })?.value).toBe(20);
  });

  it('lww-kv forgets writes that were acknowledged', () => {
    const values = Array.from({ length: 50 }, (_, value) => {
      ask('lww-kv', 'n1', 'write', { key: 'a', value });
      return ask('lww-kv', 'n1', 'read', { key: 'a' })?.value;
    });
    expect(values.some((value, written) => value !== written)).toBe(true);
  });
});

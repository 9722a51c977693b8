/**
 * Whatever a Maelstrom node answers, the trial is not broken: it passes, accuses the node, or says what it could not
 * test.
 */

import { describe, expect, it } from 'vitest';
import { createServices } from '../../../systems/maelstrom/services.ts';
import type { SpecInput } from '../../../trial/spec/schema.ts';
import { register } from '../../../workload/register.ts';
import { addWorkload, ownSpec } from '../../own-definitions.ts';
import { addNode, runVirtualNodes } from './nodes/virtual-nodes.ts';

async function verdictOn(script: string, fields: Partial<SpecInput>) {
  const options = { node: await addNode(script), ...fields.options };
  return (await runVirtualNodes(ownSpec({ seed: 1, system: 'maelstrom', ...fields, options }))).verdict;
}

/** Two nodes on one side, three on the other. */
const minority = (at: number, durationNs: number) => ({
  kind: 'partition',
  at,
  durationNs,
  asked: { shape: 'minority', mode: 'drop', order: ['n0', 'n1', 'n2', 'n3', 'n4'] },
});

// Majorities alone cannot serve a compare-and-set.
const WITHOUT_CAS = addWorkload('without-cas', {
  ...register,
  next(turn) {
    const key = turn.key();
    return turn.draw(2) === 0 ? { f: 'read', key } : { f: 'write', key, value: turn.unique(key) };
  },
});

const WEAK = { workload: 'txn-rw-register', expect: 'read-uncommitted' };
const KAFKA = { workload: 'kafka' };

describe('a Maelstrom node', () => {
  it.each<[string, string, Partial<SpecInput>, string, string?]>([
    ['keeps its registers', 'none', WEAK, 'pass'],
    ['reads an unwritten key as 0', 'zero', WEAK, 'violation'],
    ['shows only the writes of the same transaction', 'forgets', WEAK, 'vacuous', 'model-untested'],
    ['refuses every write', 'only-reads', WEAK, 'unknown', 'change-never-served'],
    ['reads a list as a number', 'zero', { workload: 'txn-list-append' }, 'violation', 'protocol-error'],
    ['refuses to poll an unwritten key, and keeps the latest commit', 'refuses-new-keys', KAFKA, 'pass'],
    ['refuses to poll past the end of a log', 'refuses-the-end', KAFKA, 'pass'],
    ['refuses to poll what it has acknowledged', 'refuses-the-middle', KAFKA, 'violation'],
    ['discards commits', 'forgets', KAFKA, 'violation', 'lost-commit'],
    ['hears from a peer while it handles init', 'starts-late', { workload: 'echo', nodes: 2 }, 'pass'],
  ])('that %s gets its verdict', async (_, quirk, spec, outcome, why) => {
    const load = { nodes: 1, clients: 3, keys: 2, ratePerSecond: 150, timeMs: 1000, recoveryMs: 300, faults: [] };
    const verdict = await verdictOn(`quirky.mjs ${quirk}`, { ...load, ...spec, options: { 'allow-gaps': true } });
    expect(verdict.outcome, verdict.reasons.join()).toBe(outcome);
    if (why !== undefined) expect(JSON.stringify(verdict)).toContain(`"${why}"`);
  });

  it.each([
    ['asks a majority', 'quorum.mjs', 'pass'],
    ['counts one answer for several nodes', 'quorum.mjs --counts-twice', 'violation'],
    ['replicates nothing', 'gossip.mjs --alone', 'violation'],
    ['leaves everything to a linearizable service', 'gossip.mjs', 'pass'],
  ])('that %s gets the right verdict under a partition', async (_, script, outcome) => {
    const load = { workload: WITHOUT_CAS, clients: 10, keys: 1, ratePerSecond: 50, bursts: true, timeMs: 1200 };
    expect(await verdictOn(script, { ...load, schedule: [minority(200e6, 800e6)] })).toMatchObject({
      outcome,
      reasons: [],
    });
  });

  it('that does not gossip loses elements', async () => {
    const brief = { workload: 'g-set', faults: [], timeMs: 200, recoveryMs: 2000 };
    expect((await verdictOn('gossip.mjs --alone', brief)).anomalies[0]?.shape).toBe('lost-element');
  });
});

describe('a service for Maelstrom nodes', () => {
  const all = createServices(1);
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

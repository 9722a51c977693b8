/** Whatever a Maelstrom node answers, the trial is not broken: it passes, accuses the node, or says what it could not test. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { openStore } from '../../history/store/store.ts';
import { shellWord } from '../../runtime/shell-word.ts';
import { runTrial } from '../../trial/run.ts';
import type { SpecInput } from '../../trial/spec/schema.ts';
import { addFile, ownSpec } from '../own-definitions.ts';

const NODE = shellWord(path.resolve('test/systems/maelstrom-nodes/quirky.mjs'));
const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-maelstrom-quirks-'));
const store = openStore(path.join(folder, 'store'), 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true, force: true });
});

const REFUSALS = ['only-reads', 'refuses-new-keys', 'refuses-the-end', 'refuses-the-middle'];
for (const quirk of ['none', 'zero', 'forgets', 'starts-late', 'throws', ...REFUSALS])
  await addFile('node', `${NODE} ${quirk}`);

function trialOf(quirk: string, more: Partial<SpecInput>) {
  const node = `${NODE} ${quirk}`;
  const load = { nodes: 1, clients: 3, keys: 2, ratePerSecond: 150, timeMs: 2000, recoveryMs: 300, faults: [] };
  const options = { node, 'allow-gaps': true };
  const spec = { seed: 1, system: 'maelstrom', options, operationTimeoutMs: 5000, ...load, ...more };
  return runTrial(ownSpec(spec), { store, report: false });
}

const WEAK = { workload: 'txn-rw-register', expect: 'read-uncommitted' };
const KAFKA = { workload: 'kafka' };

describe.concurrent('a Maelstrom node', () => {
  it.each<[string, string, Partial<SpecInput>, string, string?]>([
    ['keeps its registers', 'none', WEAK, 'pass'],
    ['reads an unwritten key as 0', 'zero', WEAK, 'violation'],
    ['shows only the writes of the same transaction', 'forgets', WEAK, 'vacuous', 'model-untested'],
    ['refuses every write', 'only-reads', WEAK, 'vacuous', 'kind-never-succeeded'],
    ['reads a list as a number', 'zero', { workload: 'txn-list-append' }, 'violation', 'protocol-error'],
    ['refuses to poll an unwritten key, and keeps the latest commit', 'refuses-new-keys', KAFKA, 'pass'],
    ['refuses to poll past the end of a log', 'refuses-the-end', KAFKA, 'pass'],
    ['refuses to poll what it has acknowledged', 'refuses-the-middle', KAFKA, 'violation'],
    ['discards commits', 'forgets', KAFKA, 'violation', 'lost-commit'],
    ['hears from a peer while it handles init', 'starts-late', { workload: 'echo', nodes: 2 }, 'pass'],
  ])('that %s gets its verdict', async (_, quirk, spec, outcome, why) => {
    const { verdict } = await trialOf(quirk, spec);
    expect(verdict.outcome, verdict.reasons.join()).toBe(outcome);
    if (why !== undefined) expect(JSON.stringify(verdict)).toContain(`"${why}"`);
  });

  it('that crashes is quoted with its own frames, and knows client 0 as c0', async () => {
    const { id, verdict } = await trialOf('throws', { workload: 'echo' });
    expect(verdict.anomalies[0]?.facts.reason).toMatch(/it says: TypeError: .*; at quirky\.mjs:\d+ in \S*echo/);
    expect([...store.readOperations(id)][0]?.process).toBe(0);
    expect(readFileSync(path.join(store.directory, 'nodes', id, 'nodes', 'n0.log'), 'utf8')).toContain('from c0\n');
  });
});

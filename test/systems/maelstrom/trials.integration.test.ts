import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { quoteForPosixShell } from '../../../runtime/shell-quoting.ts';
import { runTrial } from '../../../trial/run.ts';
import type { SpecInput } from '../../../trial/spec/schema.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { addFile, ownSpec } from '../../own-definitions.ts';

const QUIRKY = quoteForPosixShell(path.resolve('test/systems/maelstrom/nodes/quirky.mjs'));
const GOSSIP = quoteForPosixShell(path.resolve('test/systems/maelstrom/nodes/gossip.mjs'));
const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-maelstrom-'));
const store = openResultsDatabase(path.join(folder, 'store'), 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true, force: true });
});

async function trialOf(node: string, more: Partial<SpecInput> = {}) {
  await addFile('node', node);
  const load = { nodes: 1, faults: [], ratePerSecond: 50, timeMs: 3000 };
  const spec = { seed: 1, system: 'maelstrom', options: { node }, workload: 'lin-kv', ...load, ...more };
  return runTrial(ownSpec(spec), { store });
}

function script(name: string, text: string): string {
  const file = path.join(folder, name);
  writeFileSync(file, `#!/usr/bin/env node\n${text}`);
  chmodSync(file, 0o755);
  return file;
}

describe('a Maelstrom node', () => {
  it.concurrent('that gossips converges, although links lose, duplicate, delay and reorder messages', async () => {
    const { verdict } = await trialOf(GOSSIP, { workload: 'g-set', nodes: 3, faults: ['lossy', 'slow'], timeMs: 5000 });
    expect(verdict).toMatchObject({ outcome: 'pass', reasons: [] });
  });

  it.concurrent('that leaves everything to a linearizable service passes', async () => {
    const { verdict } = await trialOf(GOSSIP, { nodes: 2, keys: 1 });
    expect(verdict).toMatchObject({ outcome: 'pass', reasons: [] });
  });

  it('that crashes is quoted with its own frames, and knows client 0 as c0', async () => {
    const { id, verdict } = await trialOf(`${QUIRKY} throws`, { workload: 'echo' });
    expect(verdict.anomalies[0]?.facts.reason).toMatch(/it says: TypeError: .*; at quirky\.mjs:\d+ in \S*echo/);
    expect([...store.readOperations(id)][0]?.process).toBe(0);
    expect(readFileSync(path.join(store.directory, 'nodes', id, 'nodes', 'n0.log'), 'utf8')).toContain('from c0\n');
  });

  it('that logs to its standard output, or exits immediately, is reported, and nothing is left running', async () => {
    const chatty = script('chatty.mjs', 'console.log("starting"); setInterval(() => {}, 1000);');
    expect((await trialOf(chatty, { nodes: 2 })).verdict.reasons[0]).toMatch(
      /wrote "starting" to its standard output, .* logs go to/,
    );
    const dead = script('dead.mjs', 'throw new Error("no config");');
    expect((await trialOf(dead, { nodes: 2 })).verdict.reasons[0]).toMatch(/node n\d exited unexpectedly .*no config/);
  });

  it('runs only if named on the command line, never from a spec alone', async () => {
    const spec = { seed: 1, system: 'maelstrom', options: { node: 'rm' } };
    expect(() => ownSpec(spec)).toThrow(/rm is a program, and a spec alone may not run code/);
    expect(() => ownSpec({ seed: 1, system: 'maelstrom' })).toThrow(/--node/);
    const node = script('echo.mjs', '');
    chmodSync(node, 0o644);
    const { code, err } = await ordealInProcess(folder, 'run', '--node', './echo.mjs');
    expect({ code, err }).toEqual({
      code: 64,
      err: expect.stringContaining("./echo.mjs can't be run: make it executable"),
    });
  });
});

/** The functions of a system file work in the simulator as on processes. */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { createTemporaryFolder } from '../../maelstrom/simulator/simulation.ts';
import { buildSpec, formatSystemFile, writeProject } from './projects.ts';

const folder = createTemporaryFolder();
type Fields = Parameters<typeof buildSpec>[1];

async function simulate(files: Record<string, string>, more?: Fields) {
  const trial = await simulateTrial(await buildSpec(writeProject(folder, files), more));
  const printed = trial.batch().logLines.flatMap(({ node, text }) => (node === 'client' ? text : []));
  return { ...trial, printed };
}

describe.skipIf(await lacksPtrace())('in the simulator', () => {
  it('the steps of a system run in order, and its faults take effect', async () => {
    const fields = `
      ready: ({ output }) => output === 'listens',
      prepare: () => console.log('prepare'),
      version: () => console.log('version') ?? '1',
      afterHealing: () => console.log('afterHealing'),
      status: () => ({ role: 'leader', term: 7 }),
      time: ({ url }) => fetch(url + '/time'),
      admin: { compact() {} },
      faults: {
        bounce: {
          inject: ({ kill, restart, node }) => kill(node).then(() => restart(node)),
          evidence: ({ node }) => !node.firstStart,
        },
      }`;
    const kinds = ['bounce', 'clock', 'compact', 'lost-reply'];
    const more = { faults: kinds, timeMs: 20_000, ratePerSecond: 10 };
    const { verdict, printed, faults, batch } = await simulate({ 'system.mjs': formatSystemFile(fields) }, more);
    expect({ outcome: verdict.outcome, reasons: verdict.reasons, printed }).toEqual({
      outcome: 'pass',
      reasons: [],
      printed: ['prepare', 'version', 'afterHealing'],
    });
    expect(new Set(faults.flatMap(({ kind, tookEffect }) => (tookEffect ? kind : [])))).toEqual(new Set(kinds));
    expect(batch().nodeEvents).toContainEqual(expect.objectContaining({ role: 'leader', term: 7 }));
  });

  it('a trial is the same in another folder', async () => {
    const hashIn = async (name: string) =>
      (await simulateTrial(await buildSpec(writeProject(folder, { 'system.ts': formatSystemFile('') }, name))))
        .traceHash;
    const hash = await hashIn('a');
    expect(hash).not.toBe('');
    expect(await hashIn('a-much-longer-name')).toBe(hash);
  });

  it("an operation's recorded interval contains its real one", async () => {
    // The monotonic clock of programs begins at 1000 s.
    const fields = `client: ({ url }) => ({ async generate() {
      const now = () => Number(process.hrtime.bigint()) - 1e12, began = now();
      if (Math.random() < 0.5) await (await fetch(url + '/k')).text();
      return began + ' ' + now();
    } })`;
    const { recording } = await simulate({ 'system.mjs': formatSystemFile(fields) }, { workload: 'unique-ids' });
    expect(recording.operations.length).toBeGreaterThan(10);
    for (const { invokedAt, completedAt, result } of recording.operations) {
      const times = [invokedAt, ...String(result).split(' ').map(Number), Number(completedAt)];
      expect(times).toEqual(times.toSorted((a, b) => a - b));
    }
  });

  it("clients of independent nodes use their own node's links", async () => {
    const fields = `nodes: 2, client: ({ id, urls }) => ({ async generate() {
      const reached = await Promise.all(urls.map((url) => fetch(url + '/k').then(() => 'yes', () => 'no')));
      return [id, ...reached] + ' ' + Math.random();
    } })`;
    const asked = { shape: 'one', mode: 'cut', order: ['n1', 'n2'] };
    const schedule = [{ kind: 'partition', at: 2e8, durationNs: 6e8, asked }];
    const trial = await simulate({ 'system.mjs': formatSystemFile(fields) }, { workload: 'unique-ids', schedule });
    const seen = new Set(trial.recording.operations.map(({ result }) => String(result).split(' ')[0]));
    expect({ outcome: trial.verdict.outcome, seen }).toEqual({
      outcome: 'pass',
      seen: new Set(['n1,yes,yes', 'n2,yes,yes', 'n1,yes,no', 'n2,no,yes']),
    });
  });

  it.skipIf(lacks('python3'))('a YAML system runs its short programs, and restarts its client program', async () => {
    const system = {
      name: 'store',
      roles: { db: { command: ['node', './store.cjs', '{port}'], prepare: { command: ['touch', '/tmp/prepared'] } } },
      afterHealing: { command: ['rm', '/tmp/prepared'] },
      client: { command: ['python3', './client.py'], environment: { FLAW: 'exits once', NOTE: '/ordeal/home/exited' } },
    };
    const client = readFileSync(new URL('../client-program/programs/client.py', import.meta.url), 'utf8');
    const files = { 'system.yaml': JSON.stringify({ system }), 'client.py': client };
    const { verdict } = await simulate(files, { timeMs: 2000 });
    expect(verdict).toMatchObject({ codedReasons: [{ code: 'client-exited' }], coverage: { clientRestarts: 1 } });
  });
});

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { MS } from '../../../history/time-units.ts';
import { drawReplicaExamination } from '../../../series/hunt/draw/examination.ts';
import { freezeRun } from '../../../series/observed/freeze.ts';
import { withRecordedFaults } from '../../../series/repro/rerun-spec.ts';
import { buildAimedScript } from '../../../series/shrink/servers/build-script.ts';
import { WriteOnceChecks } from '../../../trial/phases/write-once-checks.ts';
import { addFile, ownSpec } from '../../own-definitions.ts';
import { simulateAfterPreflight } from '../with-preflight.ts';

const system = fileURLToPath(new URL('../stores/damaged-replica.mjs', import.meta.url));
await addFile('system', system);

const asked = { target: 'one', order: ['n3', 'n1', 'n2'] };
const schedule = [1, 2, 3, 4, 5].map((at) => ({ kind: 'pause', at: 400 * at * MS, durationNs: 200 * MS, asked }));
const BASE = { seed: 1, world: 'simulator', system, schedule, timeMs: 2500, recoveryMs: 3000 };
const ONE_WRITE = { ...BASE, script: [{ at: 300 * MS, node: 'n1', f: 'write', key: 'k77', value: 1 }] };
const EVERYTHING = { restart: true, failover: true };

it.each([
  ['lacks-key', 'all', undefined, 'pass', 0],
  ['lacks-key', 'all', {}, 'violation', 0],
  ['lacks-key', 'leader', { restart: true }, 'pass', 1],
  ['lacks-key', 'leader', EVERYTHING, 'violation', 2],
  ['none', 'all', EVERYTHING, 'pass', 1],
  ['none', 'leader', EVERYTHING, 'pass', 2],
  ['stuck-until-restart', 'all', EVERYTHING, 'violation', 0],
  ['stuck-after-restart', 'all', EVERYTHING, 'violation', 1],
])(
  'a replica with the flaw %s, served by %s and examined with %j: %s',
  async (flaw, serves, examineReplicas, outcome, kills) => {
    const { verdict, faults } = await simulateAfterPreflight(
      ownSpec({ ...ONE_WRITE, options: { flaw, serves }, examineReplicas }),
    );
    expect({ outcome: verdict.outcome, kills: faults.length - schedule.length }).toEqual({ outcome, kills });
  },
);

it.each([
  ['stuck-after-pause', 'all', 'violation', 1],
  ['read-only-after-pause', 'all', 'violation', 1],
  ['slow-after-pause', 'all', 'pass', 2],
  ['none', 'leader', 'pass', 2],
])('a later round restarts no store that is stuck: %s, served by %s, is a %s', async (flaw, serves, outcome, begun) => {
  const step = { awaitServiceNs: BASE.recoveryMs * MS, durationNs: 500 * MS };
  const rounds = [
    { ...step, kind: 'pause', at: 300 * MS, asked: { target: 'one', order: ['n2'] }, round: { number: 1 } },
    { ...step, kind: 'kill', at: 900 * MS, asked: { ...asked, target: 'all' }, round: { number: 2 } },
  ];
  const { verdict, faults } = await simulateAfterPreflight(
    ownSpec({ ...BASE, schedule: rounds, ratePerSecond: 100, keys: 1, bursts: true, options: { flaw, serves } }),
  );
  expect({ outcome: verdict.outcome, begun: faults.length }).toEqual({ outcome, begun });
});

it('a trial without faults gets no restart', async () => {
  const { faults } = await simulateAfterPreflight(ownSpec({ ...ONE_WRITE, schedule: [], examineReplicas: EVERYTHING }));
  expect(faults).toEqual([]);
});

it('a deleted key that returns at a restart is seen, and a script takes that restart into its schedule', async () => {
  const load = { writeOnceKeys: true, deletes: true, ratePerSecond: 100, examineReplicas: { restart: true } };
  const spec = ownSpec({ ...BASE, ...load, options: { flaw: 'undeletes-at-restart' } });
  const trial = await simulateAfterPreflight(spec);
  expect(trial.verdict.anomalies[0]?.key).toMatch(/^k9000/);
  expect(withRecordedFaults(spec, trial.faults).schedule).toHaveLength(schedule.length);

  const { calls, faults, proofs } = freezeRun(spec, trial)!;
  const onKey = calls.filter(({ call }) => proofs[0]?.keys.includes(call.key));
  const scripted = await simulateAfterPreflight(ownSpec(buildAimedScript(spec, onKey, faults.slice(-1))));
  expect(scripted.verdict.outcome).toBe('violation');
  expect(scripted.faults.map(({ kind }) => kind)).toEqual(['kill']);
});

it.each(['kv', 'set', 'list-append', 'queue', 'counter'])(
  'the built-in cluster passes it with %s',
  async (workload) => {
    const fields = { system: 'raft', nodes: 3, workload, writeOnceKeys: true, deletes: true, bursts: true };
    const { verdict } = await simulateAfterPreflight(
      ownSpec({ ...BASE, ...fields, ratePerSecond: 60, examineReplicas: EVERYTHING }),
    );
    expect(verdict.outcome).toBe('pass');
  },
);

it('a hunt kills nodes at the end only if it may kill any node', () => {
  const spec = ownSpec({ seed: 1, world: 'processes' });
  const listDrawn = (faults: string[]) =>
    Array.from({ length: 20 }, (_, seed) => drawReplicaExamination({ ...spec, seed }, faults).examineReplicas);
  expect(listDrawn(['kill'])).toEqual(expect.arrayContaining([EVERYTHING, { restart: true }]));
  expect(listDrawn(['pause', 'kill:cache'])).toEqual(new Array(20).fill({}));
});

it('where operations are expensive, a late failover has only a few keys read again', () => {
  const checks = new WriteOnceChecks(() => null, true);
  for (let number = 1; number <= 30; number++)
    checks.beginWrite('n1', { f: 'write', key: `k${number}`, value: 1 })({
      outcome: 'ok',
      result: null,
      error: null,
      node: 'n1',
    });
  checks.onChange('n2');
  expect(Array.from({ length: 5 }, () => checks.takeUnreadKey('n2'))).toEqual(['k30', 'k29', 'k28', 'k27', undefined]);
});

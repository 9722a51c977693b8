/** The simulator stands in for processes: another seed with the same schedule has other timing and leaders. */

import { describe, expect, it } from 'vitest';
import { textsOf } from '../../../history/gaps/gap.ts';
import { because } from '../../../history/reasons/reason.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { readRecordedTargets } from '../../../nemesis/records.ts';
import { findTargetedLeaders } from '../../../nemesis/rerun/targeting.ts';
import { whyInconclusive } from '../../../series/evidence.ts';
import { withRecordedFaults } from '../../../series/repro/rerun-spec.ts';
import { runWithVacuousRetries } from '../../../series/retry-vacuous.ts';
import { summarizeTrial, summarizeWithoutVerdict, type TrialSummary } from '../../../series/summary.ts';
import { Tally } from '../../../series/tally.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { addFile, ownSpec } from '../../own-definitions.ts';
import { seriesLength } from '../../series-length.ts';
import { writeSolo } from '../solo-node.ts';

const SEEDS = Array.from({ length: 12 }, (_, at) => 100 * Number(process.env.ORDEAL_TEST_SEED ?? 1) + at);
/** A test goes beyond these only until it has seen each case that it needs. */
const FIRST_SEEDS = SEEDS.slice(0, seriesLength({ suite: 3, nightly: SEEDS.length }));
const order = ['n1', 'n2', 'n3'];

const specOf = (fields: object): CompleteSpec =>
  ownSpec({ seed: 1, world: 'simulator', nodes: 3, timeMs: 4000, ratePerSecond: 100, ...fields });

const fault = (kind: string, atMs: number, lengthMs: number, asked: object, recorded?: object) => ({
  kind,
  at: atMs * 1e6,
  durationNs: lengthMs * 1e6,
  asked: { order, ...asked },
  recorded,
});

async function run(spec: CompleteSpec) {
  const ran = await simulateTrial(spec, { details: false });
  return { ...summarizeTrial(spec, ran), faults: ran.faults.toSorted((a, b) => a.index - b.index) };
}

function asRerun(trial: TrialSummary): Tally {
  const tally = new Tally({ isConclusive: (run) => whyInconclusive(run, {}) === null });
  tally.add(trial);
  return tally;
}

describe('a rerun', () => {
  it('hits the recorded nodes if the record names no leader, or says that it did not', async () => {
    let exact = 0;
    for (const seed of FIRST_SEEDS) {
      const spec = specOf({ seed, faults: ['kill', 'pause', 'partition', 'slow'] });
      const before = (await run(spec)).faults.map((one) => ({
        ...one,
        facts: { ...one.facts, leaders: [] },
      }));
      const again = await run({ ...withRecordedFaults(spec, before), seed: seed + 1 });
      const nodesOf = (one?: FaultRecord) => one?.targets.toSorted().join();
      const missed = before.filter(
        (one) => one.tookEffect && nodesOf(one) !== nodesOf(again.faults.find(({ index }) => index === one.index)),
      );
      expect(again.differences ?? [], `seed ${seed}`).toHaveLength(missed.length);
      if (missed.length === 0) exact++;
    }
    expect(exact).toBeGreaterThanOrEqual(0.8 * FIRST_SEEDS.length);
  });

  it('hits the recorded roles, and the same node twice if the record did', async () => {
    const schedule = [500, 2500].map((atMs) => fault('kill', atMs, 1200, { target: 'one' }));
    const rolesOf = (faults: FaultRecord[]) =>
      faults.map((one) => findTargetedLeaders(readRecordedTargets(one)!, 3).length);
    const victims = new Set<string | undefined>();
    for (const seed of SEEDS) {
      if (victims.size > 1 && !FIRST_SEEDS.includes(seed)) break;
      const spec = specOf({ seed, schedule, ratePerSecond: 20 });
      const before = await run(spec);
      const again = await run({ ...withRecordedFaults(spec, before.faults), seed: seed + 1 });
      expect(rolesOf(again.faults)).toEqual(rolesOf(before.faults));
      expect(again.faults[1]?.targets).toEqual(again.faults[0]?.targets);
      expect(again.differences).toBeUndefined();
      victims.add(again.faults[0]?.targets[0]);
    }
    expect(victims.size).toBeGreaterThan(1);
  });

  const pauseOfDeadNode = (recorded: object) => [
    fault('kill', 100, 2500, { target: 'one' }),
    fault('pause', 500, 300, { target: 'one' }, { nodes: ['n1'], ...recorded }),
  ];

  it('whose faults differed says so, and counts only if it fails', async () => {
    const trial = await run(specOf({ schedule: pauseOfDeadNode({}) }));
    expect(trial).toMatchObject({ outcome: 'pass', summary: 'the pause planned at 0.5 s hit n2 instead of n1' });
    expect(textsOf(trial.gaps ?? []).join()).toContain(trial.summary);
    expect(asRerun(trial)).toMatchObject({ outcome: 'vacuous', counted: 0 });
    expect(asRerun({ ...trial, outcome: 'violation' })).toMatchObject({ outcome: 'violation', counted: 1 });
  });

  it('differs if it finds no leader to hit', async () => {
    const schedule = [
      fault('kill', 100, 3000, { target: 'majority' }),
      fault('pause', 1500, 300, { target: 'leader' }, { nodes: ['n3'], leaders: ['n3'] }),
    ];
    expect((await run(specOf({ schedule }))).summary).toContain('hit n3 instead of the leader n3');
  });

  it('may differ in a fault that began after the failure', async () => {
    expect(asRerun(await run(specOf({ schedule: pauseOfDeadNode({ afterFailure: true }) }))).outcome).toBe('pass');
  });

  it('goes on until its recorded faults are over', async () => {
    const schedule = [fault('pause', 4500, 300, { target: 'one' }, { nodes: ['n2'] })];
    expect((await run(specOf({ schedule }))).faults).toMatchObject([{ targets: ['n2'], tookEffect: true }]);
  });

  it('needs no fault that had no effect in the failure either', async () => {
    const cut = fault('partition', 500, 300, { shape: 'one', mode: 'drop' });
    const spec = specOf({ schedule: [fault('kill', 100, 1000, { target: 'all' }), cut] });
    const before = await run(spec);
    const again = async (faults: FaultRecord[]) => asRerun(await run(withRecordedFaults(spec, faults)));
    const excused = await again(before.faults);
    expect(excused.outcome).toBe('pass');
    expect(textsOf(excused.gaps.shared).join()).toContain('partition (as in the recorded trial)');
    expect((await again(before.faults.map((one) => ({ ...one, tookEffect: true })))).outcome).toBe('vacuous');
  });
});

describe('another seed', () => {
  it('lets a correct store pass where the schedule left a trial vacuous', async () => {
    const notes = new Set<string>();
    for (const seed of SEEDS) {
      if (notes.size > 1 && !FIRST_SEEDS.includes(seed)) break;
      const { trial, note } = await runWithVacuousRetries(specOf({ seed, faults: ['kill', 'partition'] }), run);
      expect(trial.outcome, note).toBe('pass');
      notes.add(note);
    }
    expect(notes.size).toBeGreaterThan(1);
  });

  it.each([
    ['vacuous', because('fault-never-happened', { name: 'kill' }), 4],
    ['vacuous', because('no-operations'), 1],
    ['violation', because('fault-never-happened', { name: 'kill' }), 1],
  ] as const)('does not hide a store that is always %s (%#)', async (outcome, reason, runs) => {
    const seeds = new Set<number>();
    const { trial } = await runWithVacuousRetries(specOf({}), async (spec) => {
      seeds.add(spec.seed);
      return summarizeWithoutVerdict(spec, outcome, reason);
    });
    expect(trial.outcome).toEqual(outcome);
    expect(seeds.size).toEqual(runs);
  });
});

it('the summary of a stall says what did not work', async () => {
  const system = writeSolo(scratchDirectory(), "if (asked > 50) return reply.notDone('disk full');");
  await addFile('system', system);
  const { summary } = await run(specOf({ system, faults: [], recoveryMs: 1000 }));
  expect(summary).toMatch(/^No \w+ succeeded through n1.*disk full/);
});

import { describe, expect, it } from 'vitest';
import { because } from '../../../history/reasons/reason.ts';
import { Calibration, CannotSimulateError } from '../../../series/confirm/calibration.ts';
import { buildCalibrationSpec } from '../../../series/hunt/planning/programs.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { Tally } from '../../../series/tally.ts';
import { BUILT_IN_DEFINITIONS, withProgram } from '../../../trial/spec/definitions.ts';
import { buildSummary, scriptRunner } from '../summaries.ts';
import { buildProgramSpec } from './specs.ts';

const target = {
  system: 'maelstrom',
  options: { node: './raft' },
  definitions: withProgram(BUILT_IN_DEFINITIONS, './raft', ['/bin/true']),
};

it.each(['partition', 'kill', 'pause', 'lossy'])(
  'a program that is hunted with %s suffers only what that allows',
  (fault) => {
    const plan = { workloads: ['lin-kv'], timeMs: null, sizes: [3], faults: [fault], electionMs: 100, leftOut: {} };
    const specs = Array.from({ length: 60 }, (_, seed) => buildProgramSpec(seed, target, plan));
    const schedules = JSON.stringify(specs.map(({ schedule }) => schedule));
    expect({
      kills: /"(kill|bounce)"/.test(schedules),
      pauses: schedules.includes('"pause"'),
      cuts: /"(partition|isolate|bounce)"/.test(schedules),
      crashes: specs.some(
        ({ simulation }) => simulation?.process.crashAtDiskPpm || simulation?.process.crashAtEventPpm,
      ),
      loses: specs.some(({ simulation }) => simulation?.network.lossPpm),
      duplicates: specs.some(
        ({ simulation }) => simulation?.network.duplicatePpm || simulation?.network.oldMessagesPpm,
      ),
    }).toEqual({
      kills: fault === 'kill',
      pauses: fault === 'pause',
      cuts: fault === 'partition',
      crashes: fault === 'kill',
      loses: fault === 'partition' || fault === 'lossy',
      duplicates: fault === 'lossy',
    });
  },
);

it.each([20, 171, 2000])(
  'with elections of %i ms, pairs and stranded leaders fit after the first election',
  (electionMs) => {
    const plan = { workloads: ['lin-kv'], timeMs: null, sizes: [3], faults: ['partition'], electionMs, leftOut: {} };
    const specs = Array.from({ length: 24 }, (_, seed) => buildProgramSpec(seed, target, plan));
    const aimed = specs.filter(
      ({ targetsOnlyRead, schedule }) => targetsOnlyRead || schedule.some(({ paired }) => paired),
    );
    expect(new Set(aimed.map(({ schedule }) => schedule.length))).toEqual(new Set([1, 2]));
    for (const { at, durationNs } of aimed.flatMap(({ schedule }) => schedule)) {
      expect(at).toBeGreaterThan(2 * electionMs * 1e6);
      expect(at + durationNs).toBeLessThan(13 * electionMs * 1e6);
    }
  },
);

it('some chases of a Raft meet an idle leader, in the largest cluster', () => {
  const plan = {
    workloads: ['lin-kv'],
    timeMs: null,
    sizes: [3, 5],
    faults: ['partition'],
    electionMs: 1000,
    leftOut: {},
  };
  const specs = Array.from({ length: 24 }, (_, seed) => buildProgramSpec(seed, target, plan));
  expect(specs.filter(({ ratePerSecond }) => ratePerSecond <= 2)).toMatchObject(
    new Array(2).fill({ nodes: 5, schedule: [{ kind: 'chase' }] }),
  );
});

describe('the calibration', () => {
  const spec = buildCalibrationSpec({ ...target, ...{ seed: 0, world: 'simulator' }, nodes: 3 }, 1500);
  const calibrateWith = (trials: TrialSummary[], tally = new Tally()) =>
    new Calibration(
      scriptRunner(() => trials.shift() ?? expect.unreachable('one trial too many')),
      { tally, limitMs: 600_000 },
    );

  it('allows a program a warm-up', async () => {
    const repeat = (traces: string) =>
      calibrateWith([...traces].map((traceHash) => buildSummary('pass', { traceHash }))).requireDeterminism(spec);
    expect(await repeat('aa')).toMatchObject({ traceHash: 'a' });
    expect(await repeat('abcc')).toMatchObject({ traceHash: 'c' });
  });

  it('refuses a program that serves less than half as well as on processes', async () => {
    const serving = (ok: number) => buildSummary('pass', { ok, operations: 1000 });
    await calibrateWith([]).requireService(spec, serving(500));
    await calibrateWith([serving(500)]).requireService(spec, serving(0));
    await calibrateWith([serving(200), serving(400)]).requireService(spec, serving(0));
    await expect(calibrateWith([serving(199), serving(400)]).requireService(spec, serving(499))).rejects.toThrow(
      CannotSimulateError,
    );
  });

  it('refuses a program that hangs in the simulator, without breaking the hunt', async () => {
    const hung = buildSummary('broken', { reasons: [because('item-hung', { why: 'late' })] });
    const tally = new Tally();
    const calibration = calibrateWith([hung, hung], tally);
    await expect(calibration.requireDeterminism(spec)).rejects.toThrow('ran out of real time');
    calibration.finish(true);
    expect(tally.brokenOrUnknown).toEqual([]);
  });
});

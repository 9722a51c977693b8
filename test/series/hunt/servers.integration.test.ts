import { fileURLToPath } from 'node:url';
import { describe, expect, it, vi } from 'vitest';
import { countCrashes } from '../../../nemesis/crash-sites/counts.ts';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { planHuntParts } from '../../../series/hunt/worlds.ts';
import { withRunner } from '../../../series/runner.ts';
import { Tally } from '../../../series/tally.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import { withFile } from '../../../trial/spec/user-files.ts';
import { lacks, lacksPtrace } from '../../needs.ts';
import { simulateSpec } from '../../reports/simulated.ts';

describe.skipIf((await lacksPtrace()) || lacks('python3'))('a store that answers one call before it writes', () => {
  const system = fileURLToPath(new URL('hasty-store.mjs', import.meta.url));

  it('is hunted in both worlds, or on processes if the simulator refuses it', async () => {
    const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);
    const target = { system, definitions, workload: 'register', faults: ['kill'] };
    const planning = { bugs: [], tally: new Tally() };
    await withRunner({ max: 1 }, async (runner) => {
      expect(await planHuntParts(target, runner, planning)).toMatchObject({
        main: { world: 'simulator', plan: { faults: ['kill'] } },
        onProcesses: { world: 'processes' },
      });
      const run = runner.run.bind(runner);
      let traces = 0;
      vi.spyOn(runner, 'run').mockImplementation(async (spec, options) => {
        const trial = await run(spec, options);
        return trial && { ...trial, traceHash: String(traces++) };
      });
      expect(await planHuntParts(target, runner, planning)).toMatchObject({
        main: { world: 'processes' },
        unsimulated: expect.stringContaining('ran differently'),
      });
    });
    expect(planning.tally.brokenOrUnknown).toEqual([]);
  });

  it('is crashed at its own sites, and the schedule that names them gives the same trace', async () => {
    const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);
    const target = { system, definitions, options: { answers: 'late' }, faults: ['kill'] };
    const plan = { workloads: ['register'], sizes: [1], faults: ['kill'], timeMs: null, leftOut: {} };
    const spec = buildSeedSpec(1, { kind: 'servers', world: 'simulator', target, bugs: [], plan });
    const { verdict, traceHash, drive } = await simulateTrial(spec, { details: false });
    const { counts, schedule } = drive!.crashSites!;
    expect(verdict.outcome).toBe('pass');
    expect(Object.values(counts).filter(countCrashes).length).toBeGreaterThanOrEqual(2);
    expect(JSON.stringify(schedule)).not.toContain('frequent');
    expect((await simulateTrial({ ...spec, schedule })).traceHash).toBe(traceHash);
  });

  it('loses a write at a crash point, but not once it is mended', async () => {
    const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);
    const target = { system, definitions, options: { answers: 'early' }, faults: ['kill'] };
    const planning = { world: 'simulator', bugs: [], tally: new Tally() } as const;
    const { main } = await withRunner({ max: 1 }, (runner) => planHuntParts(target, runner, planning));
    for (let seed = 1; seed <= 60; seed++) {
      const spec = buildSeedSpec(seed, main);
      // A plain kill may hit a slow write, too.
      if (!/n1 was killed just after it answered client \d+/.test(describeTrialVerdict(await simulateSpec(spec))))
        continue;
      const mended = await simulateSpec({ ...spec, options: { answers: 'late' } });
      expect(mended.verdict.outcome).toBe('pass');
      return;
    }
    expect.unreachable('no seed failed at a crash point');
  });
});

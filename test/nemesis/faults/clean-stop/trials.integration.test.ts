import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { isClosingSite } from '../../../../history/crash-sites.ts';
import { MS } from '../../../../history/time-units.ts';
import { countCrashes } from '../../../../nemesis/crash-sites/counts.ts';
import { renderReport } from '../../../../reports/trial/report.ts';
import type { Hunt } from '../../../../series/hunt/hunt.ts';
import { buildSeedSpec } from '../../../../series/hunt/seed-spec.ts';
import { withRunner } from '../../../../series/runner.ts';
import { Tally } from '../../../../series/tally.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { withFile } from '../../../../trial/spec/user-files.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { simulateSpec } from '../../../reports/simulated.ts';

const system = fileURLToPath(new URL('system.mjs', import.meta.url));
const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);

const isUntraceable = await lacksPtrace();

describe.each(['processes', 'simulator'] as const)('a clean stop in the world %s', (world) => {
  const runTrial = async (options: object, limitNs: number | null = 60_000 * MS) => {
    const asked = { target: 'all', order: ['n1'], ...(limitNs !== null && { limitNs }) };
    const schedule = [{ kind: 'clean-stop', at: 500 * MS, durationNs: 50 * MS, asked }];
    const load = { timeMs: 1500, ratePerSecond: 150, keys: 40, clients: 6 };
    const spec = parseSpec({ system, definitions, world, seed: 1, options, schedule, ...load });
    return withRunner({ max: 1 }, (runner) => runner.run(spec, { purpose: 'seed', tally: new Tally() }));
  };
  const test = it.skipIf((world === 'simulator' && isUntraceable) || lacks('linux', 'python3'));

  test('takes effect on a sound store, whatever its exit code', async () => {
    expect(await runTrial({})).toMatchObject({ outcome: 'pass', tested: expect.arrayContaining(['clean-stop']) });
  });

  test('reaches a server behind launchers, and shows what it forgets', async () => {
    expect(await runTrial({ closing: 'forgets', launched: true })).toMatchObject({
      outcome: 'violation',
      summary: expect.stringContaining('acknowledged'),
    });
  });

  test('kills a server that ignores it, and does not count that', async () => {
    expect(await runTrial({ closing: 'ignores' }, 200 * MS)).toMatchObject({
      outcome: 'vacuous',
      summary: expect.stringContaining('n1 was still running 0.2 s after SIGTERM, and was killed'),
    });
  });

  test('is unknown if a server neither serves nor exits', async () => {
    expect(await runTrial({ closing: 'hangs' }, 10_000 * MS)).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('n1 stopped serving, but was still running 10 s after SIGTERM'),
    });
  });

  test('gives more time to a server that has stopped serving', async () => {
    expect(await runTrial({ closing: 'dawdles' }, null)).toMatchObject({
      outcome: 'pass',
      tested: expect.arrayContaining(['clean-stop']),
    });
  });

  test('tells a hang from a server that serves on for the whole wait', async () => {
    expect(await runTrial({ closing: 'ignores' }, 10_000 * MS)).toMatchObject({ outcome: 'vacuous' });
  });

  test('is unknown after an abort while closing', async () => {
    expect(await runTrial({ closing: 'aborts' })).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('n1 crashed while it closed (signal SIGABRT)'),
    });
  });

  test('takes effect on a sound store behind launchers', async () => {
    expect(await runTrial({ launched: true })).toMatchObject({
      outcome: 'pass',
      tested: expect.arrayContaining(['clean-stop']),
    });
  });

  test.each([
    ['aborts', 'SIGABRT'],
    ['segfaults', 'SIGSEGV'],
  ])('is unknown if a server %s after its launchers have ended', async (closing, signal) => {
    expect(await runTrial({ closing, launched: true })).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining(`n1 crashed while it closed (signal ${signal})`),
    });
  });

  test('is unknown after an abort, even if a worker stays until it is killed', async () => {
    expect(await runTrial({ closing: 'aborts', hasStubbornWorker: true }, 2000 * MS)).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('n1 crashed while it closed (signal SIGABRT)'),
    });
  });

  test('is unknown after an uncaught error while closing, even behind launchers', async () => {
    expect(await runTrial({ closing: 'raises', launched: true })).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringMatching(/n1 crashed while it closed .*the last checkpoint is corrupt/),
    });
  });
});

describe.skipIf((await lacksPtrace()) || lacks('python3'))('a simulated hunt', () => {
  const buildSpec = (closing: string) => {
    const plan = { workloads: ['register'], sizes: [1], faults: ['kill', 'clean-stop'], timeMs: null, leftOut: {} };
    const target = { system, definitions, options: { closing } };
    const hunt: Hunt = { kind: 'servers', world: 'simulator', target, bugs: [], plan };
    return buildSeedSpec(2, { ...hunt, scenario: 'clean-stops' });
  };

  it('crashes a store while it rewrites its log in place', async () => {
    const data = await simulateSpec(buildSpec('rewrites'));
    expect(data.verdict.outcome).toBe('violation');
    expect(renderReport(data)).toMatch(/n1 was killed just (before|after) it .{1,60} while it closed after SIGTERM/);
  });

  it('passes one that renames a copy, and the schedule that names its sites gives the same trace', async () => {
    const spec = buildSpec('renames');
    const { verdict, traceHash, drive } = await simulateTrial(spec, { details: false });
    const { counts, schedule } = drive!.crashSites!;
    const crashed = Object.keys(counts).filter((site) => isClosingSite(site) && countCrashes(counts[site]) > 0);
    expect(verdict.outcome).toBe('pass');
    expect(crashed.length).toBeGreaterThanOrEqual(4);
    expect((await simulateTrial({ ...spec, schedule })).traceHash).toBe(traceHash);
  });
});

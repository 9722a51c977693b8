/** Records the crash of a store that comes after an image of its disk. */

import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { simulateUnrecorded } from '../../../series/executors/unrecorded-run.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { Runner, type RunnerTrialOptions } from '../../../series/runner.ts';
import type { TrialEvent } from '../../../series/summary.ts';
import { Tally } from '../../../series/tally.ts';
import { IMAGE_BYTES_MAX } from '../../../trial/images/cache.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { withFile } from '../../../trial/spec/user-files.ts';
import { ordealIn } from '../../cli/command.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks, lacksPtrace } from '../../needs.ts';

async function findCrash(isBroken: string) {
  const folder = scratchDirectory();
  const system = join(folder, 'system.mjs');
  cpSync(new URL('../../cli/repro/debug/system.mjs', import.meta.url), system);
  const source = fileURLToPath(new URL('third-start.c', import.meta.url));
  execFileSync('cc', ['-g', `-DIS_BROKEN=${isBroken}`, '-o', join(folder, 'store'), source]);
  vi.stubEnv('ORDEAL_PROJECT', folder);
  vi.stubEnv('FRAGILE', '1');
  vi.stubEnv('UNRELATED', 'abc');
  const store = openResultsDatabase(join(folder, 'ordeal-data'), 'write');
  const runner = new Runner({ max: 1 });
  onTestFinished(async () => {
    await runner.close();
    store.close();
    vi.unstubAllEnvs();
  });
  const target = { system, definitions: await withFile(BUILT_IN_DEFINITIONS, 'system', system) };
  const plan = { workloads: ['register'], sizes: [1], faults: ['kill'], timeMs: null, leftOut: {} };
  const hunt: Hunt = { kind: 'servers', world: 'simulator', target, bugs: [], plan, scenario: 'aged' };
  const spec = buildSeedSpec(1, hunt);
  const tally = new Tally();
  const find = (await runner.run(spec, { purpose: 'shrinking', tally, examines: true }))!;
  expect(find.oracle?.violation, find.summary).toBe('crash');

  async function record(options: Partial<RunnerTrialOptions> = {}) {
    const events: TrialEvent[] = [];
    const settings = { purpose: 'recording', tally, earlier: find, examines: true } as const;
    const trial = await runner.record(spec, { ...settings, onEvent: (event) => events.push(event), ...options, store });
    expect(trial).toMatchObject({ traceHash: find.traceHash, fingerprints: find.fingerprints, reasons: find.reasons });
    const readEnvironment = () => (store.getTrial(trial.stored.id).spec as unknown as CompleteSpec).environment;
    return { trial, readEnvironment, runs: events.filter((one) => 'began' in one || 'environmentRerun' in one).length };
  }
  return { folder, store, spec, find, record };
}

describe.skipIf((await lacksPtrace()) || lacks('cc', 'gdb'))('the recording of a crash', () => {
  it('is its only test of the environment if it needs no variable, and has the id of a run without images', async () => {
    const { spec, find, record } = await findCrash('1');
    const { runs, readEnvironment } = await record();
    const environment = readEnvironment();
    expect({ runs, environment }).toMatchObject({ runs: 1, environment: { withheld: [], isConfirmed: true } });
    expect(find.fingerprints).toMatchObject([{ identifiedBy: 'stack' }]);
    expect((await simulateUnrecorded(spec, { examines: true })).fingerprints).toEqual(find.fingerprints);

    const options = { details: false, images: { folder: scratchDirectory(), bytesMax: IMAGE_BYTES_MAX } };
    await simulateTrial(spec, options);
    // A thread and a child process list their variables in different orders.
    vi.stubEnv('FRAGILE', undefined);
    vi.stubEnv('FRAGILE', '1');
    const stored = await simulateTrial(parseSpec({ ...spec, environment }), options);
    expect(stored).toMatchObject({ traceHash: find.traceHash, resumedAt: expect.any(Number) });
    expect((await simulateTrial(spec, { ...options, inherited: {} })).resumedAt).toBeUndefined();
  });

  it('is made again with all variables if it needs one', async () => {
    const { store, record } = await findCrash('getenv("FRAGILE")');
    const { readEnvironment } = await record();
    expect(readEnvironment()).toMatchObject({ variables: { FRAGILE: '1' }, isConfirmed: true });
    expect(store.listTrials()).toHaveLength(1);
  });

  it('has a report without time for its variables, and repro completes them', async () => {
    const { folder, record } = await findCrash('1');
    const { trial, readEnvironment } = await record({ stacksSignal: AbortSignal.abort() });
    expect(trial.stored).toMatchObject({ interrupted: false, reportPath: expect.any(String) });
    expect(readEnvironment()?.untested).toContain('UNRELATED');
    expect(await ordealIn(folder, 'repro', trial.stored.id, '--tries', '1')).toMatchObject({ code: 1 });
    expect(readEnvironment()?.isConfirmed).toBe(true);
    expect(readEnvironment()?.untested).toBeUndefined();
  });
});

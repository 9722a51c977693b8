/**
 * The executor that turns the seeds of a hunt into trials and runs them. This file has the interface, and the
 * implementation for this machine. queue/hunt.ts has the one for remote workers.
 */

import { because } from '../../history/reasons/reason.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import { isSimulated } from '../../world/name.ts';
import type { Runner } from '../runner.ts';
import type { JobExecutor } from '../series.ts';
import { mayComeFromClients, retryWithSurvivingClients } from './aged/client-state.ts';
import type { Hunt } from './hunt.ts';
import type { SeedBatch } from './seed-spec.ts';
import { buildSeedSpec } from './seed-spec.ts';

export interface SeedExecutor extends JobExecutor<SeedBatch> {
  readonly seedsPerJob: number;
  /** How long the system took to start while the hunt was planned. */
  readonly startMs?: number | undefined;
  /** Called when the hunt has no more seeds for this executor. */
  release?(): Promise<void>;
}

/** Judging a trial while it runs takes a thread, which saves a short trial less time than it costs. */
const LIVE_CHECK_MIN_MS = 10_000;

export function createLocalExecutor(hunt: Hunt, runner: Runner): SeedExecutor {
  const { world, examines } = hunt;
  return {
    seedsPerJob: 1,
    startMs: runner.startMs,
    capacity: () => runner.capacity(world),
    async run({ from: seed, learned, branch }, signals) {
      const spec = buildSeedSpec(seed, hunt, learned, branch);
      const settings = isSimulated(hunt) ? {} : { failFast: spec.timeMs + (spec.overtimeMs ?? 0) >= LIVE_CHECK_MIN_MS };
      const trials = await runner.executor(world, { purpose: 'seed', examines, ...settings }).run(spec, signals);
      const trial = trials.at(-1);
      if (trial !== undefined && mayComeFromClients(spec, trial)) {
        signals.onFailure?.();
        const controls = runner.executor(world, { purpose: 'control', ...settings });
        const runControl = async (other: CompleteSpec) => (await controls.run(other, signals)).at(-1);
        const judged = await retryWithSurvivingClients(spec, trial, runControl);
        if (judged !== trial) return [judged];
      }
      const controlSpec = trial?.outcome === 'violation' ? buildControlSpec(spec) : null;
      if (trial === undefined || controlSpec === null) return trials;
      const [control] = await runner.executor(world, { purpose: 'control' }).run(controlSpec, signals);
      if (control === undefined) return [];
      if (!isSameOracle(trial.oracle, control.oracle)) return [control, trial];
      return [control, { ...trial, outcome: 'vacuous', oracle: null, reasons: [because('aid-alone-fails')] }];
    },
  };
}

/**
 * Some planted bugs come with an aid, which disables a second safeguard that would mask them. The control trial has
 * only the aid. If it fails the same way, the seed did not catch the bug itself. Returns null if no control is needed.
 */
function buildControlSpec(spec: CompleteSpec): CompleteSpec | null {
  const [bug, secondBug] = spec.bugs;
  if (!isSimulated(spec) || bug === undefined || secondBug !== undefined) return null;
  const aid = systemOf(spec).selfTest?.bugs.controlOf(bug) ?? null;
  return aid === null ? null : { ...spec, bugs: [aid] };
}

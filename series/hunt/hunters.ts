/** Where a hunt's seeds run. This file has the hunters of this machine; a queue has its own. */

import { because } from '../../history/reasons/reason.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import type { Runner } from '../runner.ts';
import type { JobExecutor } from '../series.ts';
import { type Hunt, specOfSeed } from './hunt.ts';

export interface Seeds {
  readonly from: number;
  readonly count: number;
}

export interface Hunters extends JobExecutor<Seeds> {
  readonly seedsPerJob: number;
  /** How long the system took to start while the hunt was planned. */
  readonly startMs?: number | undefined;
  /** They end a trial that outlasts the budget themselves, so the hunt's cutoff does not apply. */
  readonly haveDeadline?: boolean;
  /** Called when the hunt has no more seeds for them. */
  release?(): Promise<void>;
}

/** Judging a trial while it runs takes a thread, which saves a short trial less time than it costs. */
const JUDGED_LIVE_FROM_MS = 10_000;

/** `limitMs` shortens the deadline of simulated trials. */
export function localHunters(hunt: Hunt, runner: Runner, limitMs?: () => number): Hunters {
  const { world } = hunt;
  const { hasRealTime } = traitsOf(hunt);
  return {
    seedsPerJob: 1,
    startMs: runner.startMs,
    haveDeadline: !hasRealTime && limitMs !== undefined,
    capacity: () => runner.capacity(world),
    async run({ from: seed }, signals) {
      const spec = specOfSeed(seed, hunt);
      const settings = hasRealTime
        ? { failFast: spec.timeMs + (spec.overtimeMs ?? 0) >= JUDGED_LIVE_FROM_MS }
        : { limitMs: limitMs?.() };
      const trials = await runner.executor(world, { purpose: 'seed', ...settings }).run(spec, signals);
      const trial = trials.at(-1);
      const aided = trial?.outcome === 'violation' ? withAidAlone(spec) : null;
      if (trial === undefined || aided === null) return trials;
      const [control] = await runner.executor(world, { purpose: 'control' }).run(aided, signals);
      if (control === undefined) return [];
      if (!isSameOracle(trial.oracle, control.oracle)) return [control, trial];
      return [control, { ...trial, outcome: 'vacuous', oracle: null, reasons: [because('aid-alone-fails')] }];
    },
  };
}

/** An aid disables a second safeguard. If a seed fails the same way with only the aid, the bug was not caught. */
function withAidAlone(spec: CompleteSpec): CompleteSpec | null {
  const [bug, another] = spec.bugs;
  if (!traitsOf(spec).isDeterministic || bug === undefined || another !== undefined) return null;
  const aid = systemOf(spec).selfTest?.bugs.controlOf(bug) ?? null;
  return aid === null ? null : { ...spec, bugs: [aid] };
}

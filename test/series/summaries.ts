/** Builds the summaries of trials that never ran. */

import { because } from '../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { Runner, type RunnerTrialOptions } from '../../series/runner.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../../series/summary.ts';
import { Tally, type TallyOptions } from '../../series/tally.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';

export const WRONG_ANSWER = { violation: 'linearizability', invariant: null } as const;
export const OUTAGE = { violation: 'liveness', invariant: null } as const;

export function buildSummary(outcome: TrialOutcome, change: Partial<TrialSummary> = {}): TrialSummary {
  return {
    ...summarizeWithoutVerdict({ seed: 1, world: 'processes' }, outcome, because('other', { cause: 'scripted' })),
    ...(outcome === 'violation' && { oracle: WRONG_ANSWER, shape: 'stale-read' }),
    ...change,
  };
}

export const buildIdleSummary = (name: string): TrialSummary =>
  buildSummary('vacuous', { reasons: [because('fault-without-effect', { name, times: 1, why: '' })] });

export function tallyTrials(trials: readonly TrialSummary[], options: TallyOptions = {}): Tally {
  const tally = new Tally(options);
  for (const trial of trials) tally.add(trial);
  return tally;
}

export function tallySeeds(trials: readonly TrialSummary[]): HuntTally {
  const tally = new HuntTally();
  for (const trial of trials) tally.add(trial);
  return tally;
}

/** A runner that starts nothing, and so need not be closed. */
export function scriptRunner(
  script: (spec: CompleteSpec, options: RunnerTrialOptions) => TrialSummary | Promise<TrialSummary>,
): Runner {
  const runner = new Runner({ max: 1 });
  runner.run = async (spec, options) => {
    const trial = { ...(await script(spec, options)), seed: spec.seed, world: spec.world, purpose: options.purpose };
    options.tally.add(trial);
    return trial;
  };
  return runner;
}

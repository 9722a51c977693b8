/** Decides whether the code that is checked out has a recorded failure, for one step of `git bisect`. */

import type { Store } from '../../history/store/store.ts';
import { plural } from '../../reports/wording.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import { describeOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { isEvidence } from '../evidence.ts';
import { describeCertainty, type KnownRate, triesFor } from './certainty.ts';
import { keepRate, type RepeatOptions, type Repetition, repeat } from './repeat.ts';
import { rerunSpec } from './rerun-spec.ts';

export interface Step {
  readonly commit: 'good' | 'bad' | 'skip';
  readonly why: string;
}

/** One wrong "good" misleads the whole search, so each step must be surer than a single `repro`. */
const CONFIDENCE = 0.99;
const TRIES_WITHOUT_RATE = 20;
/** One failure makes a commit bad. A few more runs measure the rate, which saves runs on the good commits. */
const TRIES_WHEN_BAD = 3;

interface StepOptions extends Pick<RepeatOptions, 'runner' | 'signal' | 'atOnce'> {
  readonly oracle: Oracle;
  readonly rate: KnownRate | null;
  readonly tries?: number | undefined;
}

export async function bisectStep(store: Store, { trial, changes }: LoadedTrial, options: StepOptions): Promise<Step> {
  const { oracle, rate } = options;
  const spec = rerunSpec(store, trial);
  const usual = rate === null ? TRIES_WITHOUT_RATE : triesFor(rate, CONFIDENCE);
  const runs = await repeat(store, spec, oracle, {
    ...options,
    tries: options.tries ?? (traitsOf(spec).repeats ? 1 : usual),
    enough: TRIES_WHEN_BAD,
    traceHash: trial.traceHash,
    of: trial.id,
    without: [],
  });
  if (runs.same > 0 && !changes.some(({ of }) => of === 'option')) keepRate(store, trial, oracle, runs);
  return stepOf(runs, options);
}

function stepOf({ same, tries, trials, tally, nearby, sameTrace }: Repetition, { oracle, rate }: StepOptions): Step {
  if (same > 0) return { commit: 'bad', why: `${describeOracle(oracle)} in ${same} of ${plural(tries, 'run')}` };
  const [other] = tally.finds.keys();
  if (other?.oracle) return { commit: 'skip', why: `another failure may hide it: ${describeOracle(other.oracle)}` };
  if (nearby !== null) return { commit: 'skip', why: `seed ${nearby.seed} failed once, and then did not` };
  if (tally.outcome !== 'pass') {
    const run = tally.spoiled[0] ?? trials.findLast((one) => !isEvidence(one, oracle));
    return { commit: 'skip', why: run === undefined ? tally.outcome : `${tally.outcome}: ${run.summary}` };
  }
  const certainty = sameTrace === null ? `; ${describeCertainty(rate, tries)}` : '';
  return { commit: 'good', why: `not seen in ${plural(tally.counted, 'run')}${certainty}` };
}

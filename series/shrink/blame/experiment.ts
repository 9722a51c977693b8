/**
 * Finds out which faults a simulated failure needs. These are the first steps of shrinking, with one addition.
 *
 * A trial that passes without a fault proves little, because the removal also moves every later race. So the reduced
 * trial must first fail in several variations. Only if it then passes in all the same variations without a fault, or
 * with a plainer one, is that fault blamed. A failure that is too rare for this gets no blame.
 */

import type { Blame } from '../../../checker/verdict.ts';
import { type Cause, type CauseEvidence, causeOfBlame } from '../../identity/cause.ts';
import { applySteps } from '../search.ts';
import { createSimulatedTest, parseSpecOrNull, type Reproduce, type SimulatedFailure } from '../simulated-test.ts';
import { hasFinalFaults, proposeWithoutEach } from '../steps/kinds-of-fault.ts';
import { describeFailingRun, type StepEffort } from '../steps/step.ts';
import { listBlameSteps, REDUCING_STEPS } from '../steps/table.ts';
import { listVariations } from '../variations.ts';
import { listNeeds } from './needs.ts';

export interface Experiment {
  /** The trial with the fewest and plainest faults that still failed. */
  readonly reduced: SimulatedFailure;
  /** Undefined if the reruns proved nothing, or the time was up. */
  readonly blame?: Blame | undefined;
  readonly isCutShort?: boolean;
}

export interface ExperimentLimits {
  readonly signal: AbortSignal;
  /** If the reduced trial has such a cause, the experiment ends without proving it. */
  readonly isKnownCause?: (cause: CauseEvidence) => boolean;
}

/** So many of at most so many variations must fail. Quick trials can afford to look for rarer failures. */
const CONTROL = {
  quick: { failures: 5, variations: 20 },
  load: { failures: 3, variations: 4 },
  script: { failures: 3, variations: 6 },
  flaky: { failures: 1, variations: 0 },
};

/** `start` is where an experiment that was cut short had ended. */
export async function findNeededFaults(
  original: SimulatedFailure,
  reproduce: Reproduce,
  { signal, isKnownCause }: ExperimentLimits,
  start = original,
): Promise<Experiment> {
  let runs = 0;
  let unclearRuns = 0;
  const results = new Map<string, ReturnType<Reproduce>>();
  const reproduceOnce: Reproduce = async (spec, stepName) => {
    const key = JSON.stringify(spec);
    if (!results.has(key)) runs++;
    const result = results.get(key) ?? reproduce(spec, stepName);
    results.set(key, result);
    if ((await result) === 'unclear') unclearRuns++;
    return result;
  };
  const createTest = () => createSimulatedTest(reproduceOnce, signal);
  let reduced = start;
  const reducingTest = createTest();
  for (const step of REDUCING_STEPS) {
    reduced = (await applySteps(reduced, [step], reducingTest, signal)).best;
    const { cause } = reduced.trial;
    if (reduced !== start && cause?.possible.length === 1 && isKnownCause?.(cause)) return { reduced };
  }
  for (;;) {
    const failing = describeFailingRun(reduced);
    const needs = listNeeds(failing, describeFailingRun(original));
    if (needs.length === 0) return { reduced, blame: { needs, runs } };
    const cause = causeOfBlame({ needs });
    if (cause === reduced.trial.cause?.cause && isKnownCause?.(reduced.trial.cause)) return { reduced };
    // Final faults can only be removed together, but a quick trial has at most one.
    const areSeparable = failing.form === 'quick' || !hasFinalFaults(failing);
    const canRemoveEach = areSeparable && proposeWithoutEach(failing).every(parseSpecOrNull);
    const effort = canRemoveEach ? await findTellingVariations(reduced, createTest()) : null;
    if (effort === null) return { reduced, isCutShort: signal.aborted };
    unclearRuns = 0;
    const { best } = await applySteps(reduced, listBlameSteps(effort), createTest(), signal);
    if (best === reduced) {
      const isProved = !signal.aborted && unclearRuns === 0 && !mayOnlyAddLoad(reduced, cause);
      return isProved ? { reduced, blame: { needs, runs } } : { reduced, isCutShort: signal.aborted };
    }
    reduced = best;
  }
}

/** The control: how many variations it takes for the failure to recur often enough. Null if it is too rare. */
async function findTellingVariations(
  failure: SimulatedFailure,
  test: ReturnType<typeof createSimulatedTest>,
): Promise<StepEffort | null> {
  const { failures, variations } = CONTROL[describeFailingRun(failure).form];
  const effortOf = (count: number): StepEffort => (failure.spec.script?.length ? { shifts: count } : { seeds: count });
  let failed = 0;
  let passed = 0;
  for (const spec of listVariations(failure.spec, effortOf(variations))) {
    if (await test([spec], { name: 'the same faults, with other timing' }, failure)) failed++;
    else passed++;
    if (failed === failures) return effortOf(failed + passed);
    if (passed > variations - failures) break;
  }
  return null;
}

/**
 * Without a script, clients send bursts around each fault. One that was not near the anomaly may matter only for that.
 */
function mayOnlyAddLoad(failure: SimulatedFailure, cause: Cause): boolean {
  const possible = failure.trial.cause?.possible;
  return describeFailingRun(failure).form === 'load' && possible?.includes(cause) === false;
}

/** The blame after further shrinking, whose longer search may have removed a fault that the experiment could not. */
export function carryBlame(
  { blame }: Experiment,
  original: SimulatedFailure,
  smallest: SimulatedFailure,
  tried: number,
) {
  const failing = describeFailingRun(smallest);
  if (blame === undefined && listNeeds(failing, failing).length > 0) return undefined;
  const isProved = (site: string): boolean => blame?.needs.some((need) => need.site === site) ?? false;
  const buildBlame = (blamed: SimulatedFailure): Blame => ({
    needs: listNeeds(failing, describeFailingRun(blamed)).map(({ site, ...need }) =>
      site !== undefined && isProved(site) ? { ...need, site } : need,
    ),
    runs: blame?.runs ?? tried,
  });
  return { original: buildBlame(original), smallest: buildBlame(smallest) };
}

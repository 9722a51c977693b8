/** What a step of shrinking is, and what it knows about the smallest failure so far. */

import { MS } from '../../../history/time-units.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { isSimulated } from '../../../world/name.ts';
import { type FrozenFault, type FrozenProof, type FrozenRun, shrinksToScript } from '../../observed/freeze.ts';
import { endOf } from '../../schedules.ts';
import type { ExecutionDetails, TrialSummary } from '../../summary.ts';

/**
 * - `quick`: simulated hosted nodes or Maelstrom programs. Thousands of runs are affordable, and draws are keyed by
 *   their purpose, so removing one event leaves the others unchanged.
 * - `load`: simulated servers whose clients draw their operations. A run takes seconds, and any change alters all that
 *   follows it.
 * - `script`: a simulated list of literal calls.
 * - `flaky`: real processes, where a failure recurs only sometimes.
 */
export type TrialForm = 'quick' | 'load' | 'script' | 'flaky';

export interface ShrinkStep {
  readonly name: string;
  /** Smaller trials, the largest reduction first. */
  readonly propose: (failing: FailingRun) => Iterable<CompleteSpec>;
  /** The step is skipped for other forms. */
  readonly efforts: { readonly [form in TrialForm]?: StepEffort };
}

export interface StepEffort {
  /** The most candidates in one round. Default: all. */
  readonly limit?: number;
  /** A simulated candidate that passes is tried with so many other seeds, and a script with so many shifts in time. */
  readonly seeds?: number;
  readonly shifts?: number;
  /** After a success, the candidates before it wait for the next round. Default: only for quick trials. */
  readonly resumes?: boolean;
  /** On processes, a candidate must fail so many times, and keep this share of the failure rate. */
  readonly failures?: number;
  readonly keeps?: number;
}

export interface FailingTrial {
  readonly spec: CompleteSpec;
  /** Missing on processes, where every run differs. */
  readonly trial?: TrialSummary;
}

export interface FailingRun extends FrozenRun {
  readonly spec: CompleteSpec;
  readonly form: TrialForm;
  /** The first of `proofs`. */
  readonly proof: FrozenProof;
  readonly execution: ExecutionDetails | undefined;
  /** The crash sites that simulated servers came to. */
  readonly sites: readonly string[];
  readonly passesWithoutFaults?: true | undefined;
}

/** A run that was not frozen is described by its plan. Its proof is the moment of the anomaly, or of the last heal. */
export function describeFailingRun({ spec, trial }: FailingTrial): FailingRun {
  const { frozen, execution, reached, passesWithoutFaults } = trial ?? {};
  const shownNs = Math.min(spec.timeMs * MS, execution?.shownAfterNs ?? Math.max(0, ...spec.schedule.map(endOf)));
  const proof = frozen?.proofs[0] ?? { positions: [], keys: [], fromNs: shownNs, toNs: shownNs };
  const faults = spec.schedule.map((fault, index) => ({ fault, index, struckNs: fault.at }));
  const sites = [...(reached?.seen?.routine ?? []), ...(reached?.seen?.other ?? [])];
  return {
    calls: [],
    faults,
    proofs: [proof],
    ...frozen,
    spec,
    form: formOf(spec),
    proof,
    execution,
    sites,
    passesWithoutFaults,
  };
}

/** Adds the kills after the final reads. `faults` has them only if the run was frozen. */
export function listAllFaults({ faults, execution }: FailingRun): FrozenFault[] {
  const finalFaults = execution?.finalFaults ?? [];
  return [...faults, ...finalFaults.filter(({ index }) => !faults.some((other) => other.index === index))];
}

function formOf(spec: CompleteSpec): TrialForm {
  if (!isSimulated(spec)) return 'flaky';
  if (spec.script !== undefined) return 'script';
  return shrinksToScript(spec) ? 'load' : 'quick';
}

/**
 * The list without each of its halves, then each quarter, and so on, from its end. This is delta debugging (Zeller and
 * Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002). The empty list comes first.
 */
export function* removeChunks<T>(list: readonly T[]): Generator<T[]> {
  for (let size = list.length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let to = list.length; to > 0; to -= size) yield [...list.slice(0, Math.max(0, to - size)), ...list.slice(to)];
}

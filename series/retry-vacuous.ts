/**
 * Retries a vacuous trial (one that tested too little to conclude anything) with other seeds. Callers use it only where
 * Ordeal, not the user, chose the seed.
 *
 * A random fault schedule may be vacuous by bad luck: a partition hits an idle link, or faults keep the cluster down
 * for all of a short trial. Retrying hides no real problem, because a store or a fault that does not work is vacuous
 * with every seed.
 */

import type { ReasonCode } from '../history/reasons/sentences.ts';
import { draws } from '../runtime/draw.ts';
import { systemOf } from '../trial/spec/definitions.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { parseSpec } from '../trial/spec/spec.ts';
import { isAlsoVacuous } from '../trial/verdict/sanitizer-reports.ts';
import type { TrialSummary } from './summary.ts';

const REPLACEMENTS_MAX = 3;

const RETRYABLE_REASONS: readonly ReasonCode[] = [
  'also-vacuous',
  'fault-never-happened',
  'fault-without-effect',
  'few-succeeded',
  'few-overlapped',
  'keys-judged-alone',
  'kind-never-succeeded',
];

/**
 * Runs a spec with a randomly drawn schedule. Returns the last trial, and a `note` that names the seeds it replaced
 * (empty if none). A vacuous trial with sanitizers' reports is replaced only if `isExcused` says that all are expected.
 */
export async function runWithVacuousRetries<Trial extends TrialSummary>(
  firstSpec: CompleteSpec,
  run: (spec: CompleteSpec) => Promise<Trial>,
  canRetry = (): boolean => true,
  isExcused: (trial: Trial) => boolean = () => false,
): Promise<{ spec: CompleteSpec; trial: Trial; note: string }> {
  const original = await run(firstSpec);
  const replacedSeeds: number[] = [];
  let spec = firstSpec;
  let trial = original;
  const isVacuous = (): boolean => trial.outcome === 'vacuous' || (isAlsoVacuous(trial) && isExcused(trial));
  while (replacedSeeds.length < REPLACEMENTS_MAX && isVacuous() && isRetryable(spec, trial) && canRetry()) {
    replacedSeeds.push(spec.seed);
    spec = parseSpec({
      ...firstSpec,
      seed: draws(firstSpec.seed, 'another-seed')(replacedSeeds.length),
      schedule: null,
    });
    trial = await run(spec);
  }
  const note = `It replaces the vacuous ${replacedSeeds.length === 1 ? 'seed' : 'seeds'} ${replacedSeeds.join(', ')}`;
  return { spec, trial, note: replacedSeeds.length === 0 ? '' : `${note}: ${original.summary}.` };
}

function isRetryable(spec: CompleteSpec, { reasons }: TrialSummary): boolean {
  if (spec.faults.length === 0) return false;
  const codes = reasons.map(({ code }) => code as ReasonCode);
  // On an existing cluster, the user's hooks inject the faults, and the trial has already retried one that had no
  // effect. Another seed could hide that the hook hits the wrong node.
  if (systemOf(spec).existingCluster !== undefined && codes.includes('fault-without-effect')) return false;
  return codes.every((code) => RETRYABLE_REASONS.includes(code));
}

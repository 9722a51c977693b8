/**
 * Keeps the simulator's own mistakes from being blamed on a program. A simulated failure that needs no fault is tried
 * on real processes. A clean run there proves little, because a bug may need a rare order of messages or threads. So
 * the accusation is withdrawn only if nothing about it is rare: every calm seed fails. A contradiction among answers is
 * never withdrawn.
 */

import type { CrossWorldResult } from '../../checker/verdict.ts';
import { shortened } from '../../reports/wording.ts';
import { SEED_MAX } from '../../seed/draw.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import { isEvidence } from '../evidence.ts';
import type { TrialSummary } from '../summary.ts';
import { calmSpec, isCalm } from './calm-spec.ts';

/** Resolves to null if the trial was stopped. */
export type RunAside = (spec: CompleteSpec) => Promise<TrialSummary | null>;

export const CALM_SEEDS = 5;
/** Somebody waits for these in real time. */
const TIME_MAX_MS = 15_000;
const RECOVERY_MAX_MS = 10_000;

export class WorldComparison {
  /** A hunt may meet one failure in every seed, so each kind of failure of a program goes to processes only once. */
  readonly #known = new Map<string, CrossWorldResult>();
  /** Contradictions of servers that have needed faults. No comparison would withdraw them, and each takes seconds. */
  readonly #needFaults = new Set<string>();
  #latest: Promise<unknown> = Promise.resolve();

  /** Undefined if the failure did not show without faults. Comparisons take turns, to learn from each other. */
  of(spec: CompleteSpec, failed: TrialSummary, run: RunAside): Promise<CrossWorldResult | undefined> {
    const result = this.#latest.then(() => this.#compare(spec, failed, run));
    this.#latest = result.catch(() => {});
    return result;
  }

  async #compare(spec: CompleteSpec, failed: TrialSummary, run: RunAside): Promise<CrossWorldResult | undefined> {
    const { system, options, workload, model, expect } = spec;
    // Only the simulator asks nodes for their state.
    if (failed.oracle?.violation === 'invariant' && options?.['raft-state']) return undefined;
    const kind = JSON.stringify([system, options, workload, model, expect, failed.oracle, failed.doubt]);
    const known = this.#known.get(kind);
    if (this.#needFaults.has(kind) && !isCalm(spec)) return undefined;
    const calm = isCalm(spec) ? failed : await run(calmSpec(spec));
    if (calm === null) return known?.withdrawn ? known : undefined;
    if (!isAlike(calm, failed)) {
      if (systemOf(spec).runsServers && failed.doubt === undefined) this.#needFaults.add(kind);
      return undefined;
    }
    const worlds = known ?? (await tryOnProcesses(spec, failed, run));
    if (worlds === null) return undecided('the comparison was stopped');
    this.#known.set(kind, worlds);
    return worlds;
  }
}

const isAlike = (one: TrialSummary, other: TrialSummary): boolean =>
  isSameOracle(one.oracle, other.oracle) && one.doubt === other.doubt;

/** Null if it was stopped. */
async function tryOnProcesses(
  spec: CompleteSpec,
  failed: TrialSummary,
  run: RunAside,
): Promise<CrossWorldResult | null> {
  const timeMs = Math.min(spec.timeMs, TIME_MAX_MS);
  // A slow server that got less time would seem to fail on processes too.
  const recoveryMs = systemOf(spec).runsServers ? spec.recoveryMs : Math.min(spec.recoveryMs, RECOVERY_MAX_MS);
  const real = await run(calmSpec(spec, { world: 'processes', timeMs, recoveryMs }));
  if (real === null) return null;
  if (isSameOracle(real.oracle, failed.oracle)) {
    const waited = real.doubt === 'late' ? `, where Ordeal waited ${recoveryMs / 1000} s` : '';
    return { agree: true, withdrawn: false, text: `It needs no fault, and shows on real processes too${waited}.` };
  }
  if (real.outcome === 'violation' || !isEvidence(real, failed.oracle))
    return undecided(`a trial there ended as ${real.outcome} (${shortened(real.summary, 200)})`);

  const clean = `a trial of ${timeMs / 1000} s on real processes`;
  const stands = {
    agree: false,
    withdrawn: false,
    text:
      `The worlds disagree: it needs no fault, but did not show in ${clean}. ` +
      'It may need a rare order of messages or threads, or timing that only the simulator has.',
  };
  if (failed.doubt === undefined) return stands;
  for (let step = 1; step <= CALM_SEEDS; step++) {
    const other = await run(calmSpec(spec, { timeMs, seed: (spec.seed + step) % (SEED_MAX + 1) }));
    if (other === null) return null;
    // All seeds share one preflight, so its failure says nothing about how rare it is.
    if (!isAlike(other, failed) || other.onlyPreflightFailed) return stands;
  }
  const text = `The worlds disagree: ${CALM_SEEDS} of ${CALM_SEEDS} simulated seeds fail without faults, but ${clean} does not.`;
  return { agree: false, withdrawn: true, text };
}

const undecided = (why: string): CrossWorldResult => ({
  agree: null,
  withdrawn: false,
  text: `It needs no fault. Whether real processes have it is not known: ${why}.`,
});

/**
 * Keeps the simulator's own mistakes from being blamed on a program, by comparing the two worlds: the simulator and
 * real processes. The runner calls this when a simulated program or server shows a violation.
 *
 * 1. Simulate the trial again without faults. If the failure needs faults, it stands and nothing is compared.
 * 2. Run the fault-free trial on real processes. If it fails there too, the worlds agree.
 * 3. A clean run there proves little, because a bug may need a rare order of messages or threads. So the violation is
 *    withdrawn only if it is not rare: several further fault-free seeds must all fail in the simulator.
 *
 * If the simulator had refused a call, the failure is tried on processes even if it needs faults (after-refusal.ts).
 *
 * Otherwise only a crash or a missed deadline (a trial with `doubt`) can be withdrawn, never an inconsistent history.
 */

import type { CrossWorldResult } from '../../checker/verdict.ts';
import { MS } from '../../history/time-units.ts';
import { truncate } from '../../runtime/text.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import { whyInconclusive } from '../evidence.ts';
import type { TrialSummary } from '../summary.ts';
import { compareWithFaults, followsOnlyOptionalCalls, followsRefusal, followsSuspectCall } from './after-refusal.ts';
import { buildFaultFreeSpec, isFaultFree } from './fault-free-spec.ts';
import { FURTHER_SEEDS, failsInFurtherSeeds, failsSameCheck, type RunAuxiliaryTrial } from './further-seeds.ts';
import { whyNotOnProcesses } from './udp-limits.ts';

/** Limits for the trial on real processes, for which the user waits in real time. */
const TIME_MAX_MS = 15_000;
const RECOVERY_MAX_MS = 10_000;
/** Without faults, a failure may take this much longer to show. */
const SLACK_MS = 2000;

export class WorldComparison {
  /**
   * Results by kind of failure. A hunt may hit the same failure in every seed, so each kind runs on processes only
   * once.
   */
  readonly #resultsByKind = new Map<string, CrossWorldResult>();
  /**
   * Kinds of consistency violation in servers that turned out to need faults. They are not compared again: no
   * comparison would withdraw them, and each takes seconds.
   */
  readonly #kindsNeedingFaults = new Set<string>();
  #queueTail: Promise<unknown> = Promise.resolve();

  /**
   * Resolves to undefined if nothing was compared, or only optional calls were ruled out. Comparisons run one at a
   * time, so that each can use the cached results of earlier ones.
   */
  compare(spec: CompleteSpec, failed: TrialSummary, run: RunAuxiliaryTrial): Promise<CrossWorldResult | undefined> {
    const result = this.#queueTail.then(() => this.#compare(spec, failed, run));
    this.#queueTail = result.catch(() => {});
    return result;
  }

  async #compare(
    spec: CompleteSpec,
    failed: TrialSummary,
    run: RunAuxiliaryTrial,
  ): Promise<CrossWorldResult | undefined> {
    const withoutFaults = followsSuspectCall(failed) ? undefined : await this.#compareWithoutFaults(spec, failed, run);
    if (withoutFaults !== undefined || !followsRefusal(failed)) return withoutFaults;
    const calls = failed.reasons.map(({ code, data }) => [code, data.name]);
    const kind = JSON.stringify([identifyKind(spec, failed), failed.symptoms, calls, whyNotOnProcesses(failed)]);
    const worlds = this.#resultsByKind.get(kind) ?? (await compareWithFaults(spec, failed, run));
    // Another seed's faults may yet show a real bug on processes, so a withdrawal holds only for this trial.
    if (worlds.withdrawn) return worlds;
    this.#resultsByKind.set(kind, worlds);
    return followsOnlyOptionalCalls(failed) ? undefined : worlds;
  }

  async #compareWithoutFaults(
    spec: CompleteSpec,
    failed: TrialSummary,
    run: RunAuxiliaryTrial,
  ): Promise<CrossWorldResult | undefined> {
    // Invariants over the nodes' Raft state are checked only in the simulator, so there is nothing to compare.
    if (failed.oracle?.violation === 'invariant' && spec.options?.['raft-state']) return undefined;
    const kind = identifyKind(spec, failed);
    const cached = this.#resultsByKind.get(kind);
    if (this.#kindsNeedingFaults.has(kind) && !isFaultFree(spec)) return undefined;
    // A trial that stopped early may have been planned for minutes.
    const timeMs = spec.stopsEarly ? Math.min(spec.timeMs, Math.ceil(failed.virtualNs / MS) + SLACK_MS) : spec.timeMs;
    const faultFree = isFaultFree(spec) ? failed : await run(buildFaultFreeSpec(spec, { timeMs }));
    if (faultFree === null) return cached?.withdrawn ? cached : undefined;
    if (!failsSameCheck(faultFree, failed)) {
      if (systemOf(spec).runsServers && failed.doubt === undefined) this.#kindsNeedingFaults.add(kind);
      return undefined;
    }
    const obstacle = whyNotOnProcesses(failed) ?? whyNotOnProcesses(faultFree);
    if (obstacle !== null) return buildUndecidedResult(obstacle);
    const worlds = cached ?? (await tryOnProcesses(spec, failed, run));
    if (worlds === null) return buildUndecidedResult('the comparison was stopped');
    this.#resultsByKind.set(kind, worlds);
    return worlds;
  }
}

const identifyKind = ({ system, options, workload, model, expect }: CompleteSpec, failed: TrialSummary): string =>
  JSON.stringify([system, options, workload, model, expect, failed.oracle, failed.doubt]);

/** Performs steps 2 and 3. Resolves to null if a trial was stopped. */
async function tryOnProcesses(
  spec: CompleteSpec,
  failed: TrialSummary,
  run: RunAuxiliaryTrial,
): Promise<CrossWorldResult | null> {
  const timeMs = Math.min(spec.timeMs, TIME_MAX_MS);
  // A slow server that got less time would seem to fail on processes too.
  const recoveryMs = systemOf(spec).runsServers ? spec.recoveryMs : Math.min(spec.recoveryMs, RECOVERY_MAX_MS);
  const realTrial = await run(buildFaultFreeSpec(spec, { world: 'processes', timeMs, recoveryMs }));
  if (realTrial === null) return null;
  if (isSameOracle(realTrial.oracle, failed.oracle)) {
    const waited = realTrial.doubt === 'late' ? `, where Ordeal waited ${recoveryMs / 1000} s` : '';
    return { agree: true, withdrawn: false, text: `It needs no fault, and shows on real processes too${waited}.` };
  }
  if (realTrial.outcome === 'violation' || whyInconclusive(realTrial, {}) !== null)
    return buildUndecidedResult(`a trial there ended as ${realTrial.outcome} (${truncate(realTrial.summary, 200)})`);

  const cleanTrialText = `a trial of ${timeMs / 1000} s on real processes`;
  const upheld = {
    agree: false,
    withdrawn: false,
    text:
      `The worlds disagree: it needs no fault, but did not show in ${cleanTrialText}. ` +
      'It may need a rare order of messages or threads, or timing that only the simulator has.',
  };
  if (failed.doubt === undefined) return upheld;
  const isCommon = await failsInFurtherSeeds(buildFaultFreeSpec(spec, { timeMs }), failed, run);
  if (isCommon === null) return null;
  if (!isCommon) return upheld;
  const text = `The worlds disagree: ${FURTHER_SEEDS} of ${FURTHER_SEEDS} simulated seeds fail without faults, but ${cleanTrialText} does not.`;
  return { agree: false, withdrawn: true, text };
}

const buildUndecidedResult = (why: string): CrossWorldResult => ({
  agree: null,
  withdrawn: false,
  text: `It needs no fault. Whether real processes have it is not known: ${why}.`,
});

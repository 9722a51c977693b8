/**
 * Keeps the simulator's own mistakes from being blamed on a program. For a violation of a simulated program or server,
 * this plans the cross-check on real processes (cross-check.ts), and says what follows from it.
 *
 * A failure that also shows without faults is checked without them. If it is common in the simulator and processes are
 * clean, a crash or a missed deadline (a trial with `doubt`) is withdrawn, but never a contradiction among answers.
 *
 * A failure that needs faults stands, unless the simulator had refused a call. Code that recovers from a fault runs in
 * no fault-free trial, so such a failure is checked with its faults. After a suspect call, a crash or outage stands
 * only if processes fail too. Any other failure is withdrawn only if it is common and processes are clean.
 */

import type { CrossWorldResult } from '../../checker/verdict.ts';
import { namesRefusedCall } from '../../history/reasons/reason.ts';
import { MS } from '../../history/time-units.ts';
import { withoutCrashPoint } from '../../nemesis/crash-point.ts';
import { findEarlyPoint } from '../../nemesis/scheduling/moments.ts';
import { raceAbort } from '../../runtime/abort-after.ts';
import { joinWithAnd, truncate } from '../../runtime/text.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { selectTestedFields } from '../../trial/spec/tested.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import { isSameFailure } from '../identity/compare.ts';
import type { TrialSummary } from '../summary.ts';
import {
  type CrossCheck,
  type CrossCheckPlan,
  crossCheck,
  FURTHER_SEEDS,
  failsSameCheck,
  type RunAuxiliaryTrial,
  STOPPED,
} from './cross-check.ts';
import { buildFaultFreeSpec, isFaultFree, removeFaults } from './fault-free-spec.ts';
import { whyNotOnProcesses } from './udp-limits.ts';

/** Limits for the fault-free trial on real processes, for which the user waits in real time. */
const TIME_MAX_MS = 15_000;
const RECOVERY_MAX_MS = 10_000;
/** Without faults, a failure may take this much longer to show. */
const SLACK_MS = 2000;

/** Processes may not check an invariant at all, so a clean trial there says nothing about it. */
export const followsSuspectCall = ({ oracle, reasons }: TrialSummary): boolean =>
  oracle?.violation !== 'invariant' && reasons.some(({ code }) => code === 'call-refused');

const followsOnlyOptionalCalls = ({ reasons }: TrialSummary): boolean =>
  reasons.some(({ code }) => code === 'call-probed');

const needsConfirmation = (failed: TrialSummary): boolean => followsSuspectCall(failed) && failed.doubt !== undefined;

export class WorldComparison {
  /** A hunt may hit the same failure in every seed, so each kind of failure runs on processes only once. */
  readonly #checksByKind = new Map<string, CrossCheck>();
  /**
   * Kinds of consistency violation in servers that turned out to need faults. They are not compared again: no
   * comparison would withdraw them, and each takes seconds.
   */
  readonly #kindsNeedingFaults = new Set<string>();
  #queueTail: Promise<unknown> = Promise.resolve();

  /**
   * Resolves to undefined if nothing was compared, or only optional calls were ruled out. Comparisons run one at a
   * time, so that each can use the results of earlier ones. A stopped one runs no trial, so it does not wait.
   */
  compare(
    spec: CompleteSpec,
    failed: TrialSummary,
    run: RunAuxiliaryTrial,
    signal?: AbortSignal,
  ): Promise<CrossWorldResult | undefined> {
    // A branch goes on from a trial that passed with the same kinds of faults, so its failure is not common.
    if (findEarlyPoint(spec.schedule) !== undefined && !needsConfirmation(failed)) return Promise.resolve(undefined);
    const result = raceAbort(this.#queueTail, signal).then(
      async () => (await this.#compareWithoutFaults(spec, failed, run)) ?? this.#compareWithFaults(spec, failed, run),
    );
    this.#queueTail = Promise.allSettled([this.#queueTail, result]).then(() => {});
    return result;
  }

  async #compareWithoutFaults(spec: CompleteSpec, failed: TrialSummary, run: RunAuxiliaryTrial) {
    if (followsSuspectCall(failed)) return undefined;
    // Invariants over the nodes' Raft state are checked only in the simulator, so there is nothing to compare.
    if (failed.oracle?.violation === 'invariant' && spec.options?.['raft-state']) return undefined;
    const kind = identifyKind(spec, failed);
    if (this.#kindsNeedingFaults.has(kind) && !isFaultFree(spec)) return undefined;
    const cached = this.#checksByKind.get(kind);
    // A trial that stopped early may have been planned for minutes.
    const timeMs = spec.stopsEarly ? Math.min(spec.timeMs, Math.ceil(failed.virtualNs / MS) + SLACK_MS) : spec.timeMs;
    const faultFree = isFaultFree(spec) ? failed : await run(buildFaultFreeSpec(spec, { timeMs }));
    if (faultFree === null) return cached?.real && cached.isCommon ? judgeWithoutFaults(failed, cached) : undefined;
    const { runsServers } = systemOf(spec);
    if (!failsSameCheck(faultFree, failed)) {
      if (runsServers && failed.doubt === undefined) this.#kindsNeedingFaults.add(kind);
      return undefined;
    }
    const plan: CrossCheckPlan = {
      simulated: [failed, faultFree],
      changes: { ...removeFaults(spec), timeMs: Math.min(spec.timeMs, TIME_MAX_MS) },
      // A slow server that got less time would seem to fail on processes too.
      realChanges: runsServers ? {} : { recoveryMs: Math.min(spec.recoveryMs, RECOVERY_MAX_MS) },
      furtherSeeds: failed.doubt === undefined ? 'never' : 'last',
    };
    const check =
      cached && whyNotOnProcesses(spec, plan.simulated) === null ? cached : await crossCheck(spec, plan, run);
    if (check.real !== null) this.#checksByKind.set(kind, check);
    return judgeWithoutFaults(failed, check);
  }

  async #compareWithFaults(spec: CompleteSpec, failed: TrialSummary, run: RunAuxiliaryTrial) {
    const isRoutine = followsOnlyOptionalCalls(failed);
    const followsRefusal = isRoutine || failed.reasons.some(namesRefusedCall);
    // Only a suspect call puts a contradiction among answers in question.
    if (!(failed.doubt === undefined ? followsSuspectCall(failed) : followsRefusal)) return undefined;
    const { leftOut, ...changes } = selectRealFaults(spec);
    // Every Go or Node program makes optional calls, so there the cheaper condition comes first.
    const furtherSeeds = isRoutine ? 'first' : needsConfirmation(failed) ? 'never' : 'last';
    const plan: CrossCheckPlan = { simulated: [failed], changes, realChanges: { operations: null }, furtherSeeds };
    const calls = failed.reasons.map(({ code, data }) => [code, data.name]);
    const kind = JSON.stringify([
      identifyKind(spec, failed),
      failed.symptoms,
      calls,
      whyNotOnProcesses(spec, [failed]),
    ]);
    const check = this.#checksByKind.get(kind) ?? (await crossCheck(spec, plan, run));
    const worlds = judgeWithFaults(failed, check, leftOut);
    // Another seed's faults may yet show a real bug on processes, so a withdrawal holds only for this trial.
    if (worlds.withdrawn) return worlds;
    if (check !== STOPPED) this.#checksByKind.set(kind, check);
    return isRoutine ? undefined : worlds;
  }
}

const identifyKind = (spec: CompleteSpec, { oracle, doubt }: TrialSummary): string =>
  JSON.stringify([selectTestedFields(spec), oracle, doubt]);

/** Leaves out the faults that processes cannot have on this machine. Only the simulator has crash points. */
function selectRealFaults(spec: CompleteSpec) {
  const kinds = [...new Set([...spec.faults, ...spec.schedule.map(({ kind }) => kind)])];
  const possible = listPossibleFaults({ ...spec, world: 'processes' }, kinds);
  return {
    faults: spec.faults.filter((kind) => possible.includes(kind)),
    schedule: spec.schedule.filter(({ kind }) => possible.includes(kind)).map(withoutCrashPoint),
    leftOut: kinds.filter((kind) => !possible.includes(kind)),
  };
}

/** Only crashes go by identity: the trial on processes ends too early to tell a loss from a stale read. */
const showsFailure = (real: TrialSummary, failed: TrialSummary): boolean =>
  failed.oracle?.violation === 'crash' ? isSameFailure(real, failed) : isSameOracle(real.oracle, failed.oracle);

const whyUndecided = (check: CrossCheck): string =>
  check.real === null
    ? check.why
    : `a trial there ended as ${check.real.outcome} (${truncate(check.real.summary || (check.real.refusedShapes ?? ''), 200)})`;

const uphold = (agree: boolean | null, text: string): CrossWorldResult => ({ agree, withdrawn: false, text });
const withdraw = (agree: false | null, text: string): CrossWorldResult => ({ agree, withdrawn: true, text });

function judgeWithoutFaults(failed: TrialSummary, check: CrossCheck): CrossWorldResult {
  if (check.real !== null && showsFailure(check.real, failed)) {
    const waited = check.real.doubt === 'late' ? `, where Ordeal waited ${check.realSpec.recoveryMs / 1000} s` : '';
    return uphold(true, `It needs no fault, and shows on real processes too${waited}.`);
  }
  if (check.real === null || !check.isClean)
    return uphold(null, `It needs no fault. Whether real processes have it is not known: ${whyUndecided(check)}.`);
  const clean = `a trial of ${check.realSpec.timeMs / 1000} s on real processes`;
  const common = `${FURTHER_SEEDS} of ${FURTHER_SEEDS} simulated seeds fail without faults`;
  const rare = 'It may need a rare order of messages or threads, or timing that only the simulator has.';
  return check.isCommon
    ? withdraw(false, `The worlds disagree: ${common}, but ${clean} does not.`)
    : uphold(false, `The worlds disagree: it needs no fault, but did not show in ${clean}. ${rare}`);
}

function judgeWithFaults(failed: TrialSummary, check: CrossCheck, leftOut: readonly string[]): CrossWorldResult {
  // Identities would differ, because a crash after a refused call shows the simulator's error code.
  if (check.real?.outcome === 'violation')
    return isSameOracle(check.real.oracle, failed.oracle)
      ? uphold(true, 'This kind of failure shows on real processes too.')
      : uphold(null, `Real processes failed in another way: ${truncate(check.real.summary, 200)}`);
  if (check.real === null || !check.isClean) {
    const text = `Whether real processes have this failure is not known: ${whyUndecided(check)}.`;
    return needsConfirmation(failed) ? withdraw(null, text) : uphold(null, text);
  }
  const except = leftOut.length === 0 ? '' : ` except ${joinWithAnd(leftOut)}`;
  const clean = `Tried once on real processes with its scheduled faults${except}, this kind of failure did not show`;
  if (needsConfirmation(failed)) return withdraw(false, `${clean}.`);
  return check.isCommon
    ? withdraw(false, `${clean}, but ${FURTHER_SEEDS} further simulated seeds all have it.`)
    : uphold(false, `${clean}. It may need timing that is rare there.`);
}

/**
 * Checks that the simulator suits a user's program or server, before a hunt or a replay relies on it. A few calibration
 * trials must show that it is deterministic, that it simulates within a real-time limit, and that it serves requests
 * comparably to real processes. The `require…` methods throw CannotSimulateError otherwise. The caller ends with
 * `finish`.
 */

import { type Reason, reword } from '../../history/reasons/reason.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { formatPercent } from '../../runtime/text.ts';
import { compareAfterWarmUp, findLeftoverFile } from '../../trial/determinism.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { SIMULATOR_DOUBTS } from '../../trial/verdict/revisions.ts';
import { isSimulated } from '../../world/name.ts';
import { SIMULATOR_REFUSALS } from '../purposes.ts';
import type { Runner } from '../runner.ts';
import type { TrialSummary } from '../summary.ts';
import type { Tally } from '../tally.ts';
import { crossCheck } from './cross-check.ts';
import { buildFaultFreeSpec, removeFaults } from './fault-free-spec.ts';

export interface CalibrationOptions {
  /** Gets the calibration trials. */
  readonly tally: Tally;
  readonly signal?: AbortSignal;
  /** The real time for all simulated trials of the calibration. */
  readonly limitMs: number;
}

/** Ends the check. Its message says why the program cannot run in the simulator. */
export class CannotSimulateError extends Error {}

/**
 * If a smaller share of simulated requests succeeds, the program is also run on processes. It is rejected if its
 * simulated success rate is below this share of the real one.
 */
const SUCCESS_SHARE_MIN = 0.5;
/** Simulated clients begin before the first election, so that trial is the longer one. */
const SIMULATED_SETTINGS = { timeMs: 10_000, ratePerSecond: 20 };
/** A program that serves in neither world must not use up the budget. */
const PROCESS_SETTINGS = { timeMs: 1500, ratePerSecond: 20, recoveryMs: 5000 } as const;
const REAL_START_MS = 5000;

type CalibrationRunner = Pick<Runner, 'run'> & Partial<Pick<Runner, 'preflightError' | 'notePreflightError'>>;

export class Calibration {
  readonly #runner: CalibrationRunner;
  readonly #options: CalibrationOptions;
  readonly #trials: TrialSummary[] = [];
  readonly #ended = new AbortController();
  #leftMs: number;

  constructor(runner: CalibrationRunner, options: CalibrationOptions) {
    this.#runner = runner;
    this.#options = options;
    this.#leftMs = options.limitMs;
  }

  /** Runs the spec twice and compares the traces. Resolves to the first run, or to null if it was stopped. */
  async requireDeterminism(spec: CompleteSpec): Promise<TrialSummary | null> {
    const { first, nondeterminism } = await compareAfterWarmUp(spec, () => this.#simulate(spec, spec));
    if (nondeterminism !== null) throw createRefusal(nondeterminism);
    return first ?? null;
  }

  /** Runs one more trial of a program that has passed the check. The check's time limit does not apply. */
  runExtraTrial(spec: CompleteSpec): Promise<TrialSummary | null> {
    return this.#run(spec);
  }

  /**
   * Throws if far fewer requests succeed in the simulator than on processes. Runs nothing if enough succeeded in
   * `brief`, the trial of `spec`.
   */
  async requireService(spec: CompleteSpec, brief: TrialSummary): Promise<void> {
    if (!needsComparison(spec, brief)) return;
    requireNoLeftoverFile(brief);
    // On processes, the wait for that node takes real time.
    if (brief.reasons[0]?.code === 'node-not-ready') this.#runner.notePreflightError?.(brief.summary);
    const faultFree = buildFaultFreeSpec(spec, SIMULATED_SETTINGS);
    // A longer trial would begin with the same preflight.
    const [simulated] = hasFailedPreflight(brief) ? [brief] : await this.#simulate(faultFree);
    if (!simulated || !needsComparison(faultFree, simulated)) return;
    requireNoLeftoverFile(simulated);
    const realChanges = { ...PROCESS_SETTINGS, startMs: spec.startMs ?? REAL_START_MS };
    const changes = removeFaults(spec);
    const plan = { simulated: [brief, simulated], changes, realChanges, furtherSeeds: 'never' } as const;
    const check = await crossCheck(spec, plan, (realSpec) => this.#run(realSpec));
    if (check.real === null) return;
    const { real, realSpec } = check;
    // A trial that is broken in both worlds is not the simulator's fault. The hunt will report its cause.
    if (real.outcome === 'broken' && real.reasons[0]?.code === simulated.reasons[0]?.code) return;
    const simulatedShare = computeSuccessShare(faultFree, simulated);
    const realShare = computeSuccessShare(realSpec, real);
    if (simulatedShare >= SUCCESS_SHARE_MIN * realShare) return;
    const shares = `${formatPercent(simulatedShare, 1)} of the requests succeeded in the simulator, but ${formatPercent(realShare, 1)} on processes`;
    throw new CannotSimulateError(
      `without faults, ${shares}${simulated.outcome === 'broken' ? `: ${simulated.summary}` : ''}`,
    );
  }

  /**
   * Adds the trials to the caller's tally. Those that failed only because of the check's short deadlines or the
   * simulator get the purpose 'confirmation', which accuses nobody.
   */
  finish(isRefused: boolean): void {
    for (const trial of this.#trials) {
      const neverRan = trial.outcome === 'broken' && trial.ok === 0;
      const missedDeadline = trial.doubt === 'late';
      const isExcused = isSimulated(trial) ? neverRan && isRefused : neverRan || missedDeadline;
      this.#options.tally.add(isExcused ? { ...trial, purpose: 'confirmation' } : trial);
    }
  }

  async #simulate(...specs: readonly CompleteSpec[]): Promise<(TrialSummary | null)[]> {
    const startedAt = performance.now();
    let refusal: CannotSimulateError | undefined;
    const trials = await Promise.all(
      specs.map(async (spec) => {
        const trial = await this.#run(spec, Math.max(1, this.#leftMs));
        // A vacuous trial also lists unsupported calls that the program coped without. Those are no reason to reject
        // it.
        if (trial?.outcome !== 'vacuous') refusal ??= this.#findRefusal(trial?.reasons ?? []);
        if (refusal !== undefined && trial?.worlds === undefined) this.#ended.abort();
        return trial;
      }),
    );
    if (refusal !== undefined) throw refusal;
    // A trial with `worlds` spent its time in a cross-check on processes, which does not count against the limit.
    if (trials.every((trial) => trial?.worlds === undefined)) this.#leftMs -= performance.now() - startedAt;
    return trials;
  }

  #findRefusal(reasons: readonly Reason[]): CannotSimulateError | undefined {
    const reason = reasons.find(({ code }) => [...SIMULATOR_REFUSALS, ...SIMULATOR_DOUBTS].includes(code));
    if (reason !== undefined) return createRefusal(reason);
    if (!reasons.some(({ code }) => code === 'item-hung')) return undefined;
    const { preflightError } = this.#runner;
    if (preflightError)
      return new CannotSimulateError(`the calibration ran out of real time; in its preflight, ${preflightError}`);
    return new CannotSimulateError(
      'the calibration ran out of real time: a thread hardly ever waits, or the program is too slow for the hunt’s time',
    );
  }

  #run(spec: CompleteSpec, limitMs?: number): Promise<TrialSummary | null> {
    const { signal: outer } = this.#options;
    const signal = AbortSignal.any([this.#ended.signal, ...(outer ? [outer] : [])]);
    const tally = { add: (trial: TrialSummary) => void this.#trials.push(trial) };
    return this.#runner.run(spec, { purpose: 'calibration', tally, signal, limitMs, withExecution: true });
  }
}

export const hasFailedPreflight = ({ reasons }: TrialSummary): boolean => reasons[0]?.code === 'preflight-failed';

/**
 * Throws if the program wrote a file that outlasts its trial. Leftover data is a likelier cause of failure than the
 * simulator.
 */
function requireNoLeftoverFile(trial: TrialSummary): void {
  const reason = findLeftoverFile(trial);
  if (reason === undefined) return;
  throw new CannotSimulateError(trial.outcome === 'broken' ? `${trial.reasons[0]?.text}; ${reason.text}` : reason.text);
}

const createRefusal = (reason: Reason): CannotSimulateError =>
  new CannotSimulateError(escapeToOneLine(reword(reason, { advice: '' }).text));

/** A client that waits for an answer sends less, so the requests that it should have sent count too. */
const computeSuccessShare = ({ timeMs, ratePerSecond }: CompleteSpec, { ok, operations }: TrialSummary): number =>
  ok / Math.max(operations, (timeMs * ratePerSecond) / 1000);

/**
 * Whether so few requests succeeded that the program should be tried on processes. Not if the runner has done that
 * already, and not for a runaway program, which must not run unconfined.
 */
function needsComparison(spec: CompleteSpec, trial: TrialSummary): boolean {
  if (trial.worlds !== undefined || trial.reasons.some(({ code }) => code === 'program-ran-away')) return false;
  // A Raft that has replaced its paused leader works, although its followers may refuse most requests.
  if (spec.schedule.length > 0 && trial.execution?.elections?.timeoutNs && trial.ok > 0) return false;
  return computeSuccessShare(spec, trial) < SUCCESS_SHARE_MIN;
}

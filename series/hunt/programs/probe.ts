/** The trials that show whether the simulator suits a program: it must repeat, be quick enough, and serve. */

import type { Reason } from '../../../history/reasons/reason.ts';
import { percent } from '../../../reports/wording.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { unrepeatable } from '../../../world/simulator/programs/unrepeatable.ts';
import { buildFaultFreeSpec } from '../../confirm/calm-spec.ts';
import { SIMULATOR_REFUSALS } from '../../purposes.ts';
import type { Runner } from '../../runner.ts';
import type { TrialSummary } from '../../summary.ts';
import type { PlanOptions } from '../processes/plan.ts';

export interface ProbeOptions extends PlanOptions {
  /** The real time for all simulated trials of the probe. */
  readonly limitMs: number;
}

/** Ends the probe. Its message says why the program cannot be hunted in the simulator. */
export class Refusal extends Error {}

/** A program is suspect if less than this share of its requests succeed, and refused below this share of processes'. */
const SERVED_MIN = 0.5;
/** Simulated clients begin before the first election, so that trial is the longer one. */
const SIMULATED = { timeMs: 10_000, ratePerSecond: 20 };
/** A program that serves in neither world must not use up the budget. */
const REAL = { world: 'processes', timeMs: 1500, ratePerSecond: 20, recoveryMs: 5000 } as const;
const REAL_START_MS = 5000;

export class Probe {
  readonly #runner: Pick<Runner, 'run'>;
  readonly #options: ProbeOptions;
  readonly #trials: TrialSummary[] = [];
  readonly #ended = new AbortController();
  #leftMs: number;

  constructor(runner: Pick<Runner, 'run'>, options: ProbeOptions) {
    this.#runner = runner;
    this.#options = options;
    this.#leftMs = options.limitMs;
  }

  /** Resolves to one of two equal runs, or to null if it was stopped. */
  async requireRepeating(spec: CompleteSpec): Promise<TrialSummary | null> {
    let [first, second] = await this.#simulate(spec, spec);
    const differ = () => first && second && first.traceHash !== second.traceHash;
    // These two were a warm-up, if the program has filled a cache.
    if (differ()) [first, second] = await this.#simulate(spec, spec);
    if (!differ()) return first ?? null;
    const difference = `traces ${first?.traceHash} and ${second?.traceHash}`;
    throw refusalFor(await unrepeatable(difference, first?.course?.loadedFiles, lastingFileIn(first)?.text));
  }

  /** One more trial, of a program that is known to suit the simulator. It has the time of any seed. */
  runLikeSeed(spec: CompleteSpec): Promise<TrialSummary | null> {
    return this.#run(spec);
  }

  /** Runs nothing if the program has served well in `probed`, the trial of `spec`. */
  async requireService(spec: CompleteSpec, probed: TrialSummary): Promise<void> {
    if (!isSuspect(spec, probed)) return;
    refuseLastingFile(probed);
    const calm = buildFaultFreeSpec(spec, SIMULATED);
    const [simulated] = await this.#simulate(calm);
    if (!simulated || !isSuspect(calm, simulated)) return;
    refuseLastingFile(simulated);
    const onProcesses = buildFaultFreeSpec(spec, { ...REAL, startMs: spec.startMs ?? REAL_START_MS });
    const real = await this.#run(onProcesses);
    // A trial that is broken in both worlds is not the simulator's fault, and the hunt tells its cause.
    if (real === null || (real.outcome === 'broken' && real.reasons[0]?.code === simulated.reasons[0]?.code)) return;
    const here = servedShare(calm, simulated);
    const there = servedShare(onProcesses, real);
    if (here >= SERVED_MIN * there) return;
    const shares = `${percent(here, 1)} of the requests succeeded in the simulator, but ${percent(there, 1)} on processes`;
    throw new Refusal(`without faults, ${shares}${simulated.outcome === 'broken' ? `: ${simulated.summary}` : ''}`);
  }

  /** Hands the trials to the hunt. Those that failed only by the probe's haste or the simulator's fault add nothing. */
  finish(isRefused: boolean): void {
    for (const trial of this.#trials) {
      const neverRan = trial.outcome === 'broken' && trial.ok === 0;
      const isExcused = trial.world === REAL.world ? neverRan || trial.doubt === 'late' : neverRan && isRefused;
      this.#options.tally.add(isExcused ? { ...trial, purpose: 'rerun' } : trial);
    }
  }

  async #simulate(...specs: readonly CompleteSpec[]): Promise<(TrialSummary | null)[]> {
    const began = performance.now();
    let refusal: Refusal | undefined;
    const trials = await Promise.all(
      specs.map(async (spec) => {
        const trial = await this.#run(spec, Math.max(1, this.#leftMs));
        // A trial that was only too brief also names what the programs tried in vain, and did without.
        if (trial?.outcome !== 'vacuous') refusal ??= this.#refusalIn(trial?.reasons ?? []);
        if (refusal !== undefined && trial?.worlds === undefined) this.#ended.abort();
        return trial;
      }),
    );
    if (refusal !== undefined) throw refusal;
    // A failure has spent its time on processes.
    if (trials.every((trial) => trial?.worlds === undefined)) this.#leftMs -= performance.now() - began;
    return trials;
  }

  #refusalIn(reasons: readonly Reason[]): Refusal | undefined {
    const reason = reasons.find(({ code }) => SIMULATOR_REFUSALS.includes(code) || code === 'worlds-disagree');
    if (reason !== undefined) return refusalFor(reason);
    if (!reasons.some(({ code }) => code === 'item-hung')) return undefined;
    return new Refusal(
      'the probe ran out of real time: a thread hardly ever waits, or the program is too slow for the hunt’s time',
    );
  }

  #run(spec: CompleteSpec, limitMs?: number): Promise<TrialSummary | null> {
    const { signal: outer } = this.#options;
    const signal = AbortSignal.any([this.#ended.signal, ...(outer ? [outer] : [])]);
    const tally = { add: (trial: TrialSummary) => void this.#trials.push(trial) };
    return this.#runner.run(spec, { purpose: 'probe', tally, signal, limitMs, withCourse: true });
  }
}

const lastingFileIn = (trial: TrialSummary | null | undefined): Reason | undefined =>
  trial?.reasons.find(({ code }) => code === 'file-outlasts-trial');

/** Data from an earlier trial is a likelier cause than the simulator. */
function refuseLastingFile(trial: TrialSummary): void {
  const reason = lastingFileIn(trial);
  if (reason === undefined) return;
  throw new Refusal(trial.outcome === 'broken' ? `${trial.reasons[0]?.text}; ${reason.text}` : reason.text);
}

const refusalFor = ({ text }: Reason): Refusal => new Refusal(text.replace(/; try --world processes$/, ''));

/** A client that waits for an answer sends less, so the requests that it should have sent count too. */
const servedShare = ({ timeMs, ratePerSecond }: CompleteSpec, { ok, operations }: TrialSummary): number =>
  ok / Math.max(operations, (timeMs * ratePerSecond) / 1000);

/** A failure has been compared already. A program that ran away in the simulator must not get the real machine. */
function isSuspect(spec: CompleteSpec, trial: TrialSummary): boolean {
  if (trial.worlds !== undefined || trial.reasons.some(({ code }) => code === 'program-ran-away')) return false;
  // A Raft that has replaced its paused leader works, although its followers may refuse most requests.
  if (spec.schedule.length > 0 && trial.course?.elections?.timeoutNs && trial.ok > 0) return false;
  return servedShare(spec, trial) < SERVED_MIN;
}

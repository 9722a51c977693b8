/**
 * Shrinks a failure on real processes, where it recurs only sometimes. The search is greedy: it finds a first guess
 * that fails often enough, and then repeats each pass (candidates.ts) until none of its candidates is accepted.
 *
 * Acceptance is a sequential test. A candidate must fail several times, or the search would drift to scenarios that
 * hardly ever fail. It is rejected once even a failure in the next run would leave it below the required rate, so one
 * clean run rejects it only if that rate is high.
 *
 * The reported rates come from fresh runs, because the runs that selected a candidate overestimate its rate.
 */

import { setMaxListeners } from 'node:events';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { Oracle } from '../../../trial/verdict/oracle.ts';
import { whyInconclusive } from '../../evidence.ts';
import { type FailureSignature, isSameFailure, needsFinalReads } from '../../identity/identity.ts';
import type { Runner } from '../../runner.ts';
import { Tally } from '../../tally.ts';
import {
  proposeEarlierEnds,
  proposeFewerClients,
  proposeFewerFaults,
  proposeFirstGuesses,
  proposeShorterFaults,
  withSchedule,
} from './candidates.ts';

export interface ProcessShrinkOptions extends FailureSignature {
  readonly runner: Pick<Runner, 'run' | 'capacity'>;
  /** The tally of the command that found the failure, if there is one. */
  readonly tally?: Tally;
  readonly oracle: Oracle;
  readonly budgetMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** The statistics of one candidate. `tries` counts only conclusive runs. */
export interface CandidateRuns {
  readonly spec: CompleteSpec;
  tries: number;
  /** The runs that failed like the original, and those that failed in another way. */
  same: number;
  other: number;
  /** The runs that proved nothing. */
  wasted: number;
  /** The whole record of the latest run that reproduced the failure. */
  bundle?: string | undefined;
}

export interface ProcessSearchResult {
  /** Null if the failure never recurred. */
  readonly smallest: CandidateRuns | null;
  /** The smallest spec without its faults. Null if it has none. */
  readonly control: CandidateRuns | null;
  readonly tried: number;
  /** Why the runs proved nothing, if none did. */
  readonly problem: string | null;
  /** False if time ran out first. */
  readonly minimal: boolean;
}

/**
 * `keeps` is the share of the current failure rate that a candidate must keep, and `failures` is how often it must
 * fail. Removing a fault is worth a larger loss than removing a client.
 */
const PASSES = [
  { name: 'fewer faults', candidates: proposeFewerFaults, keeps: 0.45, failures: 3 },
  { name: 'fewer clients', candidates: proposeFewerClients, keeps: 0.85, failures: 5 },
  { name: 'shorter faults', candidates: proposeShorterFaults, keeps: 0.85, failures: 5 },
  { name: 'an earlier end', candidates: proposeEarlierEnds, keeps: 0.85, failures: 5 },
];
/** The failure rates that the first guesses must reach, in one round after another. */
const FIRST_RATES = [0.6, 0.3, 0.12];
const MEASURED_RUNS = 10;
const SEARCH_SHARE = 0.7;

export async function searchSmallerTrial(
  spec: CompleteSpec,
  suspects: readonly ScheduledFault[],
  options: ProcessShrinkOptions,
): Promise<ProcessSearchResult> {
  const overall = createChildController(options.signal);
  const searching = createChildController(overall.signal);
  const tester = new CandidateTester(options);
  const timers = [
    setTimeout(() => overall.abort(), options.budgetMs),
    // The rest of the time is for measuring, if there is anything to measure.
    setTimeout(() => tester.whenFailed(() => searching.abort()), SEARCH_SHARE * options.budgetMs),
  ];
  try {
    const best = await shrinkGreedily(tester, proposeFirstGuesses(spec, suspects), searching.signal);
    const minimal = !searching.signal.aborted;
    const measured = best === null ? { smallest: null, control: null } : await tester.measure(best, overall.signal);
    return { ...measured, minimal, tried: tester.tried, problem: tester.tried === 0 ? tester.problem : null };
  } finally {
    for (const timer of timers) clearTimeout(timer);
    overall.abort();
  }
}

async function shrinkGreedily(
  tester: CandidateTester,
  guesses: readonly CompleteSpec[],
  signal: AbortSignal,
): Promise<CandidateRuns | null> {
  let best: CandidateRuns | null = null;
  for (const rate of FIRST_RATES)
    best ??= await tester.findFirstAccepted(
      'the faults nearest to the failure',
      guesses,
      { rate, failures: 3 },
      signal,
    );
  best ??= tester.findMostFailing();
  if (best === null) return null;
  for (const { name, candidates, keeps, failures } of PASSES)
    while (!signal.aborted) {
      const threshold = { rate: (keeps * best.same) / best.tries, failures };
      const smaller = await tester.findFirstAccepted(name, candidates(best.spec), threshold, signal);
      if (smaller === null) break;
      best = smaller;
    }
  return best;
}

/** A candidate must fail this many times, and never fall clearly behind this rate. */
interface AcceptanceThreshold {
  readonly rate: number;
  readonly failures: number;
}

class CandidateTester {
  tried = 0;
  problem: string | null = null;
  readonly #options: ProcessShrinkOptions;
  readonly #runs = new Map<string, CandidateRuns>();
  #activity = '';
  #onFailure = (): void => {};

  constructor(options: ProcessShrinkOptions) {
    this.#options = options;
  }

  /** Tests the candidates concurrently, and returns the first in the list that meets the threshold. */
  async findFirstAccepted(
    name: string,
    specs: readonly CompleteSpec[],
    threshold: AcceptanceThreshold,
    signal: AbortSignal,
  ): Promise<CandidateRuns | null> {
    this.#activity = `trying ${name}`;
    const round = createChildController(signal);
    const candidates = [...new Set(specs.map((spec) => this.#runsOf(spec)))];
    const tests = candidates.map((runs, rank) => this.#meetsThreshold(runs, threshold, rank, round.signal));
    try {
      for (const [index, test] of tests.entries()) if (await test) return candidates[index] ?? null;
      return null;
    } finally {
      round.abort();
    }
  }

  /** The candidate that failed most often, if any did. */
  findMostFailing(): CandidateRuns | null {
    return [...this.#runs.values()].filter(({ same }) => same > 0).sort((a, b) => b.same - a.same)[0] ?? null;
  }

  /** Calls back once any candidate has reproduced the failure, which may be at once. */
  whenFailed(callback: () => void): void {
    if (this.findMostFailing() === null) this.#onFailure = callback;
    else callback();
  }

  async measure(best: CandidateRuns, signal: AbortSignal): Promise<Pick<ProcessSearchResult, 'smallest' | 'control'>> {
    this.#activity = 'measuring how often the result fails';
    const fresh = { ...createEmptyRuns(best.spec), bundle: best.bundle };
    const control = best.spec.schedule.length === 0 ? null : createEmptyRuns(withSchedule(best.spec, []));
    const all = Array.from({ length: MEASURED_RUNS }, () => (control === null ? [fresh] : [fresh, control])).flat();
    await Promise.all(all.map((runs) => this.#run(runs, 0, signal)));
    // The stored trial did fail, so "0 of 10" would mislead. The earlier runs count too, then.
    const combined = { ...best, tries: best.tries + fresh.tries, other: best.other + fresh.other };
    return { smallest: fresh.same > 0 ? fresh : combined, control };
  }

  async #meetsThreshold(
    runs: CandidateRuns,
    { rate, failures }: AcceptanceThreshold,
    rank: number,
    signal: AbortSignal,
  ): Promise<boolean> {
    while (runs.same < failures) {
      const triesLeft = Math.floor((runs.same + 1) / rate) - runs.tries;
      if (triesLeft <= 0) return false;
      // Wait for a whole batch of runs, so that failures, which end sooner, are not overrepresented.
      const batchSize = Math.min(
        runs.same === 0 ? triesLeft : Math.max(triesLeft, failures - runs.same),
        this.#options.runner.capacity('processes'),
      );
      await Promise.all(Array.from({ length: batchSize }, () => this.#run(runs, rank, signal)));
      // Give up on a candidate whose runs are mostly inconclusive.
      if (signal.aborted || runs.wasted > runs.tries + 1) return false;
    }
    return true;
  }

  async #run(runs: CandidateRuns, rank: number, signal: AbortSignal): Promise<void> {
    const { runner, onProgress, tally = new Tally() } = this.#options;
    const failFast = !needsFinalReads(this.#options);
    const trial = await runner.run(runs.spec, { purpose: 'shrinking', tally, signal, rank, failFast });
    if (trial === null || signal.aborted) return;
    // A run whose faults missed their recorded targets (`differences`) is normally inconclusive. Here it counts, so
    // that unreliable candidates lose.
    if (whyInconclusive(trial, { mayFaultsDiffer: true }) !== null) {
      this.problem = trial.summary;
      runs.wasted++;
      return;
    }
    runs.tries++;
    if (isSameFailure(trial, this.#options)) {
      runs.same++;
      runs.bundle = trial.bundle;
      this.#onFailure();
    } else if (trial.oracle !== null) runs.other++;
    this.tried++;
    onProgress?.(`${this.tried} tried; ${this.#activity}`);
  }

  #runsOf(spec: CompleteSpec): CandidateRuns {
    const key = JSON.stringify(spec);
    const runs = this.#runs.get(key) ?? createEmptyRuns(spec);
    this.#runs.set(key, runs);
    return runs;
  }
}

const createEmptyRuns = (spec: CompleteSpec): CandidateRuns => ({ spec, tries: 0, same: 0, other: 0, wasted: 0 });

/** A controller that is also aborted when `signal` is. */
function createChildController(signal: AbortSignal | undefined): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  if (signal?.aborted) controller.abort();
  signal?.addEventListener('abort', () => controller.abort(), { signal: controller.signal });
  return controller;
}

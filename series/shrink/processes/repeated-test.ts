/**
 * The test of acceptance on real processes, where a failure recurs only sometimes. It is a sequential test. A candidate
 * must fail several times, or the search would drift to scenarios that hardly ever fail. It is rejected once even a
 * failure in the next run would leave it below the required rate, so one clean run rejects it only if that is high.
 */

import { setMaxListeners } from 'node:events';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { whyInconclusive } from '../../evidence.ts';
import { isSameFailure } from '../../identity/compare.ts';
import type { TrialSummary } from '../../summary.ts';
import { Tally } from '../../tally.ts';
import type { ShrinkOptions } from '../shrink.ts';

export interface ProcessShrinkOptions extends ShrinkOptions {
  /**
   * Runs stop at their first wrong answer only if the original did. A missed write that a whole run sees again later
   * looks lost in one that stops, and would pass for another failure.
   */
  readonly failFast?: boolean;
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
  /** The latest run that reproduced the failure, with its whole record. */
  failed?: TrialSummary;
}

/** A candidate must fail this many times, and never fall clearly behind this rate. */
interface AcceptanceThreshold {
  readonly rate: number;
  readonly failures: number;
}

const hasOnlyIdleFaults = ({ outcome, reasons }: TrialSummary): boolean =>
  outcome === 'vacuous' && reasons.every(({ code }) => code === 'fault-without-effect');

export class RepeatedTest {
  tried = 0;
  /** Why the latest inconclusive run proved nothing. */
  problem: string | null = null;
  readonly #options: ProcessShrinkOptions;
  readonly #runs = new Map<string, CandidateRuns>();
  #stepName = '';

  constructor(options: ProcessShrinkOptions) {
    this.#options = options;
  }

  /** Tests the candidates concurrently, and returns the first in the list that meets the threshold. */
  async findAccepted(
    specs: Iterable<CompleteSpec>,
    step: AcceptanceThreshold & { readonly name: string },
    signal: AbortSignal,
  ): Promise<CandidateRuns | null> {
    this.#stepName = step.name;
    const decided = new AbortController();
    const round = AbortSignal.any([signal, decided.signal]);
    setMaxListeners(0, round);
    const candidates = [...new Set([...specs].map((spec) => this.#runsOf(spec)))];
    const tests = candidates.map((runs, rank) => this.#meetsThreshold(runs, step, rank, round));
    try {
      for (const [index, test] of tests.entries()) if (await test) return candidates[index] ?? null;
      return null;
    } finally {
      decided.abort();
    }
  }

  /** The candidates that failed at all: the most often first, and then those with the fewest faults. */
  listFailing(): CandidateRuns[] {
    return [...this.#runs.values()]
      .filter(({ same }) => same > 0)
      .sort((a, b) => b.same - a.same || a.spec.schedule.length - b.spec.schedule.length);
  }

  async #meetsThreshold(
    runs: CandidateRuns,
    { rate, failures }: AcceptanceThreshold,
    rank: number,
    signal: AbortSignal,
  ): Promise<boolean> {
    while (runs.same < failures) {
      const triesLeft = Math.floor((runs.same + 1) / rate) - runs.tries;
      const isMostlyInconclusive = runs.wasted > runs.tries + 1;
      if (triesLeft <= 0 || isMostlyInconclusive || signal.aborted) return false;
      // Wait for a whole batch of runs, so that failures, which end sooner, are not overrepresented.
      const batchSize = Math.min(
        runs.same === 0 ? triesLeft : Math.max(triesLeft, failures - runs.same),
        this.#options.runner.capacity('processes'),
      );
      await Promise.all(Array.from({ length: batchSize }, () => this.#run(runs, rank, signal)));
    }
    return true;
  }

  async #run(runs: CandidateRuns, rank: number, signal: AbortSignal): Promise<void> {
    const { runner, onProgress, failFast = false, tally = new Tally() } = this.#options;
    const trial = await runner.run(runs.spec, { purpose: 'shrinking', tally, signal, rank, failFast });
    if (trial === null || signal.aborted) return;
    // A run whose faults missed their recorded targets (`differences`) is normally inconclusive. Here it counts, so
    // that unreliable candidates lose. So does a run with a fault that had no effect, which a failure may not need.
    if (whyInconclusive(trial, { mayFaultsDiffer: true }) !== null && !hasOnlyIdleFaults(trial)) {
      this.problem = trial.summary;
      runs.wasted++;
      return;
    }
    runs.tries++;
    if (isSameFailure(trial, this.#options)) {
      runs.same++;
      runs.failed = trial;
    } else if (trial.oracle !== null) runs.other++;
    this.tried++;
    onProgress?.(`${this.tried} tried; trying ${this.#stepName}`);
  }

  #runsOf(spec: CompleteSpec): CandidateRuns {
    const key = JSON.stringify(spec);
    const runs = this.#runs.get(key) ?? { spec, tries: 0, same: 0, other: 0, wasted: 0 };
    this.#runs.set(key, runs);
    return runs;
  }
}

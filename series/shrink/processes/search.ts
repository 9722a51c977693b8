/**
 * Shrinks a failure that recurs only sometimes. One failing run does not accept a candidate, or the search would drift
 * to scenarios that hardly ever fail; one passing run rejects it only if the failure was nearly certain before. The
 * rates that are reported come from fresh runs, because the runs that selected a candidate flatter it.
 */

import { setMaxListeners } from 'node:events';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { isSameOracle, type Oracle } from '../../../trial/verdict/oracle.ts';
import { isEvidence } from '../../evidence.ts';
import type { Runner } from '../../runner.ts';
import { Tally } from '../../tally.ts';
import { earlierEnd, fewerClients, fewerFaults, firstGuesses, shorterFaults, withSchedule } from './candidates.ts';

export interface SearchOptions {
  readonly runner: Pick<Runner, 'run' | 'capacity'>;
  /** The tally of the command that found the failure, if there is one. */
  readonly tally?: Tally;
  readonly oracle: Oracle;
  readonly budgetMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** The runs of one spec. Only those that are evidence count. */
export interface Runs {
  readonly spec: CompleteSpec;
  tries: number;
  /** The runs that failed like the original, and those that failed in another way. */
  same: number;
  other: number;
  /** The runs that proved nothing. */
  wasted: number;
  bundle?: string | undefined;
}

export interface SearchResult {
  /** Null if the failure never recurred. */
  readonly smallest: Runs | null;
  /** The smallest spec without its faults. Null if it has none. */
  readonly control: Runs | null;
  readonly tried: number;
  /** Why the runs proved nothing, if none did. */
  readonly problem: string | null;
  /** False if time ran out first. */
  readonly minimal: boolean;
}

/**
 * `keeps` is the share of the failure rate that a candidate must keep. One fault less is worth more than one client
 * less.
 */
const PASSES = [
  { name: 'fewer faults', candidates: fewerFaults, keeps: 0.45, failures: 3 },
  { name: 'fewer clients', candidates: fewerClients, keeps: 0.85, failures: 5 },
  { name: 'shorter faults', candidates: shorterFaults, keeps: 0.85, failures: 5 },
  { name: 'an earlier end', candidates: earlierEnd, keeps: 0.85, failures: 5 },
];
/** The failure rates that the first guesses must reach, in one round after another. */
const FIRST_RATES = [0.6, 0.3, 0.12];
const MEASURED_RUNS = 10;
const SEARCH_SHARE = 0.7;

export async function searchSmaller(
  spec: CompleteSpec,
  suspects: readonly ScheduledFault[],
  options: SearchOptions,
): Promise<SearchResult> {
  const whole = following(options.signal);
  const searching = following(whole.signal);
  const reruns = new Reruns(options);
  const timers = [
    setTimeout(() => whole.abort(), options.budgetMs),
    // The rest of the time is for measuring, if there is anything to measure.
    setTimeout(() => reruns.whenFailed(() => searching.abort()), SEARCH_SHARE * options.budgetMs),
  ];
  try {
    const best = await descend(reruns, firstGuesses(spec, suspects), searching.signal);
    const minimal = !searching.signal.aborted;
    const measured = best === null ? { smallest: null, control: null } : await reruns.measure(best, whole.signal);
    return { ...measured, minimal, tried: reruns.tried, problem: reruns.tried === 0 ? reruns.problem : null };
  } finally {
    for (const timer of timers) clearTimeout(timer);
    whole.abort();
  }
}

async function descend(reruns: Reruns, guesses: readonly CompleteSpec[], signal: AbortSignal): Promise<Runs | null> {
  let best: Runs | null = null;
  for (const rate of FIRST_RATES)
    best ??= await reruns.firstToFail('the faults nearest to the failure', guesses, { rate, failures: 3 }, signal);
  best ??= reruns.likeliest();
  if (best === null) return null;
  for (const { name, candidates, keeps, failures } of PASSES)
    while (!signal.aborted) {
      const bar = { rate: (keeps * best.same) / best.tries, failures };
      const smaller = await reruns.firstToFail(name, candidates(best.spec), bar, signal);
      if (smaller === null) break;
      best = smaller;
    }
  return best;
}

/** A candidate must fail this many times, and never fall clearly behind this rate. */
interface Bar {
  readonly rate: number;
  readonly failures: number;
}

class Reruns {
  tried = 0;
  problem: string | null = null;
  readonly #options: SearchOptions;
  readonly #runs = new Map<string, Runs>();
  #doing = '';
  #onFailure = (): void => {};

  constructor(options: SearchOptions) {
    this.#options = options;
  }

  /** Tests the candidates side by side, and returns the first in the list that meets the bar. */
  async firstToFail(name: string, specs: readonly CompleteSpec[], bar: Bar, signal: AbortSignal): Promise<Runs | null> {
    this.#doing = `trying ${name}`;
    const round = following(signal);
    const candidates = [...new Set(specs.map((spec) => this.#runsOf(spec)))];
    const tests = candidates.map((runs, rank) => this.#meets(runs, bar, rank, round.signal));
    try {
      for (const [at, test] of tests.entries()) if (await test) return candidates[at] ?? null;
      return null;
    } finally {
      round.abort();
    }
  }

  /** The candidate that failed most often, if any did. */
  likeliest(): Runs | null {
    return [...this.#runs.values()].filter(({ same }) => same > 0).sort((a, b) => b.same - a.same)[0] ?? null;
  }

  whenFailed(act: () => void): void {
    if (this.likeliest() === null) this.#onFailure = act;
    else act();
  }

  async measure(best: Runs, signal: AbortSignal): Promise<Pick<SearchResult, 'smallest' | 'control'>> {
    this.#doing = 'measuring how often the result fails';
    const fresh = { ...noRuns(best.spec), bundle: best.bundle };
    const control = best.spec.schedule.length === 0 ? null : noRuns(withSchedule(best.spec, []));
    const all = Array.from({ length: MEASURED_RUNS }, () => (control === null ? [fresh] : [fresh, control])).flat();
    await Promise.all(all.map((runs) => this.#run(runs, 0, signal)));
    // The stored trial did fail, so "0 of 10" would mislead. The earlier runs count too, then.
    const together = { ...best, tries: best.tries + fresh.tries, other: best.other + fresh.other };
    return { smallest: fresh.same > 0 ? fresh : together, control };
  }

  async #meets(runs: Runs, { rate, failures }: Bar, rank: number, signal: AbortSignal): Promise<boolean> {
    while (runs.same < failures) {
      const left = Math.floor((runs.same + 1) / rate) - runs.tries;
      if (left <= 0) return false;
      // Runs end in waves, so that failures, which end sooner, are not overrepresented.
      const wave = Math.min(
        runs.same === 0 ? left : Math.max(left, failures - runs.same),
        this.#options.runner.capacity('processes'),
      );
      await Promise.all(Array.from({ length: wave }, () => this.#run(runs, rank, signal)));
      if (signal.aborted || runs.wasted > runs.tries + 1) return false;
    }
    return true;
  }

  async #run(runs: Runs, rank: number, signal: AbortSignal): Promise<void> {
    const { runner, oracle, onProgress, tally = new Tally() } = this.#options;
    const trial = await runner.run(runs.spec, { purpose: 'shrinking', tally, signal, rank });
    if (trial === null || signal.aborted) return;
    // A candidate that often misses its targets is a poor one, so those runs count against it.
    if (!isEvidence({ ...trial, differences: undefined }, oracle)) {
      this.problem = trial.summary;
      runs.wasted++;
      return;
    }
    runs.tries++;
    if (isSameOracle(trial.oracle, oracle)) {
      runs.same++;
      runs.bundle = trial.bundle;
      this.#onFailure();
    } else if (trial.oracle !== null) runs.other++;
    this.tried++;
    onProgress?.(`${this.tried} tried; ${this.#doing}`);
  }

  #runsOf(spec: CompleteSpec): Runs {
    const key = JSON.stringify(spec);
    const runs = this.#runs.get(key) ?? noRuns(spec);
    this.#runs.set(key, runs);
    return runs;
  }
}

const noRuns = (spec: CompleteSpec): Runs => ({ spec, tries: 0, same: 0, other: 0, wasted: 0 });

/** A controller that is also aborted when `signal` is. */
function following(signal: AbortSignal | undefined): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  if (signal?.aborted) controller.abort();
  signal?.addEventListener('abort', () => controller.abort(), { signal: controller.signal });
  return controller;
}

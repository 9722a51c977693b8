/** Adds up the batches of a hunt. */

import type { TrialOutcome } from '../../history/trial-records.ts';
import { countVacuous, EMPTY_BATCH, type HuntBatch, type SeedFinding } from './task.ts';

export interface HuntTotals {
  readonly seeds: number;
  readonly operations: number;
  /** The trials' time on their own clocks, which is real time on processes. */
  readonly virtualNs: number;
  /** Processor time of this process, with all its threads. */
  readonly cpuMs: number;
  readonly wallMs: number;
  readonly outcomes: HuntBatch['outcomes'];
  /** Violations in which a node exited unexpectedly. */
  readonly crashes: number;
  readonly marks: ReadonlyMap<string, { readonly times: number; readonly seeds: number }>;
}

export interface HuntResult extends HuntTotals {
  /** Sorted by seed. */
  readonly finds: readonly SeedFinding[];
  /** Seeds whose outcome was unknown or broken, in ascending order. */
  readonly spoiled: readonly SeedFinding[];
  readonly vacuous: HuntBatch['vacuous'];
  readonly interrupted: boolean;
  /** The work it took to find the first violation; null if none was found. */
  readonly firstFind: Effort | null;
  /** The work it took to find each violation. */
  readonly efforts: ReadonlyMap<SeedFinding, Effort>;
}

/** The number of trials and the time that a hunt had used when it reported a violation. */
export interface Effort {
  readonly trials: number;
  readonly virtualNs: number;
  readonly cpuMs: number;
  readonly wallMs: number;
}

/** A long hunt may fail thousands of times in the same way. */
const BUNDLES_PER_SHAPE_MAX = 5;

export class Totals {
  readonly #began = performance.now();
  readonly #usage = process.cpuUsage();
  readonly #sums = { seeds: 0, operations: 0, virtualNs: 0, crashes: 0 };
  readonly #outcomes = { ...EMPTY_BATCH.outcomes };
  readonly #marks = new Map<string, { times: number; seeds: number }>();
  readonly #efforts = new Map<SeedFinding, Effort>();
  readonly #spoiled: SeedFinding[] = [];
  readonly #shapes = new Map<string, number>();
  readonly #vacuous: Record<string, number> = {};

  add(batch: HuntBatch): void {
    for (const finding of batch.findings) this.#addFinding(finding);
    for (const name of ['seeds', 'operations', 'virtualNs'] as const) this.#sums[name] += batch[name];
    for (const [outcome, count] of Object.entries(batch.outcomes)) this.#outcomes[outcome as TrialOutcome] += count;
    for (const [cause, count] of Object.entries(batch.vacuous)) countVacuous(this.#vacuous, cause, count);
    for (const [name, { times, seeds }] of Object.entries(batch.marks)) {
      const sum = this.#marks.get(name) ?? { times: 0, seeds: 0 };
      this.#marks.set(name, { times: sum.times + times, seeds: sum.seeds + seeds });
    }
  }

  snapshot(): HuntTotals {
    // Node 20 cannot measure processor time per thread.
    const { user, system } = process.cpuUsage(this.#usage);
    const times = { cpuMs: (user + system) / 1000, wallMs: performance.now() - this.#began };
    return { ...this.#sums, ...times, outcomes: { ...this.#outcomes }, marks: this.#marks };
  }

  result(interrupted: boolean): HuntResult {
    const bySeed = (a: SeedFinding, b: SeedFinding): number => a.seed - b.seed;
    const [firstFind = null] = this.#efforts.values();
    const [finds, spoiled] = [[...this.#efforts.keys()].sort(bySeed), this.#spoiled.toSorted(bySeed)];
    return {
      ...this.snapshot(),
      finds,
      spoiled,
      vacuous: this.#vacuous,
      interrupted,
      firstFind,
      efforts: this.#efforts,
    };
  }

  #addFinding(whole: SeedFinding): void {
    const shape = whole.shape ?? whole.outcome;
    const earlier = this.#shapes.get(shape) ?? 0;
    this.#shapes.set(shape, earlier + 1);
    const finding = earlier < BUNDLES_PER_SHAPE_MAX ? whole : { ...whole, bundle: undefined };
    if (finding.oracle?.violation === 'crash') this.#sums.crashes++;
    if (finding.outcome !== 'violation') this.#spoiled.push(finding);
    else {
      const { seeds, virtualNs, cpuMs, wallMs } = this.snapshot();
      const effort = { trials: seeds + finding.batchSeeds, virtualNs: virtualNs + finding.batchVirtualNs };
      this.#efforts.set(finding, { ...effort, cpuMs, wallMs });
    }
  }
}

/** A hunt hands out batches of seeds, in order, until it finds a violation or reaches a limit. */

import { setMaxListeners } from 'node:events';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { SEED_MAX } from '../../seed/draw.ts';
import type { Hunters } from './hunters.ts';
import type { HuntBatch, HuntTask } from './task.ts';
import { type HuntResult, type HuntTotals, Totals } from './totals.ts';

export { type LocalHunters as Hunters, startHunters } from './hunters.ts';
export type { Effort, HuntResult, HuntTotals } from './totals.ts';

export interface HuntOptions extends Pick<HuntTask, 'hunted' | 'plan' | 'bugs' | 'from' | 'timeMs'> {
  /** The hunt ends at whichever limit it reaches first; null means no limit. */
  readonly seedsMax: number | null;
  readonly budgetMs: number | null;
  /** Go on after a violation. */
  readonly keepGoing: boolean;
  /** The hunt starts no more batches after using this much CPU time. Earlier hunts don't count. Default: no limit. */
  readonly cpuBudgetMs?: number;
  /** Whether to check the replicas' invariants (the default), or only the client history. */
  readonly invariants?: boolean;
  readonly onProgress?: (progress: HuntTotals) => void;
  readonly signal?: AbortSignal;
}

const LOOK_EVERY_MS = 250;

/** `next` is the first seed after all that were counted. */
type Ended = HuntResult & { readonly next: number };

/** Hunts until a limit is reached or, without `keepGoing`, a violation is found. */
export function hunt(hunters: Hunters, options: HuntOptions): Promise<Ended> {
  return new Hunt(hunters, options).run();
}

class Hunt {
  readonly #hunters: Hunters;
  readonly #options: HuntOptions;
  /** The batches under way, by their first seed. */
  readonly #out = new Map<number, AbortController>();
  readonly #closing = new AbortController();
  readonly #arrived = new Totals();
  /**
   * A simulated hunt counts its batches in the order of their seeds, up to the first violation. Its result is then the same whichever core
   * or machine was fastest.
   */
  readonly #inOrder: { totals: Totals; next: number; early: Map<number, HuntBatch> } | null;
  #next: number;
  #counted: number;
  #wake = (): void => {};
  #fail = (_error: unknown): void => {};

  constructor(hunters: Hunters, options: HuntOptions) {
    this.#hunters = hunters;
    this.#options = options;
    this.#next = options.from;
    this.#counted = options.from;
    const isOrdered = options.plan === undefined && !options.keepGoing;
    this.#inOrder = isOrdered ? { totals: new Totals(), next: options.from, early: new Map() } : null;
    setMaxListeners(0, this.#closing.signal);
  }

  async run(): Promise<Ended> {
    const { signal, onProgress } = this.#options;
    const timer = setInterval(() => this.#wake(), LOOK_EVERY_MS);
    try {
      await new Promise<void>((resolve, reject) => {
        this.#fail = reject;
        this.#wake = () => {
          if (this.#next > this.#options.from) onProgress?.(this.#arrived.snapshot());
          if (signal?.aborted) this.#stopAfter(-1);
          this.#handOut();
          if (this.#out.size === 0) resolve();
        };
        this.#wake();
      });
    } finally {
      clearInterval(timer);
      this.#wake = () => {};
      this.#stopAfter(-1);
    }
    const result = (this.#inOrder?.totals ?? this.#arrived).result(signal?.aborted ?? false);
    const [find] = this.#inOrder === null ? [] : result.finds;
    return { ...result, next: find === undefined ? this.#counted : find.seed + 1 };
  }

  #handOut(): void {
    const { hunted = {}, plan, bugs, timeMs, keepGoing, invariants = true, seedsMax, ...limits } = this.#options;
    const { wallMs, cpuMs } = this.#arrived.snapshot();
    if (wallMs >= (limits.budgetMs ?? Infinity) || cpuMs >= (limits.cpuBudgetMs ?? Infinity)) this.#closing.abort();
    const end = Math.min(limits.from + (seedsMax ?? Infinity), SEED_MAX + 1);
    const closing = this.#closing.signal;
    while (!closing.aborted && this.#next < end && this.#out.size < this.#hunters.capacity(plan !== undefined)) {
      const from = this.#next;
      const count = Math.min(plan === undefined ? this.#hunters.seedsPerBatch : 1, end - from);
      const stop = new AbortController();
      this.#next += count;
      this.#out.set(from, stop);
      const task = { hunted, plan, bugs, timeMs, invariants, stopAtFind: !keepGoing, from, count };
      this.#hunters
        .run(task, { signal: stop.signal, closing })
        .then((batch) => this.#take(from, batch))
        .catch(this.#fail);
    }
  }

  #take(from: number, batch: HuntBatch): void {
    const { plan, keepGoing } = this.#options;
    this.#out.delete(from);
    this.#arrived.add(batch);
    if (batch.seeds > 0) this.#counted = Math.max(this.#counted, from + batch.seeds);
    this.#countInOrder(from, batch);
    // A failure on processes may not recur, so there is no point in waiting for a lower seed.
    if (batch.outcomes.violation > 0 && !keepGoing) this.#stopAfter(plan === undefined ? from : -1);
    // A system that does not start, or a client that is wrong, would break every further trial.
    const { seeds, outcomes } = this.#arrived.snapshot();
    if (plan !== undefined && seeds > 0 && outcomes.broken === seeds) this.#stopAfter(-1);
    this.#wake();
  }

  #countInOrder(from: number, batch: HuntBatch): void {
    const order = this.#inOrder;
    if (order === null) return;
    order.early.set(from, batch);
    for (let due = order.early.get(order.next); due !== undefined; due = order.early.get(order.next)) {
      order.early.delete(order.next);
      order.totals.add(due);
      order.next += due.outcomes.violation > 0 ? Infinity : this.#hunters.seedsPerBatch;
    }
  }

  /** Hands out nothing more, and stops the batches after the given one. */
  #stopAfter(seed: number): void {
    this.#next = Infinity;
    for (const [from, stop] of this.#out) if (from > seed) stop.abort();
  }
}

/**
 * The outcome of a whole hunt. Among thousands of seeds it is normal for some faults to have no effect, so a hunt is vacuous only if
 * every seed was.
 */
export function outcomeOfHunt({ outcomes }: Pick<HuntTotals, 'outcomes'>): TrialOutcome {
  const byUrgency = ['violation', 'broken', 'unknown', 'pass'] as const;
  return byUrgency.find((outcome) => outcomes[outcome] > 0) ?? 'vacuous';
}

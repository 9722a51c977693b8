/** Tries to reproduce an anomaly from real processes in the simulator. Uses all cores until it succeeds or time runs out. */

import { availableParallelism } from 'node:os';
import { Piscina } from 'piscina';
import { compiled } from '../../runtime/compiled.ts';
import { filesOf } from '../../trial/spec/definitions.ts';
import type { ReplayBatch, ReplayTask } from './replay-batch.ts';
import { type Candidate, type ReplayPlan, replayCandidate } from './replay-in-simulator.ts';

export interface ReplaySearchOptions {
  readonly budgetMs: number;
  /** The maximum number of candidates to try. With null, only the time limit applies. */
  readonly candidatesMax: number | null;
  readonly threads?: number;
  readonly onProgress?: (progress: ReplayProgress) => void;
  readonly signal?: AbortSignal;
}

export interface ReplayProgress {
  readonly tried: number;
  readonly virtualNs: number;
  readonly wallMs: number;
}

export interface ReplayResult extends ReplayProgress {
  /** The lowest-numbered candidate that fails with the plan's oracle; null if none was found. */
  readonly found: Candidate | null;
}

const PER_BATCH = 4;
/** Per-thread memory limit, so that a runaway thread fails instead of exhausting the machine. */
const THREAD_MEMORY_MB = 2000;

export async function searchReplay(plan: ReplayPlan, options: ReplaySearchOptions): Promise<ReplayResult> {
  const threads = options.threads ?? availableParallelism();
  const pool = new Piscina({
    filename: compiled('replay-batch.mjs'),
    name: 'replayBatch',
    minThreads: threads,
    maxThreads: threads,
    idleTimeout: 60_000,
    resourceLimits: { maxOldGenerationSizeMb: THREAD_MEMORY_MB },
  });
  const began = performance.now();
  const until = Date.now() + options.budgetMs;
  let [next, tried, virtualNs] = [0, 0, 0];
  let found: number | null = null;
  const progress = (): ReplayProgress => ({ tried, virtualNs, wallMs: performance.now() - began });
  const left = (): number => (options.candidatesMax ?? Number.POSITIVE_INFINITY) - next;
  const over = (): boolean =>
    found !== null ||
    left() <= 0 ||
    performance.now() - began >= options.budgetMs ||
    (options.signal?.aborted ?? false);
  const searcher = async (): Promise<void> => {
    while (!over()) {
      const task: ReplayTask = { plan, from: next, count: Math.min(PER_BATCH, left()), until };
      next += task.count;
      const batch = (await pool.run({ ...JSON.parse(JSON.stringify(task)), files: filesOf(plan.spec) })) as ReplayBatch;
      tried += batch.tried;
      virtualNs += batch.virtualNs;
      if (batch.found !== null && (found === null || batch.found < found)) found = batch.found;
      options.onProgress?.(progress());
    }
  };
  try {
    // Wait for every dispatched batch, so that the first failing candidate does not depend on core speed.
    await Promise.all(Array.from({ length: threads }, searcher));
  } finally {
    await pool.destroy();
  }
  return { ...progress(), found: found === null ? null : replayCandidate(plan, found) };
}

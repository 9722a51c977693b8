/** Where a hunt's batches run. On this machine, that is threads for the simulator and a pool for trials on processes. */

import { availableParallelism } from 'node:os';
import { Piscina } from 'piscina';
import { compiled } from '../../runtime/compiled.ts';
import { filesOf } from '../../trial/spec/definitions.ts';
import { TrialPool } from '../pool/pool.ts';
import { processSpec } from './processes/scenario.ts';
import { countVacuous, EMPTY_BATCH, type HuntBatch, type HuntTask } from './task.ts';

export interface BatchSignals {
  /** Ends the batch now. It returns the seeds that it has finished. */
  readonly signal: AbortSignal;
  /** Once this is aborted, a batch that has not begun returns no seeds. */
  readonly closing: AbortSignal;
}

export interface Hunters {
  /** How many simulated seeds make a batch. On processes, each seed is a batch. */
  readonly seedsPerBatch: number;
  /** How many batches should be under way at present. */
  capacity(onProcesses: boolean): number;
  run(task: HuntTask, signals: BatchSignals): Promise<HuntBatch>;
}

export interface LocalHunters extends Hunters {
  readonly pool: TrialPool;
  close(): Promise<void>;
}

/** Per-thread memory limit, so that a runaway thread fails instead of exhausting the machine. */
const THREAD_MEMORY_MB = 2000;
/** Makes V8's young generation large enough for several trials, so that minor garbage collections are less frequent. */
const YOUNG_MEMORY_MB = 96;

/** Threads and processes start on first use, and serve one hunt after another. `max` limits how many trials run at once. */
export function startHunters(max?: number): LocalHunters {
  const count = max ?? availableParallelism();
  const pool = new TrialPool(max);
  let threads: Piscina | null = null;
  const simulate = (task: HuntTask, signal: AbortSignal): Promise<HuntBatch> => {
    threads ??= new Piscina({
      filename: compiled('hunting-batch.mjs'),
      name: 'huntBatch',
      minThreads: count,
      maxThreads: count,
      idleTimeout: 60_000,
      resourceLimits: { maxOldGenerationSizeMb: THREAD_MEMORY_MB, maxYoungGenerationSizeMb: YOUNG_MEMORY_MB },
    });
    const stop = new Int32Array(new SharedArrayBuffer(4)).fill(Number(signal.aborted));
    signal.addEventListener('abort', () => Atomics.store(stop, 0, 1));
    return threads.run({ ...JSON.parse(JSON.stringify(task)), files: filesOf(task.hunted ?? {}), stop });
  };
  return {
    pool,
    seedsPerBatch: 8,
    capacity: (onProcesses) => (onProcesses ? pool.capacity : count),
    async run(task, signals) {
      const { from: seed, hunted = {}, plan, bugs } = task;
      if (plan === undefined) return simulate(task, signals.signal);
      const spec = processSpec(seed, hunted, plan, bugs);
      const trial = await pool.run(spec, signals);
      if (trial === null) return EMPTY_BATCH;
      const { durationNs: virtualNs, overloaded, ...finding } = trial;
      const { outcome, operations } = trial;
      const reached = [
        ...(overloaded ? [OVERLOADED] : []),
        ...(outcome === 'pass' ? [spec.workload, ...spec.faults] : []),
      ];
      return {
        seeds: 1,
        operations,
        virtualNs,
        outcomes: { ...EMPTY_BATCH.outcomes, [outcome]: 1 },
        marks: Object.fromEntries(reached.map((name) => [name, { times: 1, seeds: 1 }])),
        vacuous: outcome === 'vacuous' ? countVacuous({}, trial.reason?.text) : {},
        findings:
          outcome === 'pass' || outcome === 'vacuous'
            ? []
            : [{ ...finding, seed, virtualNs, traceHash: null, batchSeeds: 1, batchVirtualNs: virtualNs }],
      };
    },
    close: async () => void (await Promise.all([threads?.destroy(), pool.close()])),
  };
}

/** The mark of a trial during which the machine was overloaded. The other marks on processes are the workloads and faults of passes. */
export const OVERLOADED = 'machine overloaded';

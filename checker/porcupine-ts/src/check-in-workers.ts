/**
 * Runs the check on worker threads, one key per task. Limits apply even in the middle of a model step: a worker that
 * exceeds its time is terminated.
 */

import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { check, createProgressReporter, summariseResults } from './check.ts';
import { ignoreLateReplies } from './late-replies.ts';
import { DEFAULT_MEMORY_BYTES, EXPLAIN_MAX } from './limits.ts';
import type { Partition } from './model.ts';
import { withRejectionCheck } from './model-checks/rejects-nothing.ts';
import { type CheckOperation, validateOperations } from './operation.ts';
import {
  type CheckOptions,
  type CheckResult,
  type PartitionResult,
  type UnknownReason,
  validateLimits,
} from './outcome.ts';
import { buildUndecidedResult } from './undecided.ts';
import { importModel, type ModelReference, type WorkerTask } from './worker.ts';

export type { ModelReference } from './worker.ts';

export interface WorkerOptions extends CheckOptions {
  /** Number of threads, at least one. Defaults to the number of processors. */
  readonly workers?: number;
}

/** Fraction of the time and step budgets for the first round over all keys. Keys left undecided share the rest. */
const FIRST_ROUND_SHARE = 0.5;
/** How long past the limit a worker may take to notice that time is up. */
const GRACE_MS = 250;
/** How long a worker may overrun its turn, since it may have to load the program first. */
const TURN_GRACE_MS = 3000;
/** Extra heap that a worker needs for its code and its part of the history, besides the search tables. */
const HEAP_MB = 256;

/**
 * Like `check`, for a model that a worker can import. If the worker's file is not next to this one (as in a bundle),
 * the check runs in this thread instead, and limits apply only between steps.
 * @throws HistoryError for an invalid history; RangeError for an invalid limit; TypeError if the reference does not
 * name a model
 */
export const checkInWorkers = async (
  reference: ModelReference,
  operations: readonly CheckOperation<unknown, unknown>[],
  options: WorkerOptions = {},
): Promise<CheckResult> => {
  const started = performance.now();
  validateLimits(options);
  const { workers = availableParallelism(), memoryBytes = DEFAULT_MEMORY_BYTES, signal } = options;
  if (!(Number.isSafeInteger(workers) && workers > 0))
    throw new RangeError(`the number of workers is ${workers}; expected a positive integer`);
  validateOperations(operations);
  const model = await importModel(reference);
  const file = new URL('./worker-start.mjs', import.meta.url);
  if (!existsSync(fileURLToPath(file))) return check(model, operations, options);
  const { Piscina } = await import('piscina');

  const parts = model.partition?.(operations) ?? [{ key: '', operations }];
  const results = new Map<Partition<unknown, unknown>, PartitionResult>();
  const reportProgress = createProgressReporter(parts.length, () => [...results.values()], options, started);
  const deadline = started + (options.timeMs ?? Number.POSITIVE_INFINITY);
  let stepsLeft = options.stepsMax ?? Number.MAX_SAFE_INTEGER;
  let explanationsLeft = options.explainMax ?? EXPLAIN_MAX;
  let failure: unknown = null;
  let cause: UnknownReason['cause'] = 'time';
  const stop = new AbortController();
  const stopFor = (reason: UnknownReason['cause']): void => {
    if (!stop.signal.aborted) cause = reason;
    stop.abort();
  };
  const onAbort = (): void => stopFor('aborted');
  signal?.addEventListener('abort', onAbort);
  if (signal?.aborted) onAbort();
  const timer = options.timeMs === undefined ? null : setTimeout(() => stopFor('time'), options.timeMs + GRACE_MS);
  const pool = new Piscina({
    filename: fileURLToPath(file),
    name: 'judgePart',
    maxThreads: workers,
    minThreads: 1,
    execArgv: [],
    // Lets V8 stop a model step that allocates without bound.
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB + Math.ceil(memoryBytes / workers / 2 ** 20) },
  }).on('error', ignoreLateReplies);

  /** @param share fraction of the remaining time and steps */
  const runTurn = async (part: Partition<unknown, unknown>, share: number): Promise<void> => {
    const timeMs = Math.max(1, (deadline - performance.now()) * share);
    const stepsMax = Math.ceil(stepsLeft * share);
    stepsLeft -= stepsMax;
    const limits = { stepsMax, memoryBytes: memoryBytes / workers, explainMax: explanationsLeft > 0 ? 1 : 0 };
    const task: WorkerTask = { reference, part, options: Number.isFinite(timeMs) ? { ...limits, timeMs } : limits };
    const turn = new AbortController();
    const stopTurn = (): void => turn.abort();
    stop.signal.addEventListener('abort', stopTurn);
    const turnTimer = Number.isFinite(timeMs) ? setTimeout(stopTurn, timeMs + TURN_GRACE_MS) : undefined;
    try {
      let result: PartitionResult = await pool.run(task, { signal: turn.signal });
      // Several workers may have explained a violation at the same time.
      if (result.outcome === 'violation' && explanationsLeft-- <= 0) result = { ...result, violation: null };
      stepsLeft += stepsMax - result.steps;
      results.set(part, result);
      if (result.outcome !== 'unknown') options.onDecided?.(result);
      if (result.outcome === 'violation' && options.stopAtViolation === true) stopFor('not reached');
      reportProgress();
    } catch (error) {
      if (turn.signal.aborted) return;
      if ((error as { code?: string }).code === 'ERR_WORKER_OUT_OF_MEMORY')
        results.set(part, buildUndecidedResult(part, 'memory', options));
      else {
        failure ??= error;
        stopFor('aborted');
      }
    } finally {
      clearTimeout(turnTimer);
      stop.signal.removeEventListener('abort', stopTurn);
    }
  };

  /** Workers take undecided keys one by one, shortest first, so that short histories do not wait for long ones. */
  const runRound = async (share: number): Promise<void> => {
    const needsAnotherTurn = (part: Partition<unknown, unknown>): boolean => {
      const { outcome, unknown } = results.get(part) ?? { outcome: 'unknown', unknown: null };
      return outcome === 'unknown' && unknown?.cause !== 'memory';
    };
    const waiting = parts.filter(needsAnotherTurn).sort((a, b) => a.operations.length - b.operations.length);
    const work = async (): Promise<void> => {
      while (waiting.length > 0 && stepsLeft > 0 && !stop.signal.aborted) {
        const turns = Math.ceil(waiting.length / workers);
        await runTurn(waiting.shift()!, share / turns);
      }
    };
    await Promise.all(Array.from({ length: workers }, work));
  };

  try {
    await runRound(FIRST_ROUND_SHARE);
    await runRound(1);
  } finally {
    if (timer !== null) clearTimeout(timer);
    signal?.removeEventListener('abort', onAbort);
    await pool.destroy();
  }
  if (failure !== null) throw failure;
  const partitionResults = parts.map((part) => {
    const result = results.get(part);
    if (result !== undefined && result.outcome !== 'unknown') return result;
    // A worker knows only its share of the limits; the reason refers to those of the whole check.
    const workerCause = result?.unknown?.cause;
    const endedAtOwnLimit = workerCause === 'memory' || !stop.signal.aborted;
    const finalCause = endedAtOwnLimit ? (workerCause ?? 'steps') : cause;
    return buildUndecidedResult(part, finalCause, options, result);
  });
  const summarise = () =>
    summariseResults(model.name, partitionResults, operations.length, performance.now() - started);
  return withRejectionCheck(model, () => operations, summarise);
};

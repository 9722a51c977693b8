/**
 * Records a trial without blocking its clients. Calls append to an in-memory buffer. Every 100 ms, or sooner if it
 * fills up, the buffer goes to a worker thread, which writes it to the results database in one transaction.
 *
 * A recording stays checkable if its process is killed. One recorder sees all events of a trial in the order in which
 * they happened: `invoke` is called before the request is sent to a node, and `complete` after the response arrives.
 * Each batch holds everything since the previous one, and batches are written atomically and in order. The database
 * therefore holds a real-time prefix of the trial: exactly the events before some time T. Operations that were open at
 * T stay open, i.e. info. No effect is recorded without its cause, because a read that completed before T saw only
 * writes invoked before T. Every prefix of a linearizable history is linearizable (Herlihy and Wing 1990, section 3.2),
 * so losing the tail can hide a violation but cannot create one.
 */

import { Worker } from 'node:worker_threads';
import { compiledPath } from '../../runtime/compiled.ts';
import type { Completion, Invocation, Operation } from '../operation.ts';
import type { FaultRecord, LogLine, MessageRecord, NodeEvent } from '../trial-records.ts';
import { countBatchRows, emptyBatch, pushCompletion, pushOperation, type RecordBatch } from './batch.ts';
import { StoreError } from './store-error.ts';

/** An operation as it starts. */
export interface InvocationRecord extends Invocation {
  readonly process: number;
  readonly invokedAt: number;
  readonly node?: string | null;
}

export interface CompletionRecord extends Completion {
  readonly completedAt: number;
  readonly node?: string | null;
}

export interface Recorder {
  /** Records the start of an operation and returns its index. To be called before the request is sent. */
  invoke(invocation: InvocationRecord): number;
  /**
   * Records the end of an operation. With an unknown outcome it stays open, so that a late reply can complete it.
   * Throws RangeError for an index that is not open.
   */
  complete(index: number, completion: CompletionRecord): void;
  /** A later record replaces an earlier one with the same index. */
  fault(fault: FaultRecord): void;
  nodeEvent(event: NodeEvent): void;
  logLine(line: LogLine): void;
  message(message: MessageRecord): void;
  /** True while the database can't keep up: start no new operations until it is false again. */
  readonly overloaded: boolean;
  /**
   * Set once if recording fails (disk full, database deleted), which makes the trial broken. Data already written is
   * kept.
   */
  readonly error: Error | null;
  /** Nanoseconds spent inside the calls above, on the caller's thread. */
  readonly busyNs: number;
  /** Operations invoked so far. */
  readonly operations: number;
  /** Resolves when all that was recorded before the call is in the database; rejects with `error`. */
  flush(): Promise<void>;
  /** Flushes and ends; rejects with `error` if anything could not be written. Operations still open stay info. */
  close(): Promise<void>;
}

/** What a running trial needs of a recorder. */
export type TrialRecorder = Omit<Recorder, 'error' | 'busyNs' | 'operations' | 'flush' | 'close'>;

export interface RecorderOptions {
  readonly onError?: (error: Error) => void;
  readonly flushEveryMs?: number;
  /** A batch is sent immediately when it reaches this many rows. */
  readonly batchRowsMax?: number;
  /** `overloaded` is true while more than this many rows are unwritten. */
  readonly backlogRowsMax?: number;
  /**
   * The maximum size of the database file, unlimited by default. Beyond it, recording fails as if the disk were full.
   */
  readonly storeBytesMax?: number;
}

const FLUSH_EVERY_MS = 100;
const BATCH_ROWS_MAX = 4096;
const BACKLOG_ROWS_MAX = 200_000;
/** At this multiple of the backlog limit, the recorder fails instead of exhausting memory. */
const BACKLOG_FATAL_FACTOR = 10;

/** A mutable Operation that is filled in on completion. */
export type OpenOperation = { -readonly [field in keyof Operation]: Operation[field] };

/** A newly invoked operation. Its outcome is info until it completes. */
export function createOpenOperation(index: number, invocation: InvocationRecord): OpenOperation {
  return {
    index,
    process: invocation.process,
    f: invocation.f,
    key: invocation.key,
    value: invocation.value,
    outcome: 'info',
    result: null,
    error: null,
    invokedAt: invocation.invokedAt,
    completedAt: null,
    node: invocation.node ?? null,
  };
}

export function applyCompletion(operation: OpenOperation, completion: CompletionRecord): void {
  operation.outcome = completion.outcome;
  operation.result = completion.result;
  operation.error = completion.error;
  operation.completedAt = completion.completedAt;
  if (completion.node !== undefined) operation.node = completion.node;
}

/** Starts a worker thread that records a trial into `file` (`ResultsDatabase.file`). */
export function startRecorder(file: string, trialId: string, options: RecorderOptions = {}): Recorder {
  return new ThreadRecorder(file, trialId, options);
}

type ThreadMessage =
  | { readonly kind: 'written'; readonly rows: number }
  | { readonly kind: 'failed'; readonly code: StoreError['code']; readonly message: string };

class ThreadRecorder implements Recorder {
  readonly #options: RecorderOptions;
  readonly #worker: Worker;
  readonly #timer: NodeJS.Timeout;
  readonly #batchRowsMax: number;
  /** Operations invoked since the last batch. If one completes before the next batch, it is sent with its outcome. */
  #unsentOperations: OpenOperation[] = [];
  /** Operations from earlier batches that have completed since the last batch. */
  #unsentCompletions: OpenOperation[] = [];
  readonly #open = new Map<number, OpenOperation>();
  /** Collects all records other than operations, which are added when it is sent. */
  #nextBatch: RecordBatch = emptyBatch();
  #firstUnsentIndex = 0;
  #operationCount = 0;
  #unsentRows = 0;
  /** Rows that were sent to the worker thread and are not written yet. */
  #backlogRows = 0;
  #busyMs = 0;
  #error: Error | null = null;
  #closing = false;
  #exited = false;
  #waiters: { readonly resolve: () => void; readonly reject: (error: Error) => void }[] = [];

  constructor(file: string, trialId: string, options: RecorderOptions) {
    this.#options = options;
    this.#batchRowsMax = options.batchRowsMax ?? BATCH_ROWS_MAX;
    this.#worker = new Worker(compiledPath('recording-thread.mjs'), {
      workerData: { file, trialId, storeBytesMax: options.storeBytesMax ?? null },
      execArgv: [],
    });
    this.#worker.unref();
    this.#worker.on('message', (message: ThreadMessage) => this.#onThreadMessage(message));
    this.#worker.on('error', (error) => this.#fail(error instanceof Error ? error : new Error(String(error))));
    this.#worker.on('exit', (code) => {
      this.#exited = true;
      if (!this.#closing) this.#fail(new StoreError('io', `the recording thread ended by itself (exit code ${code})`));
      this.#settleWaiters();
    });
    this.#timer = setInterval(
      () => this.#measureBusyTime(() => this.#sendBatch()),
      options.flushEveryMs ?? FLUSH_EVERY_MS,
    );
    this.#timer.unref();
  }

  get overloaded(): boolean {
    return this.#backlogRows + this.#unsentRows > (this.#options.backlogRowsMax ?? BACKLOG_ROWS_MAX);
  }

  get error(): Error | null {
    return this.#error;
  }

  get busyNs(): number {
    return Math.round(this.#busyMs * 1e6);
  }

  get operations(): number {
    return this.#operationCount;
  }

  invoke(invocation: InvocationRecord): number {
    const start = performance.now();
    const index = this.#operationCount++;
    const operation = createOpenOperation(index, invocation);
    this.#unsentOperations.push(operation);
    this.#open.set(index, operation);
    this.#onRowAdded();
    this.#busyMs += performance.now() - start;
    return index;
  }

  complete(index: number, completion: CompletionRecord): void {
    const start = performance.now();
    const operation = this.#open.get(index);
    if (operation === undefined) throw new RangeError(`operation ${index} is not open`);
    if (completion.outcome !== 'info') this.#open.delete(index);
    applyCompletion(operation, completion);
    if (index < this.#firstUnsentIndex) {
      this.#unsentCompletions.push(operation);
      this.#onRowAdded();
    }
    this.#busyMs += performance.now() - start;
  }

  fault(fault: FaultRecord): void {
    this.#add(this.#nextBatch.faults, fault);
  }

  nodeEvent(event: NodeEvent): void {
    this.#add(this.#nextBatch.nodeEvents, event);
  }

  logLine(line: LogLine): void {
    this.#add(this.#nextBatch.logLines, line);
  }

  message(message: MessageRecord): void {
    this.#add(this.#nextBatch.messages, message);
  }

  flush(): Promise<void> {
    this.#measureBusyTime(() => this.#sendBatch());
    return this.#waitUntilWritten();
  }

  async close(): Promise<void> {
    if (this.#closing) return this.#waitUntilWritten();
    clearInterval(this.#timer);
    this.#measureBusyTime(() => this.#sendBatch());
    this.#closing = true;
    if (!this.#exited) {
      this.#worker.ref();
      this.#worker.postMessage('close');
      await new Promise<void>((resolve) => {
        if (this.#exited) resolve();
        else this.#worker.once('exit', () => resolve());
      });
    }
    if (this.#error !== null) throw this.#error;
    if (this.#backlogRows > 0) throw new StoreError('io', `${this.#backlogRows} rows of the record were not written`);
  }

  #add<Row>(rows: Row[], row: Row): void {
    this.#measureBusyTime(() => {
      rows.push(row);
      this.#onRowAdded();
    });
  }

  #waitUntilWritten(): Promise<void> {
    if (this.#error !== null) return Promise.reject(this.#error);
    if (this.#backlogRows === 0) return Promise.resolve();
    this.#worker.ref();
    return new Promise((resolve, reject) => {
      this.#waiters.push({ resolve, reject });
    });
  }

  #onRowAdded(): void {
    if (++this.#unsentRows >= this.#batchRowsMax) this.#sendBatch();
  }

  /** Sends everything recorded since the last batch to the worker thread, which writes it in one transaction. */
  #sendBatch(): void {
    if (this.#unsentRows === 0 || this.#closing) return;
    const batch = this.#nextBatch;
    for (const operation of this.#unsentOperations) pushOperation(batch.operations, operation);
    for (const operation of this.#unsentCompletions) pushCompletion(batch.completions, operation);
    const rows = countBatchRows(batch);
    this.#nextBatch = emptyBatch();
    this.#unsentOperations = [];
    this.#unsentCompletions = [];
    this.#firstUnsentIndex = this.#operationCount;
    this.#unsentRows = 0;
    // Drop all batches after an error. Writing them would leave a gap, so the recording would no longer be a prefix.
    if (this.#error !== null || this.#exited) return;
    this.#backlogRows += rows;
    this.#worker.postMessage(batch);
    const limit = (this.#options.backlogRowsMax ?? BACKLOG_ROWS_MAX) * BACKLOG_FATAL_FACTOR;
    if (this.#backlogRows > limit)
      this.#fail(
        new StoreError('io', `recording fell ${this.#backlogRows} rows behind: use a faster disk or a lower rate`),
      );
  }

  #onThreadMessage(message: ThreadMessage): void {
    if (message.kind === 'failed') {
      this.#fail(new StoreError(message.code, message.message));
      return;
    }
    this.#backlogRows -= message.rows;
    if (this.#backlogRows === 0) this.#settleWaiters();
  }

  #fail(error: Error): void {
    if (this.#error !== null) return;
    this.#error = error;
    this.#settleWaiters();
    this.#options.onError?.(error);
  }

  #settleWaiters(): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    if (waiters.length > 0 && !this.#closing) this.#worker.unref();
    for (const waiter of waiters) {
      if (this.#error !== null) waiter.reject(this.#error);
      else waiter.resolve();
    }
  }

  #measureBusyTime(work: () => void): void {
    const start = performance.now();
    work();
    this.#busyMs += performance.now() - start;
  }
}

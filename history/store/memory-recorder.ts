/**
 * An in-memory recorder for the simulator, with no worker thread. If the trial is worth keeping, `batch` exports it for
 * the results database afterwards. The recorder never waits or reads a clock, so it cannot break determinism.
 */

import type { Operation } from '../operation.ts';
import type { FaultRecord, LogLine, MessageRecord, NodeEvent } from '../trial-records.ts';
import { emptyBatch, pushOperation, type RecordBatch } from './batch.ts';
import {
  applyCompletion,
  type CompletionRecord,
  createOpenOperation,
  type InvocationRecord,
  type OpenOperation,
  type Recorder,
} from './recorder.ts';

/** Everything recorded so far. Unlike `Recorder.operations`, which is a count, `operations` here is the list. */
export interface Recording {
  readonly operations: readonly Operation[];
  readonly faults: readonly FaultRecord[];
  readonly nodeEvents: readonly NodeEvent[];
  readonly logLines: readonly LogLine[];
  readonly messages: readonly MessageRecord[];
}

export class MemoryRecorder implements Recorder {
  readonly #operations: OpenOperation[] = [];
  readonly #faults = new Map<number, FaultRecord>();
  readonly #nodeEvents: NodeEvent[] = [];
  readonly #logLines: LogLine[] = [];
  readonly #messages: MessageRecord[] = [];
  readonly overloaded = false;
  readonly error = null;
  readonly busyNs = 0;

  get operations(): number {
    return this.#operations.length;
  }

  invoke(invocation: InvocationRecord): number {
    const index = this.#operations.length;
    this.#operations.push(createOpenOperation(index, invocation));
    return index;
  }

  complete(index: number, completion: CompletionRecord): void {
    const operation = this.#operations[index];
    if (operation?.outcome !== 'info') throw new RangeError(`operation ${index} is not open`);
    applyCompletion(operation, completion);
  }

  fault(fault: FaultRecord): void {
    this.#faults.set(fault.index, fault);
  }

  nodeEvent(event: NodeEvent): void {
    this.#nodeEvents.push(event);
  }

  logLine(line: LogLine): void {
    this.#logLines.push(line);
  }

  message(message: MessageRecord): void {
    this.#messages.push(message);
  }

  flush(): Promise<void> {
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Everything recorded so far. All lists except `faults` are shared with the recorder, not copied. */
  recording(): Recording {
    return {
      operations: this.#operations,
      faults: [...this.#faults.values()],
      nodeEvents: this.#nodeEvents,
      logLines: this.#logLines,
      messages: this.#messages,
    };
  }

  /** Everything recorded so far, in the form that `ResultsDatabase.writeBatch` takes. */
  batch(): RecordBatch {
    const batch = emptyBatch();
    for (const operation of this.#operations) pushOperation(batch.operations, operation);
    batch.faults.push(...this.#faults.values());
    for (const event of this.#nodeEvents) batch.nodeEvents.push(event);
    for (const line of this.#logLines) batch.logLines.push(line);
    for (const message of this.#messages) batch.messages.push(message);
    return batch;
  }
}

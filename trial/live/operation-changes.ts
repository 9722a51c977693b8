/** Collects the operations that began or ended since they were last taken. One in flight counts as indeterminate. */

import type { Operation } from '../../history/operation.ts';
import type { DriverRecorder } from '../phases/clients.ts';

const UNANSWERED = { outcome: 'info', result: null, error: null, completedAt: null } as const;

export class OperationChanges {
  readonly #inFlight = new Map<number, Operation>();
  readonly #changed = new Map<number, Operation>();

  invoked(index: number, invocation: Parameters<DriverRecorder['invoke']>[0]): void {
    const operation: Operation = { node: null, ...invocation, index, ...UNANSWERED };
    this.#inFlight.set(index, operation);
    this.#changed.set(index, operation);
  }

  completed(index: number, completion: Parameters<DriverRecorder['complete']>[1]): void {
    const invocation = this.#inFlight.get(index);
    if (invocation === undefined) return;
    // An indeterminate operation may be completed again, by a late reply.
    if (completion.outcome !== 'info') this.#inFlight.delete(index);
    this.#changed.set(index, { ...invocation, ...completion });
  }

  take(): Operation[] {
    const operations = [...this.#changed.values()];
    this.#changed.clear();
    return operations;
  }
}

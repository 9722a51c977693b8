/** The checker's input: operations with call and return times from one clock, or the equivalent events. */

export interface CheckOperation<Input, Output> {
  /** Names the operation in results; unique within a history. */
  readonly id: number;
  /** The client. Searches do not use it; explanations do. */
  readonly process: number;
  readonly input: Input;
  /** Undefined if unknown. */
  readonly output: Output | undefined;
  /**
   * Times may use any unit but must come from one clock. A call at the same instant as a return counts as concurrent
   * with it.
   */
  readonly call: number;
  /** Null: it never returned. It may take effect at any time after its call, or never. */
  readonly return: number | null;
}

/** The other way to write a history: its events in order, without times. */
export type CheckEvent<Input, Output> =
  | { readonly type: 'call'; readonly id: number; readonly process: number; readonly input: Input }
  | { readonly type: 'return'; readonly id: number; readonly output: Output | undefined };

/** An invalid history; the message names the operation and the reason. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  /** The id of the offending operation; null if it is unknown or no single operation is at fault. */
  readonly operation: number | null;

  constructor(message: string, operation: number | null = null) {
    super(message);
    this.operation = operation;
  }
}

/**
 * Pairs call and return events into operations, using each event's position as its time. An unmatched call stays open.
 * @throws HistoryError on a second call or return with one id, and on a return without a call.
 */
export const operationsFromEvents = <Input, Output>(
  events: readonly CheckEvent<Input, Output>[],
): CheckOperation<Input, Output>[] => {
  const operations: (CheckOperation<Input, Output> | null)[] = [];
  const positions = new Map<number, number>();
  events.forEach((event, time) => {
    const position = positions.get(event.id);
    if (event.type === 'call') {
      if (position !== undefined)
        throw new HistoryError(`event ${time}: operation ${event.id} is called a second time`);
      positions.set(event.id, operations.length);
      const { id, process, input } = event;
      operations.push({ id, process, input, output: undefined, call: time, return: null });
      return;
    }
    const called = position === undefined ? undefined : operations[position];
    if (position === undefined || !called)
      throw new HistoryError(`event ${time}: operation ${event.id} returns, but was never called`);
    if (called.return !== null) throw new HistoryError(`event ${time}: operation ${event.id} returns a second time`);
    operations[position] = { ...called, output: event.output, return: time };
  });
  return operations as CheckOperation<Input, Output>[];
};

/** @throws HistoryError on a duplicate id, a time that is not a number, and a return before its call. */
export const validateOperations = (operations: readonly CheckOperation<unknown, unknown>[]): void => {
  if (!Array.isArray(operations)) requireObjects(operations);
  let ascending = true;
  let previous = Number.NEGATIVE_INFINITY;
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at]!;
    const { id, call, return: end } = operation;
    if (!(id > previous)) ascending = false;
    previous = id;
    if (!Number.isFinite(call) || (end !== null && !(end >= call && end < Number.POSITIVE_INFINITY)))
      throw new HistoryError(describeInvalidTime(operation));
  }
  if (!ascending) validateIds(operations);
};

const describeInvalidTime = ({ id, call, return: end }: CheckOperation<unknown, unknown>): string => {
  if (!Number.isFinite(call)) return `operation ${id}: its call time is ${call}, not a number`;
  return Number.isFinite(end)
    ? `operation ${id} returns at ${end}, before its call at ${call}: times must come from one clock`
    : `operation ${id}: its return time is ${end}; write null for an operation that never returned`;
};

/** @throws HistoryError unless `operations` is an array of objects */
export const requireObjects = (operations: readonly unknown[]): void => {
  if (!Array.isArray(operations)) throw new HistoryError(`the operations are ${operations}; expected a list`);
  for (let at = 0; at < operations.length; at++)
    if (typeof operations[at] !== 'object' || operations[at] === null)
      throw new HistoryError(`at position ${at} of the operations is ${operations[at]}; expected an operation`);
};

const validateIds = (operations: readonly CheckOperation<unknown, unknown>[]): void => {
  const seen = new Set<number>();
  for (const [at, { id }] of operations.entries()) {
    if (typeof id !== 'number' || Number.isNaN(id))
      throw new HistoryError(`the operation at position ${at} has the id ${id}; expected a number`);
    if (seen.has(id)) throw new HistoryError(`two operations have the id ${id}: ids must be unique`);
    seen.add(id);
  }
};

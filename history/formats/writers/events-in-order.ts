/**
 * Converts operations to a sequence of events in which one operation precedes another if and only if it completed
 * before the other was invoked. Knossos and Elle use the order of events, not their times. If one operation completes
 * in the same nanosecond that another is invoked, the two are concurrent, so at equal times invocations come before
 * completions.
 *
 * The exception is a client that invokes at the instant its previous operation completes: that completion must come
 * first. One such client can be written after the other invocations and before the other completions. For two there is
 * no valid order, because each one's invocation would have to precede the other's completion. All but one therefore
 * continue under a new process number.
 */

import type { Operation } from '../../operation.ts';

export interface OrderedEvent {
  readonly operation: Operation;
  readonly invokes: boolean;
  /** The client's process number in the output, chosen so that no process has two operations open at once. */
  readonly process: number;
}

export function* eventsInOrder(operations: readonly Operation[]): Generator<OrderedEvent> {
  const invocations = [...operations].sort((a, b) => a.invokedAt - b.invokedAt || a.index - b.index);
  const completions = operations.filter((operation) => operation.completedAt !== null);
  completions.sort((a, b) => completionTimeOf(a) - completionTimeOf(b) || a.index - b.index);
  const numbers = new ProcessNumbers(operations);
  let nextInvocation = 0;
  let nextCompletion = 0;
  while (nextInvocation < invocations.length || nextCompletion < completions.length) {
    const invocation = invocations[nextInvocation];
    const completion = completions[nextCompletion];
    const time = Math.min(
      invocation?.invokedAt ?? Infinity,
      completion === undefined ? Infinity : completionTimeOf(completion),
    );
    // Usually there is only one event at each time.
    const invoked: Operation[] = [];
    for (let next = invocations[nextInvocation]; next?.invokedAt === time; next = invocations[++nextInvocation])
      invoked.push(next);
    const completed: Operation[] = [];
    for (let next = completions[nextCompletion]; next?.completedAt === time; next = completions[++nextCompletion])
      completed.push(next);
    yield* eventsAt(time, invoked, completed, numbers);
  }
}

function* eventsAt(
  time: number,
  invoked: readonly Operation[],
  completed: readonly Operation[],
  numbers: ProcessNumbers,
): Generator<OrderedEvent> {
  const alreadyCompleted = new Set<Operation>();
  let chainedInvocations: Operation[] = [];
  if (invoked.length > 0) {
    const seen = new Set<number>();
    const invokingTwice = new Set<number>();
    for (const { process } of invoked) (seen.has(process) ? invokingTwice : seen).add(process);
    const needsCompletionFirst = ({ process }: Operation): boolean =>
      invokingTwice.has(process) || numbers.openOf(process) !== undefined;
    const firstChained = invoked.find(needsCompletionFirst);
    for (const operation of invoked)
      if (operation.process !== firstChained?.process)
        yield { operation, invokes: true, process: numbers.invoke(operation) };
    if (firstChained !== undefined)
      chainedInvocations = invoked.filter(({ process }) => process === firstChained.process);
  }
  for (const operation of chainedInvocations) {
    const before = numbers.openOf(operation.process);
    if (before?.completedAt === time) {
      alreadyCompleted.add(before);
      yield { operation: before, invokes: false, process: numbers.complete(before) };
    }
    yield { operation, invokes: true, process: numbers.invoke(operation) };
  }
  for (const operation of completed)
    if (!alreadyCompleted.has(operation)) yield { operation, invokes: false, process: numbers.complete(operation) };
}

/** Tracks the process number that each client currently uses. */
class ProcessNumbers {
  readonly #open = new Map<number, Operation>();
  readonly #current = new Map<number, number>();
  readonly #ofOperation = new Map<Operation, number>();
  #next = 0;

  constructor(operations: readonly Operation[]) {
    for (const { process } of operations) if (process >= this.#next) this.#next = process + 1;
  }

  openOf(process: number): Operation | undefined {
    return this.#open.get(process);
  }

  /** Assigns a new number if the client still has an open operation. */
  invoke(operation: Operation): number {
    const { process } = operation;
    if (this.#open.has(process)) this.#current.set(process, this.#next++);
    const number = this.#current.get(process) ?? process;
    this.#open.set(process, operation);
    this.#ofOperation.set(operation, number);
    return number;
  }

  complete(operation: Operation): number {
    const { process } = operation;
    if (this.#open.get(process) === operation) this.#open.delete(process);
    const number = this.#ofOperation.get(operation) ?? process;
    this.#ofOperation.delete(operation);
    return number;
  }
}

function completionTimeOf(operation: Operation): number {
  return operation.completedAt ?? Infinity;
}

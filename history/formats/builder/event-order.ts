/**
 * Makes the times of events agree with their real order.
 *
 * File order takes precedence, because one process wrote the events as they happened. Jepsen timestamps an event before
 * writing it, so its times can go slightly backwards. Times take precedence in a file that was written as operations
 * ended, or put together from the logs of several clients. Any other file is refused if its times and its order put two
 * operations in opposite orders, which no delay in logging explains. Equal times mean concurrent.
 */

import { endTimeOf, FINAL_READ, type MutableOperation, sortByInvocation } from '../../operation.ts';
import { HistoryError } from '../format.ts';
import { Integers } from './integers.ts';

/**
 * The events in file order, each stored as the position of its operation. An operation's first event is its invocation.
 */
export class EventOrder {
  readonly #events = new Integers();
  #timed: boolean | null = null;
  #first: number | null = null;
  #last = Number.NEGATIVE_INFINITY;
  #differ = false;
  /** The first line where time goes backwards. */
  #back: number | null = null;
  /** Whether every completion so far directly followed its invocation. */
  #ended = true;

  /**
   * Returns the event's time, or its position if the file has no times. Throws HistoryError if only some events have a
   * time.
   */
  add(operation: number, time: number | null, invokes: boolean, line: number): number {
    this.#timed ??= time !== null;
    if (this.#timed !== (time !== null))
      throw new HistoryError(`:time is ${time === null ? 'missing' : 'given'}, unlike earlier in this file`, line);
    const position = this.#events.length;
    this.#events.push(operation);
    if (time === null) return position;
    this.#first ??= time;
    if (time !== this.#first) this.#differ = true;
    if (time < this.#last) this.#back ??= line;
    this.#last = time;
    if (this.#ended && !invokes) this.#ended = this.#events.at(position - 1) === operation;
    return time;
  }

  get timeless(): boolean {
    return this.#timed === false || (!this.#differ && this.#events.length > 2);
  }

  /** Whether positions stand for the times of events. */
  get usesPositions(): boolean {
    return this.#events.length > 0 && this.timeless;
  }

  /** Reconciles times with file order (see the top of this file). Returns notes on the adjustments. */
  settle(operations: MutableOperation[], isExcerpt: boolean): string[] {
    if (this.usesPositions) {
      if (this.#timed === true) this.#each(operations, (_, position) => position);
      return ['the file has no times: the positions of events stand for them'];
    }
    if (this.#back === null) return [];
    const runForwards = operations.every((one) => endTimeOf(one) >= one.invokedAt);
    if (runForwards && (this.#ended || this.#isJoined(operations))) {
      sortByInvocation(operations);
      const how = this.#ended ? 'operations were logged on completion' : 'operations come from several logs';
      return [`${how}: they are ordered by their times, not by their position in the file`];
    }
    if (!isExcerpt && this.#reverses(operations))
      throw new HistoryError(
        'times run backwards, and contradict the order of the operations: sort the events by time',
        this.#back,
      ).advising(', or pass --columns time=none if they are in the right order', { columns: 'time=none' });
    let last = Number.NEGATIVE_INFINITY;
    let completed = Number.NEGATIVE_INFINITY;
    let completedAs = Number.NaN;
    this.#each(operations, (time, _, invokes) => {
      last = Math.max(last, time);
      if (invokes && last <= completed && time !== completedAs) last = completed + 1;
      if (!invokes) [completed, completedAs] = [last, time];
      return last;
    });
    return [`times run backwards at line ${this.#back}: events are ordered as in the file`];
  }

  /** Whether time runs backwards where one set of clients ends and another begins. */
  #isJoined(operations: readonly MutableOperation[]): boolean {
    const clientAt = (position: number) => operations[this.#events.at(position) as number]?.process;
    const lastEvents = new Map<number | undefined, number>();
    for (let position = 0; position < this.#events.length; position++) lastEvents.set(clientAt(position), position);
    let busyUntil = -1;
    let last = Number.NEGATIVE_INFINITY;
    let isJoined = false;
    this.#each(operations, (time, position) => {
      isJoined ||= time < last && busyUntil < position;
      busyUntil = Math.max(busyUntil, lastEvents.get(clientAt(position)) as number);
      last = time;
      return time;
    });
    return isJoined;
  }

  /** Whether an operation follows another in the file, but by its times ended before that one began. */
  #reverses(operations: readonly MutableOperation[]): boolean {
    let latestStart = Number.NEGATIVE_INFINITY;
    let reverses = false;
    this.#each(operations, (time, position, invokes) => {
      const { invokedAt, completedAt } = operations[this.#events.at(position) as number] as MutableOperation;
      if (invokes) reverses ||= completedAt !== null && completedAt < latestStart;
      else latestStart = Math.max(latestStart, invokedAt);
      return time;
    });
    return reverses;
  }

  #each(
    operations: readonly MutableOperation[],
    settled: (time: number, position: number, invokes: boolean) => number,
  ): void {
    const begun = new Uint8Array(operations.length);
    for (let position = 0; position < this.#events.length; position++) {
      const at = this.#events.at(position) as number;
      const operation = operations[at] as MutableOperation;
      if (begun[at] === 1) operation.completedAt = settled(operation.completedAt ?? 0, position, false);
      else operation.invokedAt = settled(operation.invokedAt, position, true);
      begun[at] = 1;
    }
  }
}

/**
 * An operation of which only the completion is known, as in an excerpt, is taken to have begun as early as possible:
 * after its client's previous one, or before everything else. That rules out no order that could have happened. A final
 * read begins when all else is over.
 */
export function beginEarly(lone: MutableOperation[], operations: MutableOperation[]): void {
  if (lone.length === 0) return;
  const start = operations.reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity);
  const freeFrom = new Map<number, number>();
  for (const one of lone.sort((a, b) => a.index - b.index)) {
    if (one.value !== FINAL_READ) one.invokedAt = Math.min(one.invokedAt, freeFrom.get(one.process) ?? start);
    freeFrom.set(one.process, Number(one.completedAt) + 1);
  }
  sortByInvocation(operations);
}

/**
 * Makes the times of events agree with their real order. Equal times mean concurrent. The first rule that applies
 * decides:
 *
 * 1. If the file has no times, or the same time throughout, each event's position becomes its time.
 * 2. If times never run backwards, nothing changes.
 * 3. If the file was written as operations ended, or put together from the logs of several clients, the times win, and
 *    the operations are sorted by them. No operation may end before it begins.
 * 4. If times and file order put two operations in opposite orders, which no delay in logging explains, the file is
 *    refused, unless it is an excerpt.
 * 5. Otherwise file order wins, because one process wrote the events as they happened, and times are raised to fit.
 *    Jepsen timestamps an event before writing it, so its times can go slightly backwards.
 */

import { OperationColumns } from '../../columns.ts';
import { FINAL_READ, type MutableOperation, sortByInvocation } from '../../operation.ts';
import { HistoryError } from '../format.ts';
import { formatLocation } from '../location.ts';
import { NumberList } from './number-list.ts';

/**
 * The events in file order, each stored as the position of its operation. An operation's first event is its invocation.
 */
export class EventOrder {
  readonly #events = new NumberList();
  #hasTimes: boolean | null = null;
  #firstTime: number | null = null;
  #previousTime = Number.NEGATIVE_INFINITY;
  #timesDiffer = false;
  /** The first line where time goes backwards. */
  #firstBackwardsLine: number | null = null;
  /** Whether every completion so far directly followed its invocation. */
  #isLoggedOnCompletion = true;

  /**
   * Returns the event's time, or its position if the file has no times. Throws HistoryError if only some events have a
   * time.
   */
  add(operation: number, time: number | null, isInvocation: boolean, line: number): number {
    this.#hasTimes ??= time !== null;
    if (this.#hasTimes !== (time !== null))
      throw new HistoryError(`:time is ${time === null ? 'missing' : 'given'}, unlike earlier in this file`, line);
    const position = this.#events.length;
    this.#events.push(operation);
    if (time === null) return position;
    this.#firstTime ??= time;
    if (time !== this.#firstTime) this.#timesDiffer = true;
    if (time < this.#previousTime) this.#firstBackwardsLine ??= line;
    this.#previousTime = time;
    if (this.#isLoggedOnCompletion && !isInvocation)
      this.#isLoggedOnCompletion = this.#events.at(position - 1) === operation;
    return time;
  }

  get timeless(): boolean {
    return this.#hasTimes === false || (!this.#timesDiffer && this.#events.length > 2);
  }

  /** Whether positions stand for the times of events. */
  get usesPositions(): boolean {
    return this.#events.length > 0 && this.timeless;
  }

  /** Reconciles times with file order (see the top of this file), and adds notes on the adjustments. */
  reconcileTimes(history: OperationColumns, isExcerpt: boolean, notes: string[]): OperationColumns {
    if (this.usesPositions) {
      if (this.#hasTimes === true) this.#mapEventTimes(history, (_, position) => position);
      notes.push('the file has no times: the positions of events stand for them');
    }
    if (this.usesPositions || this.#firstBackwardsLine === null) return history;
    const { invokedAt, completedAt } = history;
    const runForwards = !completedAt.some((end, at) => end < (invokedAt[at] as number));
    if (runForwards && (this.#isLoggedOnCompletion || this.#isConcatenated(history))) {
      const cause = this.#isLoggedOnCompletion
        ? 'operations were logged on completion'
        : 'operations come from several logs';
      notes.push(`${cause}: they are ordered by their times, not by their position in the file`);
      return renumberByInvocation(history);
    }
    if (!isExcerpt && this.#hasReversedPair(history))
      throw new HistoryError(
        'times run backwards, and contradict the order of the operations: sort the events by time',
        this.#firstBackwardsLine,
      ).advising(', or pass --columns time=none if they are in the right order', { columns: 'time=none' });
    let last = Number.NEGATIVE_INFINITY;
    let adjustedCompletionTime = Number.NEGATIVE_INFINITY;
    let recordedCompletionTime = Number.NaN;
    // Make the times monotonic. An invocation stays strictly after the previous completion, unless the file gave both
    // the same time.
    this.#mapEventTimes(history, (time, _, isInvocation) => {
      last = Math.max(last, time);
      if (isInvocation && last <= adjustedCompletionTime && time !== recordedCompletionTime)
        last = adjustedCompletionTime + 1;
      if (!isInvocation) {
        adjustedCompletionTime = last;
        recordedCompletionTime = time;
      }
      return last;
    });
    notes.push(`times run backwards at ${formatLocation(this.#firstBackwardsLine)}: events are ordered as in the file`);
    return history;
  }

  /** Whether time runs backwards where one set of clients ends and another begins. */
  #isConcatenated(history: OperationColumns): boolean {
    const clientAt = (position: number) => history.process[this.#events.at(position) as number];
    const lastEvents = new Map<number | undefined, number>();
    for (let position = 0; position < this.#events.length; position++) lastEvents.set(clientAt(position), position);
    let busyUntil = -1;
    let last = Number.NEGATIVE_INFINITY;
    let isConcatenated = false;
    this.#mapEventTimes(history, (time, position) => {
      isConcatenated ||= time < last && busyUntil < position;
      busyUntil = Math.max(busyUntil, lastEvents.get(clientAt(position)) as number);
      last = time;
      return time;
    });
    return isConcatenated;
  }

  /** Whether an operation follows another in the file, but by its times ended before that one began. */
  #hasReversedPair(history: OperationColumns): boolean {
    let latestStart = Number.NEGATIVE_INFINITY;
    let reverses = false;
    this.#mapEventTimes(history, (time, position, isInvocation) => {
      const at = this.#events.at(position) as number;
      if (isInvocation) reverses ||= (history.completedAt[at] as number) < latestStart;
      else latestStart = Math.max(latestStart, history.invokedAt[at] as number);
      return time;
    });
    return reverses;
  }

  #mapEventTimes(
    history: OperationColumns,
    mapTime: (time: number, position: number, isInvocation: boolean) => number,
  ): void {
    const begun = new Uint8Array(history.length);
    for (let position = 0; position < this.#events.length; position++) {
      const at = this.#events.at(position) as number;
      const field = begun[at] === 1 ? 'completedAt' : 'invokedAt';
      const time = (begun[at] === 1 ? history.completedAt : history.invokedAt)[at] as number;
      const mapped = mapTime(time, position, begun[at] === 0);
      if (mapped !== time) history.update(field, at, mapped);
      begun[at] = 1;
    }
  }
}

/**
 * An operation of which only the completion is known, as in an excerpt, is taken to have begun as early as possible:
 * after its client's previous one, or before everything else. That rules out no order that could have happened. A final
 * read begins when all else is over.
 */
export function backdateInvocations(unpaired: MutableOperation[], history: OperationColumns): OperationColumns {
  if (unpaired.length === 0) return history;
  const start = history.objects.reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity);
  const freeFrom = new Map<number, number>();
  for (const operation of unpaired.sort((a, b) => a.index - b.index)) {
    if (operation.value !== FINAL_READ)
      operation.invokedAt = Math.min(operation.invokedAt, freeFrom.get(operation.process) ?? start);
    freeFrom.set(operation.process, Number(operation.completedAt) + 1);
  }
  return renumberByInvocation(history);
}

/** The objects are shared with `history`, which keeps their order in the file. */
export function renumberByInvocation(history: OperationColumns): OperationColumns {
  const operations = history.objects.slice();
  sortByInvocation(operations);
  return OperationColumns.of(operations);
}

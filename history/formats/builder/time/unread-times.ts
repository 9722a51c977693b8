/**
 * Watches a file of events that seems to have no times, for times under a name that the reader does not know. The order
 * of the lines stands in for missing times. That is wrong if a field rises from invocations to their completions, but
 * not from line to line, so such a file is refused.
 */

import type { Json } from '../../../operation.ts';
import { addColumnsAdvice } from '../../dialect/columns.ts';
import type { RecordFields } from '../../dialect/fields.ts';
import * as FIELD from '../../dialect/slots.ts';
import { matchesFieldName, visitNested } from '../../doubts/marks.ts';
import { HistoryError } from '../../format.ts';
import { TimeParser } from './parser.ts';

interface Candidate {
  readonly clock: TimeParser;
  /** By the position of each open operation. */
  readonly starts: Map<number, number>;
  previous: number;
  /** False while all invocations have 0, which loggers write into a field that only completions use. */
  isOnInvocations: boolean;
  /** How many completions had a higher value than their invocation, and how many a lower one. */
  rises: number;
  falls: number;
  firstBackwardsLine: number | null;
}

/** Stands for two fields: the start of an invocation, and the end of a completion. */
const START_AND_END = '';
/** A clock may be set back now and then. */
const RISES_PER_FALL = 10;
const CANDIDATES_MAX = 200;

export class UnreadTimes {
  /** Null for a field that has held something other than a time. */
  readonly #candidates = new Map<string, Candidate | null>();

  /** Takes an event without a time, which belongs to the operation at `position`. */
  observe(fields: RecordFields, position: number, isInvocation: boolean): void {
    const { plan, record } = fields;
    const bound = (isInvocation ? undefined : record[FIELD.completedAt]) ?? record[FIELD.invokedAt];
    if (plan.unknown.length > 0 || bound !== undefined || record[FIELD.duration] !== undefined)
      this.#addFields(fields, bound, position, isInvocation);
  }

  #addFields(fields: RecordFields, bound: Json | undefined, position: number, isInvocation: boolean): void {
    const { plan, record, values, line } = fields;
    const visit = (name: string, value: Json = null): void => {
      if (typeof value !== 'object') this.#add(name, value, position, isInvocation, line);
    };
    visit(START_AND_END, bound);
    // A name such as "elapsed" may mean the time since the test began.
    visit(fields.nameOf(FIELD.duration), record[FIELD.duration]);
    for (const { name, at } of plan.unknown) {
      const value = values[at];
      if (typeof value === 'object') visitNested(name, value, visit);
      else if (name !== '') visit(name, value);
    }
  }

  #add(name: string, value: Json, position: number, isInvocation: boolean, line: number): void {
    if (!this.#candidates.has(name) && isInvocation && this.#candidates.size < CANDIDATES_MAX)
      this.#candidates.set(name, createCandidate());
    const candidate = this.#candidates.get(name);
    if (!candidate) return;
    const time = candidate.clock.read(value, undefined);
    if (time === undefined) this.#candidates.set(name, null);
    if (typeof time !== 'number') return;
    if (isInvocation && value !== 0) candidate.isOnInvocations = true;
    if (time < candidate.previous) candidate.firstBackwardsLine ??= line;
    candidate.previous = time;
    const start = candidate.starts.get(position) ?? time;
    if (time > start) candidate.rises++;
    if (time < start) candidate.falls++;
    if (isInvocation) candidate.starts.set(position, time);
    else candidate.starts.delete(position);
  }

  /** Throws HistoryError. `ignored` are the fields that the user has declared meaningless. */
  requireNone(ignored: readonly string[]): void {
    for (const [name, candidate] of this.#candidates) {
      if (!candidate?.isOnInvocations || candidate.firstBackwardsLine === null) continue;
      if (candidate.rises <= RISES_PER_FALL * candidate.falls) continue;
      if (ignored.some((ignoredName) => matchesFieldName(name, ignoredName))) continue;
      const error = new HistoryError(
        name === START_AND_END
          ? 'the starts and ends of events are not in the order of the lines: give each event its "time" with --map'
          : `"${name}" looks like the time of events, and is not in the order of the lines`,
        candidate.firstBackwardsLine,
      );
      if (name !== START_AND_END) addColumnsAdvice(error, '; if it is the time, pass', [['time', name]]);
      throw addColumnsAdvice(error, '; if the lines are in the real order, pass', [['time', 'none']]);
    }
  }
}

const createCandidate = (): Candidate => ({
  clock: new TimeParser(),
  starts: new Map(),
  previous: Number.NEGATIVE_INFINITY,
  isOnInvocations: false,
  rises: 0,
  falls: 0,
  firstBackwardsLine: null,
});

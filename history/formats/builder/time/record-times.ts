/**
 * Reads the times of the current record of a history file: the time of an event, or the start and end of a whole
 * operation. One of those two may be computed from a duration. Fields are addressed by their slot, such as
 * `FIELD.time`.
 */

import { addColumnsAdvice } from '../../dialect/columns.ts';
import type { RecordFields } from '../../dialect/fields.ts';
import * as FIELD from '../../dialect/slots.ts';
import type { HistoryError } from '../../format.ts';
import { readOutcome, readStatus } from '../outcomes.ts';
import { TimeParser } from './parser.ts';
import { describeExpectedTime, inferUnixTimeUnit, parseDurationNs } from './units.ts';

const UNIT_HINT = 'give it one of ns, us, ms and s';
const addUnitAdvice = (error: HistoryError, field: string, name: string): HistoryError =>
  addColumnsAdvice(error, ', as in', [[field, `${name}:ms`]]);

/** Go leaves the end of a call that never returned at its zero value. */
function isEndUnset(fields: RecordFields): boolean {
  const end = fields.record[FIELD.completedAt];
  // A zero end counts as unset only if the start is after zero (or a date) and the outcome is indeterminate.
  if (typeof end === 'number' ? end !== 0 : end !== '0' && end !== '0001-01-01T00:00:00Z') return false;
  return (
    !(Number(fields.record[FIELD.invokedAt] ?? 0) <= 0) && readOutcome(fields, readStatus(fields), false) === 'info'
  );
}

export class RecordTimes {
  readonly clock = new TimeParser();
  readonly #fields: RecordFields;
  #sharesUnit = false;

  constructor(fields: RecordFields) {
    this.#fields = fields;
  }

  /** The time in a field; null if there is none. */
  readTime(slot: number, unit = this.#unitOf(slot)): number | null {
    const given = this.#fields.record[slot];
    const time = this.clock.read(given, unit);
    if (time === undefined) throw this.#fields.createFieldError(slot, describeExpectedTime(given));
    return time;
  }

  /** The unit in the field's name, or else in that of the start or the end. */
  #unitOf(slot: number): number | undefined {
    const fields = this.#fields;
    if (!fields.plan.hasUnits) return undefined;
    return (
      fields.columnOf(slot)?.unit ?? fields.columnOf(FIELD.invokedAt)?.unit ?? fields.columnOf(FIELD.completedAt)?.unit
    );
  }

  readSpan(): { readonly start: number; readonly end: number | null } {
    const fields = this.#fields;
    const { record } = fields;
    if (isEndUnset(fields)) record[FIELD.completedAt] = null;
    const hasBoth = (record[FIELD.invokedAt] ?? null) !== null && (record[FIELD.completedAt] ?? null) !== null;
    const { start, end } =
      hasBoth || (record[FIELD.duration] ?? null) === null
        ? { start: this.readTime(FIELD.invokedAt), end: this.readTime(FIELD.completedAt) }
        : this.#spanFromDuration();
    if (start === null && !fields.columnOf(FIELD.invokedAt) && fields.columnOf(FIELD.completedAt)?.isAlias)
      throw fields.error(
        `the operation has "${fields.nameOf(FIELD.completedAt)}" but no start time; write it even if it is 0`,
      );
    if (start === null) throw fields.createFieldError(FIELD.invokedAt, describeExpectedTime(null));
    if (end === null || end >= start) return { start, end };
    const describeField = (slot: number): string => `${fields.nameOf(slot)} (${record[slot]})`;
    throw fields.error(
      hasBoth
        ? `${describeField(FIELD.completedAt)} is before ${describeField(FIELD.invokedAt)}`
        : `${describeField(FIELD.duration)} is negative`,
    );
  }

  #spanFromDuration(): { readonly start: number; readonly end: number } {
    const fields = this.#fields;
    const { record } = fields;
    const slot = (record[FIELD.invokedAt] ?? null) === null ? FIELD.completedAt : FIELD.invokedAt;
    const name = fields.nameOf(slot);
    const time = fields.nameOf(FIELD.time);
    if ((record[slot] ?? null) === null) {
      const error = fields.error(`"${time}" could be the start or the end of an operation`);
      throw addColumnsAdvice(addColumnsAdvice(error, ': choose with', [['start', time]]), ' or', [['end', time]]);
    }
    const given = record[FIELD.duration];
    const durationWithUnit = typeof given === 'string' ? parseDurationNs(given) : undefined;
    const duration = durationWithUnit ?? this.readTime(FIELD.duration) ?? 0;
    let unit = this.#unitOf(slot);
    if (unit === undefined && (durationWithUnit !== undefined || this.#unitOf(FIELD.duration) !== undefined)) {
      const numericTime = Number(record[slot]);
      unit = inferUnixTimeUnit(numericTime);
      if (unit === undefined && !Number.isNaN(numericTime))
        throw addUnitAdvice(
          fields.error(
            `"${fields.nameOf(FIELD.duration)}" has a unit and "${name}" has none; expected a name with a unit, like ${name}_ms, or ${UNIT_HINT}`,
          ),
          slot === FIELD.invokedAt ? 'start' : 'end',
          name,
        );
    }
    const anchorTime = this.readTime(slot, unit) as number;
    if (durationWithUnit === undefined && duration !== 0 && this.#unitOf(FIELD.duration) === undefined)
      this.#requireSharedUnit(slot, duration);
    return slot === FIELD.invokedAt
      ? { start: anchorTime, end: anchorTime + duration }
      : { start: anchorTime - duration, end: anchorTime };
  }

  /**
   * A duration without a unit is assumed to have the unit of the start or end. Throws HistoryError if the file's first
   * duration makes that implausible, as when the start is a date.
   */
  #requireSharedUnit(slot: number, duration: number): void {
    if (this.#sharesUnit) return;
    const fields = this.#fields;
    const given = fields.record[slot];
    const time = Number(given);
    const isNumber = !Number.isNaN(time) || /^[\d\s.,'’]+[MN]?$/.test(String(given));
    // Nobody notes starts to a fraction of a second, and durations in whole seconds.
    this.#sharesUnit =
      isNumber && !(inferUnixTimeUnit(time) === 1e9 && !Number.isInteger(time) && Number.isInteger(duration));
    if (this.#sharesUnit) return;
    const name = fields.nameOf(FIELD.duration);
    throw addUnitAdvice(fields.error(`"${name}" has no unit: ${UNIT_HINT}`), 'duration', name);
  }
}

/**
 * Reads the times of a record: that of an event, or the start and end of a whole operation, of which a duration may
 * replace one.
 */

import { advisingColumns } from '../dialect/columns.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import type { HistoryError } from '../format.ts';
import { Clock } from './clock.ts';
import { outcomeIn, statusIn } from './outcomes.ts';
import { durationOf, expectedTime, unitSince1970 } from './time-text.ts';

const GIVE_UNIT = 'give it one of ns, us, ms and s';
const advisingUnit = (error: HistoryError, field: string, name: string): HistoryError =>
  advisingColumns(error, ', as in', [[field, `${name}:ms`]]);

/** Go leaves the end of a call that never returned at its zero value. */
function isUnset(fields: Fields): boolean {
  const end = fields.record[F.completedAt];
  if (typeof end === 'number' ? end !== 0 : end !== '0' && end !== '0001-01-01T00:00:00Z') return false;
  return !(Number(fields.record[F.invokedAt] ?? 0) <= 0) && outcomeIn(fields, statusIn(fields), false) === 'info';
}

export class Times {
  readonly clock = new Clock();
  readonly #fields: Fields;
  #sharesUnit = false;

  constructor(fields: Fields) {
    this.#fields = fields;
  }

  /** The time in a field; null if there is none. */
  in(place: number, unit = this.#unitOf(place)): number | null {
    const given = this.#fields.record[place];
    const time = this.clock.read(given, unit);
    if (time === undefined) throw this.#fields.wrong(place, expectedTime(given));
    return time;
  }

  /** The unit in the field's name, or else in that of the start or the end. */
  #unitOf(place: number): number | undefined {
    const fields = this.#fields;
    if (!fields.plan.hasUnits) return undefined;
    return fields.columnOf(place)?.unit ?? fields.columnOf(F.invokedAt)?.unit ?? fields.columnOf(F.completedAt)?.unit;
  }

  span(): readonly [start: number, end: number | null] {
    const fields = this.#fields;
    const { record } = fields;
    if (isUnset(fields)) record[F.completedAt] = null;
    const hasBoth = (record[F.invokedAt] ?? null) !== null && (record[F.completedAt] ?? null) !== null;
    const span =
      hasBoth || (record[F.duration] ?? null) === null
        ? ([this.in(F.invokedAt), this.in(F.completedAt)] as const)
        : this.#lasting();
    const [start, end] = span;
    if (start === null && !fields.columnOf(F.invokedAt) && fields.columnOf(F.completedAt)?.isAlias)
      throw fields.error(
        `the operation has "${fields.nameOf(F.completedAt)}" but no start time; write it even if it is 0`,
      );
    if (start === null) throw fields.wrong(F.invokedAt, expectedTime(null));
    if (end === null || end >= start) return span as readonly [number, number | null];
    const said = (place: number): string => `${fields.nameOf(place)} (${record[place]})`;
    throw fields.error(
      hasBoth ? `${said(F.completedAt)} is before ${said(F.invokedAt)}` : `${said(F.duration)} is negative`,
    );
  }

  #lasting(): readonly [start: number, end: number] {
    const fields = this.#fields;
    const { record } = fields;
    const place = (record[F.invokedAt] ?? null) === null ? F.completedAt : F.invokedAt;
    const name = fields.nameOf(place);
    const time = fields.nameOf(F.time);
    if ((record[place] ?? null) === null) {
      const error = fields.error(`"${time}" could be the start or the end of an operation`);
      throw advisingColumns(advisingColumns(error, ': choose with', [['start', time]]), ' or', [['end', time]]);
    }
    const given = record[F.duration];
    const told = typeof given === 'string' ? durationOf(given) : undefined;
    const took = told ?? this.in(F.duration) ?? 0;
    let unit = this.#unitOf(place);
    if (unit === undefined && (told !== undefined || this.#unitOf(F.duration) !== undefined)) {
      const number = Number(record[place]);
      unit = unitSince1970(number);
      if (unit === undefined && !Number.isNaN(number))
        throw advisingUnit(
          fields.error(
            `"${fields.nameOf(F.duration)}" has a unit and "${name}" has none; expected a name with a unit, like ${name}_ms, or ${GIVE_UNIT}`,
          ),
          place === F.invokedAt ? 'start' : 'end',
          name,
        );
    }
    const known = this.in(place, unit) as number;
    if (told === undefined && took !== 0 && this.#unitOf(F.duration) === undefined)
      this.#refuseBareDuration(place, took);
    return place === F.invokedAt ? [known, known + took] : [known - took, known];
  }

  /** A duration without a unit has that of the time beside it. The file's first one shows whether that can be so. */
  #refuseBareDuration(place: number, took: number): void {
    if (this.#sharesUnit) return;
    const fields = this.#fields;
    const given = fields.record[place];
    const time = Number(given);
    const isNumber = !Number.isNaN(time) || /^[\d\s.,'’]+[MN]?$/.test(String(given));
    // Nobody notes starts to a fraction of a second, and durations in whole seconds.
    this.#sharesUnit = isNumber && !(unitSince1970(time) === 1e9 && !Number.isInteger(time) && Number.isInteger(took));
    if (this.#sharesUnit) return;
    const name = fields.nameOf(F.duration);
    throw advisingUnit(fields.error(`"${name}" has no unit: ${GIVE_UNIT}`), 'duration', name);
  }
}

/** Watches a file for what the reader does not understand. The checker then tries whether the verdict depends on it. */

import type { Json, Operation } from '../../operation.ts';
import { findsSomething, putsValue } from '../../operation-names.ts';
import type { Builder } from '../builder/builder.ts';
import type { ColumnsFlag } from '../dialect/columns.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import { eventType, isUnderstood, saysFailed } from '../dialect/words.ts';
import { type Doubt, isSomething, positionsOf } from './doubt.ts';
import { wordsOnDroppedReads } from './dropped-reads.ts';
import { likelyData } from './likely-data.ts';
import { likelyMarks } from './likely-marks.ts';
import { isNamed } from './marks.ts';
import { kept, type UnreadField } from './sightings.ts';

export class Doubts {
  readonly #told: ColumnsFlag;
  /** The errors and statuses of the operations that did not succeed, by field and position. */
  readonly #failures = new Map<string, Json[]>();
  /** The positions of the reads whose failure we understand, and of those that have a value all the same. */
  readonly #explained = new Set<number>();
  readonly #withValue = new Set<number>();

  constructor(told: ColumnsFlag) {
    this.#told = told;
  }

  /** Takes the record that completes an operation. */
  see(fields: Fields, position: number, { f, outcome }: Operation): void {
    const { record } = fields;
    if (outcome === 'ok' && record[F.outcome] !== false) return;
    const places = [F.error, F.outcome].filter((place) => isSomething(record[place]) && !isBare(record[place]));
    // In Go, "ok" often says whether the key was found.
    const mayBeLookup = places.length === 0 && record[F.outcome] === false && isNamed(fields.nameOf(F.outcome), 'ok');
    for (const place of mayBeLookup ? [F.outcome] : places) this.#keep(fields.nameOf(place), position, record[place]);
    if (!findsSomething(f)) return;
    // The user's marks and Jepsen's words leave no doubt.
    const isDeclared = fields.marked !== undefined || record[F.type] === 'fail' || record[F.outcome] === 'info';
    const isKnown = (said: Json = null): boolean =>
      !isBare(said) && isUnderstood(typeof said === 'object' ? JSON.stringify(said) : String(said));
    if (isDeclared || saysFailed(record[F.failed]) || [F.type, ...places].some((place) => isKnown(record[place])))
      this.#explained.add(position);
    else if (isSomething(record[F.result] ?? record[F.value])) this.#withValue.add(position);
  }

  #keep(name: string, position: number, word: Json | undefined): void {
    const said = this.#failures.get(name) ?? [];
    said[position] = kept(word);
    this.#failures.set(name, said);
  }

  /** @param result the file's name for the result, which may have held a status */
  find(unread: readonly UnreadField[], { operations, lines }: Builder, result: string | undefined): Doubt[] {
    const { marks, ignored } = this.#told;
    let written: ReadonlySet<Json> | undefined;
    const isData = (value: Json): boolean => {
      written ??= new Set(operations.flatMap((one) => (putsValue(one.f) || one.f === 'cas' ? one.value : [])));
      return written.has(value);
    };
    const ofSuccesses = unread.map((field) => {
      const isDeclared = marks.some((mark) => isNamed(field.name, mark.field));
      return likelyData(field, operations, isData) ?? likelyMarks(field, operations, isData, isDeclared);
    });
    const dropped = new Map<number, boolean>();
    for (const at of positionsOf(operations, ({ outcome, completedAt }) => outcome !== 'ok' && completedAt !== null)) {
      const { f, error } = operations[at] as Operation;
      const isInResult = error !== null && [...this.#failures.values()].every((said) => said[at] === undefined);
      if (result !== undefined && isInResult && !isBare(error)) this.#keep(result, at, error);
      if (findsSomething(f) && !this.#explained.has(at)) dropped.set(at, this.#withValue.has(at));
    }
    const failures = [...this.#failures]
      .map(([name, answered]) => ({ name, answered }))
      .filter(({ name }) => !ignored.some((one) => isNamed(name, one)));
    const ofFailures = [...failures, ...unread].map((field) => wordsOnDroppedReads(field, operations, dropped));
    return [...ofSuccesses, ...ofFailures]
      .filter((suspicion) => suspicion !== null)
      .map(({ positions, ...doubt }) => ({ ...doubt, lines: positions.map((at) => lines.at(at) as number) }));
  }
}

/** Whether a word says only that an answer came or that something went wrong, but not what. */
const isBare = (said: Json = null): boolean =>
  eventType(String(said)) === 'ok' || /^(?:error|fail|failed|failure|no|false|f)$/i.test(String(said));

/** Keeps what a file says about the operations that did not succeed. */

import type { Json, Operation } from '../../operation.ts';
import { returnsFoundValue } from '../../operation-names.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import { eventType, isUnderstood, saysFailed, saysNoAnswer } from '../dialect/words.ts';
import { isSomething, positionsOf } from './doubt.ts';
import type { Unread } from './find-doubts.ts';
import { isNamed, visitNested } from './marks.ts';
import { kept } from './sightings.ts';

export class Failures {
  /** The errors and statuses of the operations that did not succeed, by field and position. */
  readonly #failures = new Map<string, Json[]>();
  /** The positions of the operations whose failure we understand, and of those that have a value all the same. */
  readonly #explained = new Set<number>();
  readonly #withValue = new Set<number>();

  /** Takes the record that completes an operation. */
  see(fields: Fields, position: number, { f, outcome }: Operation): void {
    const { record } = fields;
    if (outcome === 'ok' && record[F.outcome] !== false) return;
    const places = [F.error, F.outcome].filter((place) => isSomething(record[place]) && !isBare(record[place]));
    // In Go, "ok" often says whether the key was found.
    const mayBeLookup = places.length === 0 && record[F.outcome] === false && isNamed(fields.nameOf(F.outcome), 'ok');
    for (const place of mayBeLookup ? [F.outcome] : places)
      visitNested(fields.nameOf(place), record[place], (path, word) => this.#keep(path, position, word));
    // The user's marks and Jepsen's words leave no doubt.
    const isDeclared = fields.marked !== undefined || record[F.type] === 'fail' || record[F.outcome] === 'info';
    const explains = returnsFoundValue(f) ? isUnderstood : saysNoAnswer;
    const isKnown = (said: Json = null): boolean =>
      !isBare(said) && explains(typeof said === 'object' ? JSON.stringify(said) : String(said));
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
  of(operations: readonly Operation[], result: string | undefined): Omit<Unread, 'fields' | 'placeAt'> {
    const dropped = new Map<number, boolean>();
    for (const at of positionsOf(operations, ({ outcome, completedAt }) => outcome !== 'ok' && completedAt !== null)) {
      const { error } = operations[at] as Operation;
      const isInResult = error !== null && [...this.#failures.values()].every((said) => said[at] === undefined);
      if (result !== undefined && isInResult && !isBare(error)) this.#keep(result, at, error);
      if (!this.#explained.has(at)) dropped.set(at, this.#withValue.has(at));
    }
    const failures = [...this.#failures].map(([name, answered]) => ({ name, asked: [], answered }));
    return { operations, result, failures, dropped };
  }
}

/** Whether a word says only that an answer came or that something went wrong, but not what. */
const isBare = (said: Json = null): boolean =>
  eventType(String(said)) === 'ok' || /^(?:error|fail|failed|failure|no|false|f)$/i.test(String(said));

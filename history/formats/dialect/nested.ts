/**
 * Tells objects that hold more fields of a record, such as Porcupine's `Input`, from objects that are stored values.
 */

import { isRecord, type Json } from '../../operation.ts';
import { hasRole } from '../../operation-names.ts';
import { type Column, F, type FieldNames, normalised, UNKNOWN } from './field-names.ts';

/** Names for all that a call was given or returned. */
export const CALL = /^:?(?:args|arguments|input|response|output)$/i;
const OF_ANSWER = [F.result, F.outcome, F.swapped];
const OF_REPLY = [...OF_ANSWER, F.value, F.error, F.failed, F.found, F.absent];
const updates = hasRole('puts', 'counts');
const finds = hasRole('takes');

export interface Surroundings {
  /** The record's function under its standard name; empty if it is not known. */
  readonly f: string;
  readonly hasFunction: boolean;
  readonly mayBeWrapped: boolean;
}

export class NestedObjects {
  readonly #names: FieldNames;
  /** Objects are told apart by their names. These kinds were written, and those were opened in a read's result. */
  readonly #stored = new Set<string>();
  readonly #opened = new Map<string, string>();
  /** Whether the answer to a write was an object of fields. That to a read is one too, then. */
  #hasReplies = false;

  constructor(names: FieldNames) {
    this.#names = names;
  }

  /** Notes a written object. Returns the field in which one like it was wrongly opened, if any. */
  stores(object: object): string | undefined {
    const kind = kindOf(Object.keys(object));
    this.#stored.add(kind);
    return this.#opened.get(kind);
  }

  holdsFields(outer: Column, object: object, { f, hasFunction, mayBeWrapped }: Surroundings): boolean {
    const { name, place } = outer;
    const places = Object.keys(object).map((inner) => this.#names.placeOf(inner));
    if (place === UNKNOWN) return mayBeWrapped && places.includes(F.f);
    if (this.#names.paths.some(({ steps }) => steps[0] === normalised(name))) return true;
    if (place === F.result) return this.#isReply(outer, object, places, f);
    // A checker's report also has nested events, but they are not part of the history.
    if (place === F.f && places.includes(F.type)) return false;
    if (!places.includes(UNKNOWN)) return true;
    // With unknown fields, it may as well be a stored object.
    if (CALL.test(name) && (places.includes(F.key) || places.includes(F.value))) return true;
    return places.includes(F.f) && (place === F.f || !hasFunction);
  }

  #isReply({ name, isAlias }: Column, object: object, places: readonly number[], f: string): boolean {
    const names = Object.keys(object);
    if (this.#stored.size > 0 && this.#stored.has(kindOf(names))) return false;
    const has = (some: readonly number[]): boolean => places.some((place) => some.includes(place));
    this.#hasReplies ||= isAlias && (f === 'put' || f === 'write');
    if (isAlias && (!places.includes(UNKNOWN) || (CALL.test(name) && has(OF_ANSWER)))) return true;
    if (updates(f) || f === 'cas' || f === 'delete') return isAlias || names.length === 0 || has(OF_REPLY);
    // What any other function returns is for its model to judge.
    if (f !== 'read' && f !== 'get' && !finds(f)) return false;
    const isMark =
      CALL.test(name) &&
      this.#stored.size === 0 &&
      (this.#hasReplies || Object.values(object).some((one) => typeof one === 'boolean'));
    if (names.length > 0 && !has(OF_REPLY) && !isMark) return false;
    this.#opened.set(kindOf(names), name);
    return true;
  }
}

const kindOf = (names: string[]): string => names.sort().join();

/** @param path normalised names */
export function valueAt(value: Json | undefined, path: readonly string[]): Json | undefined {
  return path.reduce<Json | undefined>(
    (outer, step) =>
      isRecord(outer) ? Object.entries(outer).find(([name]) => normalised(name) === step)?.[1] : undefined,
    value,
  );
}

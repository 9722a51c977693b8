/**
 * Decides whether a nested object in a history file holds more fields of its record, as Porcupine's `Input` does, or is
 * a value that a client stored. The former is flattened into the record. The decision goes by the object's keys:
 * whether they are known field names, and whether an object with the same keys was written.
 */

import { isRecord, type Json } from '../../operation.ts';
import { hasRole } from '../../operation-names.ts';
import { FIELD, type FieldNames, type FileColumn, normaliseName, UNKNOWN_SLOT } from './field-names.ts';

/** Names of objects that hold all of a call's arguments, or its whole response. */
export const CALL_WRAPPER_NAME = /^:?(?:args|arguments|input|response|output)$/i;
const ANSWER_SLOTS = [FIELD.result, FIELD.outcome, FIELD.swapped];
const ANY_REPLY_SLOTS = [...ANSWER_SLOTS, FIELD.value, FIELD.error, FIELD.failed, FIELD.found, FIELD.absent];
const isUpdate = hasRole('puts', 'counts');
const takesElement = hasRole('takes');

export interface NestingContext {
  /** The record's function under its standard name; empty if it is not known. */
  readonly f: string;
  readonly hasFunction: boolean;
  readonly mayBeWrapped: boolean;
}

export class NestedObjects {
  readonly #names: FieldNames;
  /** The signatures (sorted keys) of the objects that were written. */
  readonly #writtenSignatures = new Set<string>();
  /** The signatures of the read results that were flattened, each with the name of its field. */
  readonly #flattenedSignatures = new Map<string, string>();
  /** Whether a write's result was an object of fields, which suggests that those of reads are too. */
  #hasReplies = false;

  constructor(names: FieldNames) {
    this.#names = names;
  }

  /** Notes a written object. Returns the field in which one like it was wrongly flattened, if any. */
  noteWritten(object: object): string | undefined {
    const signature = signatureOf(Object.keys(object));
    this.#writtenSignatures.add(signature);
    return this.#flattenedSignatures.get(signature);
  }

  /** Whether to flatten `object`, the value of the column `outer`. A slot is the Ordeal field that a name maps to. */
  holdsFields(outer: FileColumn, object: object, { f, hasFunction, mayBeWrapped }: NestingContext): boolean {
    const { name, slot } = outer;
    const slots = Object.keys(object).map((inner) => this.#names.slotOf(inner));
    if (slot === UNKNOWN_SLOT) return mayBeWrapped && slots.includes(FIELD.f);
    if (this.#names.paths.some(({ segments }) => segments[0] === normaliseName(name))) return true;
    if (slot === FIELD.result) return this.#isReply(outer, object, slots, f);
    // A checker's report also has nested events, but they are not part of the history.
    if (slot === FIELD.f && slots.includes(FIELD.type)) return false;
    if (!slots.includes(UNKNOWN_SLOT)) return true;
    // With unknown fields, it may as well be a stored object.
    if (CALL_WRAPPER_NAME.test(name) && (slots.includes(FIELD.key) || slots.includes(FIELD.value))) return true;
    return slots.includes(FIELD.f) && (slot === FIELD.f || !hasFunction);
  }

  /**
   * Whether a result is a reply such as `{"ok": true, "value": 1}`, and not a stored object. `isAlias` is set if its
   * column has another name than `result`, such as `output`. The first rule that applies decides:
   * 1. It is no reply if an object with the same keys was written.
   * 2. Under an alias, it is one if all its keys are known fields. Under `output` or `response`, one of ANSWER_SLOTS is
   *    enough.
   * 3. For an update, it is one if it is under an alias, is empty, or has one of ANY_REPLY_SLOTS.
   * 4. For a read or a take, it is one if it is empty, has one of ANY_REPLY_SLOTS, or seems to be only a status:
   *    `output: {"hit": false}`.
   * 5. For any other function, it is none.
   */
  #isReply({ name, isAlias }: FileColumn, object: object, slots: readonly number[], f: string): boolean {
    const names = Object.keys(object);
    if (this.#writtenSignatures.size > 0 && this.#writtenSignatures.has(signatureOf(names))) return false;
    const has = (wanted: readonly number[]): boolean => slots.some((slot) => wanted.includes(slot));
    this.#hasReplies ||= isAlias && (f === 'put' || f === 'write');
    if (isAlias && (!slots.includes(UNKNOWN_SLOT) || (CALL_WRAPPER_NAME.test(name) && has(ANSWER_SLOTS)))) return true;
    if (isUpdate(f) || f === 'cas' || f === 'delete') return isAlias || names.length === 0 || has(ANY_REPLY_SLOTS);
    // The results of other functions go to the model unchanged.
    if (f !== 'read' && f !== 'get' && !takesElement(f)) return false;
    const seemsStatusOnly =
      CALL_WRAPPER_NAME.test(name) &&
      this.#writtenSignatures.size === 0 &&
      (this.#hasReplies || Object.values(object).some((value) => typeof value === 'boolean'));
    if (names.length > 0 && !has(ANY_REPLY_SLOTS) && !seemsStatusOnly) return false;
    this.#flattenedSignatures.set(signatureOf(names), name);
    return true;
  }
}

const signatureOf = (names: string[]): string => names.sort().join();

/** @param path normalised names */
export function valueAt(value: Json | undefined, path: readonly string[]): Json | undefined {
  return path.reduce<Json | undefined>(
    (outer, segment) =>
      isRecord(outer) ? Object.entries(outer).find(([name]) => normaliseName(name) === segment)?.[1] : undefined,
    value,
  );
}

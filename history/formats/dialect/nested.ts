/**
 * Decides whether a nested object in a history file holds more fields of its record, as Porcupine's `Input` does, or is
 * a value that a client stored. The former is flattened into the record. The decision goes by the object's keys.
 */

import { isRecord, type Json } from '../../operation.ts';
import { type FieldNames, type FileColumn, normaliseName, UNKNOWN_SLOT } from './field-names.ts';
import * as FIELD from './slots.ts';

/** Names of objects that hold all of a call's arguments, or its whole response. */
export const CALL_WRAPPER_NAME = /^:?(?:args|arguments|input|response|output)$/i;

export interface ReplyDetector {
  /** Takes the record's value if that is an object. */
  observeValue(object: object): void;
  /** Whether a result holds fields of its record. `slots` are those of the object's names. */
  isReply(column: FileColumn, object: object, slots: readonly number[]): boolean;
}

interface NestingContext {
  readonly names: FieldNames;
  readonly replies: ReplyDetector | undefined;
  columnOf(slot: number): FileColumn | undefined;
}

/** Whether to flatten `object`, the value of the column `outer`. A slot is the Ordeal field that a name maps to. */
export function holdsFields(fields: NestingContext, outer: FileColumn, object: object, mayBeWrapped: boolean): boolean {
  const { names, replies } = fields;
  const { name, slot } = outer;
  const slots = Object.keys(object).map((inner) => names.slotOf(inner));
  if (slot === UNKNOWN_SLOT) return mayBeWrapped && slots.includes(FIELD.f);
  if (slot === FIELD.result && replies === undefined && fields.columnOf(slot) === outer) return false;
  if (names.paths.some(({ segments }) => segments[0] === normaliseName(name))) return true;
  if (slot === FIELD.result) return replies?.isReply(outer, object, slots) === true;
  // A checker's report also has nested events, but they are not part of the history.
  if (slot === FIELD.f && slots.includes(FIELD.type)) return false;
  if (!slots.includes(UNKNOWN_SLOT)) return true;
  // With unknown fields, it may as well be a stored object.
  if (CALL_WRAPPER_NAME.test(name) && (slots.includes(FIELD.key) || slots.includes(FIELD.value))) return true;
  return slots.includes(FIELD.f) && (slot === FIELD.f || fields.columnOf(FIELD.f) === undefined);
}

/** @param path normalised names */
export function valueAt(value: Json | undefined, path: readonly string[]): Json | undefined {
  return path.reduce<Json | undefined>(
    (outer, segment) =>
      isRecord(outer) ? Object.entries(outer).find(([name]) => normaliseName(name) === segment)?.[1] : undefined,
    value,
  );
}

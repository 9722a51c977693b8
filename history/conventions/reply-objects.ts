/** Tells a store's reply, whose fields are read one by one, from an object that a client stored. */

import { addColumnsAdvice } from '../formats/dialect/columns.ts';
import { type FileColumn, UNKNOWN_SLOT } from '../formats/dialect/field-names.ts';
import type { RecordFields } from '../formats/dialect/fields.ts';
import { CALL_WRAPPER_NAME, type ReplyDetector } from '../formats/dialect/nested.ts';
import * as FIELD from '../formats/dialect/slots.ts';
import { bareName, standardFunctionName } from '../formats/dialect/vocabulary.ts';
import { hasRole, putsValue } from '../operation-names.ts';

const ANSWER_SLOTS = [FIELD.result, FIELD.outcome, FIELD.swapped];
const ANY_REPLY_SLOTS = [...ANSWER_SLOTS, FIELD.value, FIELD.error, FIELD.failed, FIELD.found, FIELD.absent];
const isUpdate = hasRole('puts', 'counts');
const takesElement = hasRole('takes');

export class ReplyObjects implements ReplyDetector {
  readonly #fields: RecordFields;
  readonly #standardNames = new Map<string, string>();
  /** The signatures (sorted keys) of the objects that were written. */
  readonly #writtenSignatures = new Set<string>();
  /** The signatures of the read results that were flattened, each with the name of its field. */
  readonly #flattenedSignatures = new Map<string, string>();
  /** Whether a write's result was an object of fields, which suggests that those of reads are too. */
  #hasReplies = false;

  constructor(fields: RecordFields) {
    this.#fields = fields;
  }

  /** Throws HistoryError if an object like a written one was taken for a reply. */
  observeValue(object: object): void {
    const f = this.#findFunction();
    if (!putsValue(f) && f !== 'cas') return;
    const signature = signatureOf(Object.keys(object));
    this.#writtenSignatures.add(signature);
    const misread = this.#flattenedSignatures.get(signature);
    if (misread === undefined) return;
    const what = `an object like the one written here was taken for the fields of an earlier "${misread}"`;
    throw addColumnsAdvice(this.#fields.error(what), '; if it holds stored objects, pass', [['result', misread]]);
  }

  #findFunction(): string {
    const f = this.#fields.findFunction();
    if (!this.#standardNames.has(f)) this.#standardNames.set(f, standardFunctionName(bareName(f)));
    return this.#standardNames.get(f) as string;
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
  isReply({ name, isAlias }: FileColumn, object: object, slots: readonly number[]): boolean {
    const f = this.#findFunction();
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

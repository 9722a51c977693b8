/**
 * Collects the errors and statuses of unsuccessful operations while a history file is read. Afterwards, find-doubts.ts
 * examines the failures that no known word explains, since their errors may really be results, such as "not found".
 */

import type { Json, Operation } from '../../operation.ts';
import { returnsFoundValue } from '../../operation-names.ts';
import { FIELD } from '../dialect/field-names.ts';
import type { RecordFields } from '../dialect/fields.ts';
import { isUnderstoodError, parseEventType, saysFailed, saysNoAnswer } from '../dialect/vocabulary.ts';
import { findPositions, hasContent } from './doubt.ts';
import { matchesFieldName, visitNested } from './marks.ts';
import type { UnreadData } from './unread-fields.ts';
import { collapseValue } from './unread-fields.ts';

export class FailureCollector {
  /** The errors and statuses of the operations that did not succeed, by field and position. */
  readonly #failures = new Map<string, Json[]>();
  /** The positions of the operations whose failure is understood, such as a timeout. */
  readonly #explained = new Set<number>();
  /** The positions of the other failed operations whose record has a value or a result. */
  readonly #withValue = new Set<number>();

  /** Takes the record that completes an operation. */
  observe(fields: RecordFields, position: number, { f, outcome }: Operation): void {
    const { record } = fields;
    // An operation with `"ok": false` is only provisionally ok, so it is collected too.
    if (outcome === 'ok' && record[FIELD.outcome] !== false) return;
    const slots = [FIELD.error, FIELD.outcome].filter(
      (slot) => hasContent(record[slot]) && !isGenericWord(record[slot]),
    );
    // In Go, "ok" often says whether the key was found.
    const mayBeLookup =
      slots.length === 0 && record[FIELD.outcome] === false && matchesFieldName(fields.nameOf(FIELD.outcome), 'ok');
    for (const slot of mayBeLookup ? [FIELD.outcome] : slots)
      visitNested(fields.nameOf(slot), record[slot], (path, word) => this.#keep(path, position, word));
    // An outcome that was declared with `--columns`, or is given in Jepsen's terms, needs no explanation.
    const isDeclared =
      fields.declaredOutcome !== undefined || record[FIELD.type] === 'fail' || record[FIELD.outcome] === 'info';
    const explains = returnsFoundValue(f) ? isUnderstoodError : saysNoAnswer;
    const isKnown = (reported: Json = null): boolean =>
      !isGenericWord(reported) && explains(typeof reported === 'object' ? JSON.stringify(reported) : String(reported));
    if (isDeclared || saysFailed(record[FIELD.failed]) || [FIELD.type, ...slots].some((slot) => isKnown(record[slot])))
      this.#explained.add(position);
    else if (hasContent(record[FIELD.result] ?? record[FIELD.value])) this.#withValue.add(position);
  }

  #keep(name: string, position: number, word: Json | undefined): void {
    const reported = this.#failures.get(name) ?? [];
    reported[position] = collapseValue(word);
    this.#failures.set(name, reported);
  }

  /**
   * @param resultName what the imported file calls its result field, such as "output". That field may have held a
   * status.
   */
  summarise(
    operations: readonly Operation[],
    resultName: string | undefined,
  ): Omit<UnreadData, 'fields' | 'locationAt'> {
    const unexplainedFailures = new Map<number, boolean>();
    for (const at of findPositions(
      operations,
      ({ outcome, completedAt }) => outcome !== 'ok' && completedAt !== null,
    )) {
      const { error } = operations[at] as Operation;
      const isInResult = error !== null && [...this.#failures.values()].every((reported) => reported[at] === undefined);
      if (resultName !== undefined && isInResult && !isGenericWord(error)) this.#keep(resultName, at, error);
      if (!this.#explained.has(at)) unexplainedFailures.set(at, this.#withValue.has(at));
    }
    const failures = [...this.#failures].map(([name, atCompletion]) => ({ name, atInvocation: [], atCompletion }));
    return { operations, resultName, failures, unexplainedFailures };
  }
}

/** Whether a word says only that an answer came or that something went wrong, but not what. */
const isGenericWord = (reported: Json = null): boolean =>
  parseEventType(String(reported)) === 'ok' || /^(?:error|fail|failed|failure|no|false|f)$/i.test(String(reported));

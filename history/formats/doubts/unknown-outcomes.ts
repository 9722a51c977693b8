/**
 * Collects the unknown words in the outcome field of an imported history. The file is then rejected with one error,
 * which guesses each word's meaning from the operations that have it, and suggests a `--columns` flag for all of them.
 */

import type { Json, Operation } from '../../operation.ts';
import { hasRole, returnsFoundValue } from '../../operation-names.ts';
import { FIELD } from '../dialect/field-names.ts';
import type { RecordFields } from '../dialect/fields.ts';
import { bareName, EXPECTED_OUTCOME, standardFunctionName } from '../dialect/vocabulary.ts';
import { HistoryError, shortJson } from '../format.ts';
import { buildAlternative, hasContent } from './doubt.ts';
import { MEANINGS, type OutcomeMark, sanitiseFieldName, toMarkWord } from './marks.ts';

const WORDS_MAX = 20;
const isConditional = hasRole('tries');

export class UnknownOutcomes {
  /**
   * For each word (a normalised status), the number of updates that have it, and of reads that returned a value
   * (`answers`).
   */
  readonly #words = new Map<string, { readonly field: string; updates: number; answers: number }>();
  /** The words that occur on something other than a cas or a lock request. */
  readonly #wordsOnUnconditional = new Set<string>();
  #error: HistoryError | null = null;
  #isResultField = false;

  /**
   * Throws HistoryError if the field has too many words to be an outcome.
   * @param earlier the operation with that word, unless it is the record in `fields`
   */
  observe(fields: RecordFields, field: string, status: Json, line: number, earlier?: Operation): void {
    const { record } = fields;
    this.#error ??= new HistoryError(`"${field}" is ${shortJson(status)}; expected ${EXPECTED_OUTCOME}`, line);
    this.#isResultField ||= earlier !== undefined;
    const f = earlier?.f ?? standardFunctionName(bareName(fields.findFunction()));
    const word = toMarkWord(status, earlier ? earlier.key : record[FIELD.key]);
    const counts = this.#words.get(word) ?? { field, updates: 0, answers: 0 };
    if (this.#words.set(word, counts).size > WORDS_MAX) throw this.#addIgnoreAdvice(this.#error);
    if (!isConditional(f)) this.#wordsOnUnconditional.add(word);
    if (!returnsFoundValue(f)) counts.updates++;
    else if ((earlier ? [earlier.value] : [record[FIELD.result], record[FIELD.value]]).some(hasContent))
      counts.answers++;
  }

  /** Throws HistoryError if there was such a word. */
  requireNone(operations: readonly Operation[]): void {
    if (this.#error === null) return;
    const counted = [...this.#words.values()];
    const hasSuccess =
      operations.some(({ f, outcome }) => outcome === 'ok' && !returnsFoundValue(f)) ||
      counted.some(({ updates, answers }) => updates > 0 && answers > 0);
    // If no update is known to have succeeded, the commonest word on updates is taken for success. Otherwise -1 matches
    // no word's count.
    const successUpdateCount = hasSuccess ? -1 : Math.max(1, ...counted.map(({ updates }) => updates));
    const marks = [...this.#words].map(([word, { field, updates, answers }]): OutcomeMark => {
      // A word found only on reads suggests "not found", and one found only on cas and lock requests a refusal.
      const failureMeaning = updates === 0 ? 'absent' : this.#wordsOnUnconditional.has(word) ? 'info' : 'refused';
      return { field, word, meaning: answers > 0 || updates === successUpdateCount ? 'ok' : failureMeaning };
    });
    const { condition, columns } = buildAlternative(marks);
    const text = `; if ${condition}, pass --columns ${columns} (a word can be ${Object.keys(MEANINGS).join(', ')})`;
    throw this.#addIgnoreAdvice(this.#error.advising(text, { columns }));
  }

  /** Suggests ignoring the field, unless it is the result field, without which nothing could be judged. */
  #addIgnoreAdvice(error: HistoryError): HistoryError {
    const ignored = new Set([...this.#words.values()].map(({ field }) => `ignore=${sanitiseFieldName(field)}`));
    const columns = ['outcome=none', ...ignored].join();
    return this.#isResultField
      ? error
      : error.advising(`; if the field means nothing, pass --columns ${columns}`, { columns });
  }
}

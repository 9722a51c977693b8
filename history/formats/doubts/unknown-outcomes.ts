/** Collects the outcomes that are no known word, so that one refusal can give the flag for all of them. */

import type { Json, Operation } from '../../operation.ts';
import { hasRole, returnsFoundValue } from '../../operation-names.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import { bareName, EXPECTED_OUTCOME, functionNamed } from '../dialect/words.ts';
import { HistoryError, shortJson } from '../format.ts';
import { choiceOf, isSomething } from './doubt.ts';
import { type Mark, MEANINGS, plainName, wordOf } from './marks.ts';

const WORDS_MAX = 20;
const tries = hasRole('tries');

export class UnknownOutcomes {
  /** For each word, on how many updates it stands, and on how many reads with a value. */
  readonly #words = new Map<string, { readonly field: string; updates: number; answers: number }>();
  /** The words that stand on something other than a swap or a lock request. */
  readonly #general = new Set<string>();
  #error: HistoryError | null = null;
  #isResult = false;

  /**
   * Throws HistoryError if the field has too many words to be an outcome.
   * @param earlier the operation with that word, unless it is the record in `fields`
   */
  see({ record }: Fields, field: string, said: Json, line: number, earlier?: Operation): void {
    this.#error ??= new HistoryError(`"${field}" is ${shortJson(said)}; expected ${EXPECTED_OUTCOME}`, line);
    this.#isResult ||= earlier !== undefined;
    const f = earlier?.f ?? functionNamed(bareName(String(record[F.f] ?? record[F.type])));
    const word = wordOf(said, earlier ? earlier.key : record[F.key]);
    const counts = this.#words.get(word) ?? { field, updates: 0, answers: 0 };
    if (this.#words.set(word, counts).size > WORDS_MAX) throw this.#orIgnore(this.#error);
    if (!tries(f)) this.#general.add(word);
    if (!returnsFoundValue(f)) counts.updates++;
    else if ((earlier ? [earlier.value] : [record[F.result], record[F.value]]).some(isSomething)) counts.answers++;
  }

  /** Throws HistoryError if there was such a word. */
  refuse(operations: readonly Operation[]): void {
    if (this.#error === null) return;
    const counted = [...this.#words.values()];
    const hasSuccess =
      operations.some(({ f, outcome }) => outcome === 'ok' && !returnsFoundValue(f)) ||
      counted.some(({ updates, answers }) => updates > 0 && answers > 0);
    const most = hasSuccess ? -1 : Math.max(1, ...counted.map(({ updates }) => updates));
    const marks = [...this.#words].map(([word, { field, updates, answers }]): Mark => {
      const failure = updates === 0 ? 'absent' : this.#general.has(word) ? 'info' : 'refused';
      return { field, word, meaning: answers > 0 || updates === most ? 'ok' : failure };
    });
    const { condition, columns } = choiceOf(marks);
    const text = `; if ${condition}, pass --columns ${columns} (a word can be ${Object.keys(MEANINGS).join(', ')})`;
    throw this.#orIgnore(this.#error.advising(text, { columns }));
  }

  /** Without its results, a file would say nothing. */
  #orIgnore(error: HistoryError): HistoryError {
    const ignored = new Set([...this.#words.values()].map(({ field }) => `ignore=${plainName(field)}`));
    const columns = ['outcome=none', ...ignored].join();
    return this.#isResult
      ? error
      : error.advising(`; if the field means nothing, pass --columns ${columns}`, { columns });
  }
}

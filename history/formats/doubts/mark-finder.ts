/**
 * Matches the records of a history file against the user's marks. A mark declares that a word in a field stands for an
 * outcome: `--columns info=gave_up:true`. Also tracks the marks that never matched, which may be misspelt.
 */

import type { Json } from '../../operation.ts';
import type { RecordFields } from '../dialect/fields.ts';
import * as FIELD from '../dialect/slots.ts';
import { bareName, standardFunctionName } from '../dialect/vocabulary.ts';
import {
  formatMark,
  isMarkOf,
  type MarkMeaning,
  matchesFieldName,
  NO_WORD,
  type OutcomeMark,
  toMarkWord,
  visitNested,
} from './marks.ts';

export class MarkFinder {
  readonly #marks: readonly OutcomeMark[];
  readonly #byPath = new Map<string, readonly OutcomeMark[]>();
  readonly #matched = new Set<OutcomeMark>();

  constructor(marks: readonly OutcomeMark[]) {
    this.#marks = marks;
  }

  /** The meaning of the first mark that the record has. */
  findMeaning(fields: RecordFields): MarkMeaning | undefined {
    const { plan, values, record } = fields;
    const words = new Map<OutcomeMark, string>();
    const visit = (path: string, value: Json | undefined): void => {
      for (const mark of this.#marksForPath(path)) words.set(mark, toMarkWord(value, record[FIELD.key]));
    };
    for (const columns of [plan.primary, plan.secondary, plan.unknown])
      for (const { path, at } of columns) visitNested(path, values[at], visit);
    // If `Input.value` and `Output.value` both fit the name, the answer tells the outcome.
    for (const { path, at, slot } of plan.primary) if (slot === FIELD.result) visit(path, values[at]);
    const f = standardFunctionName(bareName(fields.findFunction()));
    const matching = this.#marks.filter((mark) => isMarkOf(mark, words.get(mark) ?? NO_WORD, f));
    for (const mark of matching) this.#matched.add(mark);
    return matching[0]?.meaning;
  }

  /** Names the marks whose field is there, but never with their word. */
  get notes(): string[] {
    const unmatched = this.#marks.filter((mark) => !this.#matched.has(mark) && !this.missing.includes(mark));
    return unmatched.map((mark) => `--columns has ${formatMark(mark)}, but no operation matches it`);
  }

  /** The marks whose field no record has had. */
  get missing(): OutcomeMark[] {
    const found = [...this.#byPath.values()].flat();
    return this.#marks.filter((mark) => !found.includes(mark));
  }

  #marksForPath(path: string): readonly OutcomeMark[] {
    const marks = this.#byPath.get(path) ?? this.#marks.filter(({ field }) => matchesFieldName(path, field));
    this.#byPath.set(path, marks);
    return marks;
  }
}

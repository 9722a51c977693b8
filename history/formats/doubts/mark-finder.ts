/** Finds the user's marks in the records of one file. */

import type { Json } from '../../operation.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import { bareName, functionNamed } from '../dialect/words.ts';
import { isBlank, isNamed, type Mark, type Meaning, markText, NO_WORD, visitNested, wordOf } from './marks.ts';

export class MarkFinder {
  readonly #marks: readonly Mark[];
  readonly #byPath = new Map<string, readonly Mark[]>();
  readonly #matched = new Set<Mark>();

  constructor(marks: readonly Mark[]) {
    this.#marks = marks;
  }

  /** The meaning of the first mark that the record has. */
  meaningIn({ plan, values, record }: Fields): Meaning | undefined {
    const words = new Map<Mark, string>();
    const visit = (path: string, value: Json | undefined): void => {
      for (const mark of this.#on(path)) words.set(mark, wordOf(value, record[F.key]));
    };
    for (const columns of [plan.first, plan.further, plan.unknown])
      for (const { path, at } of columns) visitNested(path, values[at], visit);
    const matching = this.#marks.filter((mark) => {
      const word = words.get(mark) ?? NO_WORD;
      if (mark.word === undefined ? isBlank(word) : word !== mark.word) return false;
      return mark.functions?.includes(functionNamed(bareName(String(record[F.f] ?? record[F.type])))) ?? true;
    });
    for (const mark of matching) this.#matched.add(mark);
    return matching[0]?.meaning;
  }

  /** Names the marks whose field is there, but never with their word. */
  get notes(): string[] {
    const idle = this.#marks.filter((mark) => !this.#matched.has(mark) && !this.missing.includes(mark));
    return idle.map((mark) => `--columns has ${markText(mark)}, but no operation matches it`);
  }

  /** The marks whose field no record has had. */
  get missing(): Mark[] {
    const found = [...this.#byPath.values()].flat();
    return this.#marks.filter((mark) => !found.includes(mark));
  }

  #on(path: string): readonly Mark[] {
    const marks = this.#byPath.get(path) ?? this.#marks.filter(({ field }) => isNamed(path, field));
    this.#byPath.set(path, marks);
    return marks;
  }
}

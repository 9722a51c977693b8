/** A doubt is a field or word that the reader did not understand, and that may be an outcome or a result. */

import { groupBy } from '../../lists.ts';
import type { Json, Operation } from '../../operation.ts';
import { type Mark, MEANINGS, markText, NO_WORD } from './marks.ts';

/** Another way to read the file. */
export interface Choice {
  /** The end of a sentence that begins with "if". */
  readonly condition: string;
  /** What to add to `--columns`. */
  readonly columns: string;
  /** Whether it only takes answers back, and so cannot turn a pass into a violation. */
  readonly isLenient?: boolean;
  /** The reading that takes the same words as answers. */
  readonly stricter?: Choice;
}

export interface Place {
  readonly line: number;
  readonly file?: string;
}

export interface Doubt {
  readonly field: string;
  /** What the field holds on the records in doubt. */
  readonly value: Json;
  /** Where their operations begin. The file is set if several were joined. */
  readonly places: readonly Place[];
  /** The likeliest comes first. None if the field sets records apart, but does not behave like an outcome. */
  readonly choices: readonly Choice[];
  /** Whether it counts only where it stands on a record of a violation's proof. */
  readonly needsProof?: boolean;
  /** What to do if no flag can read the field. */
  readonly remedy?: string;
}

/** A doubt with the positions of its operations. */
export type Suspicion = Omit<Doubt, 'places'> & { readonly positions: readonly number[] };

export function choiceOf(marks: readonly Mark[]): Choice {
  const shown = (word = 'any text'): string => (word === NO_WORD ? 'no value' : word);
  const parts = [...groupBy(marks, ({ meaning }) => meaning)].map(
    ([meaning, some]) => `${some.map(({ word }) => shown(word)).join(' or ')} means "${MEANINGS[meaning]}"`,
  );
  const isLenient = marks.every(({ meaning }) => meaning === 'info');
  return { condition: parts.join(' and '), columns: marks.map(markText).join(), isLenient };
}

/** False for what a harness records in place of a value that it did not get. */
export function isSomething(value: Json = null): boolean {
  if (typeof value === 'object') return value !== null && (!Array.isArray(value) || value.length > 0);
  return Boolean(value) && value !== -1;
}

/** Whether a text looks like the name of a machine or a request: "n2", "10.0.0.1:2379", "b". Codes have capitals. */
export const isLabel = (value: Json = null): boolean =>
  typeof value === 'string' && !/\s|^[A-Z]+\d*$|^\d{1,3}$/.test(value) && /\d|^.$/.test(value);

export function positionsOf(operations: readonly Operation[], is: (one: Operation, at: number) => boolean): number[] {
  const positions: number[] = [];
  for (let at = 0; at < operations.length; at++) if (is(operations[at] as Operation, at)) positions.push(at);
  return positions;
}

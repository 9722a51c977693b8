/**
 * A doubt is a field or word in an imported history that the reader did not understand, and that may be an outcome or a
 * result. Ignoring it could change the verdict, so a doubt comes with other readings, each a value for `--columns`.
 */

import type { Json, Operation } from '../../operation.ts';
import { formatMark, MEANINGS, NO_WORD, type OutcomeMark } from './marks.ts';

/** Another way to read the file. */
export interface AlternativeReading {
  /** The end of a sentence that begins with "if". */
  readonly condition: string;
  /** What to add to `--columns`. */
  readonly columns: string;
  /** Whether it only makes operations indeterminate, and so cannot turn a pass into a violation. */
  readonly isLenient?: boolean;
  /** The reading that takes the same words as definite results. */
  readonly stricter?: AlternativeReading;
}

export interface RecordLocation {
  readonly line: number;
  readonly file?: string;
}

export interface Doubt {
  readonly field: string;
  /** What the field holds on the records in doubt. */
  readonly value: Json;
  /** Where their operations begin. The file is set if several were joined. */
  readonly places: readonly RecordLocation[];
  /** The likeliest comes first. None if no flag can read the field. */
  readonly choices: readonly AlternativeReading[];
  /** Set for weak evidence, which counts only if one of these operations is among the few that show a violation. */
  readonly countsOnlyInProof?: boolean;
  /** What to do if no flag can read the field. */
  readonly remedy?: string;
}

/** A doubt with the positions of its operations. */
export type Suspicion = Omit<Doubt, 'places'> & { readonly positions: readonly number[] };

/** The reading in which these words stand for outcomes. */
export function buildAlternative(marks: readonly OutcomeMark[]): AlternativeReading {
  const describeWord = (word = 'any text'): string => (word === NO_WORD ? 'no value' : word);
  const parts = [...Map.groupBy(marks, ({ meaning }) => meaning)].map(
    ([meaning, group]) => `${group.map(({ word }) => describeWord(word)).join(' or ')} means "${MEANINGS[meaning]}"`,
  );
  const isLenient = marks.every(({ meaning }) => meaning === 'info');
  return { condition: parts.join(' and '), columns: marks.map(formatMark).join(), isLenient };
}

/** False for the placeholders that harnesses record for a missing value: null, false, "", 0, -1 and []. */
export function hasContent(value: Json = null): boolean {
  if (typeof value === 'object') return value !== null && (!Array.isArray(value) || value.length > 0);
  return Boolean(value) && value !== -1;
}

export function findPositions(
  operations: readonly Operation[],
  matches: (operation: Operation, at: number) => boolean,
): number[] {
  const positions: number[] = [];
  for (let at = 0; at < operations.length; at++) if (matches(operations[at] as Operation, at)) positions.push(at);
  return positions;
}

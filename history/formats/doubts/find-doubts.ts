/** Finds the doubts about a whole run: the file of a client that only writes does not show which word means success. */

import type { Json, Operation } from '../../operation.ts';
import { putsValue } from '../../operation-names.ts';
import type { ColumnsFlag } from '../dialect/columns.ts';
import type { Doubt, Place, Suspicion } from './doubt.ts';
import { wordsOnDroppedReads, wordsOnDroppedUpdates } from './dropped-answers.ts';
import { likelyData } from './likely-data.ts';
import { likelyMarks } from './likely-marks.ts';
import { likelyStatus } from './likely-status.ts';
import { isNamed } from './marks.ts';
import { missingNumbers } from './missing-numbers.ts';
import { rareWords } from './rare-words.ts';
import type { UnreadField } from './sightings.ts';

/** What the reader did not understand, by the positions in `operations`. */
export interface Unread {
  readonly operations: readonly Operation[];
  readonly fields: readonly UnreadField[];
  /** The errors and statuses of the operations that did not succeed. */
  readonly failures: readonly UnreadField[];
  /** The operations that failed for no known reason, each with whether its record has a value. */
  readonly dropped: ReadonlyMap<number, boolean>;
  /** The file's name for the result. */
  readonly result: string | undefined;
  placeAt(position: number): Place;
}

/** Call this before `interpret`, which renames functions. */
export function findDoubts(unread: Unread, { marks, ignored }: ColumnsFlag): Doubt[] {
  const { operations, fields, failures, dropped, result } = unread;
  let written: ReadonlySet<Json> | undefined;
  const isData = (value: Json): boolean => {
    written ??= new Set(operations.flatMap((one) => (putsValue(one.f) || one.f === 'cas' ? one.value : [])));
    return written.has(value);
  };
  const isDeclared = ({ name }: UnreadField): boolean => marks.some(({ field }) => isNamed(name, field));
  const suspect = (one: UnreadField): Suspicion | null => {
    const likely = likelyData(one, operations, isData, result) ?? likelyMarks(one, operations, isData, isDeclared(one));
    if (likely?.choices.length || likely?.remedy || isDeclared(one)) return likely;
    return missingNumbers(one, operations) ?? rareWords(one, operations, isData) ?? likely;
  };
  return [
    ...fields.map(suspect),
    ...[...failures, ...fields].flatMap((one) =>
      [wordsOnDroppedReads, wordsOnDroppedUpdates].map((find) =>
        find(one, operations, dropped, failures.includes(one)),
      ),
    ),
    result === undefined ? null : likelyStatus(result, operations, isData),
  ]
    .filter((suspicion) => suspicion !== null)
    .filter(({ field }) => !ignored.some((name) => isNamed(field, name)))
    .map(({ positions, ...doubt }) => ({ ...doubt, places: positions.map(unread.placeAt) }));
}

/** Puts the files of a run one after another. */
export function joinUnread(files: readonly (Unread & { readonly file: string })[]): Unread {
  let count = 0;
  const parts = files.map((part) => {
    count += part.operations.length;
    return { ...part, start: count - part.operations.length };
  });
  const joined = (which: 'fields' | 'failures'): UnreadField[] =>
    [...new Set(parts.flatMap((part) => part[which].map(({ name }) => name)))].map((name) => {
      const values = (when: 'asked' | 'answered') =>
        parts.flatMap((part) => {
          const own = part[which].find((field) => field.name === name)?.[when];
          return part.operations.map((_, at) => own?.[at]);
        });
      return { name, asked: values('asked'), answered: values('answered') };
    });
  return {
    operations: parts.flatMap(({ operations }) => operations),
    fields: joined('fields'),
    failures: joined('failures'),
    dropped: new Map(
      parts.flatMap(({ dropped, start }) => [...dropped].map(([at, has]) => [start + at, has] as const)),
    ),
    result: parts.find(({ result }) => result !== undefined)?.result,
    placeAt(position) {
      const { file, start, placeAt } = parts.findLast((part) => part.start <= position) as (typeof parts)[number];
      return { ...placeAt(position - start), file };
    },
  };
}

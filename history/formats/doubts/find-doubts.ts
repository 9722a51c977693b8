/**
 * Finds the doubts of an imported history: fields or words that the reader ignored, but that may hold an outcome or a
 * result. This needs all files of a run together, because the file of a client that only writes does not show which
 * word means success.
 */

import type { Json, Operation } from '../../operation.ts';
import { putsValue, returnsFoundValue } from '../../operation-names.ts';
import type { ColumnsFlag } from '../dialect/columns.ts';
import { suspectDataField } from './data-field.ts';
import { buildAlternative, type Doubt, findPositions, type Suspicion } from './doubt.ts';
import { matchesFieldName, sanitiseFieldName, toMarkWord } from './marks.ts';
import { suspectFailures, suspectSuccesses } from './outcome-words.ts';
import { isRequestField, type UnreadData, type UnreadField } from './unread-fields.ts';

const STATUSES_MAX = 4;

/**
 * Call this before `interpretHistory`, which renames functions.
 * @param areAnswersJudged whether the model judges every result, as a user's does
 */
export function findDoubts(unread: UnreadData, { marks, ignored }: ColumnsFlag, areAnswersJudged: boolean): Doubt[] {
  const { operations, fields, failures, resultName } = unread;
  let written: ReadonlySet<Json> | undefined;
  const wasWritten = (value: Json): boolean => {
    written ??= new Set(
      operations.flatMap((operation) => (putsValue(operation.f) || operation.f === 'cas' ? operation.value : [])),
    );
    return written.has(value);
  };
  const replyFields = fields.filter((field) => !isRequestField(field));
  const suspectField = (field: UnreadField): Suspicion | null => {
    const asData = suspectDataField(field, operations, wasWritten, resultName);
    if (asData !== null || !replyFields.includes(field)) return asData;
    const hasUserMarks = marks.some((mark) => matchesFieldName(field.name, mark.field));
    const asOutcome = suspectSuccesses(field, operations, hasUserMarks);
    // A field that repeats written values, such as the previous one, holds data. A code may equal one by chance.
    const values = new Set(asOutcome === null ? [] : (field.atCompletion.filter(Boolean) as Json[]));
    const isData =
      [...values].every(wasWritten) && (values.size > 2 || [...values].some((value) => typeof value === 'string'));
    return isData ? null : asOutcome;
  };
  return [
    ...fields.map(suspectField),
    ...[...failures, ...replyFields].map((field) => suspectFailures(field, unread)),
    resultName === undefined || areAnswersJudged ? null : suspectResults(resultName, operations, wasWritten),
  ]
    .filter((suspicion) => suspicion !== null)
    .filter(({ field }) => !ignored.some((name) => matchesFieldName(field, name)))
    .map(({ positions, ...doubt }) => ({ ...doubt, places: positions.map(unread.locationAt) }));
}

/** A put returns no text of its own, so a result that nobody wrote counts as an unread field. */
function suspectResults(
  field: string,
  operations: readonly Operation[],
  wasWritten: (value: Json) => boolean,
): Suspicion | null {
  const statusOf = ({ f, outcome, result }: Operation) =>
    f === 'put' && outcome === 'ok' && typeof result === 'string' && !wasWritten(result) ? result : null;
  const words = new Set<Json>(operations.filter(statusOf).map(statusOf));
  if (words.size === 0 || words.size > STATUSES_MAX) return null;
  const positions = findPositions(operations, ({ f, result }) => returnsFoundValue(f) && words.has(result));
  const value = operations[positions[0] ?? -1]?.result;
  if (value === undefined)
    return suspectSuccesses({ name: field, atInvocation: [], atCompletion: operations.map(statusOf) }, operations);
  // Reads return such a word too, so the whole field holds outcomes. The first read's word is taken for success.
  const { condition, columns } = buildAlternative(
    [...words].map((word) => ({ field, word: toMarkWord(word), meaning: word === value ? 'ok' : 'info' })),
  );
  return {
    field,
    value,
    positions,
    choices: [{ condition, columns: `outcome=${sanitiseFieldName(field)},${columns}` }],
  };
}

/** Puts the files of a run one after another. */
export function joinUnread(files: readonly (UnreadData & { readonly file: string })[]): UnreadData {
  let count = 0;
  const parts = files.map((part) => {
    count += part.operations.length;
    return { ...part, start: count - part.operations.length };
  });
  const joinFields = (which: 'fields' | 'failures'): UnreadField[] =>
    [...new Set(parts.flatMap((part) => part[which].map(({ name }) => name)))].map((name) => {
      const values = (when: 'atInvocation' | 'atCompletion') =>
        parts.flatMap((part) => {
          const valuesInFile = part[which].find((field) => field.name === name)?.[when];
          return part.operations.map((_, at) => valuesInFile?.[at]);
        });
      const atCompletion = values('atCompletion');
      const isOnWholeOperations = parts.some((part) =>
        part[which].some((field) => field.name === name && field.atInvocation === field.atCompletion),
      );
      return { name, atInvocation: isOnWholeOperations ? atCompletion : values('atInvocation'), atCompletion };
    });
  return {
    operations: parts.flatMap(({ operations }) => operations),
    fields: joinFields('fields'),
    failures: joinFields('failures'),
    unexplainedFailures: new Map(
      parts.flatMap(({ unexplainedFailures, start }) =>
        [...unexplainedFailures].map(([at, hasValue]) => [start + at, hasValue] as const),
      ),
    ),
    resultName: parts.find(({ resultName }) => resultName !== undefined)?.resultName,
    locationAt(position) {
      const { file, start, locationAt } = parts.findLast((part) => part.start <= position) as (typeof parts)[number];
      return { ...locationAt(position - start), file };
    },
  };
}

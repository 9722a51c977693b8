/**
 * Runs all detectors of this folder over an imported history. They return doubts: fields or words that the reader
 * ignored, but that may hold an outcome or a result. They need all files of a run together, because the file of a
 * client that only writes does not show which word means success.
 */

import type { Json, Operation } from '../../operation.ts';
import { putsValue } from '../../operation-names.ts';
import type { ColumnsFlag } from '../dialect/columns.ts';
import { suspectDataField } from './detectors/data-field.ts';
import { suspectFailedReads, suspectFailedUpdates } from './detectors/failed-operations.ts';
import { suspectMissingNumbers } from './detectors/missing-numbers.ts';
import { suspectOutcomeField } from './detectors/outcome-field.ts';
import { suspectRareWords } from './detectors/rare-words.ts';
import { suspectStatusInResult } from './detectors/status-in-result.ts';
import type { Doubt, RecordLocation, Suspicion } from './doubt.ts';
import { matchesFieldName } from './marks.ts';
import { isRequestField } from './no-outcome.ts';
import type { UnreadField } from './unread-fields.ts';

/** What the reader did not understand, by the positions in `operations`. */
export interface UnreadData {
  readonly operations: readonly Operation[];
  readonly fields: readonly UnreadField[];
  /** The errors and statuses of the operations that did not succeed. */
  readonly failures: readonly UnreadField[];
  /** The operations that failed for no known reason, each with whether its record has a value. */
  readonly unexplainedFailures: ReadonlyMap<number, boolean>;
  /** What the imported file calls its result field, such as "output". */
  readonly resultName: string | undefined;
  locationAt(position: number): RecordLocation;
}

/** Call this before `interpretHistory`, which renames functions. */
export function findDoubts(unread: UnreadData, { marks, ignored }: ColumnsFlag): Doubt[] {
  const { operations, fields, failures, unexplainedFailures, resultName } = unread;
  let written: ReadonlySet<Json> | undefined;
  const wasWritten = (value: Json): boolean => {
    written ??= new Set(
      operations.flatMap((operation) => (putsValue(operation.f) || operation.f === 'cas' ? operation.value : [])),
    );
    return written.has(value);
  };
  const hasDeclaredOutcomes = ({ name }: UnreadField): boolean =>
    marks.some(({ field }) => matchesFieldName(name, field));
  const replyFields = fields.filter((field) => !isRequestField(field));
  const runDetectors = (field: UnreadField): Suspicion | null => {
    const asData = suspectDataField(field, operations, wasWritten, resultName);
    if (!replyFields.includes(field)) return asData;
    const likely = asData ?? suspectOutcomeField(field, operations, wasWritten, hasDeclaredOutcomes(field));
    // The two weaker detectors run only if the first two suggest no fix, and `--columns` declares no outcome in this
    // field.
    if (likely?.choices.length || likely?.remedy || hasDeclaredOutcomes(field)) return likely;
    return suspectMissingNumbers(field, operations) ?? suspectRareWords(field, operations, wasWritten) ?? likely;
  };
  return [
    ...fields.map(runDetectors),
    ...[...failures, ...replyFields].flatMap((field) =>
      [suspectFailedReads, suspectFailedUpdates].map((detect) =>
        detect(field, operations, unexplainedFailures, failures.includes(field)),
      ),
    ),
    resultName === undefined ? null : suspectStatusInResult(resultName, operations, wasWritten),
  ]
    .filter((suspicion) => suspicion !== null)
    .filter(({ field }) => !ignored.some((name) => matchesFieldName(field, name)))
    .map(({ positions, ...doubt }) => ({ ...doubt, places: positions.map(unread.locationAt) }));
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

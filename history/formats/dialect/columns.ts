/**
 * Parses the flag `--columns`, and suggests it in error messages. It maps a history file's names to Ordeal's fields
 * (`f=op`), and declares marks: words in a field that stand for an outcome (`info=gave_up:true`).
 */

import { type MarkMeaning, MEANINGS, type OutcomeMark, parseMark } from '../doubts/marks.ts';
import { HistoryError } from '../format.ts';
import { type Columns, FIELDS, guessField, type RecordField } from './field-names.ts';
import * as FIELD from './slots.ts';

/** Short field names that --columns accepts. */
const SHORT_NAMES: ReadonlyMap<string, RecordField> = new Map([
  ['start', 'invokedAt'],
  ['end', 'completedAt'],
]);

export interface ColumnsFlag {
  readonly columns: Columns;
  readonly marks: readonly OutcomeMark[];
  /** The fields in `ignore=…`, which are never suspected of holding an outcome or data. */
  readonly ignored: readonly string[];
}

/** Parses `process=client,f=op,info=gave_up:true,ignore=cached`. Throws HistoryError for an unknown field. */
export function parseColumns(text?: string): ColumnsFlag {
  const fields = FIELDS.filter((field) => !field.startsWith('ordeal/'));
  const columns: { [field in RecordField]?: string } = {};
  const marks: OutcomeMark[] = [];
  const ignored: string[] = [];
  for (const part of text?.split(',') ?? []) {
    const [given = '', name = '', ...more] = part.split('=').map((word) => word.trim());
    const field = SHORT_NAMES.get(given) ?? fields.find((candidate) => candidate === given);
    const known = new Set([...fields.map(shortName), ...Object.keys(MEANINGS), 'ignore']);
    if ((field === undefined && !known.has(given)) || name === '' || more.length > 0)
      throw new HistoryError(
        `"${part}" names no column; expected for example f=op, with one of ${[...known].join(', ')}`,
      );
    // `absent` names both a mark and a boolean field. It is a mark only if a `:word` or an `@function` follows.
    if (Object.hasOwn(MEANINGS, given) && (field === undefined || /.[:@]/.test(name)))
      marks.push(parseMark(given as MarkMeaning, name));
    else if (field === undefined) ignored.push(name);
    else columns[field] = name;
  }
  return { columns, marks, ignored };
}

type ColumnMapping = Iterable<readonly [field: string, name: string]>;

/** Dropping special characters is harmless, because matching ignores them. */
export const formatColumns = (names: ColumnMapping): string =>
  [...names].map(([field, name]) => `${field}=${name.replace(/[^\p{L}\p{N}_.:-]+/gu, ' ').trim()}`).join(',');

/** Formats a --columns option for a shell. */
export function formatColumnsOption(names: ColumnMapping | string): string {
  const text = typeof names === 'string' ? names : formatColumns(names);
  return `--columns ${/^[\p{L}\p{N}_.:=,@+-]+$/u.test(text) ? text : `"${text.replace(/["$`\\]/g, '\\$&')}"`}`;
}

/** Ends an error's message with `lead` and the option for these names. */
export const addColumnsAdvice = <E extends HistoryError>(error: E, lead: string, names: ColumnMapping): E =>
  error.advising(`${lead} ${formatColumnsOption(names)}`, { columns: formatColumns(names) });

/** Adds the option for an unread field that may name the client. */
export function addClientAdvice(
  error: HistoryError,
  unread: readonly string[],
  others: ColumnMapping = [],
): HistoryError {
  const name = guessFieldNames(unread).get(FIELD.process);
  if (name === undefined) return error;
  return addColumnsAdvice(error, `; if "${name}" is the client, pass`, [['process', name], ...others]);
}

export const shortName = (field: RecordField): string =>
  [...SHORT_NAMES].find(([, long]) => long === field)?.[0] ?? field;

/** The likeliest name for each field, keyed by the field's slot. */
export function guessFieldNames(names: readonly string[]): ReadonlyMap<number, string> {
  // A name without any meaning counts as a message, and messages are left out.
  const found = names.flatMap((name) => ({ name, slot: FIELD.message, rank: 0, ...guessField(name) }));
  found.sort((a, b) => b.rank - a.rank);
  return new Map(found.flatMap(({ name, slot }) => (slot === FIELD.message ? [] : [[slot, name]])));
}

/** Suggests the fields of these names; null if they cannot describe an operation. */
export function proposeColumns(names: readonly string[]): ColumnMapping | null {
  const found = guessFieldNames(names);
  if (!found.has(FIELD.f) || !(found.has(FIELD.invokedAt) || found.has(FIELD.type))) return null;
  return [...found]
    .sort(([a], [b]) => a - b)
    .map(([slot, name]) => [shortName(FIELDS[slot] as RecordField), name] as const);
}

/** A run without failures has none of these fields. */
const FAILURE_FIELDS = ['error', 'failed', 'message', 'final', 'found', 'absent', 'swapped'];
/** The file of a client that only reads or only writes lacks some of these. */
const DATA_FIELDS = ['value', 'result', 'expected'];

export const describeMissingColumn = (name: string): string => `--columns names ${name}, but no line has this field`;

/**
 * Refuses a name in `--columns` that the file lacks: it hides the real field, so another history would be judged.
 * @param isPart whether other files hold the rest of the run
 */
export function requireColumnsPresent(columns: Columns, isMissing: (name: string) => boolean, isPart = false): void {
  const optional = isPart ? [...FAILURE_FIELDS, ...DATA_FIELDS] : FAILURE_FIELDS;
  for (const [field, name] of Object.entries(columns))
    if (!optional.includes(field) && isMissing(name)) throw new HistoryError(describeMissingColumn(name));
}

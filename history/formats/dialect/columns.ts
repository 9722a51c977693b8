/** The flag `--columns`, which maps a file's own names to fields, and its own words to outcomes. */

import { type Mark, MEANINGS, type Meaning, parseMark } from '../doubts/marks.ts';
import { HistoryError } from '../format.ts';
import { type Columns, F, FIELDS, type Field, likelyMeaning } from './field-names.ts';

/** Short field names that --columns accepts. */
const SHORT: ReadonlyMap<string, Field> = new Map([
  ['start', 'invokedAt'],
  ['end', 'completedAt'],
]);

export interface ColumnsFlag {
  readonly columns: Columns;
  readonly marks: readonly Mark[];
  /** Fields whose unknown words mean nothing. */
  readonly ignored: readonly string[];
}

/** Parses `process=client,f=op,info=gave_up:true,ignore=cached`. Throws HistoryError for an unknown field. */
export function parseColumns(text?: string): ColumnsFlag {
  const fields = FIELDS.filter((field) => !field.startsWith('ordeal/'));
  const columns: { [field in Field]?: string } = {};
  const marks: Mark[] = [];
  const ignored: string[] = [];
  for (const part of text?.split(',') ?? []) {
    const [given = '', name = '', ...more] = part.split('=').map((word) => word.trim());
    const field = SHORT.get(given) ?? fields.find((one) => one === given);
    const known = new Set([...fields.map(shortName), ...Object.keys(MEANINGS), 'ignore']);
    if ((field === undefined && !known.has(given)) || name === '' || more.length > 0)
      throw new HistoryError(
        `"${part}" names no column; expected for example f=op, with one of ${[...known].join(', ')}`,
      );
    // `absent` is also a field of true or false.
    if (Object.hasOwn(MEANINGS, given) && (field === undefined || /.[:@]/.test(name)))
      marks.push(parseMark(given as Meaning, name));
    else if (field === undefined) ignored.push(name);
    else columns[field] = name;
  }
  return { columns, marks, ignored };
}

type Names = Iterable<readonly [field: string, name: string]>;

/** Dropping special characters is harmless, because matching ignores them. */
export const columnsText = (names: Names): string =>
  [...names].map(([field, name]) => `${field}=${name.replace(/[^\p{L}\p{N}_.:-]+/gu, ' ').trim()}`).join(',');

/** Formats a --columns option for a shell. */
export function columnsOption(names: Names | string): string {
  const text = typeof names === 'string' ? names : columnsText(names);
  return `--columns ${/^[\p{L}\p{N}_.:=,@+-]+$/u.test(text) ? text : `"${text.replace(/["$`\\]/g, '\\$&')}"`}`;
}

/** Ends an error's message with `lead` and the option for these names. */
export const advisingColumns = <E extends HistoryError>(error: E, lead: string, names: Names): E =>
  error.advising(`${lead} ${columnsOption(names)}`, { columns: columnsText(names) });

/** Adds the option for an unread field that may name the client. */
export function advisingClient(error: HistoryError, unread: readonly string[], others: Names = []): HistoryError {
  const name = likelyNames(unread).get(F.process);
  if (name === undefined) return error;
  return advisingColumns(error, `; if "${name}" is the client, pass`, [['process', name], ...others]);
}

export const shortName = (field: Field): string => [...SHORT].find(([, long]) => long === field)?.[0] ?? field;

/** The likeliest name for each field, by place. */
export function likelyNames(names: readonly string[]): ReadonlyMap<number, string> {
  const found = names.flatMap((name) => ({ name, place: F.message, rank: 0, ...likelyMeaning(name) }));
  found.sort((a, b) => b.rank - a.rank);
  return new Map(found.flatMap(({ name, place }) => (place === F.message ? [] : [[place, name]])));
}

/** Suggests the fields of these names; null if they cannot describe an operation. */
export function proposedColumns(names: readonly string[]): Names | null {
  const found = likelyNames(names);
  if (!found.has(F.f) || !(found.has(F.invokedAt) || found.has(F.type))) return null;
  return [...found]
    .sort(([a], [b]) => a - b)
    .map(([place, name]) => [shortName(FIELDS[place] as Field), name] as const);
}

/** A run without failures has none of these fields. */
const OF_FAILURES = ['error', 'failed', 'message', 'final', 'found', 'absent', 'swapped'];
/** The file of a client that only reads or only writes lacks some of these. */
const OF_SOME_CLIENTS = ['value', 'result', 'expected'];

export const missingNote = (name: string): string => `--columns names ${name}, but no line has this field`;

/**
 * Refuses a name in `--columns` that the file lacks: it hides the real field, so another history would be judged.
 * @param isPart whether other files hold the rest of the run
 */
export function refuseMissing(columns: Columns, isMissing: (name: string) => boolean, isPart = false): void {
  const optional = isPart ? [...OF_FAILURES, ...OF_SOME_CLIENTS] : OF_FAILURES;
  for (const [field, name] of Object.entries(columns))
    if (!optional.includes(field) && isMissing(name)) throw new HistoryError(missingNote(name));
}

/** The flag `--columns`, which maps a file's own names to fields. */

import { HistoryError } from '../format.ts';
import { type Columns, F, FIELDS, type Field, likelyMeaning } from './field-names.ts';

/** Short field names that --columns accepts. */
const SHORT: ReadonlyMap<string, Field> = new Map([
  ['start', 'invokedAt'],
  ['end', 'completedAt'],
]);

/** Parses `process=client,f=op,key=item`. Throws HistoryError for an unknown field. */
export function parseColumns(text: string): Columns {
  const fields = FIELDS.filter((field) => !field.startsWith('ordeal/'));
  const columns: { [field in Field]?: string } = {};
  for (const part of text.split(',')) {
    const [given = '', ...name] = part.split('=').map((word) => word.trim());
    const field = SHORT.get(given) ?? fields.find((one) => one === given);
    if (field === undefined || name.length !== 1 || name[0] === '')
      throw new HistoryError(
        `"${part}" names no column; expected for example f=op, with one of ${[...SHORT.keys(), ...fields.filter((one) => ![...SHORT.values()].includes(one))].join(', ')}`,
      );
    columns[field] = name[0] as string;
  }
  return columns;
}

/** Formats a --columns option that is safe in any shell. Dropping special characters is harmless, because matching ignores them. */
export function columnsOption(names: Iterable<readonly [field: string, name: string]>): string {
  const pairs = [...names]
    .map(([field, name]) => `${field}=${name.replace(/[^\p{L}\p{N}_.:-]+/gu, ' ').trim()}`)
    .join(',');
  return `--columns ${pairs.includes(' ') ? `"${pairs}"` : pairs}`;
}

export const shortName = (field: Field): string => [...SHORT].find(([, long]) => long === field)?.[0] ?? field;

/** The likeliest name for each field, by place. */
export function likelyNames(names: readonly string[]): ReadonlyMap<number, string> {
  const found = names.flatMap((name) => ({ name, place: F.message, rank: 0, ...likelyMeaning(name) }));
  found.sort((a, b) => b.rank - a.rank);
  return new Map(found.flatMap(({ name, place }) => (place === F.message ? [] : [[place, name]])));
}

/** Suggests a --columns option for these names; null if they cannot describe an operation. */
export function proposedColumns(names: readonly string[]): string | null {
  const found = likelyNames(names);
  if (!found.has(F.f) || !(found.has(F.invokedAt) || found.has(F.type))) return null;
  return columnsOption(
    [...found].sort(([a], [b]) => a - b).map(([place, name]) => [shortName(FIELDS[place] as Field), name] as const),
  );
}

/** A run without failures has none of these fields. */
const OF_FAILURES = ['error', 'failed', 'message', 'final'];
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

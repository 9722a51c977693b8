/**
 * Where a record begins in its file. A location is the number of the line. If the line holds several records, as after
 * `json.Marshal`, its fraction numbers them. So a million locations need no objects, and they sort in file order.
 */
export type Location = number;

/** A power of two keeps the fraction exact. It exceeds the number of events that a history may have. */
const RECORDS_PER_LINE_MAX = 2 ** 26;

/** @param record its number within the line, from 1 */
export const locateRecord = (line: number, record: number): Location => line + record / RECORDS_PER_LINE_MAX;

export const toLine = (location: Location | null): number | null => location && Math.floor(location);

/** "line 5", "record 3", "record 3 of line 2" or "line 5 of ann.csv". */
export function formatLocation(location: Location | null | undefined, file?: string): string {
  const line = Math.floor(location ?? 0);
  const record = ((location ?? 0) - line) * RECORDS_PER_LINE_MAX;
  const inFile = record === 0 ? `line ${line}` : `record ${record}${line === 1 ? '' : ` of line ${line}`}`;
  return file === undefined ? inFile : `${inFile} of ${file}`;
}

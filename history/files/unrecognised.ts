/** Says what a file holds in which no record was found, and how to make it readable. */

import { isUtf8 } from 'node:buffer';
import { advisingColumns, proposedColumns } from '../formats/dialect/columns.ts';
import { excerpt, HistoryError } from '../formats/format.ts';
import { FORMATS } from '../formats/registry.ts';
import { isOperationRow, type SignsOfHistory } from '../formats/syntax/signs-of-history.ts';

/** The content of an unrecognised file: empty, text that resembles a history, other text, or binary data. */
export type Unrecognised = 'nothing' | 'like a history' | 'other' | 'no text';

/** The file matches no known format. If it was found in a folder, it may simply not be a history. */
export class UnrecognisedError extends HistoryError {
  readonly holds: Unrecognised;

  constructor(message: string, holds: Unrecognised) {
    super(message);
    this.holds = holds;
  }
}

/** How many bytes are inspected to classify a file that has no events. */
export const HEAD_BYTES = 4096;
const ARCHIVES: readonly (readonly [name: string, begins: string])[] = [
  ['a zip file (or a spreadsheet)', 'PK\x03\x04'],
  ['compressed with bzip2', 'BZh'],
  ['compressed with xz', '\xfd7zXZ'],
  ['compressed with zstd', '\x28\xb5\x2f\xfd'],
  ['packed by 7-Zip', '7z\xbc\xaf'],
];

export function refuseArchive(head: Buffer): void {
  const archive = ARCHIVES.find(([, begins]) => head.toString('latin1', 0, begins.length) === begins);
  if (archive !== undefined)
    throw new UnrecognisedError(`is ${archive[0]}: unpack it, or save it as CSV, and pass that file`, 'no text');
}

export function unrecognised(head: Buffer, signs: SignsOfHistory): HistoryError {
  const text = head.toString();
  if (text.trim() === '') return new UnrecognisedError('the file is empty', 'nothing');
  if (head.includes(0))
    return new UnrecognisedError('is not a text file, so it cannot be read as a history', 'no text');
  const rows = text
    .split(/\r\n|\r|\n/)
    .map((line) => line.split(/[;,\t|]/).map((name) => name.trim().replace(/^"|"$/g, '')));
  signs.seeWhole(text, rows);
  const isJson = /^\s*[[{]/.test(text);
  const columns = isJson ? undefined : rows.map(proposedColumns).find((proposed) => proposed !== null);
  // Consecutive rows of equal width indicate a table.
  const names = rows.find((row, at) => row.length > 3 && rows[at + 1]?.length === row.length);
  const table =
    names === undefined || isJson
      ? signs.found
        ? '; expected events like "0 invoke write 1" and "0 ok write 1", or operations like "client=0 op=write value=1 start=100 end=200 result=ok"'
        : `; known formats: ${FORMATS.map((f) => f.name).join(', ')}`
      : `; map the columns ${names.join(', ')} with --columns process=…,f=…,key=…,value=…,start=…,end=…,result=… (the table needs a header row)`;
  const isHeadless = !isJson && isOperationRow(rows[0] ?? []);
  const isText = isUtf8(head.subarray(0, head.lastIndexOf('\n')));
  const cure = !isText
    ? '; it is not valid UTF-8: save it as UTF-8'
    : columns === undefined
      ? isHeadless
        ? '; the table needs a header row, such as client,op,value,result,start,end'
        : table
      : '';
  const error = new UnrecognisedError(
    `no event of any known format was found; the file begins with ${excerpt(text.trimStart())}${cure}`,
    signs.found || columns !== undefined ? 'like a history' : 'other',
  );
  return isText && columns !== undefined ? advisingColumns(error, '; try:', columns) : error;
}

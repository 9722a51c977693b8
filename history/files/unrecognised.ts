/**
 * Builds the error for a file in which the history reader found no record. It says what the file seems to hold, and how
 * to make it readable.
 */

import { isUtf8 } from 'node:buffer';
import { addColumnsAdvice, proposeColumns } from '../formats/dialect/columns.ts';
import { excerpt, HistoryError } from '../formats/format.ts';
import { FORMATS } from '../formats/registry.ts';
import { isOperationRow, type SignsOfHistory } from '../formats/syntax/signs-of-history.ts';

/** The content of an unrecognised file: empty, text that resembles a history, other text, or binary data. */
export type UnrecognisedContent = 'nothing' | 'like a history' | 'other' | 'no text';

/** The file matches no known format. If it was found in a folder, it may simply not be a history. */
export class UnrecognisedError extends HistoryError {
  readonly holds: UnrecognisedContent;

  constructor(message: string, holds: UnrecognisedContent) {
    super(message);
    this.holds = holds;
  }
}

/** How many bytes are inspected to classify a file that has no events. */
export const HEAD_BYTES = 4096;
const ARCHIVES = [
  { description: 'a zip file (or a spreadsheet)', magic: 'PK\x03\x04' },
  { description: 'compressed with bzip2', magic: 'BZh' },
  { description: 'compressed with xz', magic: '\xfd7zXZ' },
  { description: 'compressed with zstd', magic: '\x28\xb5\x2f\xfd' },
  { description: 'packed by 7-Zip', magic: '7z\xbc\xaf' },
];

export function requireNotArchive(head: Buffer): void {
  const archive = ARCHIVES.find(({ magic }) => head.toString('latin1', 0, magic.length) === magic);
  if (archive !== undefined)
    throw new UnrecognisedError(
      `is ${archive.description}: unpack it, or save it as CSV, and pass that file`,
      'no text',
    );
}

/** Explains why a file could not be read, if `head` has ASCII characters that alternate with zero bytes. */
export function requireNotUnmarkedUtf16(head: Buffer): void {
  const at = head.toString('latin1').search(/(?:[\t-~]\0){4}/);
  if (at < 0) return;
  const encoding = at % 2 === 0 ? 'UTF-16LE' : 'UTF-16BE';
  throw new UnrecognisedError(
    `seems to be UTF-16 without a byte order mark: save it as UTF-8, or convert it with iconv -f ${encoding} -t UTF-8`,
    'no text',
  );
}

/** `head` is the start of the file. `signs.found` says whether any of its text resembles a history. */
export function createUnrecognisedError(head: Buffer, signs: SignsOfHistory): HistoryError {
  const text = head.toString();
  if (text.trim() === '') return new UnrecognisedError('the file is empty', 'nothing');
  if (head.includes(0))
    return new UnrecognisedError('is not a text file, so it cannot be read as a history', 'no text');
  if (/^\s*<(?:!doctype )?html/i.test(text))
    return new UnrecognisedError(
      "is a web page; Porcupine's has only descriptions of the operations, so write them with json.Marshal: see docs/guides/histories.md",
      'no text',
    );
  const rows = text
    .split(/\r\n|\r|\n/)
    .map((line) => line.split(/[;,\t|]/).map((name) => name.trim().replace(/^"|"$/g, '')));
  signs.inspectFileStart(text, rows);
  const isJson = /^\s*[[{]/.test(text);
  const names = isJson ? [Array.from(text.matchAll(/"([^"\n]+)"\s*:/g), ([, name = '']) => name)] : rows;
  const proposedColumns = names.map(proposeColumns).find((proposed) => proposed !== null);
  // Consecutive rows of equal width indicate a table.
  const tableHeader = rows.find((row, at) => row.length > 3 && rows[at + 1]?.length === row.length);
  const formatHint =
    tableHeader === undefined || isJson
      ? signs.found
        ? '; expected events like "0 invoke write 1" and "0 ok write 1", or operations like "client=0 op=write value=1 start=100 end=200 result=ok"'
        : `; known formats: ${FORMATS.map((f) => f.name).join(', ')}`
      : `; map the columns ${tableHeader.join(', ')} with --columns process=…,f=…,key=…,value=…,start=…,end=…,result=… (the table needs a header row)`;
  const lacksHeader = !isJson && isOperationRow(rows[0] ?? []);
  const isValidUtf8 = isUtf8(head.subarray(0, head.lastIndexOf('\n')));
  let hint = '';
  if (!isValidUtf8) hint = '; it is not valid UTF-8: save it as UTF-8';
  else if (proposedColumns === undefined)
    hint = lacksHeader ? '; the table needs a header row, such as client,op,value,result,start,end' : formatHint;
  const error = new UnrecognisedError(
    `no event of any known format was found; the file begins with ${excerpt(text.trimStart())}${hint}`,
    signs.found || proposedColumns !== undefined ? 'like a history' : 'other',
  );
  return isValidUtf8 && proposedColumns !== undefined ? addColumnsAdvice(error, '; try:', proposedColumns) : error;
}

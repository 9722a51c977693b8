/** Reads a history from a file or stream, decompressing, decoding and parsing it incrementally. */

import { isUtf8 } from 'node:buffer';
import { createReadStream, readFileSync, statSync } from 'node:fs';
import { pipeline, type Readable } from 'node:stream';
import type { TextDecoder as Decoder } from 'node:util';
import { expandDrains } from '../formats/drains.ts';
import { EventFinder } from '../formats/event-finder.ts';
import { proposedColumns } from '../formats/fields.ts';
import { excerpt, HistoryError, type ParsedHistory, type ParserOptions } from '../formats/format.ts';
import { FORMATS } from '../formats/registry.ts';
import { isOperationRow, type SignsOfHistory } from '../formats/signs-of-history.ts';
import { isKafka, kafkaAsLog } from '../formats/workloads/kafka.ts';
import type { Notation } from '../notation.ts';
import type { Json, Operation } from '../operation.ts';

export interface ReadHistoryOptions extends ParserOptions {
  /** A name from FORMATS, or "auto". */
  readonly format?: string;
}

export interface ReadHistory {
  readonly operations: Operation[];
  /** Name of the format. */
  readonly format: string;
  /** True for Knossos files: the registers' initial value is unspecified, and a `nil` read may mean "any value". */
  readonly initialUnknown: boolean;
  readonly notes: readonly string[];
  /** Maps an operation's index to the line on which it begins. */
  readonly lineOf: (index: number) => number | null;
  /** The file that an operation came from, if several were joined. */
  readonly fileOf?: (index: number) => string | undefined;
  readonly notation?: Notation;
  /** How the history was judged, if an export says so. */
  readonly judging?: Json;
  /** The names in --columns that no line of the file has. */
  readonly missingColumns?: readonly string[];
}

/** Where an operation stands: "line 5", or "line 5 of ann.csv". Null if that is not known. */
export function placeOf(index: number, { lineOf, fileOf }: Pick<ReadHistory, 'lineOf' | 'fileOf'>): string | null {
  const [line, file] = [lineOf(index), fileOf?.(index)];
  return line === null ? null : `line ${line}${file === undefined ? '' : ` of ${file}`}`;
}

type Chunks = AsyncIterable<Buffer | string>;

const CHUNK_BYTES = 1 << 20;
/** A gzip file may unpack to no more than this. */
const UNPACKED_BYTES_MAX = 16 * 2 ** 30;

/**
 * Reads a whole history. Throws HistoryError if the file is unreadable or its content is invalid. The message starts with the file name, if
 * there is one.
 */
export async function readHistory(source: string | Readable, options: ReadHistoryOptions = {}): Promise<ReadHistory> {
  const wanted = formatNamed(options.format ?? 'auto');
  let stream: Readable | undefined;
  try {
    if (typeof source === 'string' && isSmallFile(source)) return await parse(atOnce(source), wanted, options);
    stream = typeof source === 'string' ? createReadStream(source, { highWaterMark: CHUNK_BYTES }) : source;
    return await parse(stream, wanted, options);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? '';
    if (!(error instanceof HistoryError) && !/^(E[A-Z]+|Z_.*|ERR_ENCODING.*)$/.test(code)) throw error;
    const message = error instanceof HistoryError ? error.message : systemMessage(code, error as Error);
    const where = typeof source === 'string' ? `${source}: ` : '';
    const line = error instanceof HistoryError ? error.line : null;
    const told =
      error instanceof UnrecognisedError
        ? new UnrecognisedError(where + message, error.holds)
        : new HistoryError(where + message);
    throw Object.assign(told, { line });
  } finally {
    stream?.destroy();
  }
}

/** For a small file, setting up a stream takes longer than reading it. */
function isSmallFile(path: string): boolean {
  const stats = statSync(path);
  return stats.isFile() && stats.size <= CHUNK_BYTES;
}

async function* atOnce(path: string): Chunks {
  yield readFileSync(path);
}

function systemMessage(code: string, error: Error): string {
  if (code === 'ENOENT') return 'there is no such file';
  if (code === 'EISDIR') return 'is a directory, not a history';
  if (code === 'Z_BUF_ERROR') return 'the gzip file is truncated';
  if (code.startsWith('Z_')) return `the gzip file is damaged (${error.message})`;
  return `cannot be read (${code})`;
}

function formatNamed(name: string): string | null {
  if (name === 'auto' || FORMATS.some((format) => format.name === name)) return name === 'auto' ? null : name;
  throw new HistoryError(`unknown format "${name}"; available: auto, ${FORMATS.map((f) => f.name).join(', ')}`);
}

/** These formats share a syntax, so a file's content may not distinguish them. */
const ALIKE = /^(?:jepsen-edn|knossos-edn|porcupine-kv)$/;

/** An empty file of a known format is a history without operations. */
const NOTHING: ParsedHistory = { operations: [], notes: [], lineOf: () => null };

async function parse(stream: Chunks, wanted: string | null, options: ReadHistoryOptions): Promise<ReadHistory> {
  const finder = new EventFinder(options);
  let head = Buffer.alloc(0);
  for await (const piece of decoded(await unpacked(stream))) {
    if (head.length === 0) refuseArchive(piece);
    if (head.length < HEAD_BYTES) head = Buffer.concat([head, piece.subarray(0, HEAD_BYTES)]);
    finder.push(piece);
  }
  const parsed =
    finder.end() ?? (wanted !== null && head.toString().trim() === '' ? { ...NOTHING, format: wanted } : null);
  if (parsed === null && finder.spoilt !== null)
    throw Object.assign(new UnrecognisedError(finder.spoilt.message, 'like a history'), { line: finder.spoilt.line });
  if (parsed === null) throw unrecognised(head, finder.signs);
  const format = wanted !== null && ALIKE.test(wanted) && ALIKE.test(parsed.format) ? wanted : parsed.format;
  const initialUnknown = FORMATS.find(({ name }) => name === format)?.initialUnknown ?? false;
  const { notes, ...read } = isKafka(parsed.operations) ? kafkaAsLog(parsed) : expandDrains(parsed);
  const misfit =
    wanted === null || wanted === format
      ? []
      : [`--format ${wanted} does not fit the file, which was read as ${format}`];
  return { ...read, format, initialUnknown, notes: [...misfit, ...notes] };
}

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
const HEAD_BYTES = 4096;
const ARCHIVES: readonly (readonly [name: string, begins: string])[] = [
  ['a zip file (or a spreadsheet)', 'PK\x03\x04'],
  ['compressed with bzip2', 'BZh'],
  ['compressed with xz', '\xfd7zXZ'],
  ['compressed with zstd', '\x28\xb5\x2f\xfd'],
  ['packed by 7-Zip', '7z\xbc\xaf'],
];

function refuseArchive(head: Buffer): void {
  const archive = ARCHIVES.find(([, begins]) => head.toString('latin1', 0, begins.length) === begins);
  if (archive !== undefined)
    throw new UnrecognisedError(`is ${archive[0]}: unpack it, or save it as CSV, and pass that file`, 'no text');
}

function unrecognised(head: Buffer, signs: SignsOfHistory): HistoryError {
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
  const cure = !isUtf8(head.subarray(0, head.lastIndexOf('\n')))
    ? '; it is not valid UTF-8: save it as UTF-8'
    : columns === undefined
      ? isHeadless
        ? '; the table needs a header row, such as client,op,value,result,start,end'
        : table
      : `; try: ${columns}`;
  return new UnrecognisedError(
    `no event of any known format was found; the file begins with ${excerpt(text.trimStart())}${cure}`,
    signs.found || columns !== undefined ? 'like a history' : 'other',
  );
}

/** Unpacks gzip, recognised by its first two bytes. */
async function unpacked(stream: Chunks): Promise<AsyncIterable<Buffer>> {
  const chunks = stream[Symbol.asyncIterator]();
  const first = await chunks.next();
  const bytes = first.done === true ? Buffer.alloc(0) : Buffer.from(first.value);
  async function* all(): AsyncGenerator<Buffer> {
    if (bytes.length > 0) yield bytes;
    for (let next = await chunks.next(); next.done !== true; next = await chunks.next())
      yield typeof next.value === 'string' ? Buffer.from(next.value) : next.value;
  }
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return all();
  const gunzip = (await import('node:zlib')).createGunzip({ chunkSize: CHUNK_BYTES });
  // Errors surface when the caller iterates over the decompressed stream.
  pipeline(all(), gunzip, () => {});
  return limited(gunzip);
}

async function* limited(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const chunk of stream) {
    bytes += chunk.length;
    if (bytes > UNPACKED_BYTES_MAX)
      throw new HistoryError(`the gzip file unpacks to more than ${UNPACKED_BYTES_MAX} bytes`);
    yield chunk;
  }
}

/** Converts the input to UTF-8. Detects UTF-16 by its byte-order mark or by alternating zero bytes at the start. */
async function* decoded(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let decoder: Decoder | null | undefined;
  for await (const chunk of chunks) {
    if (decoder === undefined) decoder = decoderOf(chunk);
    yield decoder === null ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }));
  }
}

function decoderOf(head: Buffer): Decoder | null {
  const [a, b, c, d] = head;
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0 && c !== 0 && d === 0)) return new TextDecoder('utf-16le');
  if ((a === 0xfe && b === 0xff) || (a === 0 && b !== 0 && c === 0 && d !== 0)) return new TextDecoder('utf-16be');
  return null;
}

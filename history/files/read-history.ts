/** Reads a history from a file or stream, decompressing, decoding and parsing it incrementally. */

import type { Readable } from 'node:stream';
import type { Reading } from '../formats/account.ts';
import type { ReadHistory, Recorded } from '../formats/file-history.ts';
import { HistoryError, type ParserOptions } from '../formats/format.ts';
import { HistoryReader, NOTHING } from '../formats/reader.ts';
import { FORMATS } from '../formats/registry.ts';
import { interpret } from './interpret.ts';
import { textOf } from './text-of.ts';
import { HEAD_BYTES, refuseArchive, unrecognised } from './unrecognised.ts';

export interface ReadHistoryOptions extends ParserOptions {
  /** A name from FORMATS, or "auto". */
  readonly format?: string;
}

/** What the reader had understood of a file when it threw an error. */
export const READ_BEFORE = new WeakMap<object, Reading>();

/**
 * Reads a whole history. Throws HistoryError if the file is unreadable or its content is invalid. The message starts
 * with the file name, if there is one.
 */
export async function readHistory(source: string | Readable, options: ReadHistoryOptions = {}): Promise<ReadHistory> {
  return interpret(await readRecorded(source, options), options, typeof source === 'string' ? source : undefined);
}

/** The first half of `readHistory`, for a file that may hold only a part of its run. */
export async function readRecorded(source: string | Readable, options: ReadHistoryOptions = {}): Promise<Recorded> {
  const wanted = formatNamed(options.format ?? 'auto');
  const reader = new HistoryReader(options);
  try {
    return await parse(textOf(source), reader, wanted);
  } catch (thrown) {
    const code = (thrown as NodeJS.ErrnoException).code ?? '';
    if (!(thrown instanceof HistoryError) && !/^(E[A-Z]+|Z_.*|ERR_ENCODING.*)$/.test(code)) throw thrown;
    const error = thrown instanceof HistoryError ? thrown : new HistoryError(systemMessage(code, thrown as Error));
    if (reader.reading !== null) READ_BEFORE.set(error, reader.reading);
    throw typeof source === 'string' ? error.in(source) : error;
  } finally {
    if (typeof source !== 'string') source.destroy();
  }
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

/** An empty file of a known format is a history without operations. */
async function parse(text: AsyncIterable<Buffer>, reader: HistoryReader, wanted: string | null): Promise<Recorded> {
  let head = Buffer.alloc(0);
  for await (const piece of text) {
    if (head.length === 0) refuseArchive(piece);
    if (head.length < HEAD_BYTES) head = Buffer.concat([head, piece.subarray(0, HEAD_BYTES)]);
    reader.document.push(piece);
  }
  const parsed =
    reader.end() ?? (wanted !== null && head.toString().trim() === '' ? { ...NOTHING, format: wanted } : null);
  if (parsed === null) throw unrecognised(head, reader.document.signs);
  return parsed;
}

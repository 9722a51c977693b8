/** Reads a history from a file or stream, decompressing, decoding and parsing it incrementally. */

import type { Readable } from 'node:stream';
import { createHeapGuard } from '../../runtime/heap.ts';
import type { RawHistory, ReadHistory } from '../formats/file-history.ts';
import { HistoryError, type ParserOptions } from '../formats/format.ts';
import type { ParseSummary } from '../formats/read-audit.ts';
import { EMPTY_HISTORY, HistoryReader } from '../formats/reader.ts';
import { FORMATS } from '../formats/registry.ts';
import { chooseRules, interpretHistory } from './interpret.ts';
import { streamText } from './stream-text.ts';
import { createUnrecognisedError, HEAD_BYTES, requireNotArchive, requireNotUnmarkedUtf16 } from './unrecognised.ts';

export interface ReadHistoryOptions extends ParserOptions {
  /** A name from FORMATS, or "auto". */
  readonly format?: string;
  /** The model that will judge the history. For a model of your own, names, arguments and answers stay as they are. */
  readonly model?: string | object;
}

/** For each error thrown here, the dialect and fields that the reader had detected up to that point. */
export const PARSE_SUMMARY_BY_ERROR = new WeakMap<object, ParseSummary>();

/**
 * Reads a whole history. Throws HistoryError if the file is unreadable or its content is invalid. The message starts
 * with the file name, if there is one.
 */
export async function readHistory(source: string | Readable, options: ReadHistoryOptions = {}): Promise<ReadHistory> {
  const name = typeof source === 'string' ? source : undefined;
  const history = interpretHistory(await readRawHistory(source, options), options, name);
  return { ...history, operations: history.operations.objects };
}

/** The first half of `readHistory`, for a file that may hold only a part of its run. */
export async function readRawHistory(
  source: string | Readable,
  options: ReadHistoryOptions = {},
  name = typeof source === 'string' ? source : undefined,
): Promise<RawHistory> {
  const requestedFormat = parseFormatName(options.format ?? 'auto');
  const reader = new HistoryReader(options, chooseRules(options.model));
  try {
    return await feedReader(streamText(source), reader, requestedFormat);
  } catch (thrown) {
    const code = (thrown as NodeJS.ErrnoException).code ?? '';
    const isIoOrDecodingError = /^(E[A-Z]+|Z_.*|ERR_ENCODING.*)$/.test(code);
    if (!(thrown instanceof HistoryError) && !isIoOrDecodingError) throw thrown;
    const error =
      thrown instanceof HistoryError ? thrown : new HistoryError(describeSystemError(code, thrown as Error));
    if (reader.parseSummary !== null) PARSE_SUMMARY_BY_ERROR.set(error, reader.parseSummary);
    throw error.in(name);
  } finally {
    if (typeof source !== 'string') source.destroy();
  }
}

function describeSystemError(code: string, error: Error): string {
  if (code === 'ENOENT') return 'there is no such file';
  if (code === 'EISDIR') return 'is a directory, not a history';
  if (code === 'Z_BUF_ERROR') return 'the gzip file is truncated';
  if (code.startsWith('Z_')) return `the gzip file is damaged (${error.message})`;
  return `cannot be read (${code})`;
}

function parseFormatName(name: string): string | null {
  if (name === 'auto' || FORMATS.some((format) => format.name === name)) return name === 'auto' ? null : name;
  throw new HistoryError(`unknown format "${name}"; available: auto, ${FORMATS.map((f) => f.name).join(', ')}`);
}

/** An empty file of a known format is a history without operations. */
async function feedReader(
  text: AsyncIterable<Buffer>,
  reader: HistoryReader,
  requestedFormat: string | null,
): Promise<RawHistory> {
  let head = Buffer.alloc(0);
  const requireFreeHeap = createHeapGuard();
  try {
    for await (const chunk of text) {
      requireFreeHeap();
      if (head.length === 0) requireNotArchive(chunk);
      if (head.length < HEAD_BYTES) head = Buffer.concat([head, chunk.subarray(0, HEAD_BYTES)]);
      reader.document.push(chunk);
    }
    const parsed =
      reader.end() ??
      (requestedFormat !== null && head.toString().trim() === ''
        ? { ...EMPTY_HISTORY, format: requestedFormat }
        : null);
    if (parsed === null) throw createUnrecognisedError(head, reader.document.signs);
    return parsed;
  } catch (error) {
    requireNotUnmarkedUtf16(head);
    throw error;
  }
}

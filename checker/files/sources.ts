/** Makes a file, a pipe or standard input readable more than once. */

import { createReadStream, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { type HistoryFile, STANDARD_INPUT } from '../../history/files/history-files.ts';
import { type ReadHistoryOptions, readRecorded } from '../../history/files/read-history.ts';
import { readStandardInput } from '../../history/files/standard-input.ts';
import type { Recorded } from '../../history/formats/file-history.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { ReadOnceError } from './rereading.ts';

/** Throws HistoryError. */
export type Source = (options: ReadHistoryOptions) => Promise<Recorded>;

/** A longer pipe is read only once. */
const KEPT_BYTES_MAX = 64 << 20;

export function sourceOf({ path, bytes }: Omit<HistoryFile, 'named'>): Source {
  if (path === STANDARD_INPUT) {
    let chunks: Buffer[] | undefined;
    return async (options) => {
      chunks ??= await readStandardInput();
      return readNamed(Readable.from(chunks), 'standard input', options);
    };
  }
  if (bytes !== undefined) return (options) => readNamed(createReadStream(bytes), path, options);
  return isPipe(path) ? pipeSource(path) : (options) => readRecorded(path, options);
}

function isPipe(path: string): boolean {
  try {
    const stats = statSync(path);
    return !stats.isFile() && !stats.isDirectory();
  } catch {
    return false;
  }
}

function pipeSource(path: string): Source {
  let isOpened = false;
  let whole: Buffer[] | undefined;
  async function* keeping(): AsyncGenerator<Buffer> {
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of createReadStream(path)) {
      size += chunk.length;
      if (size <= KEPT_BYTES_MAX) chunks.push(chunk);
      else chunks.length = 0;
      yield chunk;
    }
    if (size <= KEPT_BYTES_MAX) whole = chunks;
  }
  return async (options) => {
    if (isOpened && whole === undefined) throw new ReadOnceError();
    isOpened = true;
    return readNamed(Readable.from(whole ?? keeping()), path, options);
  };
}

const readNamed = (stream: Readable, name: string, options: ReadHistoryOptions): Promise<Recorded> =>
  readRecorded(stream, options).catch((error: unknown) => {
    throw error instanceof HistoryError ? error.in(name) : error;
  });

/** Wraps a history file or standard input so that it can be parsed more than once, with different flags. */

import { createReadStream, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { type HistoryFile, STANDARD_INPUT } from '../../history/files/history-files.ts';
import { type ReadHistoryOptions, readRawHistory } from '../../history/files/read-history.ts';
import { readStandardInput } from '../../history/files/standard-input.ts';
import type { RawHistory } from '../../history/formats/file-history.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { ReadOnceError } from './rereading.ts';

/** Parses the input with these options. Throws HistoryError, or ReadOnceError if it cannot be read again. */
export type RereadableHistory = (options: ReadHistoryOptions) => Promise<RawHistory>;

export function createRereadableHistory({ path, bytes }: Omit<HistoryFile, 'named'>): RereadableHistory {
  if (path === STANDARD_INPUT) {
    let chunks: Promise<Buffer[]> | undefined;
    return async (options) => {
      chunks ??= readStandardInput();
      return readNamedStream(Readable.from(await chunks), 'standard input', options);
    };
  }
  if (bytes !== undefined) return (options) => readNamedStream(createReadStream(bytes), path, options);
  let wasRead = false;
  return async (options) => {
    // Opening a pipe again would wait forever.
    if (wasRead && !statSync(path, { throwIfNoEntry: false })?.isFile()) throw new ReadOnceError();
    wasRead = true;
    return readRawHistory(path, options);
  };
}

const readNamedStream = (stream: Readable, name: string, options: ReadHistoryOptions): Promise<RawHistory> =>
  readRawHistory(stream, options).catch((error: unknown) => {
    throw error instanceof HistoryError ? error.in(name) : error;
  });

/** Streams a history file as chunks of UTF-8, unpacking gzip and converting UTF-16 where needed. */

import { closeSync, openSync, readSync } from 'node:fs';
import type { TextDecoder as Decoder } from 'node:util';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { HistoryError } from '../formats/format.ts';

type Chunks = AsyncIterable<Buffer | string> | Iterable<Buffer>;

/** A larger chunk would push the reader's tables out of the processor's cache. */
const CHUNK_BYTES = 1 << 16;
/** A gzip file may unpack to no more than this. */
const UNPACKED_BYTES_MAX = 16 * 2 ** 30;

/** The buffer is reused, so a chunk is valid only until the next one is requested. */
export const streamText = (source: string | Chunks): AsyncIterable<Buffer> =>
  convertToUtf8(unpackIfGzip(typeof source === 'string' ? readChunks(source) : source));

/** Reads no further than the limit, and keeps nothing in memory. False for a file that cannot be read that far. */
export async function unpacksToMoreThan(path: string, bytesMax: number): Promise<boolean> {
  let bytes = 0;
  try {
    for await (const chunk of unpackIfGzip(readChunks(path))) {
      bytes += chunk.length;
      if (bytes > bytesMax) return true;
    }
  } catch {
    // The reader says what is wrong with the file.
  }
  return false;
}

async function* readChunks(path: string): AsyncGenerator<Buffer> {
  const file = openSync(path, 'r');
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  try {
    for (let count = 1, length = readSync(file, chunk); length > 0; length = readSync(file, chunk)) {
      yield chunk.subarray(0, length);
      // Lets timers and signals be handled.
      if (count++ % 64 === 0) await new Promise(setImmediate);
    }
  } finally {
    closeSync(file);
  }
}

/** Unpacks gzip, recognised by its first two bytes. */
async function* unpackIfGzip(source: Chunks): AsyncGenerator<Buffer> {
  const chunks = (async function* () {
    for await (const chunk of source)
      if (chunk.length > 0) yield typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
  })();
  try {
    const { value: first } = await chunks.next();
    if (first === undefined) return;
    if (first[0] === 0x1f && first[1] === 0x8b) return yield* gunzip(first, chunks);
    yield first;
    yield* chunks;
  } finally {
    void chunks.return();
  }
}

async function* gunzip(first: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const { createGunzip } = await import('node:zlib');
  const { pipeline } = await import('node:stream');
  async function* copyChunks(): AsyncGenerator<Buffer> {
    yield Buffer.from(first);
    for await (const chunk of rest) yield Buffer.from(chunk);
  }
  let bytes = 0;
  // Errors surface in the loop.
  for await (const chunk of pipeline(copyChunks(), createGunzip({ chunkSize: CHUNK_BYTES }), () => {})) {
    bytes += chunk.length;
    if (bytes > UNPACKED_BYTES_MAX)
      throw new HistoryError(`the gzip file unpacks to more than ${UNPACKED_BYTES_MAX} bytes`);
    yield chunk;
  }
}

/**
 * Converts from the encoding that the byte order mark names. UTF-8 passes unchanged, so that the parser can name a line
 * with invalid bytes.
 */
async function* convertToUtf8(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let decoder: Decoder | undefined;
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? 'utf-8');
    yield decoder.encoding === 'utf-8' ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }));
  }
}

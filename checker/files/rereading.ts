/** Reads and judges a run again with other flags, within what is left of the time limit. */

import { HistoryError, type ParserOptions } from '../../history/formats/format.ts';
import { DEFAULT_TIME_MS } from '../judge-options.ts';
import type { CheckedFile, CheckFilesOptions } from './checked-file.ts';

/** Adds flags to the user's. Null if there was no time, or the input can't be read twice. */
export type Reread<T = CheckedFile> = (
  flags: ParserOptions & { readonly model?: string },
) => Promise<T | HistoryError | null>;

/** Thrown by a source that has been used up. */
export class ReadOnceError extends Error {}

export function withFlags<T extends ParserOptions>(options: T, flags: ParserOptions): T {
  const columns = [options.columns ?? [], flags.columns ?? []].flat().join();
  return { ...options, ...flags, ...(columns !== '' && { columns }) };
}

/** @param began when the first reading began */
export function rereading<T>(
  check: (options: CheckFilesOptions) => Promise<T>,
  options: CheckFilesOptions,
  began: number,
): Reread<T> {
  const limitMs = options.timeMs ?? DEFAULT_TIME_MS;
  // The limit does not cover the first reading, so counting from its start leaves time for another.
  const until = began + limitMs;
  let eachMs: number | undefined;
  return async (flags) => {
    // One hard reading must leave time for the others.
    eachMs ??= Math.max(limitMs / 10, 3 * (performance.now() - began));
    const timeMs = Math.min(eachMs, until - performance.now());
    if (timeMs <= 0 || options.signal?.aborted) return null;
    try {
      return await check({ ...withFlags(options, flags), timeMs, onlyVerdict: true });
    } catch (error) {
      if (error instanceof ReadOnceError) return null;
      if (error instanceof HistoryError) return error;
      throw error;
    }
  };
}

/**
 * Parses and judges a history file again with other flags, within what is left of the time limit. check-run.ts uses
 * this to try flags before it suggests them to the user.
 */

import { HistoryError, type ParserOptions } from '../../history/formats/format.ts';
import { DEFAULT_TIME_MS } from '../judge-options.ts';
import type { CheckedFile, FileCheckOptions } from './checked-file.ts';

/** Checks the file with these flags added to the user's. Null if no time is left, or the input can't be read twice. */
export type Reread<T = CheckedFile> = (
  flags: ParserOptions & { readonly model?: string },
) => Promise<T | HistoryError | null>;

/** Thrown on a second read of an input that can be read only once, such as a named pipe. */
export class ReadOnceError extends Error {}

export function mergeFlags<T extends ParserOptions>(options: T, flags: ParserOptions): T {
  const columns = [options.columns ?? [], flags.columns ?? []].flat().join();
  return { ...options, ...flags, ...(columns !== '' && { columns }) };
}

/** @param startedMs when the first check of the file began, by `performance.now()` */
export function createReread<T>(
  check: (options: FileCheckOptions) => Promise<T>,
  options: FileCheckOptions,
  startedMs: number,
): Reread<T> {
  const limitMs = options.timeMs ?? DEFAULT_TIME_MS;
  // The judge's time limit excludes parsing. Counting from before the first parse leaves time for one more.
  const deadlineMs = startedMs + limitMs;
  let attemptMs: number | undefined;
  return async (flags) => {
    // Cap each attempt, so that a hard one leaves time for the others.
    attemptMs ??= Math.max(limitMs / 10, 3 * (performance.now() - startedMs));
    const timeMs = Math.min(attemptMs, deadlineMs - performance.now());
    if (timeMs <= 0 || options.signal?.aborted) return null;
    try {
      return await check({ ...mergeFlags(options, flags), timeMs, onlyVerdict: true });
    } catch (error) {
      if (error instanceof ReadOnceError) return null;
      if (error instanceof HistoryError) return error;
      throw error;
    }
  };
}

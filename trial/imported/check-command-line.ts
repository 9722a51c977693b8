/** Builds the `ordeal check` command that repeats a check, for users to copy from a report or a terminal. */

import type { Judging } from '../../checker/verdict.ts';
import { ordealCommand } from '../../runtime/shell-word.ts';

/** Default limits of `ordeal check`. */
export const CHECK_TIME_MS = 60_000;
export const CHECK_MEMORY_MB = 1024;

type Reading = { format?: string; tuples?: boolean | undefined; columns?: string | undefined };

/**
 * Omits flags that have their default value. A list of files is one run. `config` is the configuration that the user
 * named.
 */
export function checkCommandLine(file: string | readonly string[], how: Judging & Reading, config?: string): string {
  const { model, workload, format, initial, nilReads, tuples, columns, expect, total, timeMs, memoryBytes } = how;
  const memoryMb = memoryBytes === undefined ? CHECK_MEMORY_MB : Math.ceil(memoryBytes / 1e6);
  const words = ['check', ...(workload === undefined ? ['--model', model] : ['--workload', workload])];
  if (config !== undefined) words.push('--config', config);
  if (typeof file !== 'string') words.push('--join');
  if (total !== undefined) words.push('--total', String(total));
  if (how.negativeBalances) words.push('--negative-balances');
  if (how.holdMs !== undefined) words.push('--hold-time', `${how.holdMs}ms`);
  if (how.cutShort) words.push('--cut-short');
  if (format !== undefined && format !== 'auto') words.push('--format', format);
  if (initial !== undefined) words.push('--initial', JSON.stringify(initial));
  // The third meaning comes from the file's format.
  if (nilReads === 'value' || nilReads === 'any') words.push('--nil-reads', nilReads);
  if (tuples !== undefined) words.push(tuples ? '--tuples' : '--no-tuples');
  if (columns !== undefined) words.push('--columns', columns);
  if (expect !== undefined) words.push('--expect', expect.join());
  if (timeMs !== undefined && timeMs !== CHECK_TIME_MS)
    words.push('--budget', timeMs % 1000 === 0 ? `${timeMs / 1000}s` : `${timeMs}ms`);
  if (memoryMb !== CHECK_MEMORY_MB) words.push('--memory', String(memoryMb));
  // Keep a name that begins with a dash from being parsed as a flag. A lone dash means standard input.
  return ordealCommand(
    ...words,
    ...[file].flat().map((one) => (one.startsWith('-') && one !== '-' ? `./${one}` : one)),
  );
}

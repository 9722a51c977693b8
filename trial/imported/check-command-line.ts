/** Builds the `ordeal check` command that repeats a check, for users to copy from a report or a terminal. */

import type { Judging } from '../../checker/verdict.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';

/** Default limits of `ordeal check`. */
export const CHECK_TIME_MS = 60_000;
export const CHECK_MEMORY_MB = 1024;

type ParseOptions = {
  format?: string;
  tuples?: boolean | undefined;
  columns?: string | undefined;
  mapFile?: string | undefined;
};

/**
 * Omits flags that have their default value. A list of files is joined into one history. `config` is the configuration
 * file that the user named.
 */
export function formatCheckCommand(
  file: string | readonly string[],
  options: Judging & ParseOptions,
  config?: string,
): string {
  const { model, workload, format, initial, nilReads, tuples, columns, expect, total, timeMs, memoryBytes } = options;
  const memoryMb = memoryBytes === undefined ? CHECK_MEMORY_MB : Math.ceil(memoryBytes / 1e6);
  const args = ['check', ...(workload === undefined ? ['--model', model] : ['--workload', workload])];
  if (config !== undefined) args.push('--config', config);
  if (typeof file !== 'string') args.push('--join');
  if (total !== undefined) args.push('--total', String(total));
  if (options.negativeBalances) args.push('--negative-balances');
  if (options.holdMs !== undefined) args.push('--hold-time', `${options.holdMs}ms`);
  if (options.cutShort) args.push('--cut-short');
  if (format !== undefined && format !== 'auto') args.push('--format', format);
  if (initial !== undefined) args.push('--initial', JSON.stringify(initial));
  // Any other value of `nilReads` is implied by the file's format, and has no flag.
  if (nilReads === 'value' || nilReads === 'any') args.push('--nil-reads', nilReads);
  if (tuples !== undefined) args.push(tuples ? '--tuples' : '--no-tuples');
  if (columns !== undefined) args.push('--columns', columns);
  if (options.mapFile !== undefined) args.push('--map', options.mapFile);
  if (expect !== undefined) args.push('--expect', expect.join());
  if (timeMs !== undefined && timeMs !== CHECK_TIME_MS)
    args.push('--budget', timeMs % 1000 === 0 ? `${timeMs / 1000}s` : `${timeMs}ms`);
  if (memoryMb !== CHECK_MEMORY_MB) args.push('--memory', String(memoryMb));
  // Keep a name that begins with a dash from being parsed as a flag. A lone dash means standard input.
  return ordealCommand(
    ...args,
    ...[file].flat().map((name) => (name.startsWith('-') && name !== '-' ? `./${name}` : name)),
  );
}

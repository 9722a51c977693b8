/**
 * Terminal output with control characters escaped. Results go to standard output, everything else to standard error.
 */

import { escapeInvisible, escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { maskSecrets } from '../../runtime/secrets/mask.ts';

/**
 * Prints text without escaping newlines. If a name or message might contain a newline, pass it through
 * `escapeToOneLine` first.
 */
export function print(text: string): void {
  process.stdout.write(escapeInvisible(text));
}

export function printJson(value: unknown): void {
  print(`${JSON.stringify(value)}\n`);
}

export function printStderr(text: string): void {
  process.stderr.write(escapeInvisible(text));
}

/** Prints a one-line error message to standard error, prefixed with "ordeal:". */
export function printProblem(message: string): void {
  process.stderr.write(`ordeal: ${escapeToOneLine(maskSecrets(message, { onlyKnownValues: true }))}\n`);
}

/** Aligns rows as indented lines. The columns from `rightFrom` on are flush right. */
export function formatTableLines(rows: readonly (readonly string[])[], rightFrom = Number.POSITIVE_INFINITY): string[] {
  const padCell = (text: string, column: number): string => {
    const width = Math.max(...rows.map((row) => row[column]?.length ?? 0));
    return column < rightFrom ? text.padEnd(width) : text.padStart(width);
  };
  return rows.map((row) => `  ${row.map(padCell).join('  ').trimEnd()}`);
}

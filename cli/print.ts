/** Terminal output with control characters escaped. Results go to standard output, everything else to standard error. */

import { oneLine, visible } from '../runtime/visible.ts';

/** Keeps newlines. Pass names and messages that may contain their own through `oneLine` first. */
export function print(text: string): void {
  process.stdout.write(visible(text));
}

export function printJson(value: unknown): void {
  print(`${JSON.stringify(value)}\n`);
}

/** On standard error. */
export function say(text: string): void {
  process.stderr.write(visible(text));
}

/** "ordeal: …" on standard error: what went wrong, in one line. */
export function complain(message: string): void {
  process.stderr.write(`ordeal: ${oneLine(message)}\n`);
}

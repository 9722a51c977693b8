/**
 * Prints notes about settings of ordeal.yaml that were overridden or ignored. They are printed where they arise, so
 * that no command can omit them.
 */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { projectRoot } from './root.ts';

/** Each note is printed once, although a command that runs many trials resolves the same settings for each. */
const printedNotes = new Set<string>();

export function printNotes(notes: readonly string[]): void {
  for (const note of notes) {
    const key = `${projectRoot()}\n${note}`;
    if (!printedNotes.has(key)) process.stderr.write(`ordeal: ${escapeToOneLine(note)}\n`);
    printedNotes.add(key);
  }
}

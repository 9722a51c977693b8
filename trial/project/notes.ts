/** Tells the user what became of the configuration. Notes are printed where they arise, so no command can omit them. */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { hasPrivateNetwork } from '../../runtime/process/private-network.ts';
import { projectRoot } from './root.ts';

/** A corpus or a night resolves the same layers many times. */
const told = new Set<string>();

export function tellNotes(notes: readonly string[]): void {
  // The command has printed them before it started again in its own network.
  if (hasPrivateNetwork()) return;
  for (const note of notes) {
    const key = `${projectRoot()}\n${note}`;
    if (!told.has(key)) process.stderr.write(`ordeal: ${escapeToOneLine(note)}\n`);
    told.add(key);
  }
}

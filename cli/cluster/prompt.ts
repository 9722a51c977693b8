/**
 * The interactive prompt of `ordeal cluster`: editing, history, completion, and output that leaves the typed line
 * intact.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { type Completer, clearScreenDown, createInterface, cursorTo, type Interface, moveCursor } from 'node:readline';
import { printStderr } from '../output/print.ts';

const PROMPT = 'ordeal> ';
const HISTORY_LINES = 1000;

export class Prompt {
  readonly reader: Interface;
  #isOpen = true;
  #wasWarned = false;

  /** `onInterrupt` is called for Ctrl-C on an empty line. `isRepeated` is true for the second one in a row. */
  constructor(historyFile: string, completer: Completer, onInterrupt: (isRepeated: boolean) => void) {
    const history = { history: readHistory(historyFile), historySize: HISTORY_LINES };
    this.reader = createInterface({ input: process.stdin, output: process.stderr, completer, ...history });
    this.reader.on('history', (lines) => writeHistory(historyFile, lines));
    this.reader.on('line', () => {
      this.#wasWarned = false;
      this.reader.setPrompt('');
    });
    this.reader.on('close', () => {
      this.#isOpen = false;
      if (this.reader.getPrompt() !== '') printStderr('\n');
    });
    this.reader.on('SIGCONT', () => this.reader.prompt(true));
    this.reader.on('SIGINT', () => {
      const isEmpty = this.reader.line === '';
      // Ctrl-E and Ctrl-U clear the typed line.
      if (!isEmpty) for (const name of ['e', 'u']) this.reader.write(null, { ctrl: true, name });
      else {
        if (!this.#wasWarned)
          this.printAbove(() => printStderr('to end, press Ctrl-C again or Ctrl-D, or type "quit"\n'));
        onInterrupt(this.#wasWarned);
      }
      this.#wasWarned = isEmpty;
    });
  }

  show(): void {
    if (!this.#isOpen) return;
    this.reader.setPrompt(PROMPT);
    this.reader.prompt(true);
  }

  /** Lets `write` print whole lines above the one that is being typed. */
  printAbove(write: () => void): void {
    if (!this.#isOpen || process.env.TERM === 'dumb') {
      write();
      return;
    }
    moveCursor(process.stderr, 0, -this.reader.getCursorPos().rows);
    cursorTo(process.stderr, 0);
    clearScreenDown(process.stderr);
    write();
    // Readline would move up by the rows of a wrapped line once more, and erase what was just written.
    Object.assign(this.reader, { prevRows: 0 });
    this.reader.prompt(true);
  }
}

function readHistory(file: string): string[] {
  try {
    return readFileSync(file, 'utf8').split('\n').filter(Boolean);
  } catch {
    return [];
  }
}

function writeHistory(file: string, lines: readonly string[]): void {
  try {
    writeFileSync(file, lines.join('\n'), { mode: 0o600 });
  } catch {
    // The prompt works without a history file.
  }
}

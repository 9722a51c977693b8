/**
 * Input and output for the REPL of `ordeal cluster`. Commands come from a prompt or from a script on standard input.
 * Answers go to standard output, and everything else to standard error.
 */

import { type Completer, createInterface, type Interface } from 'node:readline';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import type { CommandName } from '../../trial/repl/commands.ts';
import type { ReplTerminal } from '../../trial/repl/terminal.ts';
import { formatTableLines, print, printProblem, printStderr } from '../output/print.ts';
import { formatReplHelp } from './help.ts';
import { Prompt } from './prompt.ts';

export class Terminal implements ReplTerminal {
  /** True once a write has failed, for example because `head` closed the pipe. */
  hasBrokenPipe = false;
  readonly #historyFile: string;
  readonly #isQuiet: boolean;
  #prompt: Prompt | null = null;
  #reader: Interface | null = null;
  #isClosed = false;
  #lineNumber = 0;
  #stopWaiting = (): void => {};

  constructor(historyFile: string, isQuiet: boolean) {
    this.#historyFile = historyFile;
    this.#isQuiet = isQuiet;
    // Other commands exit at once on a broken pipe. This one still judges the operations so far.
    for (const stream of [process.stdout, process.stderr])
      stream.removeAllListeners('error').on('error', () => {
        this.hasBrokenPipe = true;
        this.close();
      });
  }

  async *lines(complete: Completer): AsyncIterable<string> {
    if (this.#isClosed) return;
    if (process.stdin.isTTY && process.stderr.isTTY) {
      this.note('"help" lists the commands, Tab completes, and Ctrl-D ends');
      const interrupt = (isRepeated: boolean): void => (isRepeated ? this.close() : this.#stopWaiting());
      this.#prompt = new Prompt(this.#historyFile, complete, interrupt);
    }
    this.#reader = this.#prompt?.reader ?? createInterface({ input: process.stdin, crlfDelay: Infinity });
    // When a terminal closes, reading and restoring it fail. That is just the end of the input.
    this.#reader.on('error', () => {});
    this.#prompt?.show();
    try {
      for await (const line of this.#reader) {
        if (this.#isClosed) return;
        this.#lineNumber++;
        yield line;
        this.#prompt?.show();
      }
    } catch (error) {
      // At a prompt, a read error only means that the terminal has closed.
      if (this.#prompt === null) throw error;
    } finally {
      this.close();
    }
  }

  /** Takes no more commands. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopWaiting();
    this.#reader?.close();
  }

  wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#stopWaiting = () => resolve(clearTimeout(timer));
    });
  }

  /** Escapes control characters only on a terminal, so that a script gets the exact value. */
  answer(text: string): void {
    this.#write(() => (process.stdout.isTTY ? print(`${text}\n`) : process.stdout.write(`${text}\n`)));
  }

  table(rows: readonly (readonly string[])[]): void {
    if (rows.length > 0) this.#write(() => print(`${formatTableLines(rows).join('\n')}\n`));
  }

  help(about: readonly CommandName[]): void {
    this.answer(formatReplHelp(about));
  }

  note(text: string): void {
    if (!this.#isQuiet) this.#write(() => printStderr(`${escapeToOneLine(text)}\n`));
  }

  problem(text: string): void {
    if (this.#prompt !== null) this.#write(() => printStderr(`${escapeToOneLine(text)}\n`));
    else printProblem(this.#lineNumber === 0 ? text : `line ${this.#lineNumber}: ${text}`);
  }

  #write(write: () => void): void {
    if (this.#prompt === null) write();
    else this.#prompt.printAbove(write);
  }
}

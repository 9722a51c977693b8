/**
 * Keeps the tail of a program's output and its first error line, so that a message can explain why the program exited.
 */

import { KeyLineMasker } from '../../runtime/secrets/private-keys.ts';
import type { LogLevel } from '../host.ts';
import { truncateLogLine } from '../log-limit.ts';
import { findExitCauseLine, isErrorLine } from '../processes/supervisor/exit-output.ts';
import { quoteCrashError } from './crash-cause.ts';

const LAST_LINES = 20;
/** A stack trace can be far longer than the last lines. */
const KEPT_LINES = 1000;

export class ProgramOutput {
  readonly #kept: string[] = [];
  /** A message that quotes the last lines may lack the marker by which a key is known. */
  readonly #keys = new KeyLineMasker();
  #firstError: string | undefined;
  #countSinceMark = 0;

  /** Returns the line as the log shows it, and the level with which it began. */
  add(line: string): { readonly text: string; readonly level: LogLevel | undefined } {
    const [, level, rest] = /^\[(debug|info|warn|error)\] (.*)$/.exec(line) ?? [];
    const text = truncateLogLine(this.#keys.mask(rest ?? line));
    if (this.#kept.length >= KEPT_LINES) this.#kept.shift();
    this.#kept.push(text);
    this.#countSinceMark++;
    if (this.#firstError === undefined && isErrorLine(line)) this.#firstError = text;
    return { text, level: level as LogLevel | undefined };
  }

  /** Oldest first. */
  get lastLines(): readonly string[] {
    return this.#kept.slice(-LAST_LINES);
  }

  get keptLines(): readonly string[] {
    return this.#kept;
  }

  /** Call this when the program is asked to end. What it has printed so far, it has survived. */
  mark(): void {
    this.#countSinceMark = 0;
  }

  get linesSinceMark(): readonly string[] {
    return this.#kept.slice(Math.max(0, this.#kept.length - this.#countSinceMark));
  }

  /** The error with which the output ends, if it is recognised, and the user's own frames. */
  get crash(): string | null {
    return quoteCrashError(this.#kept);
  }

  /** The line that most likely names an error. A usage text or a shutdown may have pushed it out of the last lines. */
  get errorLine(): string | undefined {
    const causeLine = findExitCauseLine(this.lastLines);
    const startsWithErrorClass = /^\S*(?:Error|Exception)\b/.test(causeLine);
    return startsWithErrorClass ? causeLine : (this.lastLines.find(isErrorLine) ?? this.#firstError);
  }
}

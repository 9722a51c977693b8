/** Limits how much of a program's output is recorded, so that a flood can neither stall a trial nor fill the memory. */

import type { LogLevel } from './host.ts';

export const LOG_LINE_CHARS_MAX = 2000;
/** The higher rate is enough for a debug log. It applies until the node has used up its total budget, `RESERVE`. */
const LINES_PER_SECOND = { withReserve: 20_000, afterwards: 500 };
const RESERVE = { lines: 400_000, chars: 32 * 1024 * 1024 };

export const truncateLogLine = (text: string): string =>
  text.length > LOG_LINE_CHARS_MAX ? `${text.slice(0, LOG_LINE_CHARS_MAX - 1)}…` : text;

/** Rate-limits the output of one node, across its restarts. */
export class LogLimit {
  readonly #reserve = { ...RESERVE };
  #current = { second: 0, lines: 0, isFull: false };

  /** Passes a line to `log`. Of the lines that exceed the limit of their second, only a warning is left. */
  pass(second: number, level: LogLevel, text: string, log: (level: LogLevel, text: string) => void): void {
    if (second !== this.#current.second) this.#current = { second, lines: 0, isFull: false };
    if (this.#current.isFull) return;
    const hasReserve = this.#reserve.lines > 0 && this.#reserve.chars > 0;
    this.#current.isFull = ++this.#current.lines > LINES_PER_SECOND[hasReserve ? 'withReserve' : 'afterwards'];
    this.#reserve.lines--;
    this.#reserve.chars -= text.length;
    if (this.#current.isFull) log('warn', 'further lines of this second are left out');
    else log(level, text);
  }
}

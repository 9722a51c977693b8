/**
 * Finds the place of each log line among the I/O events. A program's output is collected only after its step, so at
 * each event the tracer says how much of it had been written.
 */

import type { IoEvent } from '../../../../history/io-events.ts';

/** A step that writes more is a flood, and its lines are placed by time. */
const LINES_MAX = 1000;

export class OutputOrder {
  /** For each node, how many lines it has logged at its latest instant. */
  readonly #counts = new Map<string, { readonly at: number; readonly count: number }>();
  /** The step's lines in the order of the log: all of stdout (stream 0), then all of stderr. */
  #lines: { readonly stream: number; readonly end: number; after: number }[] = [];

  /** `lastNumber` is that of the last event before the step. */
  beginStep(streams: readonly Buffer[], lastNumber: number): void {
    this.#lines = [];
    for (const [stream, bytes] of streams.entries())
      for (let end = bytes.indexOf('\n'); end >= 0; end = bytes.indexOf('\n', end + 1))
        if (this.#lines.push({ stream, end, after: lastNumber }) > LINES_MAX) return;
  }

  /** `written` counts the bytes of each stream that came before the event. */
  noteEvent(number: number, written: readonly number[]): void {
    for (const line of this.#lines) if (line.end >= (written[line.stream] ?? 0)) line.after = number;
  }

  /** Undefined unless the step logged exactly the lines that were counted here. */
  endStep(node: string, at: number, loggedCount: number): IoEvent['output'] {
    const earlier = this.#counts.get(node);
    const first = earlier?.at === at ? earlier.count : 0;
    this.#counts.set(node, { at, count: first + loggedCount });
    const after = this.#lines.splice(0).map((line) => line.after);
    return loggedCount > 0 && after.length === loggedCount ? { at, first, after } : undefined;
  }
}

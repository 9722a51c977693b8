/**
 * Cuts UTF-8 that arrives in chunks into lines. Node's readline does not fit: it also ends a line at CR and U+2028,
 * holds a line of any length, and needs a stream.
 */

import { StringDecoder } from 'node:string_decoder';

export class LineSplitter {
  readonly #decoder = new StringDecoder();
  readonly #charsMax: number;
  #partialLine = '';

  /** A line that has not ended after `charsMax` characters is passed on in pieces. */
  constructor(charsMax = Number.POSITIVE_INFINITY) {
    this.#charsMax = charsMax;
  }

  /** The lines that this chunk completes. The last chunk also completes a line without a newline. */
  split(chunk: Uint8Array, isLast = false): string[] {
    const lines = (isLast ? this.#decoder.end(chunk) : this.#decoder.write(chunk)).split('\n');
    lines[0] = this.#partialLine + lines[0];
    const isComplete = (lines.at(-1) as string).length > (isLast ? 0 : this.#charsMax);
    this.#partialLine = isComplete ? '' : (lines.pop() as string);
    return lines;
  }

  /** The last line, if it has no newline. */
  end(): string[] {
    return this.split(new Uint8Array(), true);
  }
}

/** Saves a process's output to a file, up to a limit, so that a noisy node can't fill the disk. */

import { createWriteStream, type WriteStream } from 'node:fs';

const BYTES_MAX = 64 * 1024 * 1024;

/** `directory` is the node's, and `program` counts its programs from 0. */
export const outputFileOf = (directory: string, program: number): string =>
  `${directory}${program === 0 ? '' : `.${program + 1}`}.log`;

const pendingWrites = new Set<Promise<unknown>>();

/** Resolves once the output so far has reached its files. */
export const flushOutputFiles = (): Promise<unknown> => Promise.all(pendingWrites);

export class OutputFile {
  readonly #stream: WriteStream;
  #bytesLeft = BYTES_MAX;

  /** Appends to the file if it exists. */
  constructor(file: string) {
    this.#stream = createWriteStream(file, { flags: 'a' });
    // A full disk loses only this copy; the last lines and the trial's log are kept elsewhere.
    this.#stream.on('error', () => {
      this.#bytesLeft = 0;
    });
  }

  write(text: string): void {
    if (this.#bytesLeft <= 0) return;
    this.#bytesLeft -= text.length;
    const written = new Promise((resolve) => this.#stream.write(text, resolve));
    pendingWrites.add(written);
    void written.then(() => pendingWrites.delete(written));
    if (this.#bytesLeft <= 0) this.#stream.write(`\n[further output is not kept: more than ${BYTES_MAX >> 20} MiB]\n`);
  }

  /** Resolves once all is written. */
  close(): Promise<unknown> {
    return new Promise((resolve) => this.#stream.end(resolve));
  }
}

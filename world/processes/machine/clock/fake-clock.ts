/** One node's wall clock: a small file with its offset, which the preloaded shift.c maps into each of the node's processes. */

import fs from 'node:fs';

/** The layout of `shared` in shift.c. */
const OFFSET_BYTES = 8;
const IN_USE = 16;
const WAS_READ = 17;
const FILE_BYTES = 24;

export class FakeClock {
  readonly #file: string;
  readonly #library: string;
  #offsetMs = 0;
  #inUse = 0;

  /** `library` is the compiled shift.c. */
  constructor(file: string, library: string) {
    this.#file = file;
    this.#library = library;
    fs.writeFileSync(file, new Uint8Array(FILE_BYTES));
  }

  get offsetMs(): number {
    return this.#offsetMs;
  }

  /** Whether a process has read a shifted clock since the last call. That the library is loaded proves nothing: Go never calls it. */
  takeWasRead(): boolean {
    const wasRead = fs.readFileSync(this.#file)[WAS_READ] === 1;
    this.#write(WAS_READ, Uint8Array.of(0));
    return wasRead;
  }

  /** `preloaded` is the program's own LD_PRELOAD. */
  environment(preloaded = ''): Record<string, string> {
    return { LD_PRELOAD: `${this.#library} ${preloaded}`.trim(), ORDEAL_CLOCK: this.#file };
  }

  shift(offsetMs: number): void {
    this.#inUse = 1 - this.#inUse;
    this.#write(this.#inUse * OFFSET_BYTES, BigInt64Array.of(BigInt(offsetMs)));
    this.#write(IN_USE, Uint8Array.of(this.#inUse));
    this.#offsetMs = offsetMs;
  }

  #write(position: number, bytes: NodeJS.ArrayBufferView): void {
    const file = fs.openSync(this.#file, 'r+');
    try {
      fs.writeSync(file, bytes, 0, bytes.byteLength, position);
    } finally {
      fs.closeSync(file);
    }
  }
}

/**
 * One node's wall clock: a small file with its offset, which the preloaded shift.c maps into each of the node's
 * processes.
 */

import fs from 'node:fs';
import { ASAN_ALLOWS_PRELOAD } from '../../../../runtime/c-compiler.ts';

/**
 * The layout of `shared` in shift.c: two slots for a 64-bit offset, a byte with the active slot, and a byte that a
 * reader of the shifted clock sets to 1.
 */
const OFFSET_BYTES = 8;
const IN_USE_POSITION = 16;
const WAS_READ_POSITION = 17;
const FILE_BYTES = 24;

export class FakeClock {
  readonly #file: string;
  readonly #library: string;
  #offsetMs = 0;
  #activeSlot = 0;

  /** `library` is the compiled shift.c. */
  constructor(file: string, library: string) {
    this.#file = file;
    this.#library = library;
    fs.writeFileSync(file, new Uint8Array(FILE_BYTES));
  }

  get offsetMs(): number {
    return this.#offsetMs;
  }

  /**
   * Whether a process has read a shifted clock since the last call. That the library is loaded proves nothing: Go never
   * calls it.
   */
  takeWasRead(): boolean {
    const wasRead = fs.readFileSync(this.#file)[WAS_READ_POSITION] === 1;
    this.#write(WAS_READ_POSITION, Uint8Array.of(0));
    return wasRead;
  }

  /** The variables that preload the library. They extend those in `programEnv`. */
  environment(programEnv: NodeJS.Dict<string> = {}): Record<string, string> {
    const { LD_PRELOAD = '', ASAN_OPTIONS = '' } = { ...process.env, ...programEnv };
    return {
      LD_PRELOAD: `${this.#library} ${LD_PRELOAD}`.trim(),
      ASAN_OPTIONS: `${ASAN_OPTIONS} ${ASAN_ALLOWS_PRELOAD}`.trim(),
      ORDEAL_CLOCK: this.#file,
    };
  }

  /** Writes the unused one of two slots and then switches to it, so that no process reads a half-written offset. */
  shift(offsetMs: number): void {
    this.#activeSlot = 1 - this.#activeSlot;
    this.#write(this.#activeSlot * OFFSET_BYTES, BigInt64Array.of(BigInt(offsetMs)));
    this.#write(IN_USE_POSITION, Uint8Array.of(this.#activeSlot));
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

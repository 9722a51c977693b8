/**
 * The input of one run of a node's program. Messages of its peers wait here until it has answered `init`, and
 * `topology` if it gets one. Clients and services are not held up: the greeting comes from a client, and a node may ask
 * a service before it answers.
 */

import type { Clock } from '../../world/world.ts';

/** Further messages are lost, as at a node that is down. */
export const HELD_CHARS_MAX = 4 * 1024 * 1024;
/**
 * A node that has written to a peer may need the answer to finish its greeting. It gets its messages after this long.
 */
const PATIENCE_NS = 1_000_000_000;

export class Inbox {
  /** Writes a line to the program, and returns false if it cannot take it. Null until the program runs. */
  say: ((line: string) => boolean) | null = null;
  #isReady = false;
  /** Null once the messages have been released. */
  #held: string[] | null = [];
  #heldChars = 0;
  #hasWritten = false;

  get isReady(): boolean {
    return this.#isReady;
  }

  /** Returns false if the line is lost. */
  put(line: string, isFromPeer: boolean): boolean {
    if (!isFromPeer || this.#held === null) return this.say?.(line) ?? false;
    if (this.#heldChars + line.length > HELD_CHARS_MAX) return false;
    this.#heldChars += line.length;
    this.#held.push(line);
    return true;
  }

  greeted(): void {
    this.#isReady = true;
    this.#release();
  }

  wroteToPeer(clock: Pick<Clock, 'after'>): void {
    if (this.#held !== null && !this.#hasWritten) clock.after(PATIENCE_NS, () => this.#release());
    this.#hasWritten = true;
  }

  #release(): void {
    for (const line of this.#held ?? []) this.say?.(line);
    this.#held = null;
  }
}

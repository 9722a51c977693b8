/**
 * The input of one incarnation of a Maelstrom node. Messages from its peers are held here until it has completed its
 * handshake: `init`, and `topology` if it gets one. Messages from clients and services pass at once, because the
 * handshake comes from a client, and a node may query a service before it answers.
 */

import type { Clock } from '../../world/world.ts';

/** Further messages are lost, as at a node that is down. */
export const HELD_CHARS_MAX = 4 * 1024 * 1024;
/**
 * A node that has sent to a peer may need the reply to finish its handshake, so its messages are released after this
 * long.
 */
const RELEASE_DELAY_NS = 1_000_000_000;

export class Inbox {
  /** Writes a line to the program, and returns false if it cannot take it. Null until the program runs. */
  writeLine: ((line: string) => boolean) | null = null;
  #isReady = false;
  /** Null once the messages have been released. */
  #held: string[] | null = [];
  #heldChars = 0;
  #hasSentToPeer = false;

  get isReady(): boolean {
    return this.#isReady;
  }

  /** Returns false if the line is lost. */
  put(line: string, isFromPeer: boolean): boolean {
    if (!isFromPeer || this.#held === null) return this.writeLine?.(line) ?? false;
    if (this.#heldChars + line.length > HELD_CHARS_MAX) return false;
    this.#heldChars += line.length;
    this.#held.push(line);
    return true;
  }

  onHandshakeDone(): void {
    this.#isReady = true;
    this.#release();
  }

  onSendToPeer(clock: Pick<Clock, 'after'>): void {
    if (this.#held !== null && !this.#hasSentToPeer) clock.after(RELEASE_DELAY_NS, () => this.#release());
    this.#hasSentToPeer = true;
  }

  #release(): void {
    for (const line of this.#held ?? []) this.writeLine?.(line);
    this.#held = null;
  }
}

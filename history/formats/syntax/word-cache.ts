/**
 * Remembers what short runs of bytes decode to. Most words of a history repeat a million times, and comparing three
 * integers is much faster than decoding them again. Repeats then take no memory either.
 */

export const WORD_BYTES_MAX = 12;
const SLOT_BITS = 13;
const SLOTS = 2 ** SLOT_BITS;
const LENGTH_MASK = 0xff;
const HIT = LENGTH_MASK + 1;
const HITS_MAX = 8;

/** For each length, the masks that keep so many bytes of three integers. */
const MASKS = Int32Array.from({ length: 4 * (WORD_BYTES_MAX + 1) }, (_, at) => {
  const bytes = (at >> 2) - 4 * (at & 3);
  return bytes >= 4 ? -1 : bytes <= 0 ? 0 : 2 ** (8 * bytes) - 1;
});

export class WordCache {
  /** For each slot three integers of bytes, and a fourth with the length plus 1 and the recent hits. */
  readonly #keys = new Int32Array(4 * SLOTS);
  readonly #words: string[] = new Array(SLOTS).fill('');
  /** The slot that the last miss has claimed, or -1. */
  #claimed = -1;
  #claimedLength = 0;

  /** Twelve bytes must be readable at `start`. A word with hits outlasts as many misses, so keys stay among values. */
  find(view: DataView, start: number, length: number): string | undefined {
    this.#claimed = -1;
    if (length > WORD_BYTES_MAX) return undefined;
    const keys = this.#keys;
    const a = view.getInt32(start, true) & (MASKS[4 * length] as number);
    const b = view.getInt32(start + 4, true) & (MASKS[4 * length + 1] as number);
    const c = view.getInt32(start + 8, true) & (MASKS[4 * length + 2] as number);
    const slot = Math.imul(a ^ Math.imul(b ^ Math.imul(c, 0x2c1b3c6d), 0x85ebca6b), 0x9e3779b1) >>> (32 - SLOT_BITS);
    const at = 4 * slot;
    const tag = keys[at + 3] as number;
    if (keys[at] === a && keys[at + 1] === b && keys[at + 2] === c && (tag & LENGTH_MASK) === length + 1) {
      if (tag < HITS_MAX * HIT) keys[at + 3] = tag + HIT;
      return this.#words[slot];
    }
    keys[at + 3] = tag < HIT ? 0 : tag - HIT;
    if (tag >= HIT) return undefined;
    keys[at] = a;
    keys[at + 1] = b;
    keys[at + 2] = c;
    this.#claimed = slot;
    this.#claimedLength = length;
    return undefined;
  }

  /** Offers the word that the last `find` missed. */
  offer(word: string): string {
    const slot = this.#claimed;
    if (slot < 0) return word;
    // As a property name, a word such as :invoke becomes the one copy that V8 compares by address.
    const shared = /^:?[a-z]+$/.test(word) ? (Object.keys({ __proto__: null, [word]: 0 })[0] as string) : word;
    this.#keys[4 * slot + 3] = this.#claimedLength + 1;
    this.#words[slot] = shared;
    return shared;
  }
}

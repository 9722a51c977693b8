/**
 * Remembers what short runs of bytes decode to. Most words of a history repeat a million times, and comparing three
 * integers is much faster than decoding them again. Repeats then take no memory either.
 */

export const WORD_BYTES_MAX = 12;
const SLOT_BITS = 12;
const SLOTS = 2 ** SLOT_BITS;

/** For each length, the masks that keep so many bytes of three integers. */
const MASKS = Int32Array.from({ length: 4 * (WORD_BYTES_MAX + 1) }, (_, at) => {
  const bytes = (at >> 2) - 4 * (at & 3);
  return bytes >= 4 ? -1 : bytes <= 0 ? 0 : 2 ** (8 * bytes) - 1;
});

export class WordCache {
  /** For each slot three integers of bytes, and the length plus 1. */
  readonly #keys = new Int32Array(4 * SLOTS);
  readonly #words: string[] = new Array(SLOTS).fill('');

  /** Stores `word` if it is given. Twelve bytes must be readable at `start`. */
  access(view: DataView, start: number, length: number, word?: string): string | undefined {
    if (length > WORD_BYTES_MAX) return word;
    const keys = this.#keys;
    const a = view.getInt32(start, true) & (MASKS[4 * length] as number);
    const b = view.getInt32(start + 4, true) & (MASKS[4 * length + 1] as number);
    const c = view.getInt32(start + 8, true) & (MASKS[4 * length + 2] as number);
    const slot = Math.imul(a ^ Math.imul(b ^ Math.imul(c, 0x2c1b3c6d), 0x85ebca6b), 0x9e3779b1) >>> (32 - SLOT_BITS);
    const at = 4 * slot;
    if (word === undefined) {
      const isKnown = keys[at] === a && keys[at + 1] === b && keys[at + 2] === c && keys[at + 3] === length + 1;
      return isKnown ? this.#words[slot] : undefined;
    }
    keys[at] = a;
    keys[at + 1] = b;
    keys[at + 2] = c;
    keys[at + 3] = length + 1;
    this.#words[slot] = word;
    return word;
  }
}

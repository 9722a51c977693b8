/**
 * Guesses the `hash` that a model with `equal` left out. It starts with all of a state's contents. When it is shown
 * equal states with different hashes, it first disregards the order inside the fields that differ, and then those
 * fields.
 */

type Fields = Readonly<Record<string, unknown>>;

/** Deeper parts are not read, since a state may contain itself. */
const DEPTH_MAX = 4;
/** Only this many characters at the end of a text are read. */
const CHARACTERS_MAX = 64;
/** The field name that stands for a whole state that has no fields, such as a list. */
const WHOLE = '';

export class ContentHash {
  private readonly loosened = new Map<string, 'unordered' | 'ignored'>();

  /** The result has 30 bits, so that V8 stores it without allocating. */
  hash(state: unknown): number {
    if (!hasFields(state)) return this.hashField(WHOLE, state) >> 2;
    let sum = 0;
    for (const name in state) sum = (sum + this.hashField(name, state[name])) | 0;
    return sum >> 2;
  }

  /** Makes the hashes of these two states equal. */
  loosen(a: unknown, b: unknown): void {
    const first: Fields = hasFields(a) ? a : { [WHOLE]: a };
    const second: Fields = hasFields(b) ? b : { [WHOLE]: b };
    for (const name in { ...first, ...second })
      while (this.hashField(name, first[name]) !== this.hashField(name, second[name]))
        this.loosened.set(name, this.loosened.has(name) ? 'ignored' : 'unordered');
  }

  private hashField(name: string, value: unknown): number {
    const rule = this.loosened.size === 0 ? undefined : this.loosened.get(name);
    if (rule === 'ignored' || value === undefined) return 0;
    return mix(hashText(name), hashValue(value, rule === undefined, DEPTH_MAX));
  }
}

const hasFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !(Symbol.iterator in value);

const mix = (hash: number, word: number): number => {
  const product = Math.imul(Math.imul(hash, 0x9e3779b1) + word + 1, 0x85ebca6b);
  return product ^ (product >>> 15);
};

const hashText = (text: string): number => {
  let hash = text.length;
  for (let at = Math.max(0, text.length - CHARACTERS_MAX); at < text.length; at++)
    hash = Math.imul(hash, 0x01000193) ^ text.charCodeAt(at);
  return hash;
};

/** The order of fields, and that of a Map or a Set, never counts. That of a list counts if `isOrdered`. */
const hashValue = (value: unknown, isOrdered: boolean, depth: number): number => {
  if (typeof value === 'number' && (value | 0) === value) return value;
  if (typeof value === 'function') return 0;
  if (typeof value !== 'object' || value === null) return hashText(String(value));
  if (depth === 0) return 0;
  let hash = 0;
  if (Array.isArray(value))
    for (let at = 0; at < value.length; at++) {
      const item = hashValue(value[at], isOrdered, depth - 1);
      hash = isOrdered ? mix(hash, item) : (hash + mix(0, item)) | 0;
    }
  else if (value instanceof Map || value instanceof Set)
    for (const item of value) hash = (hash + mix(0, hashValue(item, isOrdered, depth - 1))) | 0;
  else
    for (const name in value)
      hash = (hash + mix(hashText(name), hashValue((value as Fields)[name], isOrdered, depth - 1))) | 0;
  return hash;
};

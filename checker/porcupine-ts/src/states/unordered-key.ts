/**
 * A state's key that ignores the order of an object's fields, a Map's entries and a Set's members, as Go's maps do.
 * With the order, each pair of overlapping inserts would double the states of a search for good. It also remembers the
 * text of each part, so a step that copies one record of a large state pays only for that record and its container.
 *
 * Both rest on assumptions, which `assumptions.ts` tests.
 */

import { StateSerializer } from '../state-serializer.ts';

/**
 * A part with a shorter text gets a number in its place. A longer one stays, because the searches estimate their memory
 * from the length of keys.
 */
const NUMBERED_CHARACTERS_MAX = 400;
const NUMBERED_PARTS_MAX = 300_000;

export class UnorderedKey extends StateSerializer {
  readonly #ordered: StateSerializer;
  readonly #texts = new WeakMap<object, string>();
  readonly #numbers = new Map<string, string>();
  #numbered = 0;
  /** Names are sorted by their first appearance. A record's fields then need no sorting, and a growing map little. */
  readonly #ranks = new Map<unknown, number>();
  readonly #movedRanks = new Set<number>();
  #state: unknown;

  constructor(onOpaque?: (part: object) => void) {
    super(onOpaque);
    this.#ordered = new StateSerializer(onOpaque);
  }

  /** Until this is true, states with the same key also had the same order. */
  get hasMovedNames(): boolean {
    return this.#movedRanks.size > 0;
  }

  /** Whether sorting has ever moved this field name, key or member. */
  isMoved(name: unknown): boolean {
    return this.#movedRanks.has(this.#ranks.get(this.#labelOf(name)) ?? -1);
  }

  override serialize(state: unknown): string {
    this.#state = state;
    return super.serialize(state);
  }

  protected override serializeObject(part: object): string {
    // A whole state is nearly always new.
    if (part === this.#state) return super.serializeObject(part);
    let text = this.#texts.get(part);
    if (text === undefined) {
      text = this.#abbreviate(super.serializeObject(part));
      this.#texts.set(part, text);
    }
    return text;
  }

  /** Another order cannot be tried inside private fields, so it still counts there. */
  protected override serializeExport(json: unknown): string {
    return `(${this.#ordered.serialize(json)})`;
  }

  protected override sortNames<Name>(names: Name[]): Name[] {
    const ranks = names.map((name) => this.#rankOf(name));
    if (ranks.every((rank, at) => at === 0 || rank >= ranks[at - 1]!)) return names;
    const places = names.map((_, at) => at).sort((a, b) => ranks[a]! - ranks[b]!);
    return places.map((place, at) => {
      if (place !== at) this.#movedRanks.add(ranks[place]!);
      return names[place]!;
    });
  }

  #rankOf(name: unknown): number {
    const label = this.#labelOf(name);
    let rank = this.#ranks.get(label);
    if (rank === undefined) {
      rank = this.#ranks.size;
      this.#ranks.set(label, rank);
    }
    return rank;
  }

  #labelOf(name: unknown): unknown {
    return typeof name === 'object' ? this.serializeValue(name) : name;
  }

  #abbreviate(text: string): string {
    if (text.length > NUMBERED_CHARACTERS_MAX) return text;
    let abbreviation = this.#numbers.get(text);
    if (abbreviation === undefined) {
      // No number is used twice, so forgetting them can only keep equal states apart.
      if (this.#numbers.size === NUMBERED_PARTS_MAX) this.#numbers.clear();
      abbreviation = `#${this.#numbered++}`;
      this.#numbers.set(text, abbreviation);
    }
    return abbreviation;
  }
}

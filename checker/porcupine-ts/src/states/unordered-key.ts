/**
 * A state's key that ignores the order of an object's fields, a Map's entries and a Set's members, as Go's maps do.
 * With the order, each pair of overlapping inserts would double the states of a search for good.
 *
 * Successive states of a search are alike. So it keeps the texts of the previous state's parts, and builds new ones
 * only for the parts that are not shared. A WeakMap of all parts would be far slower for a model that clones its state.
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

interface SerializedPart {
  readonly source: object;
  readonly text: string;
  /** The objects inside it, in the order of its text. */
  readonly parts: readonly SerializedPart[];
}

/** The container whose text is being built. */
interface Container {
  /** The parts that it had in the previous state, and the position of the next one. */
  readonly previous: readonly SerializedPart[];
  position: number;
  readonly parts: SerializedPart[];
}

export class UnorderedKey extends StateSerializer {
  /** Until this is true, states with the same key also had the same order. */
  hasMovedNames = false;
  readonly #ordered: StateSerializer;
  readonly #numbers = new Map<string, string>();
  #numbered = 0;
  /** Names are sorted by their first appearance. A record's fields then need no sorting, and a growing map little. */
  readonly #ranks = new Map<unknown, number>();
  #container: Container = { previous: [], position: 0, parts: [] };
  #state: unknown;

  constructor(onOpaque?: (part: object) => void) {
    super(onOpaque);
    this.#ordered = new StateSerializer(onOpaque);
  }

  override serialize(state: unknown): string {
    const outermost: Container = { previous: this.#container.parts, position: 0, parts: [] };
    this.#container = outermost;
    this.#state = state;
    try {
      return super.serialize(state);
    } finally {
      this.#container = outermost;
    }
  }

  protected override serializeObject(source: object): string {
    const container = this.#container;
    // An item may have left the front of a list.
    if (container.previous[container.position + 1]?.source === source) container.position++;
    const previous = container.previous[container.position++];
    const part = previous?.source === source ? previous : this.#serializePart(source, previous?.parts ?? []);
    this.#container = container;
    container.parts.push(part);
    return part.text;
  }

  #serializePart(source: object, previous: readonly SerializedPart[]): SerializedPart {
    const parts: SerializedPart[] = [];
    this.#container = { previous, position: 0, parts };
    const text = super.serializeObject(source);
    // A whole state is nearly always new.
    return { source, text: source === this.#state ? text : this.#abbreviate(text), parts };
  }

  /** The order of what an object exports from its private fields still counts. */
  protected override serializeExport(json: unknown): string {
    return `(${this.#ordered.serialize(json)})`;
  }

  protected override sortNames<Name>(names: Name[]): Name[] {
    const ranks = names.map((name) => this.#rankOf(name));
    if (ranks.every((rank, at) => at === 0 || rank >= ranks[at - 1]!)) return names;
    this.hasMovedNames = true;
    const places = names.map((_, at) => at).sort((a, b) => ranks[a]! - ranks[b]!);
    return places.map((place) => names[place]!);
  }

  #rankOf(name: unknown): number {
    return this.#ranks.getOrInsert(typeof name === 'object' ? this.serializeValue(name) : name, this.#ranks.size);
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

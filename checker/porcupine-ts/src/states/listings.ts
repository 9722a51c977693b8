/**
 * Notices when code lists the entries of a Map, a Set or an object, which is the only way to learn their order. The
 * language offers no hook for that, so the built-in functions are replaced for a while by ones that report their use.
 * A copy, such as `new Map(state)` or `{ ...state }`, only passes the order on, and is no listing.
 *
 * It cannot see a `for…in` loop, or a call of a function that was saved earlier. The caller must rule these out.
 */

import { collectionKindOf } from '../value.ts';

type Callable = (this: unknown, ...args: unknown[]) => unknown;

const COLLECTION_LISTINGS = [Symbol.iterator, 'entries', 'keys', 'values', 'forEach'];
/** These pass the members of a Set, in order, to their argument's `has`. */
const SET_COMPARISONS = ['difference', 'intersection', 'isDisjointFrom', 'isSubsetOf'];
const OBJECT_LISTINGS = ['entries', 'keys', 'values', 'getOwnPropertyNames', 'getOwnPropertySymbols'];

const { ownKeys } = Reflect;
const BUILT_IN_LOOKUPS: readonly unknown[] = [Map.prototype.has, Set.prototype.has];

/** The built-in functions that a watch replaces, apart from the constructors. */
export const listWatchedFunctions = (): unknown[] => [
  ...COLLECTION_LISTINGS.flatMap((name) => [Reflect.get(Map.prototype, name), Reflect.get(Set.prototype, name)]),
  ...SET_COMPARISONS.map((name) => Reflect.get(Set.prototype, name)),
  ...OBJECT_LISTINGS.map((name) => Reflect.get(Object, name)),
  Reflect.ownKeys,
  JSON.stringify,
];

export class ListingWatch {
  /** The keys, members and field names of all that was listed and had more than one. */
  readonly names = new Set<unknown>();
  /** False if the built-in functions are frozen. */
  isComplete = true;
  #isOn = false;
  #copied: unknown;
  readonly #restores: (() => void)[] = [];

  /** Runs `work` with the built-in functions replaced. */
  during<Result>(work: () => Result): Result {
    try {
      this.#watchCollections('Map');
      this.#watchCollections('Set');
      for (const name of OBJECT_LISTINGS) this.#wrap(Object, name, (_, object) => this.#noteFields(object));
      this.#wrap(Reflect, 'ownKeys', (_, object) => this.#noteFields(object));
      this.#wrap(JSON, 'stringify', (_, value) => this.#noteNestedFields(value, new Set()));
      return work();
    } finally {
      for (const restore of this.#restores.splice(0)) restore();
    }
  }

  /** Within `during`, only the listings of code that runs through this are noted. */
  record<Result>(work: () => Result): Result {
    this.#isOn = true;
    try {
      return work();
    } finally {
      this.#isOn = false;
    }
  }

  #watchCollections(kind: 'Map' | 'Set'): void {
    const original = globalThis[kind];
    const { prototype } = original;
    const listKeys = prototype.keys as Callable;
    const noteKeys = (collection: unknown): void => {
      if (collection !== this.#copied) this.#note([...(listKeys.call(collection) as Iterable<unknown>)]);
    };
    for (const name of COLLECTION_LISTINGS) this.#wrap(prototype, name, noteKeys);
    for (const name of kind === 'Set' ? SET_COMPARISONS : [])
      this.#wrap(prototype, name, (set, other) => {
        if (!BUILT_IN_LOOKUPS.includes(Object(other).has)) noteKeys(set);
      });
    const watched: typeof original = new Proxy(original, {
      construct: (target, args, subclass) => {
        // A subclass sees the order in which its `set` or `add` is called.
        const isCopy = subclass === watched && collectionKindOf(Object(args[0])) === kind;
        this.#copied = isCopy ? args[0] : undefined;
        try {
          return Reflect.construct(target, args, subclass === watched ? target : subclass);
        } finally {
          this.#copied = undefined;
        }
      },
    });
    this.#replace(globalThis, kind, watched);
    this.#replace(prototype, 'constructor', watched);
  }

  #wrap(owner: object, name: PropertyKey, note: (receiver: unknown, argument: unknown) => void): void {
    const apply = (target: Callable, receiver: unknown, args: unknown[]): unknown => {
      if (this.#isOn) note(receiver, args[0]);
      return target.apply(receiver, args);
    };
    this.#replace(owner, name, new Proxy(Reflect.get(owner, name), { apply }));
  }

  #replace(owner: object, name: PropertyKey, replacement: unknown): void {
    const original: unknown = Reflect.get(owner, name);
    if (!Reflect.set(owner, name, replacement)) this.isComplete = false;
    this.#restores.push(() => Reflect.set(owner, name, original));
  }

  #noteFields(value: unknown): void {
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) this.#note(ownKeys(value));
  }

  #noteNestedFields(value: unknown, seen: Set<unknown>): void {
    if (typeof value !== 'object' || value === null || seen.has(value)) return;
    seen.add(value);
    this.#noteFields(value);
    for (const name of ownKeys(value)) this.#noteNestedFields(Reflect.get(value, name), seen);
  }

  #note(names: readonly unknown[]): void {
    if (names.length > 1) for (const name of names) this.names.add(name);
  }
}

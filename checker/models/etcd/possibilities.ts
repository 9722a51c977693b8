/** The entries that each key may hold, and the ways in which it may have come to hold them. */

import type { Candidate, Naming } from './candidates.ts';
import type { Call } from './revisions.ts';
import type { Entry } from './store.ts';

interface Possibility {
  readonly entry: Entry | undefined;
  readonly revision: number;
  /** The possibilities that lead here: without a candidate, and through one. */
  readonly after: Possibility[];
  readonly through: [Possibility, Candidate][];
  /**
   * The last revision at which a candidate can next change the key, if all later answers are to fit; 0 if they cannot
   * fit.
   */
  due: number;
}

/** The possibilities of a key, by name. */
type Layer = Map<string, Possibility>;

export interface FreeRevision {
  /** The keys that may have changed. */
  readonly layers: ReadonlyMap<string, Layer>;
  /** The candidates whose change fits all later answers about some key. */
  readonly candidates: Set<Candidate>;
}

interface Key {
  layer: Layer;
  /** For explanations: the operations that last told what it holds. */
  toldBy: readonly Call[];
  /** For explanations: false while its entry may stand for others of the same name. */
  isExact: boolean;
}

/** Bounds the memory that candidates take. */
const CHANGES_MAX = 2_000_000;

export class Possibilities {
  readonly #nameOf: Naming;
  readonly #keys = new Map<string, Key>();
  /** In order of creation. */
  readonly #all: Possibility[] = [];
  #changes = 0;

  constructor(nameOf: Naming) {
    this.#nameOf = nameOf;
  }

  /** The keys that were mentioned so far. No other key exists. */
  keys(): Iterable<string> {
    return this.#keys.keys();
  }

  of(key: string): Key {
    let known = this.#keys.get(key);
    if (known === undefined) {
      known = { layer: new Map(), toldBy: [], isExact: true };
      this.#add(known.layer, undefined, 1);
      this.#keys.set(key, known);
    }
    return known;
  }

  entriesOf(key: string): (Entry | undefined)[] {
    return Array.from(this.of(key).layer.values(), ({ entry }) => entry);
  }

  /** Removes the possibilities that do not fit, and returns their entries. */
  keep(key: string, fits: (entry: Entry | undefined) => boolean): (Entry | undefined)[] {
    const { layer } = this.of(key);
    const removed: (Entry | undefined)[] = [];
    for (const [name, { entry }] of layer) if (!fits(entry) && layer.delete(name)) removed.push(entry);
    return removed;
  }

  write(key: string, revision: number, change: (entry: Entry | undefined) => Entry | undefined): void {
    const known = this.of(key);
    const layer: Layer = new Map();
    for (const before of known.layer.values()) this.#add(layer, change(before.entry), revision).after.push(before);
    known.layer = layer;
  }

  /** Lets any one candidate make this revision. Null if there are too many possibilities. */
  widen(candidates: readonly Candidate[], revision: number): FreeRevision | null {
    const layers = new Map<string, Layer>();
    for (const candidate of candidates)
      for (const key of candidate.keys)
        for (const before of this.of(key).layer.values())
          for (const entry of candidate.outcomes(key, before.entry, revision)) {
            if (++this.#changes > CHANGES_MAX) return null;
            const layer = layers.get(key) ?? new Map();
            layers.set(key, layer);
            this.#add(layer, entry, revision).through.push([before, candidate]);
          }
    for (const [key, layer] of layers) {
      const known = this.of(key);
      for (const [name, before] of known.layer) this.#add(layer, before.entry, revision, name).after.push(before);
      [known.layer, known.isExact] = [layer, false];
    }
    return { layers, candidates: new Set() };
  }

  /** After the last answer: sets `due` in every possibility, and lists the candidates of each free revision. */
  lookBack(free: ReadonlyMap<number, FreeRevision>): void {
    for (const { layer } of this.#keys.values()) for (const one of layer.values()) one.due = Number.POSITIVE_INFINITY;
    for (const { revision, after, through, due } of this.#all.toReversed()) {
      if (due === 0) continue;
      for (const before of after) before.due = Math.max(before.due, due);
      for (const [before, candidate] of through) {
        before.due = Math.max(before.due, revision);
        free.get(revision)?.candidates.add(candidate);
      }
    }
  }

  #add(layer: Layer, entry: Entry | undefined, revision: number, name = this.#nameOf(entry)): Possibility {
    let one = layer.get(name);
    if (one === undefined) {
      one = { entry, revision, after: [], through: [], due: 0 };
      layer.set(name, one);
      this.#all.push(one);
    }
    return one;
  }
}

/**
 * Tracks the entries that each etcd key may hold, while follow.ts steps through the revisions. A key has several after
 * a free revision, one whose writer is unknown and may be any candidate (usually a timed-out write).
 *
 * The possibilities of a key form a layered graph: each change adds a layer, with edges back to the previous one. A
 * final backward pass marks those that lead to a surviving entry, which tells order.ts which candidates to try.
 */

import type { EntryNaming, WriteCandidate } from './candidates.ts';
import type { EtcdCall } from './revisions.ts';
import type { EtcdEntry } from './store.ts';

interface Possibility {
  readonly entry: EtcdEntry | undefined;
  readonly revision: number;
  /** The possibilities that lead here: without a candidate, and through one. */
  readonly predecessors: Possibility[];
  readonly viaCandidates: { readonly before: Possibility; readonly candidate: WriteCandidate }[];
  /**
   * The last revision at which a candidate can next change the key, if all later answers are to fit; 0 if they cannot
   * fit.
   */
  due: number;
}

/** The possibilities of a key at one revision, by name. Entries that no operation can tell apart share a name. */
type Layer = Map<string, Possibility>;

export interface FreeRevision {
  /** The keys that may have changed. */
  readonly layers: ReadonlyMap<string, Layer>;
  /** The candidates whose change fits all later answers about some key. */
  readonly candidates: Set<WriteCandidate>;
}

interface KeyState {
  layer: Layer;
  /** For explanations: the operations that last wrote or constrained the key. */
  witnesses: readonly EtcdCall[];
  /** For explanations: false while its entry may stand for others of the same name. */
  isExact: boolean;
}

/** Bounds the memory that candidates take. */
const CHANGES_MAX = 2_000_000;

export class KeyPossibilities {
  readonly #nameOf: EntryNaming;
  readonly #keys = new Map<string, KeyState>();
  /** In order of creation. */
  readonly #all: Possibility[] = [];
  #changes = 0;

  constructor(nameOf: EntryNaming) {
    this.#nameOf = nameOf;
  }

  /** The keys that were mentioned so far. No other key exists. */
  keys(): Iterable<string> {
    return this.#keys.keys();
  }

  stateOf(key: string): KeyState {
    let keyState = this.#keys.get(key);
    if (keyState === undefined) {
      keyState = { layer: new Map(), witnesses: [], isExact: true };
      this.#add(keyState.layer, undefined, 1);
      this.#keys.set(key, keyState);
    }
    return keyState;
  }

  entriesOf(key: string): (EtcdEntry | undefined)[] {
    return Array.from(this.stateOf(key).layer.values(), ({ entry }) => entry);
  }

  /** Removes the possibilities that do not fit, and returns their entries. */
  keep(key: string, fits: (entry: EtcdEntry | undefined) => boolean): (EtcdEntry | undefined)[] {
    const { layer } = this.stateOf(key);
    const removed: (EtcdEntry | undefined)[] = [];
    for (const [name, { entry }] of layer) if (!fits(entry) && layer.delete(name)) removed.push(entry);
    return removed;
  }

  write(key: string, revision: number, change: (entry: EtcdEntry | undefined) => EtcdEntry | undefined): void {
    const keyState = this.stateOf(key);
    const layer: Layer = new Map();
    for (const before of keyState.layer.values())
      this.#add(layer, change(before.entry), revision).predecessors.push(before);
    keyState.layer = layer;
  }

  /** Lets any one candidate make this revision. Null if there are too many possibilities. */
  widen(candidates: readonly WriteCandidate[], revision: number): FreeRevision | null {
    const layers = new Map<string, Layer>();
    for (const candidate of candidates)
      for (const key of candidate.keys)
        for (const before of this.stateOf(key).layer.values())
          for (const entry of candidate.outcomes(key, before.entry, revision)) {
            if (++this.#changes > CHANGES_MAX) return null;
            const layer = layers.getOrInsertComputed(key, () => new Map());
            this.#add(layer, entry, revision).viaCandidates.push({ before, candidate });
          }
    for (const [key, layer] of layers) {
      const keyState = this.stateOf(key);
      for (const [name, before] of keyState.layer)
        this.#add(layer, before.entry, revision, name).predecessors.push(before);
      keyState.layer = layer;
      keyState.isExact = false;
    }
    return { layers, candidates: new Set() };
  }

  /** After the last answer: sets `due` in every possibility, and lists the candidates of each free revision. */
  propagateBackwards(free: ReadonlyMap<number, FreeRevision>): void {
    for (const { layer } of this.#keys.values())
      for (const possibility of layer.values()) possibility.due = Number.POSITIVE_INFINITY;
    for (const { revision, predecessors, viaCandidates, due } of this.#all.toReversed()) {
      if (due === 0) continue;
      for (const before of predecessors) before.due = Math.max(before.due, due);
      for (const { before, candidate } of viaCandidates) {
        before.due = Math.max(before.due, revision);
        free.get(revision)?.candidates.add(candidate);
      }
    }
  }

  #add(layer: Layer, entry: EtcdEntry | undefined, revision: number, name = this.#nameOf(entry)): Possibility {
    let possibility = layer.get(name);
    if (possibility === undefined) {
      possibility = { entry, revision, predecessors: [], viaCandidates: [], due: 0 };
      layer.set(name, possibility);
      this.#all.push(possibility);
    }
    return possibility;
  }
}

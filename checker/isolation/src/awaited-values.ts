/** Lookahead for the order search: a value that a transaction has yet to read must not be overwritten permanently. */

import { type Effect, NEVER_ENDED } from './effects.ts';
import { push } from './lists.ts';

/** Tracks the remaining readers of each value, and the writers that could restore it in time. */
export class Awaited {
  /** By register and value: readers sorted by end time, writers by start time. */
  private readonly readers: WaitingByValue = new Map();
  private readonly writers: WaitingByValue = new Map();
  private readonly isPlaced: Uint8Array;
  private readonly effects: readonly Effect[];

  constructor(effects: readonly Effect[]) {
    this.effects = effects;
    this.isPlaced = new Uint8Array(effects.length);
    const inOrderOf = (time: 'begin' | 'end'): number[] =>
      [...effects.keys()].sort((a, b) => effects[a]![time] - effects[b]![time]);
    for (const at of inOrderOf('end'))
      if (effects[at]!.end !== NEVER_ENDED) addTo(this.readers, effects[at]!.found, at);
    for (const at of inOrderOf('begin')) addTo(this.writers, effects[at]!.left, at);
  }

  place(at: number): void {
    this.isPlaced[at] = 1;
  }

  takeBack(at: number): void {
    this.isPlaced[at] = 0;
    const { found, left, end } = this.effects[at]!;
    if (end !== NEVER_ENDED) this.awaitAgain(this.readers, found, at, 'end');
    this.awaitAgain(this.writers, left, at, 'begin');
  }

  /**
   * Whether `by` would overwrite a value that another transaction has yet to read, with no writer able to restore it in
   * time.
   */
  isLost(key: number, value: number, by: number, written: number, others: Others, after: number): boolean {
    if (value === written) return false;
    const reader = this.firstOf(this.readers.get(key)?.get(value), by);
    if (reader === undefined) return false;
    const { end } = this.effects[reader]!;
    const writer = this.firstOf(this.writers.get(key)?.get(value), by);
    return (writer === undefined || this.effects[writer]!.begin > end) && !others.canWrite(key, value, after, end);
  }

  private awaitAgain(waiting: WaitingByValue, pairs: readonly number[], at: number, time: 'begin' | 'end'): void {
    for (let pair = 0; pair < pairs.length; pair += 2) {
      const those = waiting.get(pairs[pair]!)!.get(pairs[pair + 1]!)!;
      const first = those.all[those.first];
      if (first === undefined || this.effects[at]![time] < this.effects[first]![time])
        those.first = those.all.lastIndexOf(at, those.first);
    }
  }

  private firstOf(waiting: Waiting | undefined, except: number): number | undefined {
    if (waiting === undefined) return undefined;
    const { all } = waiting;
    while (waiting.first < all.length && this.isPlaced[all[waiting.first]!] === 1) waiting.first++;
    let at = waiting.first;
    while (at < all.length && (all[at] === except || this.isPlaced[all[at]!] === 1)) at++;
    return all[at];
  }
}

type WaitingByValue = Map<number, Map<number, Waiting>>;

interface Waiting {
  readonly all: number[];
  /** All entries before this index have been placed. */
  first: number;
}

const addTo = (waiting: WaitingByValue, pairs: readonly number[], at: number): void => {
  for (let pair = 0; pair < pairs.length; pair += 2) {
    const key = pairs[pair]!;
    const value = pairs[pair + 1]!;
    let ofKey = waiting.get(key);
    if (ofKey === undefined) {
      ofKey = new Map();
      waiting.set(key, ofKey);
    }
    const those = ofKey.get(value);
    if (those === undefined) ofKey.set(value, { all: [at], first: 0 });
    else those.all.push(at);
  }
};

/** Transactions reduced to the values they may have written, and when. */
export class Others {
  private readonly writers = new Map<number, Map<number, Effect[]>>();

  constructor(effects: readonly Effect[]) {
    for (const effect of effects)
      for (let at = 0; at < effect.left.length; at += 2) {
        const key = effect.left[at]!;
        const value = effect.left[at + 1]!;
        const ofKey = this.writers.get(key) ?? new Map<number, Effect[]>();
        this.writers.set(key, ofKey);
        push(ofKey, value, effect);
      }
  }

  canWrite(key: number, value: number, after: number, before: number): boolean {
    return (
      this.writers
        .get(key)
        ?.get(value)
        ?.some(({ begin, end }) => end > after && begin < before) ?? false
    );
  }
}

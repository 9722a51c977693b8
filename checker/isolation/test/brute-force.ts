/**
 * Checks tiny histories straight from the definitions, without a graph. Tries every order of the transactions and every
 * choice of which indeterminate ones committed, each with the smallest possible visibility relation. Read atomic and
 * stronger levels follow Cerone, Bernardi and Gotsman (CONCUR 2015); the two weaker ones follow Adya.
 */

import type { HistoryKind, Value } from '../src/history/history.ts';
import { LEVELS, type Level, type LevelBounds, NEVER_BROKEN, PLAIN, type Strength } from '../src/levels/levels.ts';
import type { Step, Transaction } from './cases.ts';

type Pairs = readonly (readonly boolean[])[];

export const judgeByBruteForce = (kind: HistoryKind, operations: readonly Transaction[]): LevelBounds => {
  const all = [...operations].sort((a, b) => a.invokedAt - b.invokedAt);
  const certain = all.filter(({ outcome }) => outcome === 'ok');
  const unknown = all.filter(({ outcome }) => outcome === 'info');
  const failed = all.filter(({ outcome }) => outcome === 'fail');
  const brokenFromStrength = Object.fromEntries(LEVELS.map((level) => [level, PLAIN])) as Record<
    Level,
    Strength | typeof NEVER_BROKEN
  >;
  for (let choice = 0; choice < 2 ** unknown.length; choice++) {
    const committed = [...certain, ...unknown.filter((_, at) => (choice >> at) & 1)];
    const judge = new Judge(kind, committed, failed);
    for (const order of ordersOf(committed.map((_, at) => at))) {
      if (LEVELS.every((level) => brokenFromStrength[level] === NEVER_BROKEN)) return brokenFromStrength;
      for (const level of LEVELS)
        while (
          brokenFromStrength[level] !== NEVER_BROKEN &&
          judge.allows(level, brokenFromStrength[level] as Strength, order)
        )
          brokenFromStrength[level]++;
    }
  }
  return brokenFromStrength;
};

function* ordersOf(left: readonly number[]): Generator<readonly number[]> {
  if (left.length === 0) yield [];
  for (const first of left) for (const rest of ordersOf(left.filter((one) => one !== first))) yield [first, ...rest];
}

/** What a transaction did to a key. */
interface Access {
  readonly key: Value;
  /** The value it read before writing; undefined if it did not read. */
  readonly found: readonly Value[] | undefined;
  readonly written: readonly Value[];
}

class Judge {
  private readonly kind: HistoryKind;
  private readonly transactions: readonly Transaction[];
  private readonly failed: ReadonlySet<string>;
  private readonly accesses: readonly (readonly Access[])[];
  private readonly isRepeatable: boolean;
  private readonly ties: readonly Pairs[];

  constructor(kind: HistoryKind, transactions: readonly Transaction[], failed: readonly Transaction[]) {
    this.kind = kind;
    this.transactions = transactions;
    this.failed = new Set(
      failed.flatMap(({ value }) => value.filter(([f]) => f !== 'r').map(([, key, value]) => nameOf(key, value))),
    );
    const accesses = transactions.map((transaction) => this.accessesOf(transaction));
    this.isRepeatable = accesses.every((list) => list !== null);
    this.accesses = accesses.map((list) => list ?? []);
    const pairs = (isBefore: (a: Transaction, b: Transaction) => boolean): Pairs =>
      transactions.map((a) => transactions.map((b) => a !== b && isBefore(a, b)));
    const ended = (a: Transaction, b: Transaction): boolean =>
      a.outcome === 'ok' && (a.completedAt ?? Number.POSITIVE_INFINITY) < b.invokedAt;
    const follows = (a: Transaction, b: Transaction): boolean =>
      a.outcome === 'ok' && a.process === b.process && a.invokedAt < b.invokedAt;
    this.ties = [pairs(() => false), pairs(follows), pairs((a, b) => follows(a, b) || ended(a, b))];
  }

  /** Whether the order explains the history at the level. */
  allows(level: Level, strength: Strength, order: readonly number[]): boolean {
    const position = order.map((_, transaction) => order.indexOf(transaction));
    const ties = this.ties[strength]!;
    const isBefore = (a: number, b: number): boolean => position[a]! < position[b]!;
    if (order.some((a) => order.some((b) => ties[a]![b]! && !isBefore(a, b)))) return false;
    if (level === 'read-uncommitted') return this.allowsReads(order, isBefore, true);
    if (level === 'read-committed') return this.allowsReads(order, isBefore, false);
    return this.isRepeatable && this.allowsReads(order, isBefore, false) && this.sees(level, order, isBefore, ties);
  }

  /** Null if the transaction misses its own writes, or a repeated read returns a different value. */
  private accessesOf({ value, result, outcome }: Transaction): readonly Access[] | null {
    const states = new Map<Value, { found: readonly Value[] | undefined; written: Value[] }>();
    for (const [f, key, what] of outcome === 'ok' ? (result ?? value) : value) {
      const state = states.get(key) ?? { found: undefined, written: [] };
      states.set(key, state);
      if (f !== 'r') state.written.push(what as Value);
      else if (outcome === 'ok') {
        const read = this.contents(what);
        const own = this.kind === 'list-append' ? state.written : state.written.slice(-1);
        const found = this.kind === 'list-append' || own.length === 0 ? read.slice(0, read.length - own.length) : [];
        if (read.length < own.length || JSON.stringify(read.slice(read.length - own.length)) !== JSON.stringify(own))
          return null;
        if (this.kind === 'rw-register' && own.length > 0) continue;
        if (state.found !== undefined && JSON.stringify(state.found) !== JSON.stringify(found)) return null;
        state.found = found;
      }
    }
    return [...states].map(([key, { found, written }]) => ({ key, found, written }));
  }

  private contents(value: Step[2]): readonly Value[] {
    if (Array.isArray(value)) return value as readonly Value[];
    return value === null ? [] : [value as Value];
  }

  private writesOf(transaction: number, key: Value): readonly Value[] {
    return this.accesses[transaction]!.find((access) => access.key === key)?.written ?? [];
  }

  /**
   * Read atomic and stronger: the smallest visibility relation closed under the level's rules must agree with every
   * read.
   */
  private sees(
    level: Level,
    order: readonly number[],
    isBefore: (a: number, b: number) => boolean,
    ties: Pairs,
  ): boolean {
    const sees = order.map((_, b) => order.map((_, a) => ties[a]![b]! || (level === 'serializable' && isBefore(a, b))));
    for (const b of order)
      for (const { key, found } of this.accesses[b]!)
        for (const value of found ?? []) {
          const writer = order.find((a) => a !== b && this.writesOf(a, key).includes(value));
          if (writer === undefined || !isBefore(writer, b)) return false;
          sees[b]![writer] = true;
        }
    const isPrefix = level === 'prefix' || level === 'snapshot-isolation';
    const isWithoutConflict = level === 'parallel-snapshot-isolation' || level === 'snapshot-isolation';
    const share = (a: number, b: number): boolean =>
      this.accesses[a]!.some(({ key, written }) => written.length > 0 && this.writesOf(b, key).length > 0);
    if (isWithoutConflict)
      for (const a of order) for (const b of order) if (isBefore(a, b) && share(a, b)) sees[b]![a] = true;
    if (level !== 'read-atomic')
      for (let changes = true; changes;) {
        changes = false;
        for (const c of order)
          for (const b of order)
            for (const a of order)
              if (sees[c]![b] && !sees[c]![a] && (sees[b]![a] || (isPrefix && isBefore(a, b)))) {
                sees[c]![a] = true;
                changes = true;
              }
      }
    return order.every((b) => {
      const seen = order.filter((a) => a !== b && sees[b]![a]);
      if (!seen.every((a) => isBefore(a, b))) return false;
      return this.accesses[b]!.every(({ key, found }) => {
        if (found === undefined) return true;
        const contents = seen.flatMap((a) => this.writesOf(a, key));
        const expected = this.kind === 'list-append' ? contents : contents.slice(-1);
        return JSON.stringify(found) === JSON.stringify(expected);
      });
    });
  }

  /** Read committed and read uncommitted: each read is checked separately. */
  private allowsReads(
    order: readonly number[],
    isBefore: (a: number, b: number) => boolean,
    isUncommitted: boolean,
  ): boolean {
    for (const b of order) {
      const { result, value, outcome } = this.transactions[b]!;
      if (outcome !== 'ok') continue;
      const steps = result ?? value;
      for (const [at, [f, key, what]] of steps.entries()) {
        if (f !== 'r') continue;
        const read = this.contents(what);
        const committed = read.filter((value) => !this.failed.has(nameOf(key, value)));
        if (!isUncommitted && committed.length < read.length) return false;
        const all = order.flatMap((a) => this.allWritesOf(a, key));
        if (this.kind === 'list-append') {
          if (JSON.stringify(all.slice(0, committed.length)) !== JSON.stringify(committed)) return false;
        } else if (!committed.every((value) => all.includes(value))) return false;
        if (isUncommitted) continue;
        const later = steps.slice(at).filter(([f, other]) => f !== 'r' && other === key);
        if (later.some(([, , value]) => read.includes(value as Value))) return false;
        for (const value of read) {
          const writer = order.find((a) => this.allWritesOf(a, key).includes(value))!;
          if (writer !== b && !isBefore(writer, b)) return false;
        }
        const last = read.at(-1);
        const writer = last === undefined ? b : order.find((a) => this.allWritesOf(a, key).includes(last))!;
        if (writer !== b && this.allWritesOf(writer, key).at(-1) !== last) return false;
      }
    }
    return true;
  }

  private allWritesOf(transaction: number, key: Value): readonly Value[] {
    const { value } = this.transactions[transaction]!;
    return value.filter(([f, other]) => f !== 'r' && other === key).map(([, , written]) => written as Value);
  }
}

const nameOf = (key: Value, value: Step[2]): string => JSON.stringify([key, value]);

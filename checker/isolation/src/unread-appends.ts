import { type Edges, LINK, RW, WW } from './edges.ts';
import { type TransactionHistory, WRITE } from './history.ts';
import type { ListVersions } from './list-versions.ts';
import { push } from './lists.ts';

/**
 * Appends that nobody read. They follow the writer of the last element read, and every reader of the full list. Both sides can be large, so
 * the edges pass through helper nodes for the prefixes and suffixes of a key's writers. That way a transaction that both read and appended
 * precedes all other writers, but not itself.
 */
export class UnreadAppends {
  private readonly edges: Edges;
  /** For each key, the distinct transactions with unread appends. */
  readonly writers = new Map<number, number[]>();
  /** For each key, the transactions that read the full list. */
  private readonly readers = new Map<number, number[]>();

  constructor(edges: Edges, history: TransactionHistory, { isCommitted, place }: ListVersions) {
    this.edges = edges;
    const { stepsFrom, stepsTo, stepKind, stepKey } = history;
    for (let transaction = 0; transaction < history.size; transaction++) {
      if (isCommitted[transaction] === 0) continue;
      for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
        if (stepKind[step] !== WRITE || place[step]! >= 0) continue;
        const writers = this.writers.get(stepKey[step]!);
        if (writers === undefined) this.writers.set(stepKey[step]!, [transaction]);
        else if (writers.at(-1) !== transaction) writers.push(transaction);
      }
    }
  }

  /** @param last the writer of the last element that was read; -1 if no element was read */
  follow(key: number, last: number): void {
    if (last < 0) return;
    for (const writer of this.writers.get(key) ?? []) if (writer !== last) this.edges.add(last, writer, WW);
  }

  readBy(transaction: number, key: number): void {
    if (!this.writers.has(key)) return;
    push(this.readers, key, transaction);
  }

  finish(): void {
    for (const [key, readers] of this.readers) this.connect(readers, this.writers.get(key)!);
  }

  private connect(readers: readonly number[], writers: readonly number[]): void {
    const { edges } = this;
    const atOf = new Map(writers.map((writer, at) => [writer, at]));
    const last = writers.length - 1;
    /** `onwards[i]` is a node that represents the writers from i to the last. `backwards[i]` represents those from the first to i. */
    const onwards: number[] = [];
    const backwards: number[] = [];
    const join = (sets: number[], at: number, next: number): void => {
      if (next < 0 || next > last) {
        sets[at] = writers[at]!;
        return;
      }
      sets[at] = edges.helper();
      edges.add(sets[at]!, writers[at]!, LINK);
      edges.add(sets[at]!, sets[next]!, LINK);
    };
    for (let at = last; at >= 0; at--) join(onwards, at, at + 1);
    if (readers.some((reader) => atOf.has(reader))) for (let at = 0; at <= last; at++) join(backwards, at, at - 1);
    for (const reader of readers) {
      const at = atOf.get(reader);
      if (at === undefined) edges.add(reader, onwards[0]!, RW);
      else {
        if (at > 0) edges.add(reader, backwards[at - 1]!, RW);
        if (at < last) edges.add(reader, onwards[at + 1]!, RW);
      }
    }
  }
}

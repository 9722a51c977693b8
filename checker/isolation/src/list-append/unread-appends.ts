import { type Edges, WW } from '../graph/edges.ts';
import { addRwEdges } from '../graph/rw-edges.ts';
import { type TransactionHistory, WRITE } from '../history.ts';
import { push } from '../lists.ts';
import type { ListVersions } from './versions.ts';

/** Appends that nobody read. They follow the writer of the last element read, and every reader of the full list. */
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
    for (const [key, readers] of this.readers) addRwEdges(this.edges, readers, this.writers.get(key)!);
  }
}

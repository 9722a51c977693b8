/**
 * Adds the dependency edges of committed appends that no read returned. Their order among themselves is unknown, but
 * they all come after the longest list that was read. So their writers follow the writer of its last element (ww), and
 * every reader of the whole list (rw).
 */

import { type Edges, WW } from '../graph/edges.ts';
import { addRwEdges } from '../graph/rw-edges.ts';
import { type TransactionHistory, WRITE } from '../history/history.ts';
import type { ListVersions } from './versions.ts';

export class UnreadAppends {
  private readonly edges: Edges;
  /** For each key, the distinct transactions with unread appends. */
  readonly writers = new Map<number, number[]>();
  /** For each key, the transactions that read the full list. */
  private readonly readers = new Map<number, number[]>();

  constructor(edges: Edges, history: TransactionHistory, { isCommitted, listIndexOf }: ListVersions) {
    this.edges = edges;
    const { stepsFrom, stepsTo, stepKind, stepKey } = history;
    for (let transaction = 0; transaction < history.size; transaction++) {
      if (isCommitted[transaction] === 0) continue;
      for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
        const isUnreadAppend = stepKind[step] === WRITE && listIndexOf[step]! < 0;
        if (!isUnreadAppend) continue;
        const writers = this.writers.get(stepKey[step]!);
        if (writers === undefined) this.writers.set(stepKey[step]!, [transaction]);
        else if (writers.at(-1) !== transaction) writers.push(transaction);
      }
    }
  }

  /** @param last the writer of the last element that was read; -1 if no element was read */
  addWwEdges(key: number, last: number): void {
    if (last < 0) return;
    for (const writer of this.writers.get(key) ?? []) if (writer !== last) this.edges.add(last, writer, WW);
  }

  recordFullRead(transaction: number, key: number): void {
    if (!this.writers.has(key)) return;
    this.readers.getOrInsert(key, []).push(transaction);
  }

  addRwEdges(): void {
    for (const [key, readers] of this.readers) addRwEdges(this.edges, readers, this.writers.get(key)!);
  }
}

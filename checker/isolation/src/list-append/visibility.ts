/**
 * Visibility for lists: a reader sees the writer of every element it read, not just the last one. Used for read atomic
 * and causal, where writing after a transaction does not imply having seen it.
 */

import type { Core } from '../core.ts';
import { Faults } from '../faults.ts';
import type { Sight } from '../graph/cycle-levels.ts';
import { Edges, PROCESS, REALTIME, WR, WW } from '../graph/edges.ts';
import { type TransactionHistory, WRITE } from '../history.ts';
import { countLeading, push } from '../lists.ts';
import { withSessions } from '../sessions.ts';
import type { Writes } from '../writes.ts';
import { scanTransactions } from './edges.ts';
import type { ListVersions } from './versions.ts';

export const listSight = (
  { edges: core, inCore }: Core,
  history: TransactionHistory,
  writes: Writes,
  versions: ListVersions,
): Sight => {
  const { from, appends, isCommitted, place } = versions;
  const { stepsFrom, stepsTo, stepKind, stepKey } = history;
  const time = new Edges(core.transactions);
  while (time.nodes < core.nodes) time.helper();
  for (let edge = 0; edge < core.length; edge++)
    if ((core.kinds.values[edge]! & (PROCESS | REALTIME)) !== 0)
      time.add(core.sources.values[edge]!, core.targets.values[edge]!, core.kinds.values[edge]!);
  const edges = withSessions(time);

  /**
   * The elements that core transactions appended to each key. Each has a helper node that sees the list up to that
   * element.
   */
  const writersOf = new Map<number, { readonly at: number; readonly writer: number; readonly seen: number }[]>();
  const unreadOf = new Map<number, number[]>();
  for (let key = 0; key < history.lists.length; key++)
    for (let element = from[key]!; element < from[key + 1]!; element++) {
      const step = appends[element]!;
      if (step < 0 || isCommitted[writes.owner[step]!] === 0) continue;
      const writer = inCore[writes.owner[step]!]!;
      if (writer < 0) continue;
      const writers = writersOf.get(key) ?? [];
      if (writers.length === 0) writersOf.set(key, writers);
      const seen = edges.helper();
      edges.add(writer, seen, WR);
      const before = writers.at(-1);
      if (before !== undefined) {
        edges.add(before.seen, seen, WR);
        if (before.writer !== writer) edges.add(before.writer, writer, WW);
      }
      writers.push({ at: element - from[key]!, writer, seen });
    }
  for (let transaction = 0; transaction < history.size; transaction++)
    if (inCore[transaction]! >= 0)
      for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++)
        if (stepKind[step] === WRITE && place[step]! < 0) push(unreadOf, stepKey[step]!, inCore[transaction]!);

  /** By key and length: the transactions that read that prefix. */
  const reads = new Map<number, { readonly key: number; readonly next: number; readonly readers: number[] }>();
  scanTransactions(history, writes, versions, new Faults(), (transaction, key, length) => {
    const reader = inCore[transaction]!;
    if (reader < 0) return;
    const writers = writersOf.get(key) ?? [];
    const next = countLeading(writers, ({ at }) => at < length);
    if (next > 0) edges.add(writers[next - 1]!.seen, reader, WR);
    const version = from[key]! + key + length;
    const known = reads.get(version);
    if (known === undefined) reads.set(version, { key, next, readers: [reader] });
    else known.readers.push(reader);
  });
  const all = [...reads.values()];
  return {
    edges,
    overwritten: {
      count: all.length,
      readers: (version) => all[version]!.readers,
      writers(version, each) {
        const { key, next } = all[version]!;
        for (const writer of unreadOf.get(key) ?? []) each(writer);
        const writers = writersOf.get(key) ?? [];
        for (let at = next; at < writers.length; at++) if (!each(writers[at]!.writer)) return;
      },
    },
  };
};

/**
 * Builds the visibility relation of a list-append history, which decides read atomic and causal. At these levels,
 * writing after a transaction does not imply having seen it. So a reader needs a wr path from the writer of every
 * element that it read, not just from the last one.
 *
 * To keep the graph linear in size, each prefix of a list gets a helper node, with wr edges from its last writer and
 * from the previous prefix. Only transactions on dependency cycles can violate a level, so all others are left out.
 */

import { NonCycleAnomalies } from '../anomalies/non-cycle.ts';
import type { Visibility } from '../graph/cycle-levels.ts';
import type { CyclicSubgraph } from '../graph/cyclic-subgraph.ts';
import { Edges, PROCESS, REALTIME, WR, WW } from '../graph/edges.ts';
import { makeSessionsTransitive } from '../graph/session-edges.ts';
import { type TransactionHistory, WRITE } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import { countLeading } from '../lists.ts';
import { scanTransactions } from './edges.ts';
import type { ListVersions } from './versions.ts';

/**
 * `subgraphNodeOf` is -1 for a transaction on no cycle. `appends` has the steps (micro-operations) that appended the
 * elements of each key's longest list, starting at `keyOffsets[key]`. `listIndexOf` is -1 for an append that nobody
 * read.
 */
export const buildListVisibility = (
  { edges: subgraph, subgraphNodeOf }: CyclicSubgraph,
  history: TransactionHistory,
  writes: WriteIndex,
  versions: ListVersions,
): Visibility => {
  const { keyOffsets, appends, isCommitted, listIndexOf } = versions;
  const { stepsFrom, stepsTo, stepKind, stepKey } = history;
  const timeEdges = new Edges(subgraph.transactions);
  while (timeEdges.nodes < subgraph.nodes) timeEdges.addHelperNode();
  for (let edge = 0; edge < subgraph.length; edge++)
    if ((subgraph.kinds.values[edge]! & (PROCESS | REALTIME)) !== 0)
      timeEdges.add(subgraph.sources.values[edge]!, subgraph.targets.values[edge]!, subgraph.kinds.values[edge]!);
  const edges = makeSessionsTransitive(timeEdges);

  /**
   * For each key, the elements that the subgraph's transactions appended, each with the helper node of the prefix that
   * it ends.
   */
  const writersOf = new Map<number, { readonly at: number; readonly writer: number; readonly prefixNode: number }[]>();
  const unreadWritersOf = new Map<number, number[]>();
  for (let key = 0; key < history.lists.length; key++)
    for (let element = keyOffsets[key]!; element < keyOffsets[key + 1]!; element++) {
      const step = appends[element]!;
      if (step < 0 || isCommitted[writes.transactionOf[step]!] === 0) continue;
      const writer = subgraphNodeOf[writes.transactionOf[step]!]!;
      if (writer < 0) continue;
      const writers = writersOf.getOrInsert(key, []);
      const prefixNode = edges.addHelperNode();
      edges.add(writer, prefixNode, WR);
      const previous = writers.at(-1);
      if (previous !== undefined) {
        edges.add(previous.prefixNode, prefixNode, WR);
        if (previous.writer !== writer) edges.add(previous.writer, writer, WW);
      }
      writers.push({ at: element - keyOffsets[key]!, writer, prefixNode });
    }
  for (let transaction = 0; transaction < history.size; transaction++)
    if (subgraphNodeOf[transaction]! >= 0)
      for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++)
        if (stepKind[step] === WRITE && listIndexOf[step]! < 0)
          unreadWritersOf.getOrInsert(stepKey[step]!, []).push(subgraphNodeOf[transaction]!);

  /**
   * For each version (a key and a length): its readers, and the index in `writersOf` of the first element that they
   * missed.
   */
  const reads = new Map<number, { readonly key: number; readonly firstMissed: number; readonly readers: number[] }>();
  scanTransactions(history, writes, versions, new NonCycleAnomalies(), (transaction, key, length) => {
    const reader = subgraphNodeOf[transaction]!;
    if (reader < 0) return;
    const writers = writersOf.get(key) ?? [];
    const firstMissed = countLeading(writers, ({ at }) => at < length);
    if (firstMissed > 0) edges.add(writers[firstMissed - 1]!.prefixNode, reader, WR);
    // A list of n elements has n + 1 versions, so each earlier key shifts the numbering by one.
    const version = keyOffsets[key]! + key + length;
    const known = reads.get(version);
    if (known === undefined) reads.set(version, { key, firstMissed, readers: [reader] });
    else known.readers.push(reader);
  });
  const readVersions = [...reads.values()];
  return {
    edges,
    overwritten: {
      count: readVersions.length,
      readers: (version) => readVersions[version]!.readers,
      forEachOverwriter(version, visit) {
        const { key, firstMissed } = readVersions[version]!;
        for (const writer of unreadWritersOf.get(key) ?? []) visit(writer);
        const writers = writersOf.get(key) ?? [];
        for (let at = firstMissed; at < writers.length; at++) if (!visit(writers[at]!.writer)) return;
      },
    },
  };
};

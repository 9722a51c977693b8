/**
 * Adds rw edges from many readers of a version to its many overwriters. An edge for each pair would be quadratic, so a
 * reader gets an edge to a helper node, whose LINK edges lead on to the writers.
 */

import { type Edges, LINK, RW } from './edges.ts';

/** Each reader precedes all writers but itself. @param writers distinct transactions */
export const addRwEdges = (edges: Edges, readers: readonly number[], writers: readonly number[]): void => {
  if (readers.length === 0 || writers.length === 0) return;
  /** Returns a list of one node that stands for all the given ones, or an empty list if none is given. */
  const mergeNodes = (nodes: readonly number[]): readonly number[] => {
    if (nodes.length < 2) return nodes;
    const helper = edges.addHelperNode();
    for (const node of nodes) edges.add(helper, node, LINK);
    return [helper];
  };
  const onlyReaders = new Set(readers);
  const readerWriters: number[] = [];
  const onlyWriters: number[] = [];
  for (const writer of writers) (onlyReaders.delete(writer) ? readerWriters : onlyWriters).push(writer);
  /**
   * Adds rw edges from each transaction to `start` and to the transactions before it in the list. Returns the node that
   * stands for `start` and the whole list.
   */
  const addChain = (transactions: readonly number[], start: readonly number[]): readonly number[] => {
    let targets = start;
    for (const transaction of transactions) {
      for (const node of targets) edges.add(transaction, node, RW);
      targets = mergeNodes([transaction, ...targets]);
    }
    return targets;
  };
  // A transaction that both reads and writes must not reach itself. One chain in each direction links it to all the
  // others.
  addChain(readerWriters, []);
  const [allWriters] = addChain(readerWriters.toReversed(), mergeNodes(onlyWriters));
  for (const reader of onlyReaders) edges.add(reader, allWriters!, RW);
};

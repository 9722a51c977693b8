/** Rw edges from many readers to many writers. They pass through helper nodes, so that their number stays linear. */

import { type Edges, LINK, RW } from './edges.ts';

/** Each reader precedes all writers but itself. @param writers distinct transactions */
export const addRwEdges = (edges: Edges, readers: readonly number[], writers: readonly number[]): void => {
  if (readers.length === 0 || writers.length === 0) return;
  /** A node that stands for all the given ones, in a list that is empty if they are none. */
  const joined = (nodes: readonly number[]): readonly number[] => {
    if (nodes.length < 2) return nodes;
    const helper = edges.helper();
    for (const node of nodes) edges.add(helper, node, LINK);
    return [helper];
  };
  const onlyReaders = new Set(readers);
  const both: number[] = [];
  const onlyWriters: number[] = [];
  for (const writer of writers) (onlyReaders.delete(writer) ? both : onlyWriters).push(writer);
  /** Lets each transaction precede `start` and those before it in the list. Returns the node for all of these. */
  const chain = (transactions: readonly number[], start: readonly number[]): readonly number[] => {
    let passed = start;
    for (const transaction of transactions) {
      for (const node of passed) edges.add(transaction, node, RW);
      passed = joined([transaction, ...passed]);
    }
    return passed;
  };
  chain(both, []);
  const [all] = chain(both.toReversed(), joined(onlyWriters));
  for (const reader of onlyReaders) edges.add(reader, all!, RW);
};

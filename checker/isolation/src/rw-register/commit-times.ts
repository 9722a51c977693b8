/**
 * Estimates when each transaction of a register history took effect. The search for a version order starts from this
 * estimate, so a bad one costs time but cannot make a verdict wrong.
 */

import { type Edges, PROCESS, WR } from '../graph/edges.ts';
import { sortTopologically } from '../graph/topological-sort.ts';
import type { TransactionHistory } from '../history/history.ts';

/**
 * Returns a sort key for each transaction, normally the index of its completion event. If more than one wr edge in 20
 * leads back in time, the events are evidently not in real-time order, and the sessions are interleaved instead.
 * @param observed the wr, process and realtime edges
 */
export const estimateCommitTimes = (history: TransactionHistory, observed: Edges): Float64Array => {
  const { events, size } = history;
  const begin = new Float64Array(size);
  const end = new Float64Array(size).fill(events.length);
  // Event t is the invocation of transaction t, and ~t is its completion.
  for (let at = 0; at < events.length; at++)
    if (events[at]! < 0) end[~events[at]!] = at;
    else begin[events[at]!] = at;
  let reads = 0;
  let readsOfFuture = 0;
  for (let edge = 0; edge < observed.length; edge++) {
    if (observed.kinds.values[edge] !== WR) continue;
    const writer = observed.sources.values[edge]!;
    const reader = observed.targets.values[edge]!;
    reads++;
    if (end[reader]! < begin[writer]!) readsOfFuture++;
    // A write took effect before its readers ended. For one that timed out, nothing else tells when.
    else end[writer] = Math.min(end[writer]!, end[reader]!);
  }
  const isInOrderOfTime = readsOfFuture <= reads / 20;
  return isInOrderOfTime ? end : interleaveSessions(history, observed);
};

/** For a file that lists one client after the other: assumes that they ran side by side, as far as the reads allow. */
const interleaveSessions = ({ client, size }: TransactionHistory, observed: Edges): Float64Array => {
  const sessionLengths = new Int32Array(size);
  const progress = new Float64Array(observed.nodes);
  for (let transaction = 0; transaction < size; transaction++)
    progress[transaction] = ++sessionLengths[client[transaction]!]!;
  for (let transaction = 0; transaction < size; transaction++)
    progress[transaction]! /= sessionLengths[client[transaction]!]!;
  const order = sortTopologically(observed.toGraph(WR | PROCESS), progress);
  return order === null ? progress : Float64Array.from(order.positionOf);
};

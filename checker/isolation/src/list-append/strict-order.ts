/**
 * The fast path for a valid list-append history: finds a serial order that respects the ww, wr and rw edges, sessions
 * and real time, without building the process and realtime edges, which are most of a graph.
 *
 * It sweeps over the history's events and places each transaction as late as possible: when it completes, or when one
 * that depends on it is placed. Placing is a depth-first search that first places all predecessors. There is no order
 * if a predecessor has not begun by then, or if a transaction depends on itself.
 */

import type { Edges } from '../graph/edges.ts';
import { OK, type TransactionHistory } from '../history/history.ts';

/** The states of a node, which is 0 before it begins. */
const BEGUN = 1;
const ON_PATH = 2;
const PLACED = 3;

/**
 * Returns the order as events: t for the start of transaction t and ~t for its end, as in `history.events`. Null
 * exactly if `addTimeEdges` would leave these edges with a cycle.
 */
export const findStrictSerialOrder = (
  edges: Edges,
  history: TransactionHistory,
  isCommitted: Uint8Array,
): Int32Array | null => {
  const { size, events, client, outcome } = history;
  const sources = edges.sources.used;
  const { first, next } = indexIncomingEdges(edges);
  // The nodes from `size` on are helpers that stand for sets of transactions. They have no invocation to wait for.
  const state = new Uint8Array(edges.nodes).fill(BEGUN, size);
  const lastOfClient = new Map<number, number>();
  /** The client's previous transaction, if that completed at the very time when this one began. */
  const sessionPredecessor = new Map<number, number>();
  const path: number[] = [];
  const order = new Int32Array(2 * size);
  let length = 0;

  /**
   * Pushes a node and its unplaced session predecessors on the path. False if one has not begun or is on the path
   * already.
   */
  const enter = (node: number): boolean => {
    let current: number | undefined = node;
    for (; current !== undefined && state[current] === BEGUN; current = sessionPredecessor.get(current)) {
      state[current] = ON_PATH;
      path.push(current);
    }
    return current === undefined || state[current] === PLACED;
  };
  const place = (root: number): boolean => {
    enter(root);
    while (path.length > 0) {
      const node = path[path.length - 1]!;
      const edge = first[node]!;
      if (edge >= 0) {
        first[node] = next[edge]!;
        if (sources[edge] !== node && !enter(sources[edge]!)) return false;
        continue;
      }
      path.pop();
      state[node] = PLACED;
      if (node >= size) continue;
      order[length++] = node;
      order[length++] = ~node;
    }
    return true;
  };
  const begin = (transaction: number): void => {
    state[transaction] = BEGUN;
    const last = lastOfClient.get(client[transaction]!);
    if (last !== undefined && state[last] !== PLACED) sessionPredecessor.set(transaction, last);
    if (outcome[transaction] === OK) lastOfClient.set(client[transaction]!, transaction);
  };

  for (let at = 0; at < events.length; at++) {
    const event = events[at]!;
    if (isCommitted[event < 0 ? ~event : event] === 0) continue;
    if (event >= 0) begin(event);
    else if (!place(~event)) return null;
  }
  // Indeterminate transactions have no completion event, so some may still be unplaced.
  for (let unplaced = state.indexOf(BEGUN); unplaced >= 0; unplaced = state.indexOf(BEGUN, unplaced))
    if (!place(unplaced)) return null;
  return order.subarray(0, length);
};

/** For each node, a linked list of the edges that end there. -1 ends a list. */
const indexIncomingEdges = (edges: Edges): { readonly first: Int32Array; readonly next: Int32Array } => {
  const targets = edges.targets.used;
  const first = new Int32Array(edges.nodes).fill(-1);
  const next = new Int32Array(targets.length);
  for (let edge = 0; edge < targets.length; edge++) {
    next[edge] = first[targets[edge]!]!;
    first[targets[edge]!] = edge;
  }
  return { first, next };
};

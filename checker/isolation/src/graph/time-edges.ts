/**
 * Real-time and session edges. Naively, real time needs an edge for every non-overlapping pair; this uses at most three
 * per transaction. Helper nodes ("moments") form a chain, with one wherever an invocation follows completions. Each
 * completed transaction points to the next moment, and each moment points to its successor and to the invocations in
 * between.
 */

import { OK, type TransactionHistory } from '../history/history.ts';
import { type Edges, PROCESS, REALTIME } from './edges.ts';

/**
 * @param isCommitted 1 for each transaction that took effect; the others get no edges. An indeterminate one gets only
 * incoming edges.
 */
export const addTimeEdges = (edges: Edges, history: TransactionHistory, isCommitted: Uint8Array): void => {
  const { events, client, outcome } = history;
  const lastOfClient = new Int32Array(client.length + 1).fill(-1);
  let moment = -1;
  /** Index of the first event since the last moment. */
  let firstUnlinkedEvent = 0;
  let anyCompleted = false;
  for (let at = 0; at < events.length; at++) {
    const event = events[at]!;
    // Event t is the invocation of transaction t, and ~t is its completion.
    const transaction = event < 0 ? ~event : event;
    if (isCommitted[transaction] === 0) continue;
    if (event < 0) {
      anyCompleted = true;
      continue;
    }
    if (anyCompleted) {
      const nextMoment = edges.addHelperNode();
      if (moment >= 0) edges.add(moment, nextMoment, REALTIME);
      for (; firstUnlinkedEvent < at; firstUnlinkedEvent++) {
        const completed = ~events[firstUnlinkedEvent]!;
        if (completed >= 0 && isCommitted[completed] === 1) edges.add(completed, nextMoment, REALTIME);
      }
      moment = nextMoment;
      anyCompleted = false;
    }
    if (moment >= 0) edges.add(moment, transaction, REALTIME);
    const session = client[transaction]!;
    if (lastOfClient[session]! >= 0) edges.add(lastOfClient[session]!, transaction, PROCESS);
    if (outcome[transaction] === OK) lastOfClient[session] = transaction;
  }
};

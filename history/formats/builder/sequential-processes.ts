/**
 * Checks that the processes of an imported history are sequential.
 *
 * A process is a single-threaded client: it has at most one open operation, and an unknown outcome retires it.
 * Overlapping operations of one process cannot be expressed in a file of events, but can in a file of whole operations.
 *
 * An operation without an end time does not block the next one: its client abandoned it at an unrecorded time.
 */

import { INFO, type OperationColumns } from '../../columns.ts';

export interface ProcessCheck {
  /** The list positions of two overlapping operations of the same process; null if there are none. */
  readonly overlap: { readonly earlier: number; readonly later: number } | null;
  /** How many operations a process invoked after one of unknown outcome. */
  readonly reused: number;
}

/** Accepts operations in any order. Takes linear time if they are sorted by invocation, as in nearly all files. */
export function checkProcessesAreSequential(history: OperationColumns): ProcessCheck {
  const { invokedAt, completedAt, outcome, byInvocation: order } = history;
  const latest = new Map<number, { position: number; start: number; end: number; isRetired: boolean }>();
  let reused = 0;
  for (let i = 0; i < order.length; i++) {
    const position = order[i] as number;
    const process = history.process[position] as number;
    const start = invokedAt[position] as number;
    const end = Number.isNaN(completedAt[position]) ? start : (completedAt[position] as number);
    const before = latest.get(process);
    if (before === undefined) {
      latest.set(process, { position, start, end, isRetired: outcome[position] === INFO });
      continue;
    }
    // A client may invoke at the instant its previous operation completes. A zero-length operation at the start time
    // of another counts as the earlier of the two.
    if (start < before.end && !(end === start && start === before.start))
      return { overlap: { earlier: before.position, later: position }, reused };
    if (before.isRetired) reused++;
    before.isRetired ||= outcome[position] === INFO;
    if (end < before.end) continue;
    before.position = position;
    before.start = start;
    before.end = end;
  }
  return { overlap: null, reused };
}

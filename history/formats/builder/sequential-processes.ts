/**
 * Checks that the processes of an imported history are sequential.
 *
 * A process is a single-threaded client: it has at most one open operation, and an unknown outcome retires it.
 * Overlapping operations of one process cannot be expressed in a file of events, but can in a file of whole operations.
 *
 * An operation without an end time does not block the next one: its client abandoned it at an unrecorded time.
 */

import { endTimeOf, type Operation } from '../../operation.ts';

export interface ProcessCheck {
  /** The list positions of two overlapping operations of the same process; null if there are none. */
  readonly overlap: { readonly earlier: number; readonly later: number } | null;
  /** How many operations a process invoked after one of unknown outcome. */
  readonly reused: number;
}

/** Accepts operations in any order. Takes linear time if they are sorted by invocation, as in nearly all files. */
export function checkProcessesAreSequential(operations: readonly Operation[]): ProcessCheck {
  let sorted = true;
  for (let at = 1; at < operations.length && sorted; at++)
    sorted = (operations[at - 1] as Operation).invokedAt <= (operations[at] as Operation).invokedAt;
  const order = sorted ? null : operations.map((_, at) => at);
  order?.sort((a, b) => (operations[a] as Operation).invokedAt - (operations[b] as Operation).invokedAt || a - b);
  // By process. Lists are faster than maps for the usual small numbers, and work for all others.
  const latest: number[] = [];
  const retired: boolean[] = [];
  let reused = 0;
  for (let i = 0; i < operations.length; i++) {
    const at = order === null ? i : (order[i] as number);
    const operation = operations[at] as Operation;
    const { process, outcome } = operation;
    const before = latest[process];
    if (before !== undefined) {
      if (overlaps(operations[before] as Operation, operation))
        return { overlap: { earlier: before, later: at }, reused };
      if (retired[process]) reused++;
    }
    if (outcome === 'info') retired[process] = true;
    // A zero-length operation at the start time of another counts as the earlier of the two.
    if (before === undefined || endTimeOf(operation) >= endTimeOf(operations[before] as Operation))
      latest[process] = at;
  }
  return { overlap: null, reused };
}

/**
 * Assumes that `later` was not invoked before `earlier`. A client may invoke at the instant its previous operation
 * completes.
 */
function overlaps(earlier: Operation, later: Operation): boolean {
  const instant = endTimeOf(later) === later.invokedAt && later.invokedAt === earlier.invokedAt;
  return later.invokedAt < endTimeOf(earlier) && !instant;
}

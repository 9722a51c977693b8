/**
 * Which reads of an eventually consistent store are final, and who must have made one. A reader is a node, or a client
 * if the history names no nodes. If the history marks any read as final, the marks decide. Otherwise a reader's last
 * read is final if it followed the last change.
 */

import { groupBy, pushToGroup } from '../../../history/lists.ts';
import { mentionProcess } from '../../../history/notation.ts';
import { endTimeOf, isFinalRead, type Operation } from '../../../history/operation.ts';
import { findQuiescenceTime } from '../../absence.ts';

export interface Readers {
  readonly isMarked: boolean;
  readonly nodes: readonly string[];
  /** The clients that timed out, and went on under a new number. */
  readonly renumbered: ReadonlySet<number>;
  /** False if each operation has a process of its own, as in a file that names no clients. */
  readonly hasClients: boolean;
}

export function readersOf(operations: readonly Operation[]): Readers {
  const clients = [...groupBy(operations, ({ process }) => process).values()];
  const starts = clients.map((all) => (all[0] as Operation).invokedAt).sort((a, b) => b - a);
  const timedOut = clients
    .map((all) => all.at(-1) as Operation)
    .filter(({ outcome, completedAt }) => outcome === 'info' && completedAt !== null)
    .sort((a, b) => endTimeOf(b) - endTimeOf(a));
  // A history does not say who succeeded whom, so each timeout takes one client that began after it.
  const renumbered = new Set<number>();
  for (const last of timedOut)
    if ((starts[renumbered.size] ?? -Infinity) >= endTimeOf(last)) renumbered.add(last.process);
  return {
    isMarked: operations.some(isFinalRead),
    nodes: [...new Set(operations.flatMap(({ node }) => node ?? []))],
    renumbered,
    hasClients: clients.length < operations.length,
  };
}

/** For each reader that owes a final read of one key, its attempts in order. */
export function attemptsByReader(operations: readonly Operation[], readers: Readers): Map<string, Operation[]> {
  const { isMarked, nodes, renumbered, hasClients } = readers;
  const quiet = findQuiescenceTime(operations);
  const lastBegun = operations.reduce(
    (last, { f, invokedAt }) => (f === 'read' ? last : Math.max(last, invokedAt)),
    -Infinity,
  );
  const attempts = new Map(nodes.map((node): [string, Operation[]] => [node, []]));
  for (const read of operations.filter(({ f }) => f === 'read').sort((a, b) => a.invokedAt - b.invokedAt)) {
    if (isMarked && !isFinalRead(read)) continue;
    const reader = read.node ?? mentionProcess(read.process);
    // A mark is trusted unless the read was over before a change began.
    const isLate = isMarked ? endTimeOf(read) >= lastBegun : read.invokedAt >= quiet;
    const isExcused = renumbered.has(read.process) && (!isLate || (isMarked && read.outcome !== 'ok'));
    if (isExcused) continue;
    if (isLate) pushToGroup(attempts, reader, read);
    else if (nodes.length === 0 && hasClients && !attempts.has(reader)) attempts.set(reader, []);
  }
  return attempts;
}

/** The clients that a pass says nothing about, although they took part: they only wrote, or have no marked read. */
export function clientsLeftOut(operations: readonly Operation[]): number[] {
  const { isMarked, nodes, renumbered } = readersOf(operations);
  if (nodes.length > 0) return [];
  const quiet = findQuiescenceTime(operations);
  const left = new Set(operations.map(({ process }) => process).filter((process) => !renumbered.has(process)));
  for (const one of operations)
    if (isMarked ? isFinalRead(one) : one.f === 'read' && one.invokedAt >= quiet) left.delete(one.process);
  return [...left];
}

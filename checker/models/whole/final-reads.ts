/**
 * Which reads of an eventually consistent store are final, and who must have made one. A reader is a node, or a client
 * if the history names no nodes. If the history marks any read as final, the marks decide. Otherwise a reader's last
 * read is final if it followed the last change.
 */

import { mentionProcess } from '../../../history/notation.ts';
import { endTimeOf, isFinalRead, type Operation } from '../../../history/operation.ts';
import { findQuiescenceTime } from '../../absence.ts';

export interface FinalReaders {
  /** Whether the history marks its final reads, as Jepsen does with `:final? true`. */
  readonly isMarked: boolean;
  readonly nodes: readonly string[];
  /** The clients that timed out, and went on under a new number. */
  readonly renumbered: ReadonlySet<number>;
  /** False if each operation has a process of its own, as in a file that names no clients. */
  readonly hasClients: boolean;
}

export function identifyReaders(operations: readonly Operation[]): FinalReaders {
  const clients = [...Map.groupBy(operations, ({ process }) => process).values()];
  const starts = clients.map((session) => (session[0] as Operation).invokedAt).sort((a, b) => b - a);
  const timedOut = clients
    .map((session) => session.at(-1) as Operation)
    .filter(({ outcome, completedAt }) => outcome === 'info' && completedAt !== null)
    .sort((a, b) => endTimeOf(b) - endTimeOf(a));
  // A history does not say which process replaced which, so each timeout is matched with one that began after it.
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
export function collectFinalReads(operations: readonly Operation[], readers: FinalReaders): Map<string, Operation[]> {
  const { isMarked, nodes, renumbered, hasClients } = readers;
  const quiescentAt = findQuiescenceTime(operations);
  const lastChangeInvokedAt = operations.reduce(
    (last, { f, invokedAt }) => (f === 'read' ? last : Math.max(last, invokedAt)),
    -Infinity,
  );
  const attempts = new Map(nodes.map((node): [string, Operation[]] => [node, []]));
  for (const read of operations.filter(({ f }) => f === 'read').sort((a, b) => a.invokedAt - b.invokedAt)) {
    if (isMarked && !isFinalRead(read)) continue;
    const reader = read.node ?? mentionProcess(read.process);
    // A mark is trusted unless the read was over before a change began.
    const isAfterChanges = isMarked ? endTimeOf(read) >= lastChangeInvokedAt : read.invokedAt >= quiescentAt;
    // A process that timed out and was replaced owes no final read: its successor makes it.
    const isExcused = renumbered.has(read.process) && (!isAfterChanges || (isMarked && read.outcome !== 'ok'));
    if (isExcused) continue;
    if (isAfterChanges) attempts.getOrInsert(reader, []).push(read);
    // A client that read earlier owes a final read too. An empty list shows that it made none.
    else if (nodes.length === 0 && hasClients && !attempts.has(reader)) attempts.set(reader, []);
  }
  return attempts;
}

/** The clients that a pass says nothing about, although they took part: they only wrote, or have no marked read. */
export function findClientsWithoutFinalRead(operations: readonly Operation[]): number[] {
  const { isMarked, nodes, renumbered } = identifyReaders(operations);
  if (nodes.length > 0) return [];
  const quiescentAt = findQuiescenceTime(operations);
  const remaining = new Set(operations.map(({ process }) => process).filter((process) => !renumbered.has(process)));
  for (const operation of operations)
    if (isMarked ? isFinalRead(operation) : operation.f === 'read' && operation.invokedAt >= quiescentAt)
      remaining.delete(operation.process);
  return [...remaining];
}

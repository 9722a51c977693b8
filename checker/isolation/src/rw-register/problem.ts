/** The certain edges between transactions that read and write registers, and the write orders that stay open. */

import { Edges, RW, WR, WW } from '../graph/edges.ts';
import { graphOf } from '../graph/graph.ts';
import { addRwEdges } from '../graph/rw-edges.ts';
import { addTimeEdges } from '../graph/time-edges.ts';
import { targetsOf } from '../groups.ts';
import { integers } from '../growing-array.ts';
import type { TransactionHistory } from '../history.ts';
import type { Problem } from '../write-order/problem.ts';
import type { Writes } from '../writes.ts';
import { INITIAL, type RegisterVersions } from './versions.ts';

/** Who read from whom, and the order of sessions and of time. */
export const observedEdges = (history: TransactionHistory, { owner }: Writes, versions: RegisterVersions): Edges => {
  const edges = new Edges(history.size);
  addTimeEdges(edges, history, versions.isCommitted);
  const lastReader = new Int32Array(history.size).fill(-1);
  for (const reads of [versions.reads, versions.strayReads])
    for (const { transaction, version } of reads) {
      if (version === INITIAL || lastReader[owner[version]!] === transaction) continue;
      lastReader[owner[version]!] = transaction;
      edges.add(owner[version]!, transaction, WR);
    }
  return edges;
};

/**
 * @param forbidsLostUpdates if so, a transaction that reads a version and writes the key writes the very next version
 */
export const registerProblem = (
  history: TransactionHistory,
  { owner }: Writes,
  registers: RegisterVersions,
  observed: Edges,
  forbidsLostUpdates: boolean,
): Pick<Problem, 'edges' | 'runs'> => {
  const { reads, versions } = registers;
  const edges = observed.copy();
  // The initial versions are numbered after the steps.
  const initialOf = (key: number): number => owner.length + key;
  const count = initialOf(versions.length);
  const versionRead = (at: number): number =>
    reads[at]!.version === INITIAL ? initialOf(reads[at]!.key) : reads[at]!.version;

  const next = new Int32Array(count).fill(-1);
  const isUpdate = new Uint8Array(count);
  if (forbidsLostUpdates)
    forEachUpdate(history, registers, (at, written) => {
      if (next[versionRead(at)]! >= 0 || isUpdate[written] === 1) return;
      next[versionRead(at)] = written;
      isUpdate[written] = 1;
    });

  const readersOf = graphOf(count, reads.length, versionRead, (at) => reads[at]!.transaction);
  /** Adds the edges within the run that begins with a version, and returns its last version. */
  const addRun = (head: number): number => {
    let version = head;
    for (; next[version]! >= 0; version = next[version]!) {
      const writer = owner[next[version]!]!;
      if (version < owner.length) edges.add(owner[version]!, writer, WW);
      for (const reader of targetsOf(readersOf, version)) if (reader !== writer) edges.add(reader, writer, RW);
    }
    return version;
  };
  const keys = integers();
  const first = integers();
  const last = integers();
  const runEndedBy = new Int32Array(count).fill(-1);
  for (const [key, all] of versions.entries()) {
    const writers: number[] = [];
    for (const head of all) {
      if (isUpdate[head] === 1) continue;
      const end = addRun(head);
      runEndedBy[end] = keys.length;
      keys.push(key);
      first.push(owner[head]!);
      last.push(owner[end]!);
      writers.push(owner[head]!);
    }
    // The run of the initial version precedes all others.
    const end = addRun(initialOf(key));
    if (end < owner.length) for (const writer of writers) edges.add(owner[end]!, writer, WW);
    addRwEdges(edges, Array.from(targetsOf(readersOf, end)), writers);
  }
  const readers = graphOf(
    keys.length,
    reads.length,
    (at) => runEndedBy[versionRead(at)]!,
    (at) => reads[at]!.transaction,
  );
  return { edges, runs: { key: keys.used, first: first.used, last: last.used, readers } };
};

/** Finds each read whose transaction went on to write the key, and the version that it wrote. */
const forEachUpdate = (
  { stepsFrom, stepsTo, stepKey, keys }: TransactionHistory,
  { reads, versionOf }: RegisterVersions,
  each: (read: number, written: number) => void,
): void => {
  const lastWrite = new Int32Array(keys.length).fill(-1);
  for (let at = 0, current = -1; at < reads.length; at++) {
    const { transaction, key } = reads[at]!;
    const from = stepsFrom[transaction]!;
    const to = stepsTo[transaction]!;
    if (transaction !== current)
      for (let step = from; step < to; step++) if (versionOf[step] === step) lastWrite[stepKey[step]!] = step;
    current = transaction;
    if (lastWrite[key]! >= from && lastWrite[key]! < to) each(at, lastWrite[key]!);
  }
};

/**
 * Builds the polygraph of a register history, which write-order/ then solves: the edges that hold under every version
 * order, and the chains of versions whose order is unknown.
 *
 * If the level forbids lost updates, a read-modify-write installs the direct successor of the version that it read.
 * Such versions are combined into a chain that is ordered as a whole, as in Cobra (Tan et al., 2020). Any other version
 * is a chain of its own. A version is identified by the step that wrote it.
 */

import { Edges, RW, WR, WW } from '../graph/edges.ts';
import { buildGraph } from '../graph/graph.ts';
import { targetsOf } from '../graph/groups.ts';
import { addRwEdges } from '../graph/rw-edges.ts';
import { addTimeEdges } from '../graph/time-edges.ts';
import { createInt32List } from '../growing-array.ts';
import type { TransactionHistory } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import type { Polygraph } from '../write-order/polygraph.ts';
import { INITIAL, type RegisterVersions } from './versions.ts';

/** At most three realtime edges, and one process edge. */
const EDGES_PER_TRANSACTION = 4;

/** Builds the edges that the history shows directly: wr, process and realtime. */
export const buildObservedEdges = (
  history: TransactionHistory,
  { transactionOf }: WriteIndex,
  versions: RegisterVersions,
): Edges => {
  const edges = new Edges(history.size, versions.reads.length + EDGES_PER_TRANSACTION * history.size);
  addTimeEdges(edges, history, versions.isCommitted);
  // The last reader that got an edge from each writer, to avoid repeated edges.
  const lastReader = new Int32Array(history.size).fill(-1);
  for (const reads of [versions.reads, versions.readsAfterOwnWrite])
    for (let at = 0; at < reads.length; at++) {
      const transaction = transactionOf[reads[at]!]!;
      const version = versions.versionReadBy[reads[at]!]!;
      if (version === INITIAL || lastReader[transactionOf[version]!] === transaction) continue;
      lastReader[transactionOf[version]!] = transaction;
      edges.add(transactionOf[version]!, transaction, WR);
    }
  return edges;
};

/**
 * @param forbidsLostUpdates if so, a transaction that reads a version and writes the key writes the very next version
 */
export const buildRegisterPolygraph = (
  history: TransactionHistory,
  { transactionOf }: WriteIndex,
  registers: RegisterVersions,
  observed: Edges,
  forbidsLostUpdates: boolean,
): Pick<Polygraph, 'edges' | 'chains'> => {
  const { reads, versions, versionReadBy } = registers;
  const edges = observed.copy();
  // The initial versions are numbered after the steps.
  const initialOf = (key: number): number => transactionOf.length + key;
  const hasWriter = (version: number): boolean => version < transactionOf.length;
  const versionCount = initialOf(versions.length);
  const versionRead = (readIndex: number): number => {
    const step = reads[readIndex]!;
    return versionReadBy[step] === INITIAL ? initialOf(history.stepKey[step]!) : versionReadBy[step]!;
  };
  const readerOf = (readIndex: number): number => transactionOf[reads[readIndex]!]!;

  /** For each version, the next one in its chain, or -1. */
  const successor = new Int32Array(versionCount).fill(-1);
  const hasPredecessor = new Uint8Array(versionCount);
  if (forbidsLostUpdates)
    forEachReadModifyWrite(history, transactionOf, registers, (readIndex, written) => {
      if (successor[versionRead(readIndex)]! >= 0 || hasPredecessor[written] === 1) return;
      successor[versionRead(readIndex)] = written;
      hasPredecessor[written] = 1;
    });

  const readersOf = buildGraph(versionCount, reads.length, versionRead, readerOf);
  /** Adds the edges within the chain that begins with a version, and returns its last version. */
  const addChainEdges = (head: number): number => {
    let version = head;
    for (; successor[version]! >= 0; version = successor[version]!) {
      const writer = transactionOf[successor[version]!]!;
      if (hasWriter(version)) edges.add(transactionOf[version]!, writer, WW);
      for (const reader of targetsOf(readersOf, version)) if (reader !== writer) edges.add(reader, writer, RW);
    }
    return version;
  };
  const keys = createInt32List();
  const firstWriter = createInt32List();
  const lastWriter = createInt32List();
  /** For each version, the chain that ends with it. All others have -1, which makes `buildGraph` omit their readers. */
  const chainEndedBy = new Int32Array(versionCount).fill(-1);
  for (const [key, keyVersions] of versions.entries()) {
    const writers: number[] = [];
    for (const head of keyVersions) {
      if (hasPredecessor[head] === 1) continue;
      const tail = addChainEdges(head);
      chainEndedBy[tail] = keys.length;
      keys.push(key);
      firstWriter.push(transactionOf[head]!);
      lastWriter.push(transactionOf[tail]!);
      writers.push(transactionOf[head]!);
    }
    // The chain of the initial version precedes all others.
    const tail = addChainEdges(initialOf(key));
    if (hasWriter(tail)) for (const writer of writers) edges.add(transactionOf[tail]!, writer, WW);
    addRwEdges(edges, Array.from(targetsOf(readersOf, tail)), writers);
  }
  const readers = buildGraph(keys.length, reads.length, (readIndex) => chainEndedBy[versionRead(readIndex)]!, readerOf);
  return { edges, chains: { key: keys.used, firstWriter: firstWriter.used, lastWriter: lastWriter.used, readers } };
};

/** Finds each read whose transaction went on to write the key, and the version that it wrote. */
const forEachReadModifyWrite = (
  { stepsFrom, stepsTo, stepKey, keys }: TransactionHistory,
  transactionOf: Int32Array,
  { reads, versionOf }: RegisterVersions,
  visit: (read: number, written: number) => void,
): void => {
  const lastWrite = new Int32Array(keys.length).fill(-1);
  for (let readIndex = 0, current = -1; readIndex < reads.length; readIndex++) {
    const transaction = transactionOf[reads[readIndex]!]!;
    const key = stepKey[reads[readIndex]!]!;
    const from = stepsFrom[transaction]!;
    const to = stepsTo[transaction]!;
    if (transaction !== current)
      for (let step = from; step < to; step++) if (versionOf[step] === step) lastWrite[stepKey[step]!] = step;
    current = transaction;
    // An entry outside this transaction's steps is left over from another transaction.
    if (lastWrite[key]! >= from && lastWrite[key]! < to) visit(readIndex, lastWrite[key]!);
  }
};

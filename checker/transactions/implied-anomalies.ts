/**
 * Finds long forks and write skews in list transactions. A verdict with read skew omits them, because the levels they
 * violate are already violated, but they still matter when comparing levels. Only adjacent versions are examined, so
 * some instances are missed.
 */

import type { Json, Operation } from '../../history/operation.ts';
import { stepsOf } from '../explain/describe-isolation.ts';
import type { Anomaly, ProvenEdge, StepReference } from '../isolation/src/index.ts';

/** The length of a list as a transaction read it, before any append of its own to that list. */
interface ListRead extends StepReference {
  readonly key: string;
  readonly length: number;
}

export const findImpliedAnomalies = (operations: readonly Operation[]): readonly Anomaly[] => {
  const lists = new ListIndex(operations);
  return [
    buildAnomaly('G-nonadjacent', 'snapshot-isolation', findLongForks(lists)),
    buildAnomaly('G2-item', 'serializable', findWriteSkews(lists)),
  ].flatMap((anomaly) => anomaly ?? []);
};

type Cycle = readonly ProvenEdge[];

const buildAnomaly = (
  name: Anomaly['name'],
  breaks: Anomaly['breaks'],
  cycles: ReadonlyMap<string, Cycle>,
): Anomaly | null => {
  const [cycle] = cycles.values();
  return cycle === undefined ? null : { name, breaks, count: cycles.size, steps: [], circle: cycle, isShortest: true };
};

/** Pairs of transactions that missed each other's appends, on two different lists. */
const findWriteSkews = (lists: ListIndex): ReadonlyMap<string, Cycle> => {
  const cycles = new Map<string, Cycle>();
  for (const reads of lists.reads.values())
    for (const read of reads) {
      const missed = lists.appendAt(read.key, read.length);
      const reverseRead = lists.reads
        .get(missed?.transaction ?? -1)
        ?.find(({ key, length }) => key !== read.key && lists.appendAt(key, length)?.transaction === read.transaction);
      if (missed === undefined || reverseRead === undefined) continue;
      const pair = [read.transaction, missed.transaction].sort((a, b) => a - b).join();
      if (!cycles.has(pair))
        cycles.set(pair, [
          buildRwEdge(read, missed),
          buildRwEdge(reverseRead, lists.appendAt(reverseRead.key, reverseRead.length)!),
        ]);
    }
  return cycles;
};

/** Pairs of readers that saw two writers in opposite orders. */
const findLongForks = (lists: ListIndex): ReadonlyMap<string, Cycle> => {
  const cycles = new Map<string, Cycle>();
  /** Half cycles, keyed by the writer that a reader saw and the writer that it missed. */
  const halves = new Map<string, Cycle>();
  for (const reads of lists.reads.values())
    for (const seeingRead of reads)
      for (const missingRead of reads) {
        const seenAppend = lists.appendAt(seeingRead.key, seeingRead.length - 1);
        const missedAppend = lists.appendAt(missingRead.key, missingRead.length);
        if (
          seenAppend === undefined ||
          missedAppend === undefined ||
          seenAppend.transaction === missedAppend.transaction
        )
          continue;
        if ([seenAppend.transaction, missedAppend.transaction].includes(seeingRead.transaction)) continue;
        const half = [buildWrEdge(seenAppend, seeingRead), buildRwEdge(missingRead, missedAppend)];
        const other = halves.get(`${missedAppend.transaction},${seenAppend.transaction}`);
        // The second edge of a half starts at its reader, and a fork needs two readers.
        if (other !== undefined && other[1]?.from !== seeingRead.transaction)
          cycles.set(
            [seenAppend.transaction, missedAppend.transaction].sort((a, b) => a - b).join(),
            joinHalves(half, other),
          );
        halves.set(`${seenAppend.transaction},${missedAppend.transaction}`, half);
      }
  return cycles;
};

/** Joins two halves into a cycle. Like other reported cycles, it starts with an rw edge. */
const joinHalves = ([saw, missed]: Cycle, [otherSaw, otherMissed]: Cycle): Cycle => [
  missed!,
  otherSaw!,
  otherMissed!,
  saw!,
];

const buildRwEdge = (read: ListRead, append: StepReference): ProvenEdge => ({
  kind: 'rw',
  from: read.transaction,
  to: append.transaction,
  key: read.key,
  fromStep: read.step,
  toStep: append.step,
});

const buildWrEdge = (append: StepReference, read: ListRead): ProvenEdge => ({
  kind: 'wr',
  from: append.transaction,
  to: read.transaction,
  key: read.key,
  fromStep: append.step,
  toStep: read.step,
});

class ListIndex {
  /** The list lengths that each transaction read. */
  readonly reads = new Map<number, readonly ListRead[]>();
  /** For each key, the longest list that was read. */
  private readonly longest = new Map<string, readonly Json[]>();
  private readonly appends = new Map<string, StepReference>();

  constructor(operations: readonly Operation[]) {
    for (const operation of operations) {
      const reads = new Map<string, ListRead>();
      const appendedKeys = new Set<string>();
      stepsOf(operation).forEach(([f, name = null, value = null], step) => {
        const key = String(name);
        const reference = { transaction: operation.index, step };
        if (f !== 'r') {
          appendedKeys.add(key);
          this.appends.set(`${key} ${JSON.stringify(value)}`, reference);
        } else if (operation.outcome === 'ok') {
          const list = (value ?? []) as readonly Json[];
          if (list.length > (this.longest.get(key)?.length ?? 0)) this.longest.set(key, list);
          if (!appendedKeys.has(key) && !reads.has(key)) reads.set(key, { ...reference, key, length: list.length });
        }
      });
      this.reads.set(operation.index, [...reads.values()]);
    }
  }

  /** The step that appended the element at this index. */
  appendAt(key: string, index: number): StepReference | undefined {
    const element = this.longest.get(key)?.[index];
    return element === undefined ? undefined : this.appends.get(`${key} ${JSON.stringify(element)}`);
  }
}

/**
 * Finds acknowledged list appends that no later transaction saw, which means that a server lost them. The isolation
 * check may allow such a loss or report it as a long cycle, but it violates every level that promises to make
 * acknowledged writes visible.
 */

import { everyStep } from '../../history/formats/builder/packed-steps.ts';
import { mentionProcess } from '../../history/notation.ts';
import { isAfter, type Json, type Operation } from '../../history/operation.ts';
import { formatList } from '../explain/describe-isolation.ts';
import type { MissedElement } from '../loss/last-reads.ts';
import { LastReads } from '../loss/last-reads.ts';
import type { Anomaly, Verdict } from '../verdict.ts';
import { normaliseStepName } from './steps.ts';

interface Read {
  readonly operation: Operation;
  /** The read returned only the first `length` elements, because reads of a key may share one array. */
  readonly list: readonly Json[];
  readonly length: number;
}

interface Append extends MissedElement {
  readonly key: string;
  readonly element: string;
}

/** If an append was lost, makes that the verdict's first anomaly. */
export const addLostAppends = (verdict: Verdict, operations: readonly Operation[], cutShort = false): Verdict => {
  const { expected = [] } = verdict.isolation ?? {};
  if (verdict.model !== 'list-append' || !expected.some(isRealTimeLevel)) return verdict;
  // A verified strictly serializable order proves that every read has all earlier appends.
  if (verdict.isolation?.proved === 'strict-serializable' && verdict.outcome === 'pass') return verdict;
  const lost = findLostAppend(operations);
  if (lost === null) return verdict;
  const first = cutShort ? asStaleRead(lost) : lost;
  return { ...verdict, outcome: 'violation', valid: false, reasons: [], anomalies: [first, ...verdict.anomalies] };
};

/** In a history that was cut short, the append may not be lost for good, so the anomaly is reported as a stale read. */
const asStaleRead = ({ facts: { other, ...facts }, ...lost }: Anomaly): Anomaly => ({
  ...lost,
  shape: 'stale-read',
  facts: { ...facts, ...(other !== undefined && { overwrittenBy: other }) },
});

/**
 * Whether the level requires a transaction to see every write acknowledged before it began: "strict-…" and "strong-…",
 * but not "strong-session-…".
 */
export const isRealTimeLevel = (level: string): boolean => /^(?:strict|strong-(?!session))/.test(level);

const findLostAppend = (operations: readonly Operation[]): Anomaly | null => {
  const missed = findMissedAppends(operations);
  if (missed.length === 0) return null;
  const reads = new Map(missed.map(({ key }): [string, Read[]] => [key, []]));
  forEachCommittedStep(operations, 'r', (operation, key, list, length) =>
    reads.get(key)?.push(createRead(operation, list, length)),
  );
  const lastReaders = new Map<string, ReadonlyMap<string, Operation>>();
  // An append is not lost if some read that began after it did see it.
  const lost = missed.filter(({ key, element, write }) => {
    const keyReads = reads.get(key) ?? [];
    if (!lastReaders.has(key)) lastReaders.set(key, indexLastReaders(keyReads));
    const reader = lastReaders.get(key)?.get(element);
    return reader === undefined || !isAfter(reader, write);
  });
  const [first] = lost;
  const read = first && reads.get(first.key)?.find(({ operation }) => isAfter(operation, first.write));
  return first === undefined || read === undefined ? null : buildAnomaly(first, read, lost.length);
};

/** The appends that their key's last read lacks, although it began after them. Most histories have none. */
export const findMissedAppends = (operations: readonly Operation[]): Append[] => {
  const lastReads = new Map<string, LastReads>();
  forEachCommittedStep(operations, 'r', (operation, key, list, length) => {
    if (!lastReads.has(key)) lastReads.set(key, new LastReads());
    lastReads.get(key)?.add(operation, list, length);
  });
  const missed: Append[] = [];
  forEachCommittedStep(operations, 'append', (operation, key, value, length) => {
    const element = Array.isArray(value) ? value.slice(0, length) : value;
    const append = lastReads.get(key)?.findMissed(operation, element);
    if (append) missed.push({ ...append, key, element: JSON.stringify(element) });
  });
  return missed;
};

const forEachCommittedStep = (
  operations: readonly Operation[],
  f: 'r' | 'append',
  visit: (operation: Operation, key: string, value: Json, length: number) => void,
): void => {
  for (const operation of operations)
    if (operation.outcome === 'ok')
      everyStep(operation, 'answered', (name, key, value, length) => {
        if (normaliseStepName(name) === f)
          visit(operation, operation.key === null ? String(key) : `${operation.key}: ${key}`, value, length);
        return true;
      });
};

const indexLastReaders = (reads: readonly Read[]): ReadonlyMap<string, Operation> => {
  const readers = new Map<string, Operation>();
  for (const read of reads)
    for (const element of elementsOf(read)) readers.set(JSON.stringify(element), read.operation);
  return readers;
};

const createRead = (operation: Operation, list: Json, length: number): Read => ({
  operation,
  list: (list ?? []) as readonly Json[],
  length,
});

const elementsOf = ({ list, length }: Read): readonly Json[] => list.slice(0, length);

/** `shape` is the kind of anomaly, `argument` its proof in sentences, and `facts` the values for its message. */
const buildAnomaly = (
  { write: writer, key, element }: Append,
  { operation, list, length }: Read,
  lostCount: number,
): Anomaly => ({
  violation: 'linearizability',
  shape: 'lost-element',
  key,
  core: [writer.index, operation.index],
  confirmedBy: null,
  culprit: operation.index,
  at: operation.completedAt ?? operation.invokedAt,
  argument: [
    {
      text: `The append of ${element} to ${key} by ${mentionProcess(writer.process)} was acknowledged.`,
      operations: [writer.index],
    },
    {
      text: `${mentionProcess(operation.process, true)} began later and read ${key} without it, as did every later read.`,
      operations: [operation.index],
    },
    ...(lostCount === 1 ? [] : [{ text: `${lostCount} acknowledged appends are missing in all.`, operations: [] }]),
  ],
  facts: {
    read: operation.index,
    other: writer.index,
    of: key,
    found: `${formatList(list.slice(0, length))}, without ${element}`,
    missing: element,
    lost: lostCount,
  },
});

/**
 * Finds acknowledged list appends that no later transaction saw, which means that a server lost them. The isolation check may allow such a
 * loss or report it as a long cycle, but it violates every level that promises to make acknowledged writes visible.
 */

import { mention } from '../../history/notation.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { shownList, stepsOf } from '../explain/isolation-words.ts';
import type { Anomaly, Verdict } from '../verdict.ts';

interface Read {
  readonly operation: Operation;
  readonly list: readonly Json[];
}

interface Append {
  readonly operation: Operation;
  readonly key: string;
  readonly element: string;
}

/** If an append was lost, makes that the verdict's first anomaly. */
export const withLostAppends = (verdict: Verdict, operations: readonly Operation[], cutShort = false): Verdict => {
  const { expected = [] } = verdict.isolation ?? {};
  if (verdict.model !== 'list-append' || !expected.some(seesAcknowledged)) return verdict;
  // In a replayed serial order that respects time, every read has the earlier appends.
  if (verdict.isolation?.proved === 'strict-serializable' && verdict.outcome === 'pass') return verdict;
  const lost = lostAppend(operations);
  if (lost === null) return verdict;
  const first = cutShort ? asStaleRead(lost) : lost;
  return { ...verdict, outcome: 'violation', valid: false, reasons: [], anomalies: [first, ...verdict.anomalies] };
};

/** Without final reads, the append may still be there. The read is wrong all the same. */
const asStaleRead = ({ facts: { other = null, ...facts }, ...lost }: Anomaly): Anomaly => ({
  ...lost,
  shape: 'stale-read',
  facts: { ...facts, overwrittenBy: other },
});

/** Whether the level requires a transaction to see every write acknowledged before it began. */
export const seesAcknowledged = (level: string): boolean => /^(?:strict|strong-(?!session))/.test(level);

const lostAppend = (operations: readonly Operation[]): Anomaly | null => {
  const reads = new Map<string, Read[]>();
  const appends: Append[] = [];
  for (const operation of operations) {
    if (operation.outcome !== 'ok') continue;
    for (const [f, name = null, value = null] of stepsOf(operation)) {
      const key = operation.key === null ? String(name) : `${operation.key}: ${name}`;
      if (String(f).endsWith('append')) appends.push({ operation, key, element: JSON.stringify(value) });
      else {
        const known = reads.get(key);
        const read = { operation, list: (value ?? []) as readonly Json[] };
        if (known === undefined) reads.set(key, [read]);
        else known.push(read);
      }
    }
  }
  // Most lists end up with every appended element, so skip the elements that the last read returned.
  const lastFound = new Map([...reads].map(([key, ofKey]) => [key, elementsOf(ofKey.at(-1)?.list)]));
  const lastReaders = new Map<string, ReadonlyMap<string, Operation>>();
  const lost = appends.filter(({ key, element, operation }) => {
    const ofKey = reads.get(key) ?? [];
    const last = ofKey.at(-1);
    if (last === undefined || lastFound.get(key)?.has(element) || !isAfter(last.operation, operation)) return false;
    if (!lastReaders.has(key)) lastReaders.set(key, lastReaderByElement(ofKey));
    const reader = lastReaders.get(key)?.get(element);
    return reader === undefined || !isAfter(reader, operation);
  });
  const [first] = lost;
  const read = first && reads.get(first.key)?.find(({ operation }) => isAfter(operation, first.operation));
  return first === undefined || read === undefined ? null : anomalyOf(first, read, lost.length);
};

const lastReaderByElement = (reads: readonly Read[]): ReadonlyMap<string, Operation> => {
  const readers = new Map<string, Operation>();
  for (const { operation, list } of reads) for (const element of list) readers.set(JSON.stringify(element), operation);
  return readers;
};

const elementsOf = (list: readonly Json[] = []): ReadonlySet<string> =>
  new Set(list.map((element) => JSON.stringify(element)));

const isAfter = (later: Operation, earlier: Operation): boolean =>
  earlier.completedAt !== null && later.invokedAt > earlier.completedAt;

const anomalyOf = ({ operation: writer, key, element }: Append, { operation, list }: Read, lost: number): Anomaly => ({
  violation: 'linearizability',
  shape: 'lost-element',
  key,
  core: [writer.index, operation.index],
  confirmedBy: null,
  culprit: operation.index,
  at: operation.completedAt ?? operation.invokedAt,
  argument: [
    {
      text: `The append of ${element} to ${key} by ${mention(writer.process)} was acknowledged.`,
      operations: [writer.index],
    },
    {
      text: `${mention(operation.process, true)} began later and read ${key} without it, as did every later read.`,
      operations: [operation.index],
    },
    ...(lost === 1 ? [] : [{ text: `${lost} acknowledged appends are missing in all.`, operations: [] }]),
  ],
  facts: {
    read: operation.index,
    other: writer.index,
    of: key,
    found: `${shownList(list)}, without ${element}`,
    missing: element,
    lost,
  },
});

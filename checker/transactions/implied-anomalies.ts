/**
 * Finds long forks and write skews in list transactions. A verdict with read skew omits them, because the levels they
 * violate are already violated, but they still matter when comparing levels. Only adjacent versions are examined, so
 * some instances are missed.
 */

import type { Json, Operation } from '../../history/operation.ts';
import { stepsOf } from '../explain/isolation-words.ts';
import type { Anomaly, ProvenEdge, StepReference } from '../isolation/src/index.ts';

/** The length of a list as a transaction read it, before any append of its own to that list. */
interface Sight extends StepReference {
  readonly key: string;
  readonly length: number;
}

export const impliedAnomalies = (operations: readonly Operation[]): readonly Anomaly[] => {
  const lists = new Lists(operations);
  return [
    anomalyOf('G-nonadjacent', 'snapshot-isolation', longForks(lists)),
    anomalyOf('G2-item', 'serializable', writeSkews(lists)),
  ].flatMap((anomaly) => anomaly ?? []);
};

type Circle = readonly ProvenEdge[];

const anomalyOf = (
  name: Anomaly['name'],
  breaks: Anomaly['breaks'],
  circles: ReadonlyMap<string, Circle>,
): Anomaly | null => {
  const [circle] = circles.values();
  return circle === undefined ? null : { name, breaks, count: circles.size, steps: [], circle, isShortest: true };
};

/** Pairs of transactions that missed each other's appends, on two different lists. */
const writeSkews = (lists: Lists): ReadonlyMap<string, Circle> => {
  const found = new Map<string, Circle>();
  for (const sights of lists.sights.values())
    for (const sight of sights) {
      const missed = lists.appended(sight.key, sight.length);
      const back = lists.sights
        .get(missed?.transaction ?? -1)
        ?.find(
          ({ key, length }) => key !== sight.key && lists.appended(key, length)?.transaction === sight.transaction,
        );
      if (missed === undefined || back === undefined) continue;
      const pair = [sight.transaction, missed.transaction].sort((a, b) => a - b).join();
      if (!found.has(pair))
        found.set(pair, [missedEdge(sight, missed), missedEdge(back, lists.appended(back.key, back.length)!)]);
    }
  return found;
};

/** Pairs of readers that saw two writers in opposite orders. */
const longForks = (lists: Lists): ReadonlyMap<string, Circle> => {
  const found = new Map<string, Circle>();
  /** Half cycles, keyed by the writer that a reader saw and the writer that it missed. */
  const halves = new Map<string, Circle>();
  for (const sights of lists.sights.values())
    for (const seen of sights)
      for (const missing of sights) {
        const saw = lists.appended(seen.key, seen.length - 1);
        const missed = lists.appended(missing.key, missing.length);
        if (saw === undefined || missed === undefined || saw.transaction === missed.transaction) continue;
        if ([saw.transaction, missed.transaction].includes(seen.transaction)) continue;
        const half = [sawEdge(saw, seen), missedEdge(missing, missed)];
        const other = halves.get(`${missed.transaction},${saw.transaction}`);
        if (other !== undefined && other[1]?.from !== seen.transaction)
          found.set([saw.transaction, missed.transaction].sort((a, b) => a - b).join(), closed(half, other));
        halves.set(`${saw.transaction},${missed.transaction}`, half);
      }
  return found;
};

/** Joins two halves into a cycle. Like other reported cycles, it starts with an rw edge. */
const closed = ([saw, missed]: Circle, [otherSaw, otherMissed]: Circle): Circle => [
  missed!,
  otherSaw!,
  otherMissed!,
  saw!,
];

const missedEdge = (read: Sight, append: StepReference): ProvenEdge => ({
  kind: 'rw',
  from: read.transaction,
  to: append.transaction,
  key: read.key,
  fromStep: read.step,
  toStep: append.step,
});

const sawEdge = (append: StepReference, read: Sight): ProvenEdge => ({
  kind: 'wr',
  from: append.transaction,
  to: read.transaction,
  key: read.key,
  fromStep: append.step,
  toStep: read.step,
});

class Lists {
  /** The list lengths that each transaction read. */
  readonly sights = new Map<number, readonly Sight[]>();
  /** For each key, the longest list that was read. */
  private readonly longest = new Map<string, readonly Json[]>();
  private readonly appends = new Map<string, StepReference>();

  constructor(operations: readonly Operation[]) {
    for (const operation of operations) {
      const sights = new Map<string, Sight>();
      const own = new Set<string>();
      stepsOf(operation).forEach(([f, name = null, value = null], step) => {
        const key = String(name);
        const reference = { transaction: operation.index, step };
        if (f !== 'r') {
          own.add(key);
          this.appends.set(`${key} ${JSON.stringify(value)}`, reference);
        } else if (operation.outcome === 'ok') {
          const list = (value ?? []) as readonly Json[];
          if (list.length > (this.longest.get(key)?.length ?? 0)) this.longest.set(key, list);
          if (!own.has(key) && !sights.has(key)) sights.set(key, { ...reference, key, length: list.length });
        }
      });
      this.sights.set(operation.index, [...sights.values()]);
    }
  }

  /** The step that appended the element at this index. */
  appended(key: string, place: number): StepReference | undefined {
    const element = this.longest.get(key)?.[place];
    return element === undefined ? undefined : this.appends.get(`${key} ${JSON.stringify(element)}`);
  }
}

/**
 * Grow-only sets that are read whole, with each element added once: Jepsen's set workload. Linear in the size of the
 * outputs.
 *
 * The set only grows, so each read is a subset of the next and reads are ordered by size. An element is added after
 * every read or `contains` that missed it, and before those that found it. These rules and real time are the only
 * constraints. So let each operation take effect as early as possible: at its own call or with its last predecessor,
 * whichever is later. If that is never after its return, the result is a linearization. Otherwise none exists: the late
 * operation's chain of predecessors leads to an operation called after its return. A witness needs at most two elements
 * and five operations from that chain.
 */

import type { Value } from '../model.ts';
import { type Decision, findCallPositions } from '../search/decide.ts';
import type { Timeline } from '../timeline.ts';
import { Interner } from '../value.ts';

export interface SetStep {
  readonly f: 'add' | 'remove' | 'contains' | 'read';
  readonly value?: Value;
}

const NONE = -1;

interface Element {
  readonly value: Value;
  add: number;
  /**
   * The index of the smallest read that contains the element, with reads sorted by size. If none does, this is the
   * number of reads.
   */
  firstRead: number;
  /** The index of the latest read so far that contains it. */
  lastRead: number;
  /** The `contains` operations that missed the element, and those that found it. */
  readonly missing: number[];
  readonly found: number[];
}

/** Null if something is removed, an element is added twice, or an add is known to have done nothing. */
export const decideGrowingSet = (timeline: Timeline<SetStep, Value>): Decision | null => {
  const { operations, returns, events } = timeline;
  const ids = new Interner();
  const elements: Element[] = [];
  const elementOf = (value: Value): Element => {
    const id = ids.idOf(value);
    elements[id] ??= { value, add: NONE, firstRead: NONE, lastRead: NONE, missing: [], found: [] };
    return elements[id];
  };
  const reads: number[] = [];
  const unknownOutputs: number[] = [];
  for (const [index, { input, output }] of operations.entries()) {
    const hasReturned = returns[index]! < events.length;
    if (input.f === 'add') {
      const element = elementOf(input.value ?? null);
      if (output === false || element.add !== NONE) return null;
      element.add = index;
    } else if (input.f === 'remove' || (!hasReturned && output !== undefined)) return null;
    else if (output === undefined) {
      if (hasReturned) unknownOutputs.push(index);
    } else if (input.f === 'read') reads.push(index);
    else elementOf(input.value ?? null)[output === true ? 'found' : 'missing'].push(index);
  }
  const outputOf = (read: number): readonly Value[] => operations[read]!.output as readonly Value[];
  reads.sort((a, b) => outputOf(a).length - outputOf(b).length || a - b);

  let previousSize = 0;
  for (const [at, read] of reads.entries()) {
    let seenBefore = 0;
    for (const value of outputOf(read)) {
      const element = elementOf(value);
      if (element.add === NONE) return { outcome: 'violation', witness: [read], about: [value] };
      if (element.lastRead === at) return { outcome: 'violation', witness: [read, element.add], about: [value] };
      element.lastRead = at;
      if (element.firstRead === NONE) element.firstRead = at;
      else seenBefore++;
    }
    // This read is no smaller than the previous one, yet lacks one of its elements, so neither contains the other.
    if (seenBefore < previousSize) {
      const before = outputOf(reads[at - 1]!);
      const lost = before.find((value) => elementOf(value).lastRead !== at)!;
      const fresh = outputOf(read)
        .map(elementOf)
        .find(({ firstRead }) => firstRead === at)!;
      const adds = [elementOf(lost).add, fresh.add];
      return { outcome: 'violation', witness: [reads[at - 1]!, read, ...adds], about: [lost, fresh.value] };
    }
    previousSize = outputOf(read).length;
  }
  const neverAdded = elements.find(({ add, found }) => add === NONE && found.length > 0);
  if (neverAdded !== undefined) return { outcome: 'violation', witness: [neverAdded.found[0]!] };
  return placeEarliest(timeline, elements, reads, unknownOutputs);
};

const placeEarliest = (
  timeline: Timeline<SetStep, Value>,
  elements: readonly Element[],
  reads: readonly number[],
  unknownOutputs: readonly number[],
): Decision => {
  const { operations, returns, events } = timeline;
  const calls = findCallPositions(timeline);
  const moments = calls.slice();
  /** The predecessor that delayed each operation; NONE if it takes effect at its own call. */
  const waitedFor = new Int32Array(operations.length).fill(NONE);
  const order: number[] = [...unknownOutputs];
  let late = NONE;
  const place = (index: number): void => {
    order.push(index);
    if (moments[index]! > returns[index]! && late === NONE) late = index;
  };
  const orderAfter = (index: number, before: number): void => {
    if (before === NONE || moments[before]! <= moments[index]!) return;
    moments[index] = moments[before]!;
    waitedFor[index] = before;
  };
  const byRead: Element[][] = Array.from({ length: reads.length + 1 }, () => []);
  for (const element of elements) byRead[element.firstRead === NONE ? reads.length : element.firstRead]!.push(element);
  for (const [at, group] of byRead.entries()) {
    const before = reads[at - 1] ?? NONE;
    const read = reads[at] ?? NONE;
    for (const { add, missing, found, firstRead } of group) {
      for (const index of missing) {
        place(index);
        if (add !== NONE) orderAfter(add, index);
      }
      const isNeeded = add !== NONE && (returns[add]! < events.length || firstRead !== NONE || found.length > 0);
      if (!isNeeded) continue;
      orderAfter(add, before);
      place(add);
      for (const index of found) {
        orderAfter(index, add);
        place(index);
      }
      if (read !== NONE) orderAfter(read, add);
    }
    if (read === NONE) continue;
    orderAfter(read, before);
    place(read);
  }
  if (late !== NONE) return buildWitness(timeline, elements, reads, tracePredecessors(late, waitedFor));
  const rank = new Int32Array(operations.length);
  for (const [at, index] of order.entries()) rank[index] = at;
  return { outcome: 'pass', order: order.sort((a, b) => moments[a]! - moments[b]! || rank[a]! - rank[b]!) };
};

const tracePredecessors = (late: number, waitedFor: Int32Array): number[] => {
  const path: number[] = [];
  for (let index = late; index !== NONE; index = waitedFor[index]!) path.unshift(index);
  return path;
};

/**
 * Larger reads contain smaller ones, so the witness needs only one read from the path: the first if the path starts
 * with a read, otherwise the last. If both ends are reads, the witness is those two plus the add of an element that
 * only the larger one has.
 */
const buildWitness = (
  { operations }: Timeline<SetStep, Value>,
  elements: readonly Element[],
  reads: readonly number[],
  path: readonly number[],
): Decision => {
  const isRead = (index: number): boolean => operations[index]!.input.f === 'read';
  const onPath = path.filter(isRead);
  const first = path.indexOf(onPath[0] ?? NONE);
  const last = path.indexOf(onPath.at(-1) ?? NONE);
  let witness = path;
  if (first === 0 && last === path.length - 1) {
    const smaller = path[0]!;
    const larger = path[last]!;
    const isFresh = ({ firstRead }: Element): boolean =>
      firstRead > reads.indexOf(smaller) && firstRead <= reads.indexOf(larger);
    witness = [smaller, elements.find(isFresh)!.add, larger];
  } else if (first >= 0) witness = [...path.slice(0, Math.max(first, 1)), ...path.slice(first === 0 ? last + 1 : last)];
  const others = witness.filter((index) => !isRead(index)).sort((a, b) => a - b);
  const values = others.map((index) => operations[index]!.input.value ?? null);
  return { outcome: 'violation', witness, about: values.filter((value, at) => values.indexOf(value) === at) };
};

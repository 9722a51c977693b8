/**
 * Guesses which steps (register reads and writes, see steps.ts) caused a dead end in the search for a legal order. It
 * looks breadth first for a cycle in the wait-for graph of the steps that are not yet ordered. The result is only a
 * heuristic: decide.ts looks for a real contradiction around these suspects, which may lie far apart in time.
 */

import { type EncodedHistory, hasBegunFor, isRequired, NO_VALUE, type OrderStep } from './steps.ts';

/** How many of the first remaining steps are tried as the start of a cycle. */
const STARTS_MAX = 8;

/** A path in the wait-for graph, linked backwards from its end. */
interface WaitPath {
  readonly end: OrderStep;
  /** The steps that justify the path's last edge. */
  readonly link: readonly OrderStep[];
  readonly before: WaitPath | null;
}

/**
 * Returns a read whose value no remaining step writes in time, or else the steps of a cycle, or else the first
 * remaining step.
 * @param order the steps that were ordered when the search got stuck
 */
export function findSuspects(
  order: readonly OrderStep[],
  steps: readonly OrderStep[],
  { initial }: EncodedHistory,
): OrderStep[] {
  const done = new Set(order);
  const lastWrites = new Map(order.filter(({ writes }) => writes !== NO_VALUE).map((step) => [step.key, step]));
  const remaining = steps.filter((step) => !done.has(step));
  const readers = Map.groupBy(remaining.filter(isRequired), ({ reads }) => reads);
  const writers = Map.groupBy(remaining, ({ writes }) => writes);

  const currentValueOf = (key: number): number => lastWrites.get(key)?.writes ?? initial[key]!;
  const readWithoutWriter = remaining.find(
    (read) =>
      isRequired(read) &&
      read.reads !== NO_VALUE &&
      read.reads !== currentValueOf(read.key) &&
      !writers.get(read.reads)?.some((write) => hasBegunFor(write, read)),
  );
  if (readWithoutWriter !== undefined) return [readWithoutWriter];

  const findCycleThrough = (start: OrderStep): OrderStep[] | null => {
    const visited = new Set<OrderStep>();
    const expandedKeys = new Set<number>();
    const paths: WaitPath[] = [{ end: start, link: [], before: null }];
    for (const path of paths) {
      // A step waits for its predecessors in its session, but only the ends of such a chain are suspects.
      const sessionChain = [path.end];
      for (const step of sessionChain) {
        if (step === start && path.before !== null) return collectSteps(path);
        if (done.has(step) || visited.has(step)) continue;
        visited.add(step);
        sessionChain.push(...step.predecessors);
        const value = currentValueOf(step.key);
        const [writer, another] =
          step.reads === NO_VALUE || step.reads === value ? [] : (writers.get(step.reads) ?? []);
        // A read waits for the only write of its value, and a write for the reads of a value that cannot come back.
        if (writer !== undefined && another === undefined)
          paths.push({ end: writer, link: [step, writer], before: path });
        if (step.writes === NO_VALUE || writers.has(value) || expandedKeys.has(step.key)) continue;
        expandedKeys.add(step.key);
        for (const read of readers.get(value) ?? [])
          if (read !== step)
            paths.push({ end: read, link: [step, read, lastWrites.get(step.key) ?? read], before: path });
      }
    }
    return null;
  };

  for (const start of remaining.slice(0, STARTS_MAX)) {
    const cycle = findCycleThrough(start);
    if (cycle !== null) return cycle;
  }
  return remaining.slice(0, 1);
}

function collectSteps(last: WaitPath): OrderStep[] {
  const steps: OrderStep[] = [];
  for (let path: WaitPath | null = last; path !== null; path = path.before) steps.push(...path.link);
  return steps;
}

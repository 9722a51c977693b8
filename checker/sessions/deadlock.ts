/**
 * Finds the steps that wait for each other at a dead end of the search. They are only suspects, but may lie far apart
 * in time.
 */

import { groupBy } from '../../history/lists.ts';
import { isRequired, NONE, type Registers, type Step } from './steps.ts';

/** A cycle is looked for through this many of the first steps that are left. */
const STARTS_MAX = 8;

interface Path {
  readonly end: Step;
  /** The steps that the last link adds. */
  readonly link: readonly Step[];
  readonly before: Path | null;
}

/** Without a cycle, returns a read that no write is left for, or else the first step that is left. */
export function suspectsAfter(order: readonly Step[], steps: readonly Step[], { initial }: Registers): Step[] {
  const done = new Set(order);
  const lastWrites = new Map(order.filter(({ writes }) => writes !== NONE).map((step) => [step.key, step]));
  const left = steps.filter((step) => !done.has(step));
  const readers = groupBy(left.filter(isRequired), ({ reads }) => reads);
  const writers = groupBy(left, ({ writes }) => writes);

  const valueIn = (key: number): number => lastWrites.get(key)?.writes ?? initial[key]!;
  const unwritten = left.find(
    ({ key, reads }) => readers.has(reads) && reads !== NONE && reads !== valueIn(key) && !writers.has(reads),
  );
  if (unwritten !== undefined) return [unwritten];

  const cycleThrough = (start: Step): Step[] | null => {
    const visited = new Set<Step>();
    const heldKeys = new Set<number>();
    const paths: Path[] = [{ end: start, link: [], before: null }];
    for (const path of paths) {
      // A step waits for all that its client does before it, but only the ends of such a stretch are suspects.
      const stretch = [path.end];
      for (const step of stretch) {
        if (step === start && path.before !== null) return stepsOn(path);
        if (done.has(step) || visited.has(step)) continue;
        visited.add(step);
        stretch.push(...step.after);
        const value = valueIn(step.key);
        const [writer, another] = step.reads === NONE || step.reads === value ? [] : (writers.get(step.reads) ?? []);
        // A read waits for the only write of its value, and a write for the reads of a value that cannot come back.
        if (writer !== undefined && another === undefined)
          paths.push({ end: writer, link: [step, writer], before: path });
        if (step.writes === NONE || writers.has(value) || heldKeys.has(step.key)) continue;
        heldKeys.add(step.key);
        for (const read of readers.get(value) ?? [])
          if (read !== step)
            paths.push({ end: read, link: [step, read, lastWrites.get(step.key) ?? read], before: path });
      }
    }
    return null;
  };

  for (const start of left.slice(0, STARTS_MAX)) {
    const cycle = cycleThrough(start);
    if (cycle !== null) return cycle;
  }
  return left.slice(0, 1);
}

function stepsOn(last: Path): Step[] {
  const steps: Step[] = [];
  for (let path: Path | null = last; path !== null; path = path.before) steps.push(...path.link);
  return steps;
}

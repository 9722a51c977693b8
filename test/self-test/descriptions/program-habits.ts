/** What a Maelstrom node relies on as a program. On Linux, none of it keeps the store from working. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import type { Habit } from '../case.ts';
import { note } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';

type Work = () => void;

const TICKS_PER_BATCH = 20;
const CACHE = new URL('cache', import.meta.url);

const isSimulated = /^TracerPid:\s*[1-9]/m.test(readFileSync('/proc/self/status', 'utf8'));

/** Each sets itself up, and returns the way in which a request gets its turn. A launcher is outside the program. */
const HABITS: Record<Exclude<Habit, 'launched'>, () => (work: Work) => void> = {
  /**
   * One worker for each processor, of which one is blocked for good. The real machine is let off if it has only one.
   */
  pool() {
    const hasFreeWorker = availableParallelism() > 1 || !isSimulated;
    return (work) => hasFreeWorker && work();
  },
  'short-ticks'() {
    const batch: Work[] = [];
    const tick = (left: number): void => void (left === 0 ? doAll(batch) : setTimeout(tick, 1, left - 1));
    return (work) => batch.push(work) === 1 && tick(TICKS_PER_BATCH);
  },
  signals() {
    const batch: Work[] = [];
    process.on('SIGUSR2', () => doAll(batch));
    return (work) => batch.push(work) === 1 && process.kill(process.pid, 'SIGUSR2');
  },
  /** Only the very first run is slow. */
  cache() {
    const isCold = !existsSync(CACHE);
    if (isCold) writeFileSync(CACHE, '');
    return (work) => (isCold ? setTimeout(work, 2) : work());
  },
};

function doAll(batch: Work[]): void {
  for (const work of batch.splice(0)) work();
}

const habits = thisCase.habits.flatMap((name) => (name === 'launched' ? [] : HABITS[name]()));

export function withHabits(work: Work): void {
  if (isSimulated && thisCase.whenSimulated !== null) {
    note('noticed the simulator');
    if (thisCase.whenSimulated === 'exits') process.exit(1);
  } else habits.reduce<Work>((inner, habit) => () => habit(inner), work)();
}

/**
 * Breaks out of a simulation whose virtual time stands still, because a user's code loops or keeps setting timers
 * without delay. It runs the world in slices with a real time limit. A busy or suspended machine can exceed that too,
 * so the caller runs the trial again with `suspectedAt`: it is a loop only if it stands still at the same virtual time.
 */

import { createContext, Script } from 'node:vm';
import type { SimulatedWorld } from './world.ts';

/** `performance.now` is off limits while a user's node runs. */
const realMs = performance.now.bind(performance);
/** Only a script can be given a time limit. */
const sliceScript = new Script('slice()');
const context = createContext({ slice: null });

/** Real time between checks for signals and progress. */
const SLICE_MS = 50;
/** The time limit of a slice. It is shorter in the first run, where a false alarm only costs a second run. */
export const STUCK_MS = { first: 1000, again: 3000 };
/** No handler causes this many events without any delay. */
const ENDLESS_EVENTS = 10_000;

export interface Standstill {
  readonly at: number;
  /** Null if the code is not a node's, such as a workload or an invariant. */
  readonly node: string | null;
}

export class LoopGuard {
  /** Set once time has stood still. The world is then unusable. */
  standstill: Standstill | null = null;
  /** The trace before the suspected moment. What a loop adds to it depends on the machine's speed. */
  traceBefore = '';
  readonly #suspectedAt: number | null;
  readonly #startedAtMs = realMs();

  constructor(suspectedAt: number | null) {
    this.#suspectedAt = suspectedAt;
  }

  /** Runs the world for a short while, or until `isFinished()`. Throws if time stands still. */
  runSlice(
    world: Pick<SimulatedWorld, 'now' | 'events' | 'runUntil' | 'traceHash' | 'lastNode'>,
    isFinished: () => boolean,
  ): void {
    const suspectedAt = this.#suspectedAt;
    // A second run pauses 1 ns before the suspected time, to save the trace hash that the loop has not yet affected.
    const isBeforeSuspectedTime = suspectedAt !== null && world.now < suspectedAt - 1;
    if (suspectedAt !== null && (world.now < suspectedAt || this.traceBefore === ''))
      this.traceBefore = world.traceHash();
    const sliceEndMs = realMs() + SLICE_MS;
    const advancesPerDeadlineCheck = suspectedAt === null ? 32 : 1;
    let now = world.now;
    let eventsAtSameTime = 0;
    let timeAdvances = 0;
    const isDone = (): boolean => {
      if (isFinished()) return true;
      eventsAtSameTime++;
      if (world.now === now) return false;
      now = world.now;
      eventsAtSameTime = 0;
      // A slice ends only when virtual time advances, and never at the suspected time, so a loop there hits the
      // timeout.
      return ++timeAdvances % advancesPerDeadlineCheck === 0 && now !== suspectedAt && realMs() > sliceEndMs;
    };
    // A long simulation has long pauses for garbage collection, and is expensive to run again.
    const timeout = Math.ceil(
      Math.max(STUCK_MS[suspectedAt === null ? 'first' : 'again'], (realMs() - this.#startedAtMs) / 10),
    );
    context.slice = () => world.runUntil(isDone, isBeforeSuspectedTime ? suspectedAt - 1 : world.now + 1e9);
    try {
      sliceScript.runInContext(context, { timeout, displayErrors: false });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT')
        this.standstill = { at: world.now, node: world.lastNode(eventsAtSameTime > ENDLESS_EVENTS) };
      throw error;
    } finally {
      context.slice = null;
    }
  }
}

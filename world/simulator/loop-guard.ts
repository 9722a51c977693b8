/**
 * Breaks out of a simulation whose time stands still, because code loops or timers without delay never end. A busy or
 * suspended machine looks the same, so the simulation must be run again. It is a loop only if it stands still at the
 * same virtual moment.
 */

import { createContext, Script } from 'node:vm';
import type { SimulatedWorld } from './world.ts';

/** `performance.now` is off limits while a user's node runs. */
const realMs = performance.now.bind(performance);
/** Only a script can be given a time limit. */
const calling = new Script('slice()');
const context = createContext({ slice: null });

/** Real time between checks for signals and progress. */
const SLICE_MS = 50;
/** A handler may take this long. A first suspicion is cheap, so it comes sooner. */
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
  readonly #began = realMs();

  constructor(suspectedAt: number | null) {
    this.#suspectedAt = suspectedAt;
  }

  /** Runs the world for a short while, or until `over()`. Throws if time stands still. */
  slice(
    world: Pick<SimulatedWorld, 'now' | 'events' | 'runUntil' | 'traceHash' | 'lastNode'>,
    over: () => boolean,
  ): void {
    const suspectedAt = this.#suspectedAt;
    const isBefore = suspectedAt !== null && world.now < suspectedAt - 1;
    if (suspectedAt !== null && (world.now < suspectedAt || this.traceBefore === ''))
      this.traceBefore = world.traceHash();
    const until = realMs() + SLICE_MS;
    const lookEvery = suspectedAt === null ? 32 : 1;
    let now = world.now;
    let atOnce = 0;
    let moments = 0;
    const isDone = (): boolean => {
      if (over()) return true;
      atOnce++;
      if (world.now === now) return false;
      [now, atOnce] = [world.now, 0];
      return ++moments % lookEvery === 0 && now !== suspectedAt && realMs() > until;
    };
    // A long simulation has long pauses for garbage collection, and is expensive to run again.
    const timeout = Math.ceil(
      Math.max(STUCK_MS[suspectedAt === null ? 'first' : 'again'], (realMs() - this.#began) / 10),
    );
    context.slice = () => world.runUntil(isDone, isBefore ? suspectedAt - 1 : world.now + 1e9);
    try {
      calling.runInContext(context, { timeout, displayErrors: false });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT')
        this.standstill = { at: world.now, node: world.lastNode(atOnce > ENDLESS_EVENTS) };
      throw error;
    } finally {
      context.slice = null;
    }
  }
}

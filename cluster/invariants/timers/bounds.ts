/**
 * Compares a node's waits with the lengths of its timers, on the node's own clock. The files beside this one state
 * the bounds. Both comparisons allow one tick, because a timer may start anywhere within a tick.
 */

import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';

/** The start time of a timer that is not running. Such a wait is neither too short nor too long. */
export const NEVER = Number.NEGATIVE_INFINITY;

/** In each method, `since` is the virtual time at which the wait began. */
export class TimerBounds {
  readonly #context: InvariantContext;
  readonly #simulator: SimulatorState<RaftProtocol>;
  readonly #tickNs: number;

  constructor(context: InvariantContext, simulator: SimulatorState<RaftProtocol>) {
    this.#context = context;
    this.#simulator = simulator;
    this.#tickNs = simulator.options.settings.tickNs;
  }

  /** Whether the node has certainly counted fewer ticks. A pause does not matter, but a setting of its clock does. */
  hasWaitedLess(observed: ObservedReplica, since: number, ticks: number): boolean {
    return observed.node.clock.setAt < since && this.#waitedNs(observed, since) < (ticks - 1) * this.#tickNs;
  }

  /** Whether the node has certainly counted more ticks, and no fault has kept it from acting on them. */
  hasWaitedMore(observed: ObservedReplica, since: number, ticks: number): boolean {
    const disturbedAt = this.#simulator.conditions.nodeDisturbedAt[observed.node.index] as number;
    return disturbedAt < since && this.#waitedNs(observed, since) > (ticks + 1) * this.#tickNs;
  }

  /** `step` is what the node has just done, such as "aborted a transfer". */
  requireAtLeast(observed: ObservedReplica, since: number, ticks: number, step: string): void {
    if (this.hasWaitedLess(observed, since, ticks))
      this.#report('early timer', observed, since, ticks, `${step} after only`);
  }

  /** `lapse` is what the node has failed to do, such as "sent no heartbeat". */
  requireAtMost(observed: ObservedReplica, since: number, ticks: number, lapse: string): void {
    if (this.hasWaitedMore(observed, since, ticks)) this.#report('late timer', observed, since, ticks, `${lapse} for`);
  }

  #waitedNs({ node: { clock } }: ObservedReplica, since: number): number {
    return clock.read(this.#simulator.now) - clock.read(since);
  }

  #report(invariant: string, observed: ObservedReplica, since: number, ticks: number, what: string): void {
    const { id, view } = observed;
    const waitedNs = this.#waitedNs(observed, since);
    const boundNs = ticks * this.#tickNs;
    const summary = `${id} ${what} ${Math.round(waitedNs / 1e6)} ms on its clock; the bound is ${boundNs / 1e6} ms`;
    this.#context.reportViolation(invariant, summary, [id], { term: view.term, waitedNs, boundNs });
  }
}

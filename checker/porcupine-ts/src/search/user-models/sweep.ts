/**
 * Walks the events once, and keeps every configuration that is possible so far (the "frontier"). A call adds those that
 * the new operation leads to. A return removes those that still owe the operation. It makes no guess and never
 * backtracks, which suits a violation: every configuration before it must be visited anyway.
 *
 * An operation that leaves a state as it is costs no new configuration: it is no longer owed, but may still be used
 * later, in case it is a write. An operation that never returns is never owed. Of two configurations with the same
 * state, one is dominated and dropped if it has used and owes all that the other does.
 */

import type { Model } from '../../model.ts';
import type { Timeline } from '../../timeline.ts';
import { Effects } from '../effects.ts';
import { ILLEGAL, StepTable } from '../step-table.ts';
import { type Attempt, type AttemptStatus, listTrail, type Trail } from './attempt.ts';

/** Sets of slots are small integers. */
const SLOTS_MAX = 30;
const FRONTIER_MAX = 200_000;
const CONFIGURATION_BYTES = 150;
/** Work is counted in comparisons. A step then takes about as long as one of the general search with timeouts. */
const WORK_PER_TRANSITION = 8;
const WORK_PER_STEP = 512;
/** The sweep runs alone while it takes no more steps than these. */
const FREE_STEPS_PER_EVENT = 50;
const FREE_STEPS_MAX = 20_000;

interface Configuration {
  readonly state: number;
  /** Bits by slot: the operations that changed the state, those that may return, and those tried from here. */
  used: number;
  settled: number;
  tried: number;
  trail: Trail | null;
  isDominated: boolean;
  /** The next configuration with the same state. */
  sibling: Configuration | null;
}

export class Sweep<S, I, O> implements Attempt {
  readonly method = 'sweep of configurations';
  /** The next event. */
  furthestEvent = 0;
  private readonly timeline: Timeline<I, O>;
  private readonly table: StepTable<S, I, O>;
  private readonly occupants = new Int32Array(SLOTS_MAX);
  private readonly effects: Effects<I, O>;
  /** By slot of an unreturned operation: the bits of the earlier ones with the same effect, which are used first. */
  private readonly twins = new Int32Array(SLOTS_MAX);
  /** Bits by slot: the open operations, and those that return. */
  private open = 0;
  private readonly returning: number;
  private frontier: Configuration[] = [];
  /** The configurations before this position have tried every open operation. */
  private expanded = 0;
  private readonly firstByState: (Configuration | null)[] = [];
  /** By slot, within `expand`: the state that the operation leads to. */
  private readonly nextStates = new Int32Array(SLOTS_MAX);
  private work = 0;

  constructor(model: Model<S, I, O>, timeline: Timeline<I, O>) {
    this.timeline = timeline;
    this.table = new StepTable(model, timeline);
    this.effects = new Effects(model, timeline);
    this.returning = (1 << Math.min(SLOTS_MAX, timeline.returningSlots)) - 1;
    this.add(this.table.numberOf(model.init()), 0, 0, null);
  }

  get steps(): number {
    return this.furthestEvent + Math.floor(this.work / WORK_PER_STEP);
  }

  /** An upper bound on how often it has called the model. */
  get calls(): number {
    return this.work / WORK_PER_TRANSITION;
  }

  get excessSteps(): number {
    return this.work / WORK_PER_STEP - Math.min(FREE_STEPS_MAX, FREE_STEPS_PER_EVENT * this.furthestEvent);
  }

  get memoryBytes(): number {
    return this.table.memoryBytes + CONFIGURATION_BYTES * this.frontier.length;
  }

  advance(budget: number, interrupted: () => boolean): AttemptStatus {
    const { events, slots } = this.timeline;
    this.table.begin(interrupted);
    for (const end = this.steps + budget; this.steps < end && !this.table.mustStop;) {
      if (this.furthestEvent === events.length) return 'pass';
      const event = events[this.furthestEvent]!;
      const slot = slots[event < 0 ? ~event : event]!;
      if (slot >= SLOTS_MAX || this.frontier.length > FRONTIER_MAX) return 'given up';
      if (event >= 0) this.onCall(event, slot);
      else if (this.expanded < this.frontier.length) this.expand(this.frontier[this.expanded++]!);
      else this.onReturn(1 << slot);
      if (this.frontier.length === 0) return 'violation';
    }
    return 'more';
  }

  /** An operation that first changed nothing and was used later keeps only its later place. */
  linearization(): readonly number[] {
    const latestFirst = new Set(listTrail(this.frontier[0]!.trail).reverse());
    return [...latestFirst].reverse();
  }

  private onCall(index: number, slot: number): void {
    const { occupants, effects } = this;
    occupants[slot] = index;
    for (let other = this.timeline.returningSlots; other < slot; other++)
      if (effects.idOf(occupants[other]!) === effects.idOf(index)) this.twins[slot]! |= 1 << other;
    this.open |= 1 << slot;
    this.expanded = 0;
    this.furthestEvent++;
  }

  private onReturn(bit: number): void {
    const { frontier, firstByState } = this;
    let usedBySome = 0;
    let idleInSome = 0;
    for (let at = 0; at < frontier.length; at++) {
      const { state, used, settled } = frontier[at]!;
      firstByState[state] = null;
      usedBySome |= used;
      idleInSome |= settled & ~used;
    }
    // Forgetting the operation makes configurations alike only if they differed in it.
    const mayMerge = (usedBySome & idleInSome & bit) !== 0;
    this.frontier = [];
    for (let at = 0; at < frontier.length; at++) {
      const configuration = frontier[at]!;
      if (configuration.isDominated || (configuration.settled & bit) === 0) continue;
      configuration.used &= ~bit;
      configuration.settled &= ~bit;
      configuration.tried &= ~bit;
      if (!mayMerge || this.makeRoomFor(configuration.state, configuration.used, configuration.settled))
        this.link(configuration);
    }
    this.work += frontier.length;
    this.open &= ~bit;
    this.expanded = this.frontier.length;
    if (this.frontier.length > 0) this.furthestEvent++;
  }

  /** Tries the open operations. Those that change nothing come first, so that the successors need not owe them. */
  private expand(from: Configuration): void {
    if (from.isDominated) return;
    const { occupants, nextStates, returning, table } = this;
    let changing = 0;
    for (let rest = this.open & ~from.used & ~from.tried; rest !== 0;) {
      const bit = rest & -rest;
      rest ^= bit;
      const slot = 31 - Math.clz32(bit);
      if ((this.twins[slot]! & ~from.used) !== 0) continue;
      const next = table.step(from.state, occupants[slot]!);
      this.work += WORK_PER_TRANSITION;
      if (table.mustStop) {
        this.expanded--;
        return;
      }
      nextStates[slot] = next;
      if (next !== from.state) changing |= next === ILLEGAL ? 0 : bit;
      else if ((bit & returning & ~from.settled) !== 0) {
        from.settled |= bit;
        from.trail = { index: occupants[slot]!, earlier: from.trail };
        // The successors that were made before still owe this operation, so they are made again.
        rest |= from.tried & ~from.used;
        from.tried = 0;
      }
    }
    from.tried = this.open;
    for (; changing !== 0; changing &= changing - 1) {
      const bit = changing & -changing;
      const slot = 31 - Math.clz32(bit);
      const settled = from.settled | (bit & returning);
      if (this.makeRoomFor(nextStates[slot]!, from.used | bit, settled))
        this.add(nextStates[slot]!, from.used | bit, settled, { index: occupants[slot]!, earlier: from.trail });
    }
  }

  /** False if a configuration like this is dominated. Otherwise marks those that it dominates. */
  private makeRoomFor(state: number, used: number, settled: number): boolean {
    const { firstByState } = this;
    while (firstByState.length <= state) firstByState.push(null);
    for (let other = firstByState[state] ?? null; other !== null; other = other.sibling) {
      this.work++;
      if (other.isDominated) continue;
      if (((other.used & ~used) | (settled & ~other.settled)) === 0) return false;
      if (((used & ~other.used) | (other.settled & ~settled)) === 0) other.isDominated = true;
    }
    return true;
  }

  private add(state: number, used: number, settled: number, trail: Trail | null): void {
    this.link({ state, used, settled, tried: 0, trail, isDominated: false, sibling: null });
  }

  private link(configuration: Configuration): void {
    configuration.sibling = this.firstByState[configuration.state] ?? null;
    this.firstByState[configuration.state] = configuration;
    this.frontier.push(configuration);
  }
}

/**
 * Plays a schedule with rounds. A round depends on the order of its steps: a node must return before it can crash while
 * it catches up, and must have crashed before the quorum changes. But only the trial shows how long each step takes.
 *
 * So the times of such a schedule give only the order of the begins and heals, and the pauses between them. Its clock
 * stands still until a fault has struck, and during each wait for service. Faults with the same time begin together.
 */

import { MS } from '../../history/time-units.ts';
import type { Clock, Moment, NodeId } from '../../world/world.ts';
import type { LastWriteTimes } from './failover.ts';
import type { MomentWatch } from './moments.ts';
import type { ScheduledFault } from './schedule.ts';
import { ServiceWait } from './service-wait.ts';

export interface RoundControls {
  readonly lastWriteTimes: LastWriteTimes;
  /** Only in a trial with images. */
  readonly moments?: MomentWatch | undefined;
  /** Must lead to a call of `onBegun`, or of `onFinished` if the fault finds no target. */
  begin(planned: ScheduledFault, index: number): void;
  heal(index: number): void;
  rush(index: number, rushNs: number): void;
  countWrites(): number;
  writeUntil?(count: number): void;
  isInOutage(): boolean;
  /** The nodes that are stopped or cut off. */
  listAwayNodes(): readonly NodeId[];
}

interface ScheduleEvent {
  readonly at: number;
  readonly index: number;
  readonly planned: ScheduledFault;
  readonly isHeal: boolean;
}

/** The events at one time. */
type Step = readonly [at: number, events: readonly ScheduleEvent[]];

type FaultState = 'beginning' | 'active' | 'healing';

/** Starts to wait, and returns a function that cancels the wait. */
type Wait = (done: () => void) => () => void;

const POLL_INTERVAL_NS = 20 * MS;
/** A wait for many writes looks this often, and gives up if none has succeeded in between. */
const WRITING_NS = 1000 * MS;
/** Such a wait may last minutes, but not if the other nodes cannot serve at all, as when the only writer is away. */
const FIRST_WRITE_MAX_NS = 30_000 * MS;

export class RoundPlayer {
  /** Set while a step begins whose early point has been reached. */
  reachedChange: Moment['change'];
  readonly #clock: Clock;
  readonly #schedule: readonly ScheduledFault[];
  readonly #controls: RoundControls;
  readonly #serviceWait: ServiceWait;
  readonly #startedAt: number;
  /** The faults that are under way, by their index. */
  readonly #states = new Map<number, FaultState>();
  /** The time of the schedule's next or current event. */
  #position = 0;
  #postponedNs = 0;
  #onStateChanged = (): void => {};

  constructor(clock: Clock, schedule: readonly ScheduledFault[], controls: RoundControls) {
    this.#clock = clock;
    this.#schedule = schedule;
    this.#controls = controls;
    this.#serviceWait = new ServiceWait(clock, controls.lastWriteTimes);
    this.#startedAt = clock.now();
  }

  /** Returns a function that stops the schedule. */
  play(): () => void {
    const { moments } = this.#controls;
    const steps = [...Map.groupBy(listEvents(this.#schedule), (event) => event.at)];
    let waits = this.#playSteps(steps);
    let cancel: (() => void) | undefined;
    const resume = (): void => {
      const next = waits.next();
      cancel = next.done ? undefined : next.value(resume);
    };
    moments?.watch((moment) => {
      cancel?.();
      this.#controls.writeUntil?.(0);
      waits = this.#playSteps(
        steps.filter(([at]) => at >= moment.before),
        moment.change,
      );
      resume();
    });
    resume();
    return () => {
      moments?.stop();
      cancel?.();
    };
  }

  /** How long the schedule's clock has stood still. */
  postponedNs(): number {
    return Math.max(this.#postponedNs, this.#clock.now() - this.#startedAt - this.#position);
  }

  onBegun(index: number): void {
    this.#states.set(index, 'active');
    this.#onStateChanged();
  }

  onFinished(index: number): void {
    this.#states.delete(index);
    this.#onStateChanged();
  }

  /** With `reached`, the first step has come to its early point, and begins at once. */
  *#playSteps(steps: readonly Step[], reached?: Moment['change']): Generator<Wait> {
    const { moments } = this.#controls;
    if (reached === undefined) moments?.expect(steps[0]?.[0], listBeginning(steps[0]));
    for (const [position, step] of steps.entries()) {
      const [at, events] = step;
      const change = position === 0 ? reached : undefined;
      const pauseNs = at - this.#position;
      this.#moveTo(at);
      if (change === undefined) yield this.#sleep(pauseNs);
      if (moments?.crashesClients(listBeginning(step), change !== undefined))
        yield (done) => moments.crashEverything({ before: at, ...(change && { change }) }, listBeginning(step), done);
      moments?.expect(steps[position + 1]?.[0], listBeginning(steps[position + 1]));
      this.reachedChange = change;
      for (const event of events) {
        if (event.isHeal) this.#heal(event);
        else yield* this.#begin(event);
      }
      this.reachedChange = undefined;
      while (this.#hasFault('beginning')) yield this.#awaitStateChange();
      for (const event of events) yield* this.#awaitService(event);
    }
    this.#moveTo(Infinity);
  }

  #moveTo(position: number): void {
    this.#postponedNs = this.postponedNs();
    this.#position = position;
  }

  *#begin({ planned, index }: ScheduleEvent): Generator<Wait> {
    const { awaitServiceNs, rushNs } = planned;
    if (awaitServiceNs !== undefined) {
      const dueAt = this.#clock.now();
      yield (done) => this.#serviceWait.wait(dueAt, awaitServiceNs, () => !this.#hasFault('healing'), done);
      yield* this.#awaitEndOfOutage();
    }
    if (rushNs !== undefined) {
      this.#controls.rush(index, rushNs);
      yield this.#sleep(rushNs);
    }
    this.#states.set(index, 'beginning');
    this.#controls.begin(planned, index);
  }

  /** The next step may cure a store that is stuck, and so hide that. It never comes unless the outage ends. */
  *#awaitEndOfOutage(): Generator<Wait> {
    while (this.#controls.isInOutage()) yield this.#sleep(POLL_INTERVAL_NS);
  }

  #heal({ index }: ScheduleEvent): void {
    if (!this.#states.has(index)) return;
    this.#states.set(index, 'healing');
    this.#controls.heal(index);
  }

  /** Once the system serves, clients hurry for a moment, or until they have written as much as the step asks for. */
  *#awaitService({ planned: { round }, index, isHeal }: ScheduleEvent): Generator<Wait> {
    const limitNs = isHeal ? round?.waitAfterHealNs : round?.waitAfterBeginNs;
    if (limitNs === undefined) return;
    const clock = this.#clock;
    const { countWrites, rush } = this.#controls;
    const deadline = clock.now() + limitNs;
    const isFirstWait = !isHeal || round?.waitAfterBeginNs === undefined;
    const writesWanted = countWrites() + ((isFirstWait && round?.writes) || 0);
    while (this.#hasFault('healing') && clock.now() < deadline) yield this.#sleep(POLL_INTERVAL_NS);
    const since = clock.now();
    const firstWriteBy = round?.writes && isFirstWait ? Math.min(deadline, since + FIRST_WRITE_MAX_NS) : deadline;
    while (!this.#hasServedSince(since) && clock.now() < firstWriteBy) yield this.#sleep(POLL_INTERVAL_NS);
    if (!this.#hasServedSince(since)) yield* this.#awaitEndOfOutage();
    yield* this.#awaitWrites(index, writesWanted, deadline);
    rush(index, 0);
    // A majority must serve reads, too. Without faults, the next step may be meant to hit a node that still catches up.
    if (this.#hasFault('active')) yield* this.#awaitEndOfOutage();
  }

  *#awaitWrites(index: number, writesWanted: number, deadline: number): Generator<Wait> {
    const { countWrites, rush, writeUntil, moments } = this.#controls;
    const hasServedWithin = (ns: number): boolean => this.#hasServedSince(this.#clock.now() - ns);
    // All branches depend on a store's age, so an election or a long compaction must not end the ageing.
    const patienceNs = moments ? FIRST_WRITE_MAX_NS : WRITING_NS;
    writeUntil?.(writesWanted);
    while (countWrites() < writesWanted && hasServedWithin(patienceNs) && this.#clock.now() < deadline) {
      if (!moments) rush(index, WRITING_NS);
      yield this.#sleep(WRITING_NS);
    }
    writeUntil?.(0);
  }

  #hasServedSince(since: number): boolean {
    const away = this.#controls.listAwayNodes();
    return [...this.#controls.lastWriteTimes].some(([node, at]) => at >= since && !away.includes(node));
  }

  #hasFault(state: FaultState): boolean {
    return [...this.#states.values()].includes(state);
  }

  #sleep(ns: number): Wait {
    return (done) => this.#clock.after(ns, done);
  }

  #awaitStateChange(): Wait {
    return (done) => {
      const cancel = (): void => {
        this.#onStateChanged = () => {};
      };
      this.#onStateChanged = () => {
        cancel();
        done();
      };
      return cancel;
    };
  }
}

const listBeginning = (step: Step | undefined): ScheduledFault[] =>
  step?.[1].flatMap(({ planned, isHeal }) => (isHeal ? [] : planned)) ?? [];

function listEvents(schedule: readonly ScheduledFault[]): ScheduleEvent[] {
  return schedule
    .flatMap((planned, index) => [
      { at: planned.at, index, planned, isHeal: false },
      { at: planned.at + Math.max(1, planned.durationNs), index, planned, isHeal: true },
    ])
    .sort((a, b) => a.at - b.at);
}

/**
 * A fault that works may still show nothing: a partition cuts off a node that another fault has killed, or a hook hits
 * a node without clients. So after the schedule, such a kind of fault gets one more try, alone.
 */

import { namesOfFault } from '../../history/fault-names.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { Fault, NemesisContext } from '../fault.ts';
import { type Nemesis, startNemesis } from '../nemesis.ts';
import { currentLeader } from '../targets/targets.ts';
import type { ScheduledFault } from './schedule.ts';

/** Long enough for a hook that acts late, and then for a leader to step down. */
const HOOK_LASTS_NS = 5000 * MS;
/** Long enough for nodes that have just restarted to connect again. */
const LASTS_NS = 1500 * MS;
const LOOK_EVERY_NS = 100 * MS;
/** A cluster that does not serve by then is left to the recovery phase. */
const SERVICE_WAIT_NS = 15_000 * MS;

/** These take nodes or their traffic away, and may leave another fault nothing to act on. */
const MASKING = ['kill', 'pause', 'power', 'partition', 'chase'];

const ONE_KILL = {
  moment: 'elected',
  patienceNs: 500 * MS,
  order: 'none',
  lagNs: 0,
  strike: 'kill',
  company: 0,
  turn: 0,
};
/** The faults that use hooks, each with the parameters whose effect is easiest to see. */
const PLAINEST = new Map<string, object>([
  ['kill', { target: 'one' }],
  ['pause', { target: 'one' }],
  ['partition', { shape: 'one', mode: 'drop' }],
  ['chase', { lookNs: 10 * MS, hops: [ONE_KILL] }],
]);

interface Phase {
  /** The one that is healed if the trial ends now. */
  nemesis: Nemesis | null;
  isOver(): boolean;
  record(fault: FaultRecord): void;
}

export class Retries {
  readonly #context: NemesisContext;
  readonly #schedule: readonly ScheduledFault[];
  readonly #faults: ReadonlyMap<string, Fault>;
  readonly #phase: Phase;
  readonly #records = new Map<number, FaultRecord>();
  /** The kinds of faults that have taken effect or been retried. */
  readonly #settled = new Set<string>();
  #nextIndex: number;

  constructor(
    context: NemesisContext,
    schedule: readonly ScheduledFault[],
    faults: ReadonlyMap<string, Fault>,
    phase: Phase,
  ) {
    this.#context = context;
    this.#schedule = schedule;
    this.#faults = faults;
    this.#phase = phase;
    this.#nextIndex = schedule.length;
  }

  note(record: FaultRecord): void {
    this.#records.set(record.index, record);
    if (record.bit) for (const name of namesOfFault(record)) this.#settled.add(name);
  }

  /** Call this when the schedule is over, and keep the clients running until `done`. */
  run(done: () => void): void {
    if (this.#due() === undefined || this.#phase.isOver()) done();
    else this.#phase.nemesis?.healAll(() => this.#retryNext(0, done));
  }

  #due(): ScheduledFault | undefined {
    return this.#schedule.find(
      ({ kind }, index) => !this.#settled.has(kind) && (this.#usesHook(kind) || this.#wasMasked(index)),
    );
  }

  #usesHook(kind: string): boolean {
    return this.#context.world.witness !== undefined && PLAINEST.has(kind);
  }

  #wasMasked(index: number): boolean {
    const { startedAt = 0, endedAt = null } = this.#records.get(index) ?? {};
    if (endedAt === null) return false;
    return [...this.#records.values()]
      .filter((other) => other.index !== index && MASKING.includes(other.kind))
      .some((other) => other.startedAt < endedAt && startedAt < (other.endedAt ?? Infinity));
  }

  /** A hook is tried on a node that serves, where its effect shows. */
  #retryNext(waitedNs: number, done: () => void): void {
    const { nodes, clock, witness } = this.#context.world;
    const { kind, asked = null } = this.#due() ?? {};
    const serving = witness?.serving() ?? [];
    const node = serving.find((one) => one === currentLeader(this.#context)) ?? serving[0];
    if (kind === undefined || this.#phase.isOver() || waitedNs > SERVICE_WAIT_NS) done();
    else if (!this.#usesHook(kind)) this.#retry({ kind, at: 0, durationNs: LASTS_NS, asked }, done);
    else if (node === undefined) clock.after(LOOK_EVERY_NS, () => this.#retryNext(waitedNs + LOOK_EVERY_NS, done));
    else {
      const order = [node, ...nodes.filter((other) => other !== node)];
      this.#retry({ kind, at: 0, durationNs: HOOK_LASTS_NS, asked: { ...PLAINEST.get(kind), order } }, done);
    }
  }

  #retry(planned: ScheduledFault, done: () => void): void {
    const index = this.#nextIndex++;
    const fault = (record: FaultRecord): void => {
      this.#phase.record({ ...record, index });
      if (record.endedAt !== null) this.#context.world.clock.after(0, () => this.run(done));
    };
    this.#settled.add(planned.kind);
    this.#phase.nemesis = startNemesis(this.#context, [planned], { fault }, new Map(), this.#faults);
  }
}

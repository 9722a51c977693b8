/**
 * Retries each kind of fault whose effect may have been hidden, once and alone, after the schedule has ended. A trial
 * passes only if every kind took effect, but a working fault may show nothing: a partition cuts off a node that another
 * fault has killed, or a user's hook on an external cluster hits a node without clients.
 */

import { namesOfFault } from '../../history/fault-names.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { Fault, NemesisContext } from '../fault.ts';
import { blocksLinks, stopsNodes, strikesRepeatedly } from '../lookup.ts';
import { type Nemesis, startNemesis } from '../nemesis.ts';
import { currentLeader } from '../targets/targets.ts';
import type { ScheduledFault } from './schedule.ts';

/** Long enough for a hook that acts late, and then for a leader to step down. */
const HOOK_DURATION_NS = 5000 * MS;
/** Long enough for nodes that have just restarted to connect again. */
const DURATION_NS = 1500 * MS;
const POLL_INTERVAL_NS = 100 * MS;
/** A cluster that does not serve by then is left to the recovery phase. */
const SERVICE_WAIT_NS = 15_000 * MS;

/** These take nodes or their traffic away, and may leave another fault nothing to act on. */
const mayMask = (fault: FaultRecord): boolean => stopsNodes(fault) || blocksLinks(fault) || strikesRepeatedly(fault);

interface FaultPhase {
  /** The current nemesis, whose faults are healed if the trial ends now. */
  nemesis: Nemesis | null;
  isOver(): boolean;
  record(fault: FaultRecord): void;
}

export class FaultRetries {
  readonly #context: NemesisContext;
  readonly #schedule: readonly ScheduledFault[];
  readonly #faults: ReadonlyMap<string, Fault>;
  readonly #phase: FaultPhase;
  readonly #records = new Map<number, FaultRecord>();
  /** The kinds of faults that have taken effect or been retried. */
  readonly #settled = new Set<string>();
  #nextIndex: number;

  constructor(
    context: NemesisContext,
    schedule: readonly ScheduledFault[],
    faults: ReadonlyMap<string, Fault>,
    phase: FaultPhase,
  ) {
    this.#context = context;
    this.#schedule = schedule;
    this.#faults = faults;
    this.#phase = phase;
    this.#nextIndex = schedule.length;
  }

  note(record: FaultRecord): void {
    this.#records.set(record.index, record);
    if (record.tookEffect && !record.evidence.isUnfulfilled)
      for (const name of namesOfFault(record)) this.#settled.add(name);
  }

  /** Call this when the schedule is over, and keep the clients running until `done`. */
  run(done: () => void): void {
    if (this.#findFaultToRetry() === undefined || this.#phase.isOver()) done();
    else this.#phase.nemesis?.healAll(() => this.#retryNext(0, done));
  }

  #findFaultToRetry(): ScheduledFault | undefined {
    return this.#schedule.find(
      ({ kind }, index) => !this.#settled.has(kind) && (this.#usesHook(kind) || this.#wasMasked(index)),
    );
  }

  /** Only the world of an external cluster has a `witness`, which observes what the user's hooks do. */
  #usesHook(kind: string): boolean {
    return this.#context.world.witness !== undefined && this.#faults.get(kind)?.hookRetryParams !== undefined;
  }

  #wasMasked(index: number): boolean {
    const { startedAt = 0, endedAt = null } = this.#records.get(index) ?? {};
    if (endedAt === null) return false;
    return [...this.#records.values()]
      .filter((other) => other.index !== index && mayMask(other))
      .some((other) => other.startedAt < endedAt && startedAt < (other.endedAt ?? Infinity));
  }

  /** A hook is tried on a node that serves, where its effect shows. */
  #retryNext(waitedNs: number, done: () => void): void {
    const { nodes, clock, witness } = this.#context.world;
    const { kind, asked: params = null } = this.#findFaultToRetry() ?? {};
    const serving = witness?.serving() ?? [];
    const node = serving.find((candidate) => candidate === currentLeader(this.#context)) ?? serving[0];
    if (kind === undefined || this.#phase.isOver() || waitedNs > SERVICE_WAIT_NS) done();
    else if (!this.#usesHook(kind)) this.#retry({ kind, at: 0, durationNs: DURATION_NS, asked: params }, done);
    else if (node === undefined)
      clock.after(POLL_INTERVAL_NS, () => this.#retryNext(waitedNs + POLL_INTERVAL_NS, done));
    else {
      const order = [node, ...nodes.filter((other) => other !== node)];
      this.#retry(
        { kind, at: 0, durationNs: HOOK_DURATION_NS, asked: { ...this.#faults.get(kind)?.hookRetryParams, order } },
        done,
      );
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

/**
 * A hook that works may still show nothing: its faults overlapped with others, were short, or hit nodes without
 * clients. So after the schedule, each hook without evidence gets one more fault, alone and on a node that serves.
 */

import { MS } from '../history/time-units.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import type { NodeId } from '../world/world.ts';
import type { NemesisContext } from './fault.ts';
import { type Nemesis, startNemesis } from './nemesis.ts';
import type { ScheduledFault } from './schedule.ts';
import { currentLeader } from './targets.ts';

/** Long enough for a hook that acts late, and then for a leader to step down. */
const LASTS_NS = 5000 * MS;
const LOOK_EVERY_NS = 100 * MS;
/** A cluster that does not serve by then is left to the recovery phase. */
const SERVICE_WAIT_NS = 15_000 * MS;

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

export class HookRetries {
  readonly #context: NemesisContext;
  readonly #phase: Phase;
  readonly #unproved: Set<string>;
  #nextIndex: number;

  constructor(context: NemesisContext, schedule: readonly ScheduledFault[], phase: Phase) {
    const kinds = context.world.witness === undefined ? [] : schedule.map(({ kind }) => kind);
    this.#context = context;
    this.#phase = phase;
    this.#unproved = new Set(kinds.filter((kind) => PLAINEST.has(kind)));
    this.#nextIndex = schedule.length;
  }

  note({ kind, bit }: FaultRecord): void {
    if (bit) this.#unproved.delete(kind);
  }

  /** Call this when the schedule is over, and keep the clients running until `done`. */
  run(done: () => void): void {
    if (this.#unproved.size === 0 || this.#phase.isOver()) done();
    else this.#phase.nemesis?.healAll(() => this.#awaitService(0, done));
  }

  #awaitService(waitedNs: number, done: () => void): void {
    const { clock, witness } = this.#context.world;
    const [kind] = this.#unproved;
    const serving = witness?.serving() ?? [];
    const node = serving.find((one) => one === currentLeader(this.#context)) ?? serving[0];
    if (kind === undefined || this.#phase.isOver() || waitedNs > SERVICE_WAIT_NS) done();
    else if (node === undefined) clock.after(LOOK_EVERY_NS, () => this.#awaitService(waitedNs + LOOK_EVERY_NS, done));
    else this.#retry(kind, node, done);
  }

  #retry(kind: string, node: NodeId, done: () => void): void {
    const { nodes, clock } = this.#context.world;
    const order = [node, ...nodes.filter((other) => other !== node)];
    const asked = { ...PLAINEST.get(kind), order };
    const index = this.#nextIndex++;
    const fault = (record: FaultRecord): void => {
      this.#phase.record({ ...record, index });
      if (record.endedAt !== null) clock.after(0, () => this.run(done));
    };
    this.#unproved.delete(kind);
    this.#phase.nemesis = startNemesis(this.#context, [{ kind, at: 0, durationNs: LASTS_NS, asked }], { fault });
  }
}

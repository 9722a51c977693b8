/**
 * Aims the faults of a rerun. A schedule says "the leader" or "one running node", and on real processes timing decides
 * who that is. So each fault of a rerun also holds whom it hit in the recorded trial.
 *
 * Elections do not repeat. If another node leads than in the record, the two swap names for the rest of the rerun.
 * Faults then keep their roles, and two faults that hit the same follower still do.
 */

import type { Json } from '../history/operation.ts';
import { SECOND } from '../history/time-units.ts';
import type { NodeId } from '../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from './fault.ts';
import type { Recorded, ScheduledFault } from './scheduling/schedule.ts';
import { currentLeader, inGroup, type Sight } from './targets/targets.ts';

/** The fault as it was drawn, which chooses its nodes afresh. */
export const asPlanned = ({ recorded: _, ...planned }: ScheduledFault): ScheduledFault => planned;

/** The reported leader of each group of nodes that has one. */
export function currentLeaders(sight: Sight): NodeId[] {
  const onePerGroup = new Map(sight.world.nodes.map((node) => [sight.operator.groupOf?.(node), node]));
  return [...onePerGroup.values()].flatMap((node) => currentLeader(inGroup(sight, [node])) ?? []);
}

/** The leaders that a fault singled out. A fault on all nodes singles out none. */
export function leadersHit({ nodes, leaders = [] }: Recorded, clusterSize: number): NodeId[] {
  return nodes.length >= clusterSize ? [] : leaders.filter((leader) => nodes.includes(leader));
}

/** A fault waits this long for its nodes to restart or its leader to be elected, or half its length if that is more. */
const WAIT_MIN_NS = SECOND;

export class RerunAim {
  readonly #context: NemesisContext;
  /** For each node of the record, the node that stands for it. */
  readonly #names: Map<NodeId, NodeId>;

  constructor(context: NemesisContext) {
    this.#context = context;
    this.#names = new Map(context.world.nodes.map((node) => [node, node]));
  }

  /**
   * Begins a fault on its recorded nodes. If it has none, or has waited for them in vain, it begins as planned. `done`
   * gets null if the fault should be tried again, and the parameters that were used.
   */
  begin(
    begin: Fault['begin'],
    { recorded, asked: drawn, durationNs }: ScheduledFault,
    waitedNs: number,
    done: (active: ActiveFault | null, asked: Json) => void,
  ): void {
    const context = this.#context;
    const unelected = this.#follow(recorded?.leaders ?? []);
    const asked = recorded === undefined ? (drawn as Json) : this.#renamed(drawn as Json);
    const beginAsPlanned = (): void => begin(context, asked, (active) => done(active, asked));
    const pinned = recorded?.nodes.flatMap((node) => this.#names.get(node) ?? []) ?? [];
    const mayWait = waitedNs < Math.max(WAIT_MIN_NS, durationNs / 2);
    if (recorded === undefined || pinned.length === 0) beginAsPlanned();
    else if (mayWait && leadersHit(recorded, context.founders.length).some((node) => unelected.includes(node)))
      done(null, asked);
    else begin({ ...context, pinned }, asked, (active) => (active || mayWait ? done(active, asked) : beginAsPlanned()));
  }

  /** Lets the current leaders stand for the recorded ones. Returns those whose group has no leader now. */
  #follow(leaders: readonly NodeId[]): NodeId[] {
    const unelected: NodeId[] = [];
    for (const recorded of leaders) {
      const before = this.#names.get(recorded);
      if (before === undefined) continue;
      const leader = currentLeader(inGroup(this.#context, [before]));
      const [other] = [...this.#names].find(([, node]) => node === leader) ?? [];
      if (leader === null || other === undefined) unelected.push(recorded);
      else this.#names.set(other, before).set(recorded, leader);
    }
    return unelected;
  }

  #renamed(asked: Json): Json {
    return JSON.parse(JSON.stringify(asked), (_, value) => this.#names.get(value) ?? value);
  }
}

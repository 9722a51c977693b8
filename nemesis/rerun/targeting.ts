/**
 * Chooses the targets of faults when a recorded trial is run again to reproduce its failure. A schedule says "the
 * leader" or "one running node", and on real processes timing decides which node that is. So each fault of a rerun also
 * lists the nodes that it hit in the recorded trial.
 *
 * Elections are not reproducible. If another node leads than in the record, the two swap names for the rest of the
 * rerun. A fault on the leader then still hits the leader, and two faults that hit the same follower still do.
 */

import type { Json } from '../../history/operation.ts';
import { SECOND } from '../../history/time-units.ts';
import type { NodeId } from '../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../fault.ts';
import type { RecordedTargets, ScheduledFault } from '../scheduling/schedule.ts';
import { type ClusterView, currentLeader, narrowToGroup, renameNodes } from '../targets/targets.ts';

/** The fault as it was drawn, which chooses its nodes afresh. */
export const dropRecordedTargets = ({ recorded: _, ...planned }: ScheduledFault): ScheduledFault => planned;

/** The reported leader of each group of nodes that has one. */
export function currentLeaders(cluster: ClusterView): NodeId[] {
  const onePerGroup = new Map(cluster.world.nodes.map((node) => [cluster.operator.groupOf?.(node), node]));
  return [...onePerGroup.values()].flatMap((node) => currentLeader(narrowToGroup(cluster, [node])) ?? []);
}

/** The leaders that a fault singled out. A fault on all nodes singles out none. */
export function findTargetedLeaders({ nodes, leaders = [] }: RecordedTargets, clusterSize: number): NodeId[] {
  return nodes.length >= clusterSize ? [] : leaders.filter((leader) => nodes.includes(leader));
}

/** A fault waits this long for its nodes to restart or its leader to be elected, or half its length if that is more. */
const WAIT_MIN_NS = SECOND;

export class RerunTargeting {
  readonly #context: NemesisContext;
  /** For each node of the record, the node that stands for it. */
  readonly #nodeByRecordedName: Map<NodeId, NodeId>;

  constructor(context: NemesisContext) {
    this.#context = context;
    this.#nodeByRecordedName = new Map(context.world.nodes.map((node) => [node, node]));
  }

  /**
   * Begins a fault on its recorded nodes. If it has none, or has waited for them in vain, it begins as planned. `done`
   * gets null if the fault should be tried again, and the parameters that were used.
   */
  begin(
    begin: Fault['begin'],
    { recorded, asked: drawn, durationNs }: ScheduledFault,
    waitedNs: number,
    done: (active: ActiveFault | null, params: Json) => void,
  ): void {
    const context = { ...this.#context, durationNs };
    const unelected = this.remapLeaders(recorded?.leaders ?? []);
    const params = recorded === undefined ? (drawn as Json) : renameNodes(drawn as Json, this.#nodeByRecordedName);
    const beginAsPlanned = (): void => begin(context, params, (active) => done(active, params));
    const pinned = recorded?.nodes.flatMap((node) => this.#nodeByRecordedName.get(node) ?? []) ?? [];
    const mayWait = waitedNs < Math.max(WAIT_MIN_NS, durationNs / 2);
    const needsElection = (targets: RecordedTargets): boolean =>
      findTargetedLeaders(targets, context.initialMembers.length).some((node) => unelected.includes(node));
    if (recorded === undefined || pinned.length === 0) beginAsPlanned();
    else if (mayWait && needsElection(recorded)) done(null, params);
    else
      begin({ ...context, pinned }, params, (active) => (active || mayWait ? done(active, params) : beginAsPlanned()));
  }

  /** The node that now stands for one of the record. */
  resolveNode(recorded: NodeId): NodeId {
    return this.#nodeByRecordedName.get(recorded) ?? recorded;
  }

  /** Lets the current leaders stand for the recorded ones. Returns those whose group has no leader now. */
  remapLeaders(leaders: readonly NodeId[]): NodeId[] {
    const unelected: NodeId[] = [];
    for (const recorded of leaders) {
      const before = this.#nodeByRecordedName.get(recorded);
      if (before === undefined) continue;
      const leader = currentLeader(narrowToGroup(this.#context, [before]));
      const [other] = [...this.#nodeByRecordedName].find(([, node]) => node === leader) ?? [];
      if (leader === null || other === undefined) unelected.push(recorded);
      else this.#nodeByRecordedName.set(other, before).set(recorded, leader);
    }
    return unelected;
  }
}

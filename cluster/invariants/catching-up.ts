/**
 * The liveness check "left behind": a leader keeps sending until every member has its committed entries (Raft paper,
 * section 5.3). Clients do not notice a member that never catches up until the cluster needs it.
 *
 * InvariantChecker calls this in the simulator. It checks each member that has had a long, undisturbed connection to
 * one leader. In that period the member must advance its commit index, receive more snapshot chunks, or reach the
 * leader's commit index from the start of the period. Message loss lengthens the period.
 */

import type { SimulatorState } from '../../world/simulator/state.ts';
import type { SnapshotChunk } from '../raft/messages.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { ObservedReplica } from './observed-replica.ts';

/** Election timeouts allowed without progress; a leader retries several times in each. */
const STALL_TIMEOUTS_MAX = 40;

/** A member as it was when it last made progress. */
interface LastProgress {
  since: number;
  commit: number;
  /** The leader's commit index at that time. */
  goal: number;
  /** The furthest snapshot chunk received: the snapshot's last index, and the chunk's offset in it. */
  snapshot: number;
  offset: number;
}

export class CatchUpChecker {
  private readonly simulator: SimulatorState<RaftProtocol>;
  private readonly nodes: readonly ObservedReplica[];
  private readonly lastProgress: readonly LastProgress[];
  private readonly electionNs: number;
  private readonly boundNs: number;
  private leader: ObservedReplica | null = null;
  private term = 0;
  private nextCheckAt = 0;

  constructor(simulator: SimulatorState<RaftProtocol>, nodes: readonly ObservedReplica[]) {
    this.simulator = simulator;
    this.nodes = nodes;
    this.lastProgress = nodes.map(() => ({ since: 0, commit: 0, goal: 0, snapshot: 0, offset: -1 }));
    const { settings, network, disk } = simulator.options;
    this.electionNs = settings.tickNs * settings.electionTicks;
    // Progress needs a request and its reply, so the bound is divided by this rate twice.
    const deliveryRate = 1 - network.lossPpm / 1_000_000;
    // Clogged links, which hold their messages back, and slow syncs can delay progress beyond any timeout.
    const hasUnboundedDelays = network.clogPpm > 0 || disk.slowSyncPpm > 0;
    this.boundNs = hasUnboundedDelays
      ? Number.POSITIVE_INFINITY
      : (STALL_TIMEOUTS_MAX * this.electionNs) / (deliveryRate * deliveryRate);
  }

  /** A node is about to handle a chunk of a snapshot. */
  onSnapshotChunk({ node }: ObservedReplica, { index, offset }: SnapshotChunk): void {
    const progress = this.lastProgress[node.index] as LastProgress;
    if (index < progress.snapshot || (index === progress.snapshot && offset <= progress.offset)) return;
    progress.snapshot = index;
    progress.offset = offset;
    progress.since = this.simulator.now;
  }

  afterEvent(): void {
    const { now } = this.simulator;
    if (now < this.nextCheckAt) return;
    this.nextCheckAt = now + this.electionNs;
    const leader = this.currentLeader();
    if (leader !== this.leader || leader?.view.term !== this.term) {
      this.leader = leader;
      this.term = leader?.view.term ?? 0;
      for (const progress of this.lastProgress) restartPeriod(progress, now);
    }
    if (leader === null || this.simulator.conditions.slowed) return;
    const { voters, outgoing, learners } = leader.view.membership;
    for (const node of this.nodes) {
      const { id } = node;
      const isMember = voters.includes(id) || learners.includes(id) || (outgoing?.includes(id) ?? false);
      if (node !== leader) this.checkMember(leader, node, isMember, now);
    }
  }

  private currentLeader(): ObservedReplica | null {
    let leader: ObservedReplica | null = null;
    for (const node of this.nodes) {
      if (node.replica === null || node.node.state !== 'running' || node.view.role !== 'leader') continue;
      if (leader === null || node.view.term > leader.view.term) leader = node;
    }
    return leader;
  }

  private checkMember(leader: ObservedReplica, node: ObservedReplica, isMember: boolean, now: number): void {
    const progress = this.lastProgress[node.node.index] as LastProgress;
    const undisturbedSince =
      isMember && isHealthy(node) && isHealthy(leader) ? this.undisturbedSince(leader, node) : now;
    if (undisturbedSince > progress.since) {
      restartPeriod(progress, Math.min(now, undisturbedSince));
      progress.goal = leader.view.commit;
    }
    const { commit } = node.replica === null ? progress : node.view;
    if (commit !== progress.commit || commit >= progress.goal) {
      progress.since = now;
      progress.commit = commit;
      progress.goal = leader.view.commit;
    }
    if (now - progress.since <= this.boundNs) return;
    this.simulator.reportViolation({
      invariant: 'left behind',
      kind: 'liveness',
      summary:
        `${node.id} stayed at commit index ${commit} for ${((now - progress.since) / 1e9).toFixed(3)} s, although ` +
        `it was connected to its leader ${leader.id}, which had committed ${progress.goal}`,
      nodes: [node.id, leader.id],
      event: this.simulator.events,
      at: now,
      facts: { term: leader.view.term, commit, leaderCommit: progress.goal, waitedNs: now - progress.since },
    });
  }

  /** The last time a fault affected either node or the links between them. */
  private undisturbedSince(a: ObservedReplica, b: ObservedReplica): number {
    const { conditions } = this.simulator;
    const indexA = a.node.index;
    const indexB = b.node.index;
    const lastFaultAt = Math.max(
      conditions.nodeDisturbedAt[indexA] as number,
      conditions.nodeDisturbedAt[indexB] as number,
    );
    return Math.max(conditions.connectedSince(indexA, indexB), lastFaultAt);
  }
}

function restartPeriod(progress: LastProgress, now: number): void {
  progress.since = now;
  // No commit index equals -1, so the next check counts as progress.
  progress.commit = -1;
  progress.snapshot = 0;
  progress.offset = -1;
}

function isHealthy({ node, replica, hasDamagedDisk }: ObservedReplica): boolean {
  return replica !== null && node.state === 'running' && !hasDamagedDisk && node.diskFault.disk === 'healthy';
}

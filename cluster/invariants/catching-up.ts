/**
 * Left behind: a leader keeps sending until every member has its committed entries (Raft paper, section 5.3). Clients
 * do not notice a member that never catches up until the cluster needs it.
 *
 * Checks each member that has had a long, undisturbed connection to one leader. In that period it must advance its
 * commit index, receive more snapshot chunks, or reach the leader's commit index from the start of the period. Message
 * loss lengthens the period.
 */

import type { SimulatorState } from '../../world/simulator/state.ts';
import type { SnapshotChunk } from '../raft/messages.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { Observed } from './observed.ts';

/** Election timeouts allowed without progress; a leader retries several times in each. */
const TIMEOUTS = 40;

/** A member as it was when it last made progress. */
interface Standing {
  since: number;
  commit: number;
  /** The leader's commit index at that time. */
  goal: number;
  /** The furthest snapshot chunk received. */
  snapshot: number;
  offset: number;
}

export class CatchingUp {
  private readonly core: SimulatorState<RaftProtocol>;
  private readonly nodes: readonly Observed[];
  private readonly standings: readonly Standing[];
  private readonly electionNs: number;
  private readonly boundNs: number;
  private leader: Observed | null = null;
  private term = 0;
  private nextLookAt = 0;

  constructor(core: SimulatorState<RaftProtocol>, nodes: readonly Observed[]) {
    this.core = core;
    this.nodes = nodes;
    this.standings = nodes.map(() => ({ since: 0, commit: 0, goal: 0, snapshot: 0, offset: -1 }));
    const { settings, network, disk } = core.options;
    this.electionNs = settings.tickNs * settings.electionTicks;
    const arrives = 1 - network.lossPpm / 1_000_000;
    // Clogs and slow syncs can delay progress beyond any timeout.
    const isHeldUp = network.clogPpm > 0 || disk.slowSyncPpm > 0;
    this.boundNs = isHeldUp ? Number.POSITIVE_INFINITY : (TIMEOUTS * this.electionNs) / (arrives * arrives);
  }

  /** A node is about to handle a chunk of a snapshot. */
  hears({ node }: Observed, { index, offset }: SnapshotChunk): void {
    const standing = this.standings[node.index] as Standing;
    if (index < standing.snapshot || (index === standing.snapshot && offset <= standing.offset)) return;
    standing.snapshot = index;
    standing.offset = offset;
    standing.since = this.core.now;
  }

  afterEvent(): void {
    const { now } = this.core;
    if (now < this.nextLookAt) return;
    this.nextLookAt = now + this.electionNs;
    const leader = this.currentLeader();
    if (leader !== this.leader || leader?.view.term !== this.term) {
      this.leader = leader;
      this.term = leader?.view.term ?? 0;
      for (const standing of this.standings) begin(standing, now);
    }
    if (leader === null || this.core.conditions.slowed) return;
    const { voters, outgoing, learners } = leader.view.membership;
    for (const node of this.nodes) {
      const { id } = node;
      const isMember = voters.includes(id) || learners.includes(id) || (outgoing?.includes(id) ?? false);
      if (node !== leader) this.look(leader, node, isMember, now);
    }
  }

  private currentLeader(): Observed | null {
    let leader: Observed | null = null;
    for (const node of this.nodes) {
      if (node.replica === null || node.node.state !== 'running' || node.view.role !== 'leader') continue;
      if (leader === null || node.view.term > leader.view.term) leader = node;
    }
    return leader;
  }

  private look(leader: Observed, node: Observed, isMember: boolean, now: number): void {
    const standing = this.standings[node.node.index] as Standing;
    const undisturbedSince = isMember && isSound(node) && isSound(leader) ? this.undisturbedSince(leader, node) : now;
    if (undisturbedSince > standing.since) {
      begin(standing, Math.min(now, undisturbedSince));
      standing.goal = leader.view.commit;
    }
    const { commit } = node.replica === null ? standing : node.view;
    if (commit !== standing.commit || commit >= standing.goal) {
      standing.since = now;
      standing.commit = commit;
      standing.goal = leader.view.commit;
    }
    if (now - standing.since <= this.boundNs) return;
    this.core.reportViolation({
      invariant: 'left behind',
      kind: 'liveness',
      summary:
        `${node.id} stayed at commit index ${commit} for ${((now - standing.since) / 1e9).toFixed(3)} s, although ` +
        `it was connected to its leader ${leader.id}, which had committed ${standing.goal}`,
      nodes: [node.id, leader.id],
      event: this.core.events,
      at: now,
      facts: { term: leader.view.term, commit, leaderCommit: standing.goal, waitedNs: now - standing.since },
    });
  }

  /** The last time a fault affected either node or the links between them. */
  private undisturbedSince(a: Observed, b: Observed): number {
    const { conditions } = this.core;
    const at = a.node.index;
    const bt = b.node.index;
    const touched = Math.max(conditions.nodeSince[at] as number, conditions.nodeSince[bt] as number);
    return Math.max(conditions.connectedSince(at, bt), touched);
  }
}

function begin(standing: Standing, now: number): void {
  standing.since = now;
  standing.commit = -1;
  standing.snapshot = 0;
  standing.offset = -1;
}

function isSound({ node, replica, excused }: Observed): boolean {
  return replica !== null && node.state === 'running' && !excused && node.diskFault.disk === 'healthy';
}

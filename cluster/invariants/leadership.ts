/**
 * Four time-bounded liveness oracles for leadership. Each applies only under conditions in which Raft guarantees
 * progress, so none reports a correct replica:
 *
 * - needless election: a leader whose heartbeats have reached a majority for an election timeout must stay leader.
 *   PreVote and refusing votes after recent leader contact guarantee this (dissertation, sections 4.2.3 and 9.6).
 * - disrupted leader: the same, when a non-voter started the election (dissertation, section 4.2.3).
 * - cut-off leader: a leader that has not heard from a majority for three election timeouts must step down (section
 *   6.2).
 * - no leader: if a majority has been running and connected for many election timeouts, and no fault began or ended
 *   meanwhile, some node must have become leader and committed (paper, section 5.6: the timing requirement).
 *
 * All times are virtual. In a world with background faults (loss, very late messages, slow disks), elections may fail
 * any number of times, so only "cut-off leader" is checked.
 */

import type { SimulatorOptions } from '../../world/simulator/options.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import type { RaftNodeId } from '../raft/types.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { ObservedReplica } from './observed-replica.ts';

const MILLION = 1_000_000;
/** A node whose clock drifts more than this does not count as healthy. */
const RATE_MAX_PPM = 60_000;
/**
 * A leader must step down after this many election timeouts without majority contact. Three always span two full quorum
 * checks.
 */
const CUT_OFF_TIMEOUTS = 3;
/**
 * A leader must emerge within this many undisturbed election timeouts. An election takes at most two, and may fail many
 * times.
 */
const NO_LEADER_TIMEOUTS = 40;
/** Time bounds are stretched by this factor, as a margin against false alarms. */
const MARGIN = 1.1;

/** The leader of the highest term so far. */
interface CurrentLeader {
  readonly node: ObservedReplica;
  readonly term: number;
  /** Time of the election, or of the last handover or membership change since. */
  since: number;
  membershipIndex: number;
  /** When any node first showed a higher term, which signals a campaign against this leader. */
  higherTermAt: number | null;
  /** The node with that higher term. */
  higherTermNode: RaftNodeId | null;
}

/** InvariantChecker passes it the events of every simulated node. */
export class LeadershipChecker {
  private readonly simulator: SimulatorState<RaftProtocol>;
  private readonly nodes: readonly ObservedReplica[];
  /** The minimum election timeout, in nanoseconds. */
  private readonly electionNs: number;
  private readonly meetsTimingRequirement: boolean;
  /** For each node, when it last handled a message from each other node. */
  private readonly receivedAt: number[][];
  private readonly leaderSince: number[];
  /** For each node, the term in which it is leader, or -1. */
  private readonly leaderTerm: number[];
  private highestTerm = 0;
  private currentLeader: CurrentLeader | null = null;
  /** The last time a leader had a quorum and had committed an entry in its own term. */
  private servedAt = 0;
  private nextCheckAt = 0;

  constructor(simulator: SimulatorState<RaftProtocol>, nodes: readonly ObservedReplica[]) {
    this.simulator = simulator;
    this.nodes = nodes;
    const { tickNs, electionTicks } = simulator.options.settings;
    this.electionNs = tickNs * electionTicks;
    this.meetsTimingRequirement = meetsTimingRequirement(simulator.options);
    this.receivedAt = nodes.map(() => new Array<number>(nodes.length).fill(Number.NEGATIVE_INFINITY));
    this.leaderSince = new Array<number>(nodes.length).fill(0);
    this.leaderTerm = new Array<number>(nodes.length).fill(-1);
  }

  onMessage(node: number, from: number): void {
    (this.receivedAt[node] as number[])[from] = this.simulator.now;
  }

  /** A leader has sent TimeoutNow, so the election that follows is intended. */
  onTimeoutNow(): void {
    if (this.currentLeader !== null) this.currentLeader.since = this.simulator.now;
  }

  afterEvent(node: ObservedReplica): void {
    const { view } = node;
    const { index } = node.node;
    const { now } = this.simulator;
    const isLeader = view.role === 'leader';
    const term = view.term;
    const { currentLeader: leader } = this;
    if (leader !== null && leader.node === node && (!isLeader || term !== leader.term)) this.checkStepDown(leader, now);
    if (term > this.highestTerm) {
      this.highestTerm = term;
      if (leader !== null && leader.higherTermAt === null) {
        // A non-candidate must have restored the term from disk: it campaigned at an unknown time before it went down.
        leader.higherTermAt = view.role === 'candidate' ? now : Number.NEGATIVE_INFINITY;
        leader.higherTermNode = node.id;
      }
    }
    if (!isLeader) {
      this.leaderTerm[index] = -1;
      if (now >= this.nextCheckAt) this.checkLeaders(now);
      return;
    }
    if (this.leaderTerm[index] !== term) {
      this.leaderTerm[index] = term;
      this.leaderSince[index] = now;
      if (term === this.highestTerm)
        this.currentLeader = {
          node,
          term,
          since: now,
          membershipIndex: view.membershipIndex,
          higherTermAt: null,
          higherTermNode: null,
        };
    }
    const current = this.currentLeader;
    if (current?.node === node && current.membershipIndex !== view.membershipIndex) {
      current.membershipIndex = view.membershipIndex;
      current.since = now;
      this.leaderSince[index] = now;
    }
    if (now >= this.nextCheckAt) this.checkLeaders(now);
  }

  /** Checks whether a leader that stepped down had reason to. */
  private checkStepDown(leader: CurrentLeader, now: number): void {
    this.currentLeader = null;
    const { simulator, electionNs } = this;
    const { node, term } = leader;
    if (
      !this.meetsTimingRequirement ||
      simulator.conditions.slowed ||
      node.membership.outgoing !== null ||
      node.hasDamagedDisk
    )
      return;
    const { voters } = node.membership;
    if (!voters.includes(node.id) || !this.isHealthy(node)) return;
    // For each voter, since when it has been healthy and connected to the leader; earliest first.
    const reachableSince = voters
      .flatMap((id) => {
        const other = this.byId(id);
        if (other === undefined) return [Number.POSITIVE_INFINITY];
        if (other === node) return [this.healthySince(node)];
        if (!this.isHealthy(other)) return [Number.POSITIVE_INFINITY];
        const { index } = other.node;
        return [Math.max(this.healthySince(other), simulator.conditions.connectedSince(node.node.index, index))];
      })
      .sort((a, b) => a - b);
    const majorityIndex = Math.floor(voters.length / 2);
    const stableSince = Math.max(
      reachableSince[majorityIndex] ?? Number.POSITIVE_INFINITY,
      leader.since,
      simulator.conditions.resumedAt,
      this.healthySince(node),
    );
    // A campaign that began before the majority settled on this leader may legitimately succeed.
    const causedAt = leader.higherTermAt ?? now - CUT_OFF_TIMEOUTS * electionNs;
    if (causedAt < stableSince + electionNs * MARGIN) return;
    const connected = voters.filter((_, at) => (reachableSince[at] ?? Number.POSITIVE_INFINITY) <= stableSince).length;
    const seconds = ((now - stableSince) / 1e9).toFixed(3);
    const { higherTermNode } = leader;
    const isByNonVoter = higherTermNode !== null && !voters.includes(higherTermNode);
    this.report(
      isByNonVoter ? 'disrupted leader' : 'needless election',
      `${isByNonVoter ? `${higherTermNode}, which has no vote, started an election, and ` : ''}${node.id} stopped being leader of term ${term}, although its heartbeats had reached a majority for ${seconds} s`,
      [node.id],
      { term, newTerm: node.view.term, peaceNs: now - stableSince, electionNs, voters: voters.length, connected },
    );
  }

  private checkLeaders(now: number): void {
    this.nextCheckAt = now + Math.floor(this.electionNs / 4);
    let hasWorkingLeader = false;
    for (const node of this.nodes) {
      const { replica, view } = node;
      if (replica === null || node.node.state !== 'running' || view.role !== 'leader') continue;
      const { index } = node.node;
      if (this.leaderTerm[index] !== view.term) continue;
      // A slow clock lengthens its node's timeouts.
      const slowness = MILLION / (MILLION + Math.min(0, node.node.clock.ratePpm));
      const boundNs = Math.ceil(this.electionNs * CUT_OFF_TIMEOUTS * slowness * MARGIN);
      const since = Math.max(this.leaderSince[index] as number, this.healthySince(node));
      if (this.hasQuorumContact(node, now - boundNs)) {
        if (view.termAt(view.commit) === view.term) hasWorkingLeader = true;
      } else if (now - since > boundNs)
        this.report(
          'cut-off leader',
          `${node.id} still acted as leader of term ${view.term} after ${(boundNs / 1e9).toFixed(2)} s without contact with a majority`,
          [node.id],
          { term: view.term, boundNs, electionNs: this.electionNs },
        );
    }
    if (hasWorkingLeader) this.servedAt = now;
    else this.checkNoLeader(now);
  }

  /** Whether the node has heard from a majority of each voting set, counting itself, since the given time. */
  private hasQuorumContact({ view, id, node }: ObservedReplica, since: number): boolean {
    const receivedAt = this.receivedAt[node.index] as number[];
    const { voters, outgoing } = view.membership;
    for (const set of outgoing === null ? [voters] : [voters, outgoing]) {
      let contacts = 0;
      for (const voter of set) {
        const other = voter === id ? node.index : this.byId(voter)?.node.index;
        if (voter === id || (other !== undefined && (receivedAt[other] as number) >= since)) contacts++;
      }
      if (contacts * 2 <= set.length) return false;
    }
    return true;
  }

  private checkNoLeader(now: number): void {
    const { simulator, electionNs } = this;
    const boundNs = NO_LEADER_TIMEOUTS * electionNs;
    const since = Math.max(this.servedAt, simulator.conditions.changedAt);
    if (!this.meetsTimingRequirement || simulator.conditions.slowed || now - since <= boundNs) return;
    const voters = this.agreedVoters();
    if (voters === null) return;
    const healthy = voters.filter((node) => this.isHealthy(node));
    const group = findLargestClique(
      healthy,
      (a, b) => simulator.conditions.connectedSince(a.node.index, b.node.index) <= now,
    );
    if (group.length * 2 <= voters.length) return;
    const seconds = ((now - since) / 1e9).toFixed(3);
    const names = group.map(({ id }) => id);
    this.report(
      'no leader',
      `there was no working leader for ${seconds} s, although ${names.join(', ')} (a majority) were connected`,
      names,
      { waitedNs: now - since, electionNs, voters: voters.length },
    );
  }

  /** The voters, if all running voters agree on the membership and no change is in progress. */
  private agreedVoters(): ObservedReplica[] | null {
    const running = this.nodes.filter(({ replica, node }) => replica !== null && node.state === 'running');
    const newest = running.reduce<ObservedReplica | null>(
      (best, node) => (best === null || node.view.membershipIndex > best.view.membershipIndex ? node : best),
      null,
    );
    if (newest === null || newest.view.membership.outgoing !== null) return null;
    const { voters } = newest.view.membership;
    for (const { id, view } of running) {
      const { membership } = view;
      // A node that still has the joint configuration needs a majority of the old voters too.
      if (voters.includes(id) && (membership.outgoing !== null || membership.voters.join() !== voters.join()))
        return null;
    }
    return voters.flatMap((id) => this.byId(id) ?? []);
  }

  /** Whether the node is running, with a healthy, untampered disk and a reasonably accurate clock. */
  private isHealthy({ node, replica, hasDamagedDisk }: ObservedReplica): boolean {
    if (replica === null || node.state !== 'running' || hasDamagedDisk) return false;
    return node.diskFault.disk === 'healthy' && Math.abs(node.clock.ratePpm) <= RATE_MAX_PPM;
  }

  /** The last time a fault affected the node's process, clock or disk. */
  private healthySince({ node }: ObservedReplica): number {
    return this.simulator.conditions.nodeDisturbedAt[node.index] as number;
  }

  private byId(id: RaftNodeId): ObservedReplica | undefined {
    const node = this.simulator.find(id);
    return node === undefined ? undefined : this.nodes[node.index];
  }

  private report(
    invariant: string,
    summary: string,
    nodes: readonly RaftNodeId[],
    facts: { readonly [name: string]: number },
  ): void {
    const { events, now } = this.simulator;
    this.simulator.reportViolation({ invariant, kind: 'liveness', summary, nodes, event: events, at: now, facts });
  }
}

/** Whether a few round trips and syncs always fit into an election timeout, as Raft requires (paper, section 5.6). */
function meetsTimingRequirement({ network, disk, clock, settings }: SimulatorOptions<RaftProtocol>): boolean {
  if (network.lossPpm > 0 || network.veryLatePpm > 0 || network.clogPpm > 0 || disk.slowSyncPpm > 0) return false;
  if (clock.rateMaxPpm > RATE_MAX_PPM) return false;
  const latency = network.latencyNs.max + (network.reorderPpm > 0 ? network.reorderNs.max : 0);
  const { tickNs, heartbeatTicks, electionTicks } = settings;
  // A heartbeat interval, one round trip and four syncs may take up to 60% of the election timeout.
  const worstCaseNs = (heartbeatTicks + 1) * tickNs + 2 * latency + 4 * disk.syncNs.max;
  return worstCaseNs <= (tickNs * electionTicks * 6) / 10;
}

/** Finds a largest fully connected group. Brute force is fine, because clusters are small. */
function findLargestClique(
  nodes: readonly ObservedReplica[],
  connected: (a: ObservedReplica, b: ObservedReplica) => boolean,
): ObservedReplica[] {
  let best: ObservedReplica[] = [];
  const grow = (group: ObservedReplica[], from: number): void => {
    if (group.length > best.length) best = group;
    for (let at = from; at < nodes.length; at++) {
      const node = nodes[at] as ObservedReplica;
      if (group.every((member) => connected(member, node))) grow([...group, node], at + 1);
    }
  };
  grow([], 0);
  return best;
}

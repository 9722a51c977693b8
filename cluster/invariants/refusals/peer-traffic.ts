/** What follows from a node's messages since its start. The node's own record of it may be wrong. */

import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { RaftMessage, SnapshotChunk } from '../../raft/messages.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { NEVER, type TimerBounds } from '../timers/bounds.ts';

export class PeerTraffic {
  /** The incarnation that the node names in its requests for a read index. */
  life: number | null = null;
  /** How much of the latest snapshot has arrived without a gap. */
  snapshotBytes = 0;
  #lastChunk: SnapshotChunk | null = null;
  #leaderContactAt = NEVER;
  readonly #observed: ObservedReplica;
  readonly #simulator: SimulatorState<RaftProtocol>;
  readonly #bounds: TimerBounds;

  constructor(observed: ObservedReplica, simulator: SimulatorState<RaftProtocol>, bounds: TimerBounds) {
    this.#observed = observed;
    this.#simulator = simulator;
    this.#bounds = bounds;
  }

  onSent(message: RaftMessage): void {
    if (message.type === 'read') this.life = message.life;
  }

  onHandled(message: RaftMessage): void {
    if ((message.type !== 'append' && message.type !== 'snapshot') || message.term < this.#observed.view.term) return;
    this.#leaderContactAt = this.#simulator.now;
    if (message.type !== 'snapshot') return;
    if (message.term !== this.#lastChunk?.term || message.index !== this.#lastChunk.index) this.snapshotBytes = 0;
    if (message.offset === this.snapshotBytes) this.snapshotBytes += message.chunk.length;
    this.#lastChunk = message;
  }

  /** Whether an election timeout has certainly passed since the node heard from a leader, started or met a fault. */
  hasLostLeader(): boolean {
    const { conditions, options } = this.#simulator;
    const undisturbedSince = (conditions.nodeDisturbedAt[this.#observed.node.index] as number) + 1;
    const since = Math.max(this.#leaderContactAt, undisturbedSince);
    return this.#bounds.hasWaitedMore(this.#observed, since, options.settings.electionTicks);
  }

  /** Whether the queue of reads may be full when the next batch begins, which may add one read of the node's own. */
  mayReachReadLimit(): boolean {
    const { raft, unbatchedReads } = this.#observed.backlog;
    return raft.leaderReads + unbatchedReads.length + 1 >= this.#simulator.options.settings.limits.pendingMax;
  }
}

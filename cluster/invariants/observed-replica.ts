/**
 * A node of the built-in cluster as its invariants see it. `view` is the live state. ObservedNode also keeps a copy of
 * the state from before the latest event, so that an invariant can compare the two. This class adds what only the
 * built-in replicas show: their disk, membership, snapshot and applied index.
 */

import type { HostedNode } from '../../world/hosted-node.ts';
import { ObservedNode } from '../../world/raft-rules/observed-node.ts';
import type { KvMachine } from '../kv/machine.ts';
import type { RaftView } from '../raft/raft.ts';
import type { Membership } from '../raft/ready.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { ReplicaBacklog } from '../replica/replica.ts';
import { DurableState } from './durable-state.ts';

/** The part of a replica that invariants inspect. */
export interface InspectableReplica extends HostedNode<RaftProtocol> {
  inspect(): {
    /** Always the same object for one replica: it reads the live state. */
    readonly raft: RaftView;
    readonly appliedIndex: number;
    readonly machine: Pick<KvMachine, 'hash' | 'hasApplied'>;
  };
  /** The result reads the live state too. */
  backlog(): ReplicaBacklog;
}

const EMPTY_MEMBERSHIP: Membership = { voters: [], outgoing: null, learners: [] };

export class ObservedReplica extends ObservedNode<RaftView> {
  /** Valid once the node has started. */
  readonly durable = new DurableState();
  /** Whether a fault wiped or damaged the node's disk, so that it may have lost data it acknowledged. */
  get hasDamagedDisk(): boolean {
    return this.node.diskDamage !== null;
  }

  /** The live state. Only valid while the node is up and has been restored from its disk. */
  replica: InspectableReplica | null = null;
  /** Its live counters and queues. Valid whenever `replica` is. */
  backlog!: ReplicaBacklog;

  /** The last term in which the running node withdrew its vote. */
  voteWithdrawnInTerm = -1;

  // The copy from before the latest event.
  applied = 0;
  snapshotIndex = 0;
  membershipIndex = 0;
  membership: Membership = EMPTY_MEMBERSHIP;

  override statusDiffers(): boolean {
    return super.statusDiffers() || this.view.membershipIndex !== this.membershipIndex;
  }

  /** Whether the latest event changed the log or its commit, applied or snapshot index. */
  logDiffers(): boolean {
    const { view } = this;
    return (
      view.lastIndex !== this.lastIndex ||
      view.commit !== this.commit ||
      view.applied !== this.applied ||
      view.baseIndex !== this.baseIndex ||
      view.snapshotIndex !== this.snapshotIndex ||
      view.lastTerm !== this.lastTerm
    );
  }

  /** Records whether the node withdrew its vote. Call it before `remember` updates the copy. */
  recordVoteWithdrawal(): void {
    const { term, vote } = this.view;
    if (this.vote !== null && vote === null && term === this.term) this.voteWithdrawnInTerm = term;
  }

  override remember(from: number): void {
    super.remember(from);
    const { view } = this;
    this.applied = view.applied;
    this.snapshotIndex = view.snapshotIndex;
    this.membershipIndex = view.membershipIndex;
    this.membership = view.membership;
  }
}

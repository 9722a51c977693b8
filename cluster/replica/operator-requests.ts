/**
 * Operator requests: membership changes and leadership transfer. Each is answered on completion rather than on
 * acceptance. At most one of each kind is pending, and `to` is the operator who awaits its response. An accepted
 * request may still take effect after an error, so those errors are indefinite (`false` in `sendError`).
 */

import { isChangeComplete, type WantedMembership } from '../raft/change.ts';
import type { Raft } from '../raft/raft.ts';
import type { Membership } from '../raft/ready.ts';
import type { RaftNodeId, ReplicaStatus } from '../raft/types.ts';
import type { Requester, Responder } from './responder.ts';

interface MemberChange {
  readonly to: Requester;
  readonly voters: readonly RaftNodeId[];
  readonly learners: readonly RaftNodeId[];
  readonly term: number;
  ticks: number;
}

interface Transfer {
  readonly to: Requester;
  readonly target: RaftNodeId;
  ticks: number;
}

export class OperatorRequests {
  readonly #responder: Responder;
  readonly #timeoutTicks: number;
  #change: MemberChange | null = null;
  #transfer: Transfer | null = null;

  constructor(responder: Responder, timeoutTicks: number) {
    this.#responder = responder;
    this.#timeoutTicks = timeoutTicks;
  }

  /**
   * Proposes the change even if the membership already matches, because only a committed entry proves that it is
   * current. A leader that merely checked its log could report success while its predecessor's change survives on
   * another node and may yet resume.
   */
  changeMembers(to: Requester, raft: Raft, wanted: WantedMembership): void {
    if (this.#change !== null) {
      this.#responder.sendRefusal(to, 'change-in-progress');
      return;
    }
    const proposed = raft.proposeMembership(wanted);
    if (proposed.accepted) this.#change = { to, ...wanted, term: proposed.term, ticks: 0 };
    else this.#responder.sendRefusal(to, proposed.refusal);
  }

  transferLeadership(to: Requester, raft: Raft, target: RaftNodeId): void {
    if (this.#transfer !== null) {
      this.#responder.sendRefusal(to, 'transferring');
      return;
    }
    const proposed = raft.transferLeadership(target);
    if (!proposed.accepted) this.#responder.sendRefusal(to, proposed.refusal);
    else if (raft.status().leader === target) this.#responder.sendResult(to, target);
    else this.#transfer = { to, target, ticks: 0 };
  }

  /** A membership entry was committed and applied. */
  onMembershipApplied(membership: Membership): void {
    const change = this.#change;
    if (change === null || !isChangeComplete(membership, change)) return;
    this.#change = null;
    this.#responder.sendResult(change.to, { voters: [...change.voters], learners: [...change.learners] });
  }

  onStatusChanged(status: ReplicaStatus): void {
    const change = this.#change;
    if (change !== null && (status.role !== 'leader' || status.term !== change.term)) {
      this.#change = null;
      this.#responder.sendError(
        change.to,
        'lost-leadership',
        false,
        'the change may be half done: ask the new leader again',
      );
    }
    const transfer = this.#transfer;
    if (transfer === null || status.leader === null || status.leader === status.id) return;
    this.#transfer = null;
    if (status.leader === transfer.target) this.#responder.sendResult(transfer.to, transfer.target);
    else this.#responder.sendError(transfer.to, 'unavailable', false, `${status.leader} was elected instead`);
  }

  /** Ticks until a pending request times out. */
  ticksUntilDue(): number {
    const none = Number.NEGATIVE_INFINITY;
    return this.#timeoutTicks + 1 - Math.max(this.#change?.ticks ?? none, this.#transfer?.ticks ?? none);
  }

  tick(count: number): void {
    if (this.#change !== null) {
      this.#change.ticks += count;
      if (this.#change.ticks > this.#timeoutTicks) {
        this.#responder.sendError(this.#change.to, 'unavailable', false, 'the change is not done yet: ask again');
        this.#change = null;
      }
    }
    if (this.#transfer !== null) {
      this.#transfer.ticks += count;
      if (this.#transfer.ticks > this.#timeoutTicks) {
        this.#responder.sendError(
          this.#transfer.to,
          'unavailable',
          false,
          `${this.#transfer.target} did not take over`,
        );
        this.#transfer = null;
      }
    }
  }
}

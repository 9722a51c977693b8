/**
 * Tracks pending client commands. They are queued while the disk is busy, so that they share a batch. Once in the
 * leader's log, they are tracked by index until that entry is applied or the leader steps down.
 */

import type { Json } from '../../history/operation.ts';
import type { KvMachine, LoggedCommand, MachineOutcome } from '../kv/machine.ts';
import type { Raft } from '../raft/raft.ts';
import type { Requester, Responder } from './responder.ts';
import type { ReplicaRules } from './rules.ts';

interface QueuedCommand {
  readonly to: Requester;
  readonly logged: LoggedCommand;
}

interface ProposedCommand {
  readonly to: Requester;
  readonly term: number;
}

export class PendingCommands {
  readonly #responder: Responder;
  readonly #machine: KvMachine;
  readonly #rules: ReplicaRules;
  #queued: QueuedCommand[] = [];
  readonly #inLog = new Map<number, ProposedCommand>();

  constructor(responder: Responder, machine: KvMachine, rules: ReplicaRules) {
    this.#responder = responder;
    this.#machine = machine;
    this.#rules = rules;
  }

  /** The number of commands awaiting a response. */
  get pending(): number {
    return this.#queued.length + this.#inLog.size;
  }

  get queued(): number {
    return this.#queued.length;
  }

  queue(to: Requester, logged: LoggedCommand): void {
    this.#queued.push({ to, logged });
  }

  /** Proposes all queued commands to Raft. */
  propose(raft: Raft): void {
    const queued = this.#queued;
    this.#queued = [];
    for (const { to, logged } of queued) {
      const proposed = raft.propose(logged as unknown as Json);
      if (!proposed.accepted) this.#responder.sendRefusal(to, proposed.refusal);
      else if (this.#rules.answersAt === 'append' && logged.op === 'run') {
        // Planted bug: answer before the command has committed.
        this.#responder.sendOutcome(to, this.#machine.preview(logged.command));
      } else this.#inLog.set(proposed.index, { to, term: proposed.term });
    }
  }

  /** The committed entry at (index, term) was applied; `outcome` is null if it was not a command. */
  onApplied(index: number, term: number, outcome: MachineOutcome | null): void {
    const waiting = this.#inLog.get(index);
    if (waiting === undefined) return;
    this.#inLog.delete(index);
    if (waiting.term === term && outcome !== null) this.#responder.sendOutcome(waiting.to, outcome);
    else {
      // A different entry committed at this index, so the client's entry never can.
      this.#responder.sendError(
        waiting.to,
        'lost-leadership',
        true,
        'another leader committed something else in its place',
      );
    }
  }

  /**
   * Called when this node loses leadership of the term in which it accepted the commands. They may or may not commit
   * under the next leader; clients retry there in the same session.
   */
  onLeadershipLost(): void {
    const definite = this.#rules.lostLeadershipIsDefinite;
    for (const { to } of this.#inLog.values()) {
      this.#responder.sendError(
        to,
        'lost-leadership',
        definite,
        'this node lost its leadership before the command committed',
      );
    }
    this.#inLog.clear();
  }
}

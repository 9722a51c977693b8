/**
 * Sends a replica's responses to clients. An error is definite if this copy of the request has not taken effect and
 * never will.
 */

import type { Json } from '../../history/operation.ts';
import type { MachineOutcome } from '../kv/machine.ts';
import type { ProposalRefusal } from '../raft/ready.ts';
import type { RaftNodeId, ReplicaStatus } from '../raft/types.ts';
import type { ErrorCode } from './client-protocol.ts';
import type { ReplicaHost } from './host.ts';

/** Identifies the connection and request to respond to. */
export interface Requester {
  readonly connection: number;
  readonly id: number;
}

export class Responder {
  readonly #host: ReplicaHost;
  readonly #leader: () => RaftNodeId | null;

  constructor(host: ReplicaHost, leader: () => RaftNodeId | null) {
    this.#host = host;
    this.#leader = leader;
  }

  sendResult({ connection, id }: Requester, result: Json): void {
    this.#host.respond(connection, { id, ok: true, result });
  }

  sendStatus({ connection, id }: Requester, status: ReplicaStatus): void {
    this.#host.respond(connection, { id, ok: true, status });
  }

  sendError({ connection, id }: Requester, error: ErrorCode, definite: boolean, message: string): void {
    this.#host.respond(connection, { id, ok: false, error, definite, message, leader: this.#leader() });
  }

  /** Responds with the state machine's outcome for a command. */
  sendOutcome(to: Requester, outcome: MachineOutcome): void {
    if (outcome.done) this.sendResult(to, outcome.result);
    // An earlier copy of a stale command may well have taken effect.
    else if (outcome.error === 'stale') this.sendError(to, 'bad-request', false, outcome.message);
    else this.sendError(to, outcome.error, true, outcome.message);
  }

  /** Responds that Raft refused the request, which therefore had no effect. */
  sendRefusal(to: Requester, refusal: ProposalRefusal): void {
    const { code, message } = REFUSALS[refusal];
    this.sendError(to, code, true, message);
  }
}

const REFUSALS: Record<ProposalRefusal, { readonly code: ErrorCode; readonly message: string }> = {
  'not-leader': { code: 'not-leader', message: 'this node does not lead' },
  transferring: { code: 'busy', message: 'leadership is being handed over: ask again' },
  overloaded: { code: 'overloaded', message: 'too many commands wait for their commit: ask again later' },
  'change-in-progress': { code: 'busy', message: 'a change of members is under way: ask again when it is done' },
  'not-committed-in-term': {
    code: 'busy',
    message: 'the leader has not committed anything in its term yet: ask again',
  },
  invalid: { code: 'bad-request', message: 'the request makes no sense for this cluster' },
};

/** The JSON wire format of client requests and responses. Errors are data, each definite or indefinite. */

import type { KvCommand, KvResult } from '../kv/command.ts';
import type { RaftNodeId, ReplicaStatus } from '../raft/types.ts';

export type ClientRequest =
  /**
   * Opens a replicated session; the answer's result is its number. `nonce` makes a repeated request find the same
   * session.
   */
  | { readonly kind: 'open-session'; readonly id: number; readonly nonce: string }
  /** A command that changes state. The same (session, sequence) applies at most once, however often it is sent. */
  | {
      readonly kind: 'command';
      readonly id: number;
      readonly session: number;
      readonly sequence: number;
      readonly command: KvCommand;
    }
  /**
   * A linearizable read, served through ReadIndex instead of the log. It is a get, or a txn that contains only gets.
   */
  | { readonly kind: 'read'; readonly id: number; readonly command: KvCommand }
  | { readonly kind: 'status'; readonly id: number }
  /** Operator's requests: membership, leadership transfer, compaction. */
  | { readonly kind: 'admin'; readonly id: number; readonly request: AdminRequest };

export type AdminRequest =
  | {
      readonly admin: 'change-members';
      readonly voters: readonly RaftNodeId[];
      readonly learners: readonly RaftNodeId[];
    }
  | { readonly admin: 'transfer-leadership'; readonly to: RaftNodeId }
  | { readonly admin: 'compact' };

/**
 * After not-leader, nothing was done and the client should ask `leader`. After lost-leadership, the command had reached
 * this node's log and may still commit. After overloaded, too-large, bad-request, bad-session, busy or unavailable,
 * nothing was done. The response's `definite` flag says whether an error is definite.
 */
export type ErrorCode =
  | 'not-leader'
  | 'lost-leadership'
  | 'overloaded'
  | 'too-large'
  | 'bad-request'
  | 'bad-session'
  | 'busy'
  | 'unavailable';

export type ClientResponse =
  | { readonly id: number; readonly ok: true; readonly result: KvResult }
  | { readonly id: number; readonly ok: true; readonly status: ReplicaStatus }
  | {
      readonly id: number;
      readonly ok: false;
      readonly error: ErrorCode;
      /** True if this copy of the request has not taken effect and never will. */
      readonly definite: boolean;
      readonly message: string;
      /** The leader, as far as this node knows. */
      readonly leader: RaftNodeId | null;
    };

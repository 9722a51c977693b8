/**
 * A planted bug: one entry of the catalogue. A bug replaces *rules*: the algorithm's named decisions, which raft, kv, replica and client
 * read from a record of pure functions and constants (`cluster/raft/rules.ts`, `cluster/replica/rules.ts`). The implementation never checks
 * whether a bug is on. It only calls its rules, which are the correct ones unless a bug replaces them.
 */

import type { RaftRules } from '../raft/rules.ts';
import type { ReplicaRules } from '../replica/rules.ts';

/** Which property breaks. */
export type Property =
  | 'election safety'
  | 'log matching'
  | 'leader completeness'
  | 'state-machine safety'
  | 'durability'
  | 'monotonicity'
  | 'linearizability'
  | 'liveness';

export interface Aid {
  /** Why the aid is needed, as a sentence fragment. */
  readonly why: string;
  readonly raft: Partial<RaftRules>;
}

export interface Bug {
  /** As given to --bug. */
  readonly name: string;
  readonly group: 'elections' | 'replication' | 'snapshots' | 'clients and reads' | 'membership';
  /** One line: what the wrong code does. */
  readonly what: string;
  /** One line: a schedule that exposes it. */
  readonly exposedBy: string;
  readonly breaks: readonly Property[];
  /** Where the bug is documented. */
  readonly source: string;
  /**
   * A safeguard that is disabled along with the bug, because it would mask or repair the bug. That may cause failures by itself, so the aid
   * can be run alone as `aid-of-NAME`: a control that separates the bug's failures from the aid's.
   */
  readonly aid?: Aid;
  readonly raft?: Partial<RaftRules>;
  readonly replica?: Partial<ReplicaRules>;
}

/**
 * A planted bug: a known mistake that `--bug` switches on in the built-in Raft cluster, to show that Ordeal finds it.
 * catalogue.ts lists them all.
 *
 * A bug replaces *rules*: the algorithm's named decisions, which raft, kv and replica read from a record of pure
 * functions and constants (`cluster/raft/rules.ts`, `cluster/replica/rules.ts`). The implementation never checks
 * whether a bug is on. It only calls its rules, which are the correct ones unless a bug replaces them.
 */

import type { RaftRules } from '../raft/rules.ts';
import type { ReplicaRules } from '../replica/rules.ts';

/** Which property breaks. */
export type BrokenProperty =
  | 'election safety'
  | 'log matching'
  | 'leader completeness'
  | 'state-machine safety'
  | 'durability'
  | 'monotonicity'
  | 'linearizability'
  | 'liveness';

/** Further rules that a bug needs in order to show, such as turning off PreVote. */
export interface BugAid {
  /** Why the aid is needed, as a sentence fragment. */
  readonly why: string;
  readonly raft: Partial<RaftRules>;
}

export interface Bug {
  /** The name that --bug accepts. */
  readonly name: string;
  readonly group: 'elections' | 'replication' | 'snapshots' | 'clients and reads' | 'membership';
  /** One line: what the wrong code does. */
  readonly what: string;
  /** A one-line description of a schedule that exposes the bug. */
  readonly exposedBy: string;
  readonly breaks: readonly BrokenProperty[];
  /** Where the bug is documented. */
  readonly source: string;
  /**
   * Disables a safeguard that would otherwise mask or repair the bug. Disabling it may cause failures by itself. To
   * tell those apart from the bug's failures, run the aid alone as `aid-of-NAME`.
   */
  readonly aid?: BugAid;
  /** `raft` and `replica` are the bug itself: the rules that it replaces. */
  readonly raft?: Partial<RaftRules>;
  readonly replica?: Partial<ReplicaRules>;
}

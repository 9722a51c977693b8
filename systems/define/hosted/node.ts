/**
 * A node, written as event handlers in one file. All its I/O goes through its host, so the same file runs as processes
 * and in the simulator, where a seed reproduces every event. The built-in replicas work the same way.
 *
 *     export default defineNode({
 *       name: 'echoes',
 *       operations: ['read', 'write'],
 *       start(host) {
 *         const values = new Map();
 *         return {
 *           message: (from, { key, value }) => values.set(key, value),
 *           request({ f, key, value }, reply) {
 *             if (f === 'write') for (const node of host.nodes) host.send(node, { key, value });
 *             reply.ok(f === 'read' ? (values.get(key) ?? null) : null);
 *           },
 *         };
 *       },
 *     });
 */

import type { Invocation, Json } from '../../../history/operation.ts';
import type { NodeHost } from '../../../world/host.ts';
import type { Limits } from '../limits.ts';
import type { NodeReport, OptionDefaults, OptionValues } from '../system.ts';

/** Returns its argument; exists only for type inference. */
export function defineNode<const O extends OptionDefaults = Record<never, never>, State = unknown>(
  node: NodeDefinition<O, State>,
): NodeDefinition<O, State> {
  return node;
}

export interface NodeDefinition<O extends OptionDefaults = OptionDefaults, State = unknown> {
  /** What lists and reports call the system. */
  readonly name: string;
  /** Size of the cluster, unless `--nodes` says otherwise. A hunt varies it, unless it is 1 or 2. Default: 3. */
  readonly nodes?: number;
  /** Options for `--set name=value`, as in a system. */
  readonly options?: O;
  /** The supported operations, named as in the workloads: `['read', 'write']`. */
  readonly operations: readonly string[];
  /**
   * Whether Raft's safety rules apply. Default: they do if `status` shows a vote and a log, or candidates that become
   * leaders of a term.
   */
  readonly raft?: boolean;
  /**
   * True if a healthy majority must serve within the recovery time while the other nodes are down or cut off.
   * Default: true with `raft: true`.
   */
  readonly majorityServes?: boolean;
  /**
   * True if only the leader serves, or `'writes'` if only it takes writes. Otherwise every node must serve, unless it
   * replies with `notDone`.
   */
  readonly leaderOnly?: boolean | 'writes';
  /**
   * What the store takes: `{ keyBytes: 250, valueBytes: 1000, keyCount: 5000 }`. `valueBytes: 0` means only numbers.
   * Without a limit, keys and values may be texts, long and many.
   */
  readonly limits?: Limits;
  /**
   * How long a lease lasts from the call of its `acquire`; 0 for a lock that never expires. A function receives the
   * options.
   */
  readonly holdMs?: number | { of(options: OptionValues<O>): number }['of'];
  /** Called each time the node starts, and returns its handlers. Only its disk survives a restart. */
  start(host: DefinedHost<O>): Handlers<State>;
  /**
   * Rules by name, checked after every simulated event. Each receives a list of `{ id, state }` for the running nodes.
   * It returns a description of the violation, or a falsy value, as in `isBad && 'what is wrong'`. Define them after
   * `start`, so that TypeScript can infer the state's type.
   */
  readonly invariants?: {
    readonly [name: string]: (
      nodes: readonly { readonly id: string; readonly state: State }[],
    ) => string | undefined | null | false | 0;
  };
}

/** Handlers run one at a time and must be synchronous. For anything that takes time, call the host with a callback. */
export interface Handlers<State = unknown> {
  /** Handles a message from another node. Messages may arrive late, twice, or never. */
  message?(from: string, message: never): void;
  /**
   * Handles a client's request, which is `{ f, key, value }`. Without a reply, the client times out and the outcome is
   * unknown.
   */
  request(operation: Invocation, reply: Reply): void;
  /**
   * The node's current role, so that faults can target the leader. A Raft node can show more, to have Raft's rules
   * checked.
   */
  status?(): RaftReport;
  /** The state passed to the invariants, which only read it. */
  state?(): State;
}

/** A status, with the state of figure 2 of the Raft paper. It is only read, so nothing needs to be copied. */
export interface RaftReport extends NodeReport {
  /** The node that got this node's vote in `term`, or null. */
  readonly vote?: string | null | undefined;
  /** The paper's name for `vote`. */
  readonly votedFor?: string | null | undefined;
  /** The node's log. Each entry has its `term`. */
  readonly log?: readonly ({ readonly term: number } | null)[];
  /** The index of the last committed entry. */
  readonly commitIndex?: number;
  /** The index of `log[0]`. Needed only if the log begins with a placeholder or is compacted. */
  readonly firstIndex?: number;
}

export interface Reply {
  /** The operation took effect. A read passes its value, and a compare-and-set `true` or `false`. */
  ok(result?: Json): void;
  /** The operation has not taken effect, and never will. */
  notDone(why: string): void;
  /** The operation may have taken effect. */
  unknown(why: string): void;
}

/** Everything that a node may use. */
export interface DefinedHost<O extends OptionDefaults = OptionDefaults> extends Omit<NodeHost, 'log'> {
  /** The node's name, such as `n1`. */
  readonly id: string;
  /** Names of all nodes, this one included. */
  readonly nodes: readonly string[];
  /** The values of the options, after `--set`. */
  readonly options: OptionValues<O>;
  /** The node's files, which survive a restart. */
  readonly disk: NodeHost['disk'];
  /**
   * Calls `fire` once, after `delayNs`. Only a clock that runs fast or jumps ahead shortens the wait. Timers can't be
   * cancelled.
   */
  after(delayNs: number, fire: () => void): void;
  /** Sends plain data to any node, including this one. Delivery is not guaranteed. */
  send(to: string, message: Json): void;
  /** Writes a line to the node's log, which reports show. */
  log(text: string): void;
}

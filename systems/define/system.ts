/**
 * A system is one file that says how its nodes start and how a client speaks to it. Only `name`, `client` and one of
 * `command` and `urls` are required; the other fields enable more faults or target them better.
 *
 *     export default defineSystem({
 *       name: 'my-store',
 *       command: ({ id, port, peers, directory }) =>
 *         ['./my-store', '--id', id, '--port', port, '--peers', peers.join(), '--data', directory],
 *       client: ({ url }) => ({
 *         read: async (key) => (await fetch(`${url}/${key}`)).json(),
 *         write: (key, value) => fetch(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value) }),
 *       }),
 *     });
 */

import type { LevelName } from '../../checker/isolation/src/index.ts';
import type { Json } from '../../history/operation.ts';
import type { Limits } from './limits.ts';

/** Returns its argument; exists only for type inference. */
export function defineSystem<const O extends OptionDefaults = Record<never, never>>(
  system: ProgramSystem<O>,
): ProgramSystem<O>;
export function defineSystem<const O extends OptionDefaults = Record<never, never>>(system: System<O>): System<O>;
export function defineSystem(system: AnySystem): AnySystem {
  return system;
}

export type AnySystem = System | ProgramSystem;

/** A system whose client is a program in any language. */
export interface ProgramSystem<O extends OptionDefaults = OptionDefaults> extends Omit<System<O>, 'client'> {
  readonly client: ClientProgram;
}

export interface System<O extends OptionDefaults = OptionDefaults> {
  /** What lists and reports call the system. */
  readonly name: string;
  /** A one-line description, shown in lists. */
  readonly summary?: string;
  /** Size of the cluster, from 1 to 9. Default: as many as `urls`, or 3; a hunt also tries 5. */
  readonly nodes?: number;
  /** The members that `command` writes out, if it does not use `peers`. Any other node must then serve a client. */
  readonly namedNodes?: readonly string[];
  /** In place of `nodes` and `command`, for nodes of several kinds: `{ db: { … }, web: { count: 2, … } }`. */
  readonly roles?: { readonly [name: string]: Role<O> };
  /**
   * What `--set name=value` can change. Each option has a default value, or a list of allowed values with the default
   * first: `{ lag: 10, reads: ['primary', 'copy'] }`.
   */
  readonly options?: O;

  /**
   * A node's program and arguments, or several programs. They run in the node's directory, and must stay in the
   * foreground. Words that begin with `./` or `../` are relative to the system file.
   */
  command?(node: Node<O>): Command | readonly Program[];
  /**
   * Names of a node's ports. Clients use the first. With namespaces, they may have fixed numbers: `{ client: 2379,
   * peer: 2380 }`.
   */
  readonly ports?: readonly [string, ...string[]] | { readonly [name: string]: number };
  /**
   * With `'namespaces'`, each node has its own address and host name, and `trial()` needs the system as a file.
   * Default: `'proxies'`.
   */
  readonly network?: 'proxies' | 'namespaces';
  /**
   * True if a node runs a program with setuid, setgid or a file capability, such as `sudo`. Ordeal then cannot notice
   * connections that bypass its proxies.
   */
  readonly needsSetuid?: boolean;
  /**
   * Polled until the node is ready. Throwing, `false` and a `fetch` response that is not ok all mean "not yet".
   * Default: the first port accepts connections.
   */
  ready?(node: Node<O>): unknown;
  /** How long a node may take to become ready. Default: 30 s; 60 s with `urls`. */
  readonly startMs?: number;
  /** With `'one-by-one'`, each node's first start waits until the node before it is ready. Default: `'together'`. */
  readonly startOrder?: 'together' | 'one-by-one';
  /** In place of `command`: the addresses of a running cluster, one per node. */
  readonly urls?: readonly string[];
  /** Like `urls`, but derived from the options. Return `undefined` to start a cluster with `command`. */
  urlsGiven?(options: OptionValues<O>): readonly string[] | undefined;

  /** Called once when all nodes are ready, for example to create a table or form the cluster. */
  prepare?(cluster: Cluster<O>): unknown;
  /**
   * Brings `node` into the cluster of `member`, the first node. Called after `prepare`, for each other node in turn.
   */
  joinStep?(node: Node<O>, member: Node<O>): unknown;
  /** Connects one client to the given node, and returns its operations. The client may also contact other nodes. */
  client(node: Node<O> & ClientAccess): GivenClient | Promise<GivenClient>;
  /** Called at the end of a trial on a running cluster, to remove the trial's data. */
  cleanUp?(cluster: Cluster<O>): unknown;
  /** The isolation level that the store's transactions promise. Default: strict serializability. */
  isolation?(options: OptionValues<O>): LevelName;
  /** True if a `scan` shows all its keys at one moment. By default, each key may be read at another. */
  readonly rangeSnapshots?: boolean | { of(options: OptionValues<O>): boolean }['of'];
  /**
   * How long a lease lasts from the call of its `acquire`; 0 for a lock that never expires. A function receives the
   * options.
   */
  readonly holdMs?: number | { of(options: OptionValues<O>): number }['of'];

  /** The store's version, for reports. A function is called with a node, after `prepare`. */
  readonly version?: string | { ask(node: Node<O>): string | Promise<string> }['ask'];
  /**
   * How long the store usually takes to replace a lost leader; 0 if it never does. The lengths of faults and trials
   * follow from it. A function receives the options.
   */
  readonly failoverMs?: number | { of(options: OptionValues<O>): number }['of'];
  /**
   * How long the store may take to serve while no fault is active. Default: 30 s, or three failovers if that is longer.
   */
  readonly recoveryMs?: number;
  /**
   * True if only `fsync`, `fdatasync` or `O_SYNC` make the store's data durable. The default nightly run then cuts the
   * power.
   */
  readonly syncsWithFsync?: boolean;
  /**
   * False if the store never takes a checkpoint or a snapshot, and never compacts. Replays then need none to show that
   * a crash is fixed.
   */
  readonly hasCheckpoints?: boolean;
  /** What an operator would do once all faults are healed, such as bootstrapping a cluster that has lost its quorum. */
  afterHealing?(cluster: Cluster<O>): unknown;

  /** A node's own view of its role, which is polled often. It lets faults aim at the leader. */
  status?(node: Node<O>): NodeReport | Promise<NodeReport>;
  /**
   * True if `status` gives a Raft role and term, both from one instant. Two leaders of one term are then a violation,
   * and so is a former leader that serves in a lower term.
   */
  readonly raft?: boolean;
  /**
   * True if a healthy majority must serve within `recoveryMs` while the other nodes are down or cut off. Default: true
   * with `raft: true`, or with a `failoverMs` above 0.
   */
  readonly majorityServes?: boolean;
  /**
   * True if only the leader serves, or `'writes'` if only it takes writes. Otherwise every node must serve, unless the
   * client says `NotDone`.
   */
  readonly leaderOnly?: boolean | 'writes';
  /**
   * The longest keys and values that the store takes, and the most keys. Without a limit, they may be texts, long and
   * many.
   */
  readonly limits?: Limits;
  /**
   * What an administrator can ask of the store. Each function must throw if it is refused. Any node may be asked to
   * compact or to change the members.
   */
  readonly admin?: {
    /** Makes `joining` a member. The faults `membership` and `wipe` need `add`, `remove` and `status`. */
    add?(node: Node<O>, joining: Node<O>): unknown;
    /** Takes `leaving` out of the cluster. */
    remove?(node: Node<O>, leaving: Node<O>): unknown;
    /**
     * True if a removed member returns without its data: Ordeal kills it, empties its directory, calls `add`, starts it
     * and calls `joinStep`.
     */
    readonly startsEmpty?: boolean;
    /** Hands the leadership to the node `to`. The fault `transfer` needs this and `status`. */
    transfer?(node: Node<O>, to: Node<O>): unknown;
    /** Compacts the node's log, for the fault `compact`. */
    compact?(node: Node<O>): unknown;
  };

  /**
   * A node's wall clock, as a Date or in milliseconds since 1970. It proves that the fault `clock` reached the node.
   */
  time?(node: Node<O>): number | Date | Promise<number | Date>;
  /** Faults of your own, by the names that `--faults` takes. */
  readonly faults?: { readonly [name: string]: OwnFault<O> };
  /** Built-in faults that do not apply, each with the reason: `{ power: 'it keeps no files' }`. */
  readonly unsupportedFaults?: { readonly [name: string]: string };

  /** Ends a node of a running cluster abruptly. */
  kill?(node: Node<O>): unknown;
  /** Starts a killed node again. */
  restart?(node: Node<O>): unknown;
  /** Freezes a node. */
  pause?(node: Node<O>): unknown;
  /** Lets a paused node continue. */
  resume?(node: Node<O>): unknown;
  /**
   * Blocks exactly these links, each a `{ from, to }` of two nodes, and opens all others. An empty list heals the
   * network.
   */
  cut?(links: readonly { readonly from: Node<O>; readonly to: Node<O> }[]): unknown;
  /**
   * Whether the node `from` can reach the node `to`, which shows that `cut` works. Throwing, hanging, `false` and a
   * `fetch` response that is not ok all mean no.
   */
  reaches?(link: { readonly from: Node<O>; readonly to: Node<O> }): unknown;
}

/** One process that speaks JSON lines (docs/reference/client-protocol.md). It runs in the folder of the system file. */
export type ClientProgram = Program;

/**
 * One kind of node. The only node of the role "db" is called "db"; several are "db1", "db2" and so on. What a role
 * leaves out is taken from the system, except for `prepare` and `joinStep`, which are called once the role's nodes are
 * ready.
 */
export interface Role<O extends OptionDefaults = OptionDefaults>
  extends Pick<System<O>, 'command' | 'ready' | 'startOrder' | 'prepare' | 'joinStep' | 'status' | 'time'> {
  /** How many nodes have this role. All roles together may have 24. Default: 1. */
  readonly count?: number;
  /** The roles that must be ready before its first start. */
  readonly after?: readonly string[];
  /** True if clients connect to its nodes. At least one role must take clients. Default: `false`. */
  readonly clients?: boolean;
  /**
   * False if it keeps no data in its directory, so that `power`, `disk` and `flip` do not aim at it. Default: `true`.
   */
  readonly disk?: boolean;
  /** Names of each node's ports; `[]` if it listens on none. Default: the system's. */
  readonly ports?: readonly string[] | { readonly [name: string]: number };
}

/** A fault such as an upgrade or a shard move. `injected` is what `inject` returned. */
export interface OwnFault<O extends OptionDefaults = OptionDefaults> {
  /** What the fault does, in one line. */
  readonly summary?: string;
  /** Each occurrence hits one of these. Default: `['one']`. */
  readonly targets?: readonly ('one' | 'minority' | 'majority' | 'all' | 'leader')[];
  /** The role whose nodes it hits. Default: each in turn. */
  readonly role?: string;
  /** Causes the fault. Throw `NotDone` to be called again a little later. */
  inject(fault: FaultAccess<O>): unknown;
  /**
   * Called just before `heal`, with what `inject` returned. Returns what shows that the fault took effect, or a falsy
   * value if it did not.
   */
  evidence(fault: FaultAccess<O>, injected: Untyped): unknown;
  /** Undoes the fault. Called again for up to 30 s if it throws. */
  heal?(fault: FaultAccess<O>, injected: Untyped): unknown;
}

export interface FaultAccess<O extends OptionDefaults = OptionDefaults> extends Cluster<O> {
  /** The nodes that this occurrence hits. */
  readonly targets: readonly Node<O>[];
  /** The first of `targets`. */
  readonly node: Node<O>;
  /** A whole number from 0 to `below` - 1. The same schedule gives the same numbers. */
  draw(below: number): number;
  /** Kills a node's processes. */
  kill(node: Node<O>): Promise<void>;
  /** Starts a killed node from a new call of `command`, and waits until it is ready. */
  restart(node: Node<O>): Promise<void>;
}

/** Passed to a client along with its node. */
export interface ClientAccess {
  /** URLs of all nodes, in the order of `nodes`. */
  readonly urls: readonly string[];
  /**
   * Call this with a node's name when the client switches to it, so that the history names the node that answered.
   * After a redirect, pass the final URL.
   */
  turnsTo(node: string): void;
}

/**
 * One method per supported operation: `read(key)`, `write(key, value)`. Return the result, or a `fetch` response whose
 * body is the result. **An operation that throws or times out may still have taken effect**: only `throw new
 * NotDone(why)` says that it did not and never will. A `fetch` response that is not ok counts as a thrown error, except
 * that a read's 404 means "no value".
 */
export interface Client extends KnownOperations {
  /** Any other workload operation. Its arguments are the key (if any), then the value (if any). */
  readonly [operation: string]: Untyped;
}

// biome-ignore lint/suspicious/noExplicitAny: only the workload knows these types, and no other index signature accepts a class instance
type Untyped = any;
type Method = (...args: Untyped[]) => unknown;

/** Like `Client`, but the parameters of an object literal's methods need no types. */
type GivenClient =
  (KnownOperations & { readonly [operation: string]: Method | undefined }) | (KnownOperations & object);

interface KnownOperations
  extends Partial<Record<'add' | 'inc' | 'enqueue' | 'dequeue' | 'acquire' | 'release' | 'submit', Method>> {
  /** Returns the key's value, or `null` if it was never written. */
  read?(key: string): unknown;
  /** Sets the value. */
  write?(key: string, value: Json): unknown;
  /** Compare-and-set. Returns `true`, or `false` if the value was not the expected one. */
  cas?(key: string, expected: Json, value: Json): unknown;
  /** Removes the key, which then reads as `null`. `false`, 0 and HTTP 404 mean that it was already missing. */
  delete?: Method;
  /** `scan(from, to)` returns the keys from `from` on, without `to`, in ascending order: `[[key, value], …]`. */
  scan?: Method;
  /** Returns the key's text, in the workload `kv`. */
  get?(key: string): unknown;
  /** Replaces the text. */
  put?(key: string, value: Json): unknown;
  /** Returns the whole new text; in the workload `log`, the message's offset. */
  append?(key: string, text: string): unknown;
  /** Returns any number of a log's messages from this offset on, without a gap: `[[offset, message], …]`. */
  poll?(key: string, offset: number): unknown;
  /**
   * Returns the changes to the keys from `from` up to `to` that have arrived after a revision, as
   * `[[revision, key, value or null], …]`, or `{ compacted: revision }`. Keep the stream open for the next call.
   */
  watch?: Method;
  /**
   * Runs all steps in one transaction. A step is `['r', key, null]`, `['w', key, value]` or `['append', key, value]`.
   * Returns the same steps, with each read's result in place of `null`.
   */
  txn?(steps: readonly TransactionStep[]): unknown;
  /**
   * Moves `{ from, to, amount }` between two accounts; throws `NotDone` for insufficient funds. `read(accounts)` must
   * return all balances.
   */
  transfer?(transfer: Transfer): unknown;
  /** Called when this client is retired. It is not recorded as an operation. */
  close?(): unknown;
}

/** Reads a key (null if it was never written), writes it, or appends to the list it holds. */
export type TransactionStep = readonly [f: 'r' | 'w' | 'append', key: string, value: Json];

export interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** Thrown by a client that is certain the operation has not taken effect and never will. */
export class NotDone extends Error {
  override readonly name = 'NotDone';
}

/** A node's addresses and settings. Addresses are written as "127.0.0.1:10001". */
export interface Node<O extends OptionDefaults = OptionDefaults> {
  /** The node's name, such as `n1`. */
  readonly id: string;
  /** Names of all nodes. */
  readonly nodes: readonly string[];
  /** The name of its role; empty in a system without roles. */
  readonly role: string;
  /** Its number among the nodes of its role, from 1. */
  readonly number: number;
  /** Names of the nodes of each role. */
  readonly roles: { readonly [role: string]: readonly string[] };
  /** The address on which the node must listen, and to which clients connect. */
  readonly host: string;
  /** Its port; the first one, if it has several. */
  readonly port: number;
  /** The node's URL, such as `http://127.0.0.1:10001`. For a running cluster, this is its entry in `urls`. */
  readonly url: string;
  /** The node's port for each name in the system's `ports`. */
  readonly ports: { readonly [name: string]: number };
  /**
   * The addresses at which this node reaches the others of its role, as `host:port`. Faults cut and delay these links.
   */
  readonly peers: readonly string[];
  /** Like `peers`, for a single node and optionally one of its named ports. */
  addressOf(node: string, port?: string): string;
  /** Like `addressOf`, for all nodes of a role. */
  addressesOf(role: string, port?: string): string[];
  /** One address at which all other nodes reach a node, for systems that advertise a single address per member. */
  sharedAddress(node: string, port?: string): string;
  /** The node's data directory, which survives restarts. */
  readonly directory: string;
  /** True at the node's first start, and after a wipe, when it must not found another cluster. */
  readonly firstStart: boolean;
  /** While it returns to the cluster under `admin.startsEmpty`: the names of the members, its own included. */
  readonly joins?: readonly string[] | undefined;
  /** The last thousand lines that it has written since its latest start, for `ready`. */
  readonly output: string;
  /** True if the trial has the fault `power` or `disk`. */
  readonly syncsMatter?: boolean;
  /** An identifier unique to this trial, for naming tables and topics in a shared cluster. */
  readonly trial: string;
  /** The name of the trial's workload, for a client whose operations depend on it. */
  readonly workload: string;
  /** The values of the system's options, after `--set`. */
  readonly options: OptionValues<O>;
}

export interface Cluster<O extends OptionDefaults = OptionDefaults> {
  /** All nodes. */
  readonly nodes: readonly Node<O>[];
  /** Their URLs, in the same order. */
  readonly urls: readonly string[];
  /** The values of the system's options, after `--set`. */
  readonly options: OptionValues<O>;
}

/** A program and its arguments. */
export type Command = readonly (string | number)[] | Program;

export interface Program {
  /** The program and its arguments. No shell sees them. */
  readonly command: readonly (string | number)[];
  /** Added to Ordeal's own environment. A value of `undefined` removes the variable. */
  readonly environment?: { readonly [name: string]: string | number | undefined };
  /** The same as `environment`. */
  readonly env?: { readonly [name: string]: string | number | undefined };
}

export interface NodeReport {
  /** Faults use `'leader'` and `'follower'`; any other value is only displayed. */
  readonly role: string;
  /** Increases with each new leader. If two nodes claim leadership, the higher term wins. */
  readonly term?: number;
  /** Nodes of different shards have different leaders, and so have nodes of different roles. */
  readonly shard?: string | number;
  /** Names of the members, if they can change. */
  readonly members?: readonly string[];
}

export type OptionDefaults = { readonly [name: string]: string | number | boolean | readonly string[] };
/** `{ level: ['weak', 'strong'], lag: 10 }` gives `{ level: 'weak' | 'strong', lag: number }`. */
export type OptionValues<O extends OptionDefaults> = { readonly [N in keyof O]: OptionValue<O[N]> };

type OptionValue<Default> = Default extends readonly (infer Value)[]
  ? Value
  : Default extends number
    ? number
    : Default extends boolean
      ? boolean
      : string;

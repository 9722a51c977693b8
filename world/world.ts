/**
 * The environment that faults act on: nodes, links, clocks and disks, regardless of the software that the nodes run. Client and operator
 * requests are not part of it. It uses callbacks instead of promises, so that in the simulator everything between two events is
 * synchronous, which keeps it fast and repeatable.
 */

import type { Json } from '../history/operation.ts';
import type { Reason } from '../history/reasons/reason.ts';
import type { LogLine, MessageRecord, NodeEvent } from '../history/trial-records.ts';

/** A node's name, such as "n1". It is stable across restarts. */
export type NodeId = string;

/** Time as the trial sees it: real on processes, virtual in the simulator. Integer nanoseconds since the start of the trial. */
export interface Clock {
  now(): number;
  /** Calls `fire` once, `delayNs` from now; the returned function cancels it. */
  after(delayNs: number, fire: () => void): () => void;
}

/** The faults that a world can support. A fault that needs a missing capability is rejected, by name, before the trial starts. */
export const CAPABILITIES = [
  'links',
  /** Cutting a link closes its connections. Without this capability, a cut only drops traffic. */
  'close',
  /** Links can add latency or limit bandwidth. */
  'delay',
  /** Links can lose, duplicate and reorder individual messages; impossible on opaque byte streams. */
  'messages',
  'kill',
  'pause',
  'clock',
  'disk',
  'membership',
  'transfer',
  'compact',
  'wipe',
  'flip',
] as const;
export type Capability =
  | (typeof CAPABILITIES)[number]
  /** Nodes are ordinary programs that Ordeal starts, so it controls their machines (machines.ts). */
  | 'machine'
  /** Clients reach the nodes over TCP, at addresses that Ordeal chooses. */
  | 'clients';

/** How one direction of one link treats messages. Integers only; probabilities in parts per million. */
export interface LinkRule {
  /** Drops messages but keeps the connection open. */
  readonly drop: boolean;
  /** The connection itself is closed and refused. */
  readonly cut: boolean;
  readonly lossPpm: number;
  readonly duplicatePpm: number;
  /** Share of messages that are held back by an extra `delayNs + jitter`, and so overtaken by later ones. */
  readonly reorderPpm: number;
  readonly delayNs: number;
  /** Adds a uniformly random delay of up to this much. Messages stay in order unless `reorderPpm` is set. */
  readonly jitterNs: number;
  /** Bytes per second, or 0 for no limit. */
  readonly bytesPerSecond: number;
}

export const CLEAR_LINK: LinkRule = {
  drop: false,
  cut: false,
  lossPpm: 0,
  duplicatePpm: 0,
  reorderPpm: 0,
  delayNs: 0,
  jitterNs: 0,
  bytesPerSecond: 0,
};

export function sameRule(a: LinkRule, b: LinkRule): boolean {
  return (Object.keys(CLEAR_LINK) as (keyof LinkRule)[]).every((name) => a[name] === b[name]);
}

export interface DirectedLink {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** Both directions between every two nodes. */
export function allLinks(nodes: readonly NodeId[]): DirectedLink[] {
  return nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
}

export interface RuledLink extends DirectedLink {
  readonly rule: LinkRule;
}

/** Message counts for one directed link since the trial began. */
export interface LinkCounts extends DirectedLink {
  readonly sent: number;
  readonly delivered: number;
  readonly dropped: number;
  readonly delayed: number;
  readonly duplicated: number;
  readonly reordered: number;
}

/** Skews a node's clock relative to the trial's. The clock jumps once by `offsetNs`, then runs at a rate of 1 + ratePpm/10^6. */
export interface ClockSetting {
  readonly offsetNs: number;
  readonly ratePpm: number;
}

/** State of a node as seen from outside. */
export type NodeState = 'starting' | 'running' | 'paused' | 'killed' | 'exited';

export interface NodeView {
  readonly id: NodeId;
  readonly state: NodeState;
}

/** The evidence an action produced: facts observed after it, as plain data. */
export type Evidence = { readonly [name: string]: Json };

export type DiskFault =
  /** Every sync takes this much longer. */
  | { readonly disk: 'slow'; readonly delayNs: number }
  /** Writes fail as on a full disk. */
  | { readonly disk: 'full' }
  | { readonly disk: 'healthy' };

/** Selects the bit to flip: two random 32-bit numbers, which the world maps onto the available files and bits. */
export interface BitChoice {
  /** Selects among the non-empty files, sorted by name. */
  readonly file: number;
  /** Selects a bit of that file. */
  readonly bit: number;
}

/**
 * How the faults of a schedule reach the nodes. Each `done` is called once, asynchronously, with evidence observed after the action. A
 * method is called only if `capabilities` includes it; unsupported methods may throw.
 */
export interface World {
  readonly kind: 'processes' | 'simulator';
  readonly clock: Clock;
  readonly capabilities: ReadonlySet<Capability>;
  /** All nodes, in a fixed order, including those that do not belong to the cluster yet. */
  readonly nodes: readonly NodeId[];
  view(node: NodeId): NodeView;
  /** Calls `fire` once, after the next event in which a node becomes leader. Not every world can detect this. */
  whenElected?(fire: () => void): void;

  /** Replaces the rules of the given directed links; other links keep theirs. */
  setLinks(rules: readonly RuledLink[], done: () => void): void;
  linkCounts(done: (counts: readonly LinkCounts[]) => void): void;
  /** Kills a node immediately; its unsynced data is lost. */
  kill(node: NodeId, done: (evidence: Evidence) => void): void;
  /** Restarts a killed or exited node with its existing disk. Calls `done` when it serves again, has exited, or is not ready in time. */
  restart(node: NodeId, done: (evidence: Evidence) => void): void;
  pause(node: NodeId, done: (evidence: Evidence) => void): void;
  resume(node: NodeId, done: (evidence: Evidence) => void): void;
  /** Jumps the clock by `offsetNs` relative to now, and sets its rate. The evidence is what the node's clock then reads. */
  setClock(node: NodeId, setting: ClockSetting, done: (evidence: Evidence) => void): void;
  /** Brings a node's clock back to the trial's. */
  resetClock(node: NodeId, done: (evidence: Evidence) => void): void;
  setDisk(node: NodeId, fault: DiskFault, done: (evidence: Evidence) => void): void;
  /** Deletes everything a killed node has on disk. */
  wipe(node: NodeId, done: (evidence: Evidence) => void): void;
  /**
   * Flips one bit in a stopped node's files. On success, the evidence has `flipped: true`, the bit's location, and the byte before and
   * after. Otherwise it has `flipped: false` and the reason.
   */
  flipBit(node: NodeId, choice: BitChoice, done: (evidence: Evidence) => void): void;
  /** Sets whether a node may exit on its own, as some do after removal. Worlds without this method go by the node's exit code. */
  mayEnd?(node: NodeId, may: boolean): void;
}

/** What a world reports while a trial runs; the trial hands it to the recorder. */
export interface WorldObserver {
  nodeEvent(event: NodeEvent): void;
  logLine(line: LogLine): void;
  message(record: MessageRecord): void;
  /** Reports a failure. An unrequested node exit sets `detail.node` and is a violation. A failure in Ordeal itself is `broken`. */
  failure(reason: Reason, detail: Json): void;
}

/** Looks up what a world keeps for a node. Throws for an unknown node. */
export function nodeIn<T>(nodes: ReadonlyMap<NodeId, T>, id: NodeId): T {
  const node = nodes.get(id);
  if (node === undefined) throw new Error(`there is no node ${id}; there are: ${[...nodes.keys()].join(', ')}`);
  return node;
}

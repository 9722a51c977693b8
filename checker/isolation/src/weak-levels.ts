/**
 * Decides the weak levels of a register history without a search (after Biswas and Enea, 2019). At these levels, what a
 * transaction must see does not depend on the version order. Every write that it must see then precedes the version
 * that it read, and the level holds exactly if these constraints have no cycle.
 */

import type { Budget } from './budget.ts';
import { type Edges, RW, WR, WW } from './graph/edges.ts';
import { componentsOf, graphOf } from './graph/graph.ts';
import { groupsOf, reversed, targetsOf } from './groups.ts';
import { OK, type TransactionHistory } from './history.ts';
import type { Decision } from './judgement.ts';
import { implies, type Level, type Model, PLAIN, STRONG, type Strength } from './levels.ts';
import { likelyTimes } from './likely-times.ts';
import { countLeading } from './lists.ts';
import { levelGraph } from './rules.ts';
import { INITIAL, type RegisterRead, type RegisterVersions } from './rw-register/versions.ts';
import { smoothOrder } from './smooth-order.ts';
import type { Writes } from './writes.ts';

export const isWeak = (level: Level): boolean => implies('causal', level);

/** An estimate of the memory that a constraint takes. */
const CONSTRAINT_BYTES = 100;
/** This many constraints are always kept, even if they repeat, so that each stale read is counted. */
const REPEATS_MAX = 100_000;

/** Receives a read, and a writer of its key that the reader must see. */
type Sees = (read: RegisterRead, writer: number) => void;

/** The reader had to see the writer, but read the version of `source`, which is -1 for the initial one. */
interface Miss {
  readonly reader: number;
  readonly writer: number;
  readonly source: number;
}

export class WeakLevels {
  /** Who read from whom, and the order of sessions and of time. */
  private readonly known: Edges;
  private readonly history: TransactionHistory;
  private readonly owner: Int32Array;
  private readonly versions: RegisterVersions;

  constructor(history: TransactionHistory, { owner }: Writes, versions: RegisterVersions, known: Edges) {
    this.history = history;
    this.owner = owner;
    this.versions = versions;
    this.known = known;
  }

  /** Null if this method does not apply: causal needs sessions, and memory for their clocks. */
  decide({ level, strength }: Model, budget: Budget): Decision | null {
    const edges = this.known.copy();
    budget.spend(5 * (edges.length + this.versions.reads.length));
    const missed: Miss[] = [];
    // Wide reads give the same constraint many times. This table remembers most pairs of writers that have one.
    const recent = new Float64Array(level === 'read-committed' ? 0 : 2 * this.versions.reads.length + 1);
    let isComplete = true;
    const sees: Sees = ({ transaction, version }, writer) => {
      const source = version === INITIAL ? -1 : this.owner[version]!;
      if (writer === source || writer === transaction) return;
      const pair = source * edges.transactions + writer;
      const slot = ((Math.imul(source, 0x9e3779b1) + writer) >>> 1) % recent.length;
      if (source >= 0 && recent[slot] === pair && edges.length > REPEATS_MAX) return;
      recent[slot] = pair;
      isComplete &&= missed.length < REPEATS_MAX || CONSTRAINT_BYTES * missed.length < budget.memoryBytes;
      if (!isComplete) return;
      budget.spend(10);
      if (source >= 0) edges.add(writer, source, WW);
      missed.push({ reader: transaction, writer, source });
    };
    if (level === 'read-atomic') this.seenDirectly(strength, budget, sees);
    if (level === 'causal' && !this.seenCausally(strength, budget, sees)) return null;
    isComplete &&= level === 'read-committed' || budget.spend(0);
    const { of, anyCircular } = componentsOf(levelGraph(edges, 'read-committed', strength));
    const stale = missed.filter(({ writer, source }) => source < 0 || of[writer] === of[source]);
    if (anyCircular || stale.length > 0) return { outcome: 'broken', edges: this.shown(stale, strength) };
    return { outcome: isComplete ? 'holds' : 'unknown' };
  }

  /** The reads that are stale in the likeliest order of writes. Every cycle of constraints has one. */
  private shown(misses: readonly Miss[], strength: Strength): Edges {
    if (misses.length === 0) return this.known;
    const edges = this.known.copy();
    const rank = new Float64Array(edges.nodes);
    rank.set(likelyTimes(this.history, edges));
    const order = smoothOrder(levelGraph(edges, 'read-committed', strength), rank);
    if (order === null) return edges;
    for (const { reader, writer, source } of misses) {
      if (source >= 0 && order.placeOf[source]! > order.placeOf[writer]!) continue;
      if (source >= 0) edges.add(source, writer, WW);
      edges.add(reader, writer, RW);
    }
    return edges;
  }

  /**
   * A transaction sees those that it read from and, depending on the strength, its predecessors in its session or in
   * time.
   */
  private seenDirectly(strength: Strength, budget: Budget, sees: Sees): void {
    const { events, client, outcome, size, keys, stepKey } = this.history;
    const { reads, versionOf } = this.versions;
    const readFrom = reversed(this.known.graphOf(WR));
    const readsOf = groupsOf(size, reads.length, (at) => reads[at]!.transaction);
    const written = graphOf(
      size,
      stepKey.length,
      (step) => (versionOf[step] === step ? this.owner[step]! : -1),
      (step) => stepKey[step]!,
    );
    /** The current transaction's reads of a key, as a linked list. Reads of earlier transactions have lower numbers. */
    const lastRead = new Int32Array(keys.length).fill(-1);
    const previousRead = new Int32Array(reads.length);
    const lastInSession = new Map<number, number>();
    /** By key, the acknowledged writers that no other acknowledged writer follows in time. */
    const latest = keys.map((): { readonly writer: number; readonly end: number }[] => []);
    const begin = new Int32Array(size);
    for (const [now, event] of events.entries()) {
      if (event < 0) {
        if (strength === STRONG && outcome[~event] === OK)
          for (const key of targetsOf(written, ~event))
            latest[key] = [...latest[key]!.filter(({ end }) => end > begin[~event]!), { writer: ~event, end: now }];
        continue;
      }
      begin[event] = now;
      const firstRead = readsOf.offsets[event]!;
      for (let at = firstRead; at < readsOf.offsets[event + 1]!; at++) {
        const read = reads[at]!;
        previousRead[at] = lastRead[read.key]!;
        lastRead[read.key] = at;
        const own = lastInSession.get(client[event]! * keys.length + read.key);
        if (own !== undefined) sees(read, own);
        for (const { writer } of latest[read.key]!) sees(read, writer);
      }
      for (const writer of targetsOf(readFrom, event)) {
        const from = written.offsets[writer]!;
        const to = written.offsets[writer + 1]!;
        if (!budget.spend(5 + to - from)) return;
        for (let write = from; write < to; write++)
          for (let at = lastRead[written.targets[write]!]!; at >= firstRead; at = previousRead[at]!)
            sees(reads[at]!, writer);
      }
      if (strength !== PLAIN && outcome[event] === OK)
        for (const key of targetsOf(written, event)) lastInSession.set(client[event]! * keys.length + key, event);
    }
  }

  /**
   * Follows visibility with vector clocks. Returns false without sessions, or if the clocks would exceed the memory.
   */
  private seenCausally(strength: Strength, budget: Budget, sees: Sees): boolean {
    if (strength === PLAIN) return false;
    const { client, outcome, size } = this.history;
    const numbers = new Map<number, number>();
    const sessionOf = new Int32Array(size).fill(-1);
    const writersByKey = this.versions.versions.map((versions) => {
      const bySession = new Map<number, number[]>();
      for (const version of versions) {
        const writer = this.owner[version]!;
        // A transaction of unknown outcome need not precede its client's later ones.
        const name = outcome[writer] === OK ? client[writer]! : ~writer;
        if (!numbers.has(name)) numbers.set(name, numbers.size);
        const session = numbers.get(name)!;
        sessionOf[writer] = session;
        if (bySession.has(session)) bySession.get(session)!.push(writer);
        else bySession.set(session, [writer]);
      }
      for (const writers of bySession.values()) if (writers.length > 1) writers.sort((a, b) => a - b);
      return bySession;
    });
    const graph = levelGraph(this.known, 'read-committed', strength);
    const width = numbers.size;
    if (4 * width * graph.nodes > budget.memoryBytes / 2) return false;
    const { of, anyCircular } = componentsOf(graph);
    if (anyCircular) return true;
    const inOrder = new Int32Array(graph.nodes);
    for (let node = 0; node < graph.nodes; node++) inOrder[graph.nodes - 1 - of[node]!] = node;
    /** For each node and session, the last writer that the node sees. */
    const clocks = new Int32Array(width * graph.nodes).fill(-1);
    for (const node of inOrder) {
      if (!budget.spend((width * (graph.offsets[node + 1]! - graph.offsets[node]!)) >> 1)) return true;
      for (let at = graph.offsets[node]!; at < graph.offsets[node + 1]!; at++)
        for (let session = 0, to = width * graph.targets[at]!; session < width; session++, to++)
          clocks[to] = Math.max(
            clocks[to]!,
            node < size && sessionOf[node] === session ? node : clocks[width * node + session]!,
          );
    }
    for (const read of this.versions.reads) {
      if (!budget.spend(3 * writersByKey[read.key]!.size)) return true;
      for (const [session, writers] of writersByKey[read.key]!) {
        const last = clocks[width * read.transaction + session]!;
        // What the version's writer saw precedes the version anyway.
        const settled = read.version === INITIAL ? -1 : clocks[width * this.owner[read.version]! + session]!;
        if (last <= settled) continue;
        const count = countLeading(writers, (one) => one <= last);
        if (count > 0 && writers[count - 1]! > settled) sees(read, writers[count - 1]!);
      }
    }
    return true;
  }
}

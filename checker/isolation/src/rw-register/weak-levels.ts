/**
 * Decides read committed, read atomic and causal for a register history without a search, after Biswas and Enea, "On
 * the Complexity of Checking Transactional Consistency" (2019).
 *
 * Their axioms have one form: if a transaction reads a key from t1, and another writer t2 of that key is visible to it,
 * then t2 commits before t1. At these levels, visibility does not depend on the commit order. At read atomic it is one
 * step of wr, session or real-time order, and at causal it is the transitive closure of these. So all constraints can
 * be added as ww edges in one pass. The level holds exactly if the result is acyclic, and no reader of an initial value
 * sees a writer of that key.
 *
 * Read committed is Adya's, and adds no constraints. The strength of a level says whether session order (SESSION) and
 * also real time (STRONG) count.
 */

import type { Budget } from '../budget.ts';
import { type Edges, RW, WR, WW } from '../graph/edges.ts';
import { buildGraph, findComponents } from '../graph/graph.ts';
import { groupItems, reverseGraph, targetsOf } from '../graph/groups.ts';
import { buildLevelGraph } from '../graph/level-graph.ts';
import { sortTopologically } from '../graph/topological-sort.ts';
import { OK, type TransactionHistory } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import type { Decision } from '../judgement.ts';
import { type ConsistencyModel, implies, type Level, PLAIN, STRONG, type Strength } from '../levels/levels.ts';
import { countLeading } from '../lists.ts';
import { estimateCommitTimes } from './commit-times.ts';
import { INITIAL, type RegisterVersions } from './versions.ts';

export const isWeakLevel = (level: Level): boolean => implies('causal', level);

/** An estimate of the memory that a constraint takes. */
const CONSTRAINT_BYTES = 100;
/** This many constraints are always kept, even if they repeat, so that each stale read is counted. */
const ALWAYS_KEPT_CONSTRAINTS = 100_000;

/** Receives the step of a read, and a writer of its key that the reader must see. */
type OnVisibleWriter = (read: number, writer: number) => void;

/** The reader had to see the writer, but read the version of `source`, which is -1 for the initial one. */
interface CommitOrderConstraint {
  readonly reader: number;
  readonly writer: number;
  readonly source: number;
}

export class WeakLevelChecker {
  /** The wr, process and realtime edges. */
  private readonly observed: Edges;
  private readonly history: TransactionHistory;
  private readonly transactionOf: Int32Array;
  private readonly versions: RegisterVersions;

  constructor(history: TransactionHistory, { transactionOf }: WriteIndex, versions: RegisterVersions, observed: Edges) {
    this.history = history;
    this.transactionOf = transactionOf;
    this.versions = versions;
    this.observed = observed;
  }

  /** Null if this method does not apply: causal needs sessions, and memory for their clocks. */
  decide({ level, strength }: ConsistencyModel, budget: Budget): Decision | null {
    // Read committed adds no constraints.
    const edges = level === 'read-committed' ? this.observed : this.observed.copy();
    budget.spend(5 * (edges.length + this.versions.reads.length));
    const constraints: CommitOrderConstraint[] = [];
    // Wide reads give the same constraint many times. This table remembers most pairs of writers that have one.
    const recentPairs = new Float64Array(level === 'read-committed' ? 0 : 2 * this.versions.reads.length + 1);
    // False once constraints were dropped for lack of memory or time. A cycle still counts then, but its absence does
    // not.
    let hasAllConstraints = true;
    const addConstraint: OnVisibleWriter = (read, writer) => {
      const transaction = this.transactionOf[read]!;
      const version = this.versions.versionReadBy[read]!;
      const source = version === INITIAL ? -1 : this.transactionOf[version]!;
      if (writer === source || writer === transaction) return;
      const pair = source * edges.transactions + writer;
      const slot = ((Math.imul(source, 0x9e3779b1) + writer) >>> 1) % recentPairs.length;
      const isRepeat = source >= 0 && recentPairs[slot] === pair;
      if (isRepeat && edges.length > ALWAYS_KEPT_CONSTRAINTS) return;
      recentPairs[slot] = pair;
      hasAllConstraints &&=
        constraints.length < ALWAYS_KEPT_CONSTRAINTS || CONSTRAINT_BYTES * constraints.length < budget.memoryBytes;
      if (!hasAllConstraints) return;
      budget.spend(10);
      if (source >= 0) edges.add(writer, source, WW);
      constraints.push({ reader: transaction, writer, source });
    };
    if (level === 'read-atomic') this.visitDirectlyVisible(strength, budget, addConstraint);
    if (level === 'causal' && !this.visitCausallyVisible(strength, budget, addConstraint)) return null;
    hasAllConstraints &&= level === 'read-committed' || budget.spend(0);
    const { componentOf, hasCycle } = findComponents(buildLevelGraph(edges, 'read-committed', strength));
    const violated = constraints.filter(
      ({ writer, source }) => source < 0 || componentOf[writer] === componentOf[source],
    );
    if (hasCycle || violated.length > 0)
      return { outcome: 'broken', edges: this.buildExampleGraph(violated, strength) };
    return { outcome: hasAllConstraints ? 'holds' : 'unknown' };
  }

  /**
   * Builds the graph from which the example is taken. A cycle of constraints is hard to read, so this fixes the
   * likeliest commit order, and shows each constraint that it violates as a stale read with an rw edge. Every cycle has
   * such a constraint.
   */
  private buildExampleGraph(constraints: readonly CommitOrderConstraint[], strength: Strength): Edges {
    if (constraints.length === 0) return this.observed;
    const edges = this.observed.copy();
    const rank = new Float64Array(edges.nodes);
    rank.set(estimateCommitTimes(this.history, edges));
    const order = sortTopologically(buildLevelGraph(edges, 'read-committed', strength), rank);
    if (order === null) return edges;
    for (const { reader, writer, source } of constraints) {
      if (source >= 0 && order.positionOf[source]! > order.positionOf[writer]!) continue;
      if (source >= 0) edges.add(source, writer, WW);
      edges.add(reader, writer, RW);
    }
    return edges;
  }

  /**
   * A transaction sees those that it read from and, depending on the strength, its predecessors in its session or in
   * time.
   */
  private visitDirectlyVisible(strength: Strength, budget: Budget, onVisible: OnVisibleWriter): void {
    const { events, client, outcome, size, keys, stepKey } = this.history;
    const { reads, versionOf } = this.versions;
    const writersByReader = reverseGraph(this.observed.toGraph(WR));
    const readsByTransaction = groupItems(size, reads.length, (at) => this.transactionOf[reads[at]!]!);
    const keysWritten = buildGraph(
      size,
      stepKey.length,
      (step) => (versionOf[step] === step ? this.transactionOf[step]! : -1),
      (step) => stepKey[step]!,
    );
    /** The current transaction's reads of a key, as a linked list. Reads of earlier transactions have lower numbers. */
    const lastRead = new Int32Array(keys.length).fill(-1);
    const previousRead = new Int32Array(reads.length);
    const lastInSession = new Map<number, number>();
    /** By key, the acknowledged writers that no other acknowledged writer follows in time. */
    const latestWriters = keys.map((): { readonly writer: number; readonly end: number }[] => []);
    const begin = new Int32Array(size);
    for (const [now, event] of events.entries()) {
      // Event t is the invocation of transaction t, and ~t is its completion.
      if (event < 0) {
        if (strength === STRONG && outcome[~event] === OK)
          for (const key of targetsOf(keysWritten, ~event)) {
            // They are in the order of their ends.
            const writers = latestWriters[key]!;
            while (writers.length > 0 && writers[0]!.end <= begin[~event]!) writers.shift();
            writers.push({ writer: ~event, end: now });
          }
        continue;
      }
      begin[event] = now;
      const firstRead = readsByTransaction.offsets[event]!;
      for (let at = firstRead; at < readsByTransaction.offsets[event + 1]!; at++) {
        const read = reads[at]!;
        const key = stepKey[read]!;
        previousRead[at] = lastRead[key]!;
        lastRead[key] = at;
        const sessionWriter = lastInSession.get(client[event]! * keys.length + key);
        if (sessionWriter !== undefined) onVisible(read, sessionWriter);
        for (const { writer } of latestWriters[key]!) onVisible(read, writer);
      }
      for (const writer of targetsOf(writersByReader, event)) {
        const from = keysWritten.offsets[writer]!;
        const to = keysWritten.offsets[writer + 1]!;
        if (!budget.spend(5 + to - from)) return;
        for (let write = from; write < to; write++)
          for (let at = lastRead[keysWritten.targets[write]!]!; at >= firstRead; at = previousRead[at]!)
            onVisible(reads[at]!, writer);
      }
      if (strength !== PLAIN && outcome[event] === OK)
        for (const key of targetsOf(keysWritten, event)) lastInSession.set(client[event]! * keys.length + key, event);
    }
  }

  /**
   * Follows visibility with vector clocks. Returns false without sessions, or if the clocks would exceed the memory.
   */
  private visitCausallyVisible(strength: Strength, budget: Budget, onVisible: OnVisibleWriter): boolean {
    if (strength === PLAIN) return false;
    const { client, outcome, size, stepKey } = this.history;
    const sessionNumbers = new Map<number, number>();
    const sessionOf = new Int32Array(size).fill(-1);
    const writersByKey = this.versions.versions.map((versions) => {
      const bySession = new Map<number, number[]>();
      for (const version of versions) {
        const writer = this.transactionOf[version]!;
        // A transaction of unknown outcome need not precede its client's later ones.
        const sessionId = outcome[writer] === OK ? client[writer]! : ~writer;
        if (!sessionNumbers.has(sessionId)) sessionNumbers.set(sessionId, sessionNumbers.size);
        const session = sessionNumbers.get(sessionId)!;
        sessionOf[writer] = session;
        if (bySession.has(session)) bySession.get(session)!.push(writer);
        else bySession.set(session, [writer]);
      }
      for (const writers of bySession.values()) if (writers.length > 1) writers.sort((a, b) => a - b);
      return bySession;
    });
    const graph = buildLevelGraph(this.observed, 'read-committed', strength);
    const sessionCount = sessionNumbers.size;
    const clockBytes = Int32Array.BYTES_PER_ELEMENT * sessionCount * graph.nodes;
    if (clockBytes > budget.memoryBytes / 2) return false;
    const { componentOf, hasCycle } = findComponents(graph);
    // The caller finds this cycle too, and needs no constraints to report it.
    if (hasCycle) return true;
    const inOrder = new Int32Array(graph.nodes);
    for (let node = 0; node < graph.nodes; node++) inOrder[graph.nodes - 1 - componentOf[node]!] = node;
    /** For each node and session, the last writer that the node sees. */
    const clocks = new Int32Array(sessionCount * graph.nodes).fill(-1);
    for (const node of inOrder) {
      if (!budget.spend((sessionCount * (graph.offsets[node + 1]! - graph.offsets[node]!)) >> 1)) return true;
      for (let at = graph.offsets[node]!; at < graph.offsets[node + 1]!; at++)
        for (let session = 0, to = sessionCount * graph.targets[at]!; session < sessionCount; session++, to++)
          clocks[to] = Math.max(
            clocks[to]!,
            node < size && sessionOf[node] === session ? node : clocks[sessionCount * node + session]!,
          );
    }
    for (const read of this.versions.reads) {
      const writersBySession = writersByKey[stepKey[read]!]!;
      const version = this.versions.versionReadBy[read]!;
      if (!budget.spend(3 * writersBySession.size)) return true;
      for (const [session, writers] of writersBySession) {
        const lastSeenByReader = clocks[sessionCount * this.transactionOf[read]! + session]!;
        // Writers that were visible to the version's own writer already precede the version.
        const lastSeenBySource =
          version === INITIAL ? -1 : clocks[sessionCount * this.transactionOf[version]! + session]!;
        if (lastSeenByReader <= lastSeenBySource) continue;
        const count = countLeading(writers, (writer) => writer <= lastSeenByReader);
        if (count > 0 && writers[count - 1]! > lastSeenBySource) onVisible(read, writers[count - 1]!);
      }
    }
    return true;
  }
}

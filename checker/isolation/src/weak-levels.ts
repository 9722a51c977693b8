/**
 * Decides the weak levels of a register history without a search (after Biswas and Enea, 2019). At these levels, what a transaction must see
 * does not depend on the version order. Every write that it must see then precedes the version that it read, and the level holds exactly if
 * these constraints have no cycle.
 */

import type { Budget } from './budget.ts';
import { Edges, RW, WR, WW } from './edges.ts';
import { componentsOf, graphOf } from './graph.ts';
import { OK, type TransactionHistory } from './history.ts';
import { type Level, PLAIN, STRONG, type Strength } from './levels.ts';
import { countLeading } from './lists.ts';
import { INITIAL, type RegisterRead, type RegisterVersions } from './register-versions.ts';
import { levelGraph } from './rules.ts';
import { addTimeEdges } from './time-edges.ts';
import { copyOf, type Decision } from './version-search.ts';
import type { Writes } from './writes.ts';

export const WEAK_LEVELS = ['read-committed', 'read-atomic', 'causal'] as const satisfies readonly Level[];

/** Receives a read, and a writer of its key that the reader must see. */
type Sees = (read: RegisterRead, writer: number) => void;

export class WeakLevels {
  /** Who read from whom, and the order of sessions and of time. */
  readonly known: Edges;
  private readonly history: TransactionHistory;
  private readonly owner: Int32Array;
  private readonly versions: RegisterVersions;

  constructor(history: TransactionHistory, { owner }: Writes, versions: RegisterVersions) {
    this.history = history;
    this.owner = owner;
    this.versions = versions;
    this.known = new Edges(history.size);
    addTimeEdges(this.known, history, versions.isCommitted);
    for (const { transaction, version } of [...versions.reads, ...versions.strayReads])
      if (version !== INITIAL) this.known.add(owner[version]!, transaction, WR);
  }

  decide(level: (typeof WEAK_LEVELS)[number], strength: Strength, budget: Budget): Decision {
    const edges = copyOf(this.known);
    const missed: number[] = [];
    const sees: Sees = ({ transaction, version }, writer) => {
      const source = version === INITIAL ? -1 : this.owner[version]!;
      if (writer === source || writer === transaction) return;
      if (source >= 0) edges.add(writer, source, WW);
      missed.push(transaction, writer, source);
    };
    if (level === 'read-atomic') this.seenDirectly(strength, sees);
    if (level === 'causal' && !this.seenCausally(strength, budget, sees)) return { outcome: 'unknown', edges };
    const { of, anyCircular } = componentsOf(levelGraph(edges, 'read-committed', strength));
    const { length } = edges;
    // For the explanation: these readers missed a write that they had to see.
    for (let at = 0; at < missed.length; at += 3)
      if (missed[at + 2]! < 0 || of[missed[at + 1]!] === of[missed[at + 2]!])
        edges.add(missed[at]!, missed[at + 1]!, RW);
    return { outcome: anyCircular || edges.length > length ? 'broken' : 'holds', edges };
  }

  /** A transaction sees those that it read from and, depending on the strength, its predecessors in its session or in time. */
  private seenDirectly(strength: Strength, sees: Sees): void {
    const { events, client, outcome, size, keys } = this.history;
    const { reads } = this.versions;
    const { kinds, sources, targets, length } = this.known;
    const readFrom = graphOf(
      size,
      length,
      (edge) => (kinds.values[edge] === WR ? targets.values[edge]! : -1),
      (edge) => sources.values[edge]!,
    );
    const readsOf = graphOf(
      size,
      reads.length,
      (at) => reads[at]!.transaction,
      (at) => at,
    );
    const lastInSession = new Map<number, number>();
    /** By key, the acknowledged writers that no other acknowledged writer follows in time. */
    const latest = keys.map((): { readonly writer: number; readonly end: number }[] => []);
    const begin = new Int32Array(size);
    for (const [now, event] of events.entries()) {
      if (event < 0) {
        if (strength === STRONG && outcome[~event] === OK)
          for (const key of this.keysWrittenBy(~event))
            latest[key] = [...latest[key]!.filter(({ end }) => end > begin[~event]!), { writer: ~event, end: now }];
        continue;
      }
      begin[event] = now;
      for (let at = readsOf.offsets[event]!; at < readsOf.offsets[event + 1]!; at++) {
        const read = reads[readsOf.targets[at]!]!;
        for (let from = readFrom.offsets[event]!; from < readFrom.offsets[event + 1]!; from++)
          if (this.keysWrittenBy(readFrom.targets[from]!).includes(read.key)) sees(read, readFrom.targets[from]!);
        const own = lastInSession.get(client[event]! * keys.length + read.key);
        if (own !== undefined) sees(read, own);
        for (const { writer } of latest[read.key]!) sees(read, writer);
      }
      if (strength !== PLAIN && outcome[event] === OK)
        for (const key of this.keysWrittenBy(event)) lastInSession.set(client[event]! * keys.length + key, event);
    }
  }

  /** Follows visibility with vector clocks. Returns false without sessions, or if the clocks would exceed the budget. */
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
      if (node % 1024 === 1023 && budget.isSpent) return false;
      for (let at = graph.offsets[node]!; at < graph.offsets[node + 1]!; at++)
        for (let session = 0, to = width * graph.targets[at]!; session < width; session++, to++)
          clocks[to] = Math.max(
            clocks[to]!,
            node < size && sessionOf[node] === session ? node : clocks[width * node + session]!,
          );
    }
    for (const read of this.versions.reads)
      for (const [session, writers] of writersByKey[read.key]!) {
        const last = clocks[width * read.transaction + session]!;
        const writer = writers[countLeading(writers, (one) => one <= last) - 1];
        if (writer !== undefined) sees(read, writer);
      }
    return true;
  }

  private keysWrittenBy(transaction: number): number[] {
    const { stepsFrom, stepsTo, stepKey } = this.history;
    const keys: number[] = [];
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++)
      if (this.versions.versionOf[step] === step) keys.push(stepKey[step]!);
    return keys;
  }
}

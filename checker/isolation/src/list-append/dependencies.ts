/**
 * Infers all ordering constraints of a list-append history, for check.ts: removes aborted appends, recovers each list's
 * version order, and builds the dependency graph. Non-cycle anomalies are recorded along the way.
 */

import { createListEdgeProver, type EdgeProver } from '../anomalies/evidence.ts';
import { NonCycleAnomalies } from '../anomalies/non-cycle.ts';
import type { Budget } from '../budget.ts';
import { buildCertificate, type Certify, keepCommittedEvents } from '../certificate/certificate.ts';
import type { Visibility } from '../graph/cycle-levels.ts';
import type { CyclicSubgraph } from '../graph/cyclic-subgraph.ts';
import { Edges } from '../graph/edges.ts';
import type { Components } from '../graph/graph.ts';
import { groupItems } from '../graph/groups.ts';
import { addTimeEdges } from '../graph/time-edges.ts';
import type { TransactionHistory } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import { decideLevel } from '../write-order/decide.ts';
import type { Polygraph } from '../write-order/polygraph.ts';
import { removeAbortedElements } from './dirty-lists.ts';
import { addListEdges } from './edges.ts';
import { findStrictSerialOrder } from './strict-order.ts';
import { UnreadAppends } from './unread-appends.ts';
import { inferListVersions } from './versions.ts';
import { buildListVisibility } from './visibility.ts';

export interface ListDependencies {
  /**
   * A strictly serializable order of the graph, as the events of a certificate. Null if there is a cycle; only then
   * does `edges` include the process and realtime edges.
   */
  readonly serialOrder: Int32Array | null;
  readonly edges: Edges;
  readonly nonCycleAnomalies: NonCycleAnomalies;
  readonly proveEdge: EdgeProver;
  readonly buildVisibility: (subgraph: CyclicSubgraph) => Visibility;
  /** The search problem of ordering the unread appends that lie on cycles; null if there is nothing to order. */
  readonly buildUnreadPolygraph: (subgraph: CyclicSubgraph, components: Components) => Polygraph | null;
  readonly certify: Certify;
}

export const inferListDependencies = (
  recorded: TransactionHistory,
  writes: WriteIndex,
  budget: Budget,
): ListDependencies => {
  const nonCycleAnomalies = new NonCycleAnomalies();
  const history = removeAbortedElements(recorded, writes, nonCycleAnomalies);
  const versions = inferListVersions(history, writes, nonCycleAnomalies);
  const edges = new Edges(history.size, 2 * history.stepKind.length);
  const unread = new UnreadAppends(edges, history, versions);
  addListEdges(edges, history, writes, versions, unread, nonCycleAnomalies);
  const serialOrder = findStrictSerialOrder(edges, history, versions.isCommitted);
  if (serialOrder === null) addTimeEdges(edges, history, versions.isCommitted);
  return {
    serialOrder,
    edges,
    nonCycleAnomalies,
    proveEdge: createListEdgeProver(history, writes, versions),
    buildVisibility: (subgraph) => buildListVisibility(subgraph, history, writes, versions),
    buildUnreadPolygraph: (subgraph, components) => buildUnreadPolygraph(subgraph, components, unread),
    certify(level, strength) {
      const guessed = buildCertificate(edges, versions.isCommitted, level, strength, unread.writers.values());
      if (guessed !== null) return guessed;
      const decision = decideLevel(buildPolygraph(edges, [...unread.writers.values()]), { level, strength }, budget);
      if (decision.outcome !== 'holds') return null;
      return { level, strength, events: keepCommittedEvents(decision.events!, versions.isCommitted) };
    },
  };
};

/** Only the order within a component matters: appends in different ones can follow the order of the components. */
const buildUnreadPolygraph = (
  { edges, subgraphNodeOf }: CyclicSubgraph,
  { componentOf }: Components,
  unread: UnreadAppends,
): Polygraph | null => {
  const groups: number[][] = [];
  for (const writers of unread.writers.values()) {
    const byComponent = new Map<number, number[]>();
    for (const writer of writers)
      if (subgraphNodeOf[writer]! >= 0) byComponent.getOrInsert(componentOf[writer]!, []).push(subgraphNodeOf[writer]!);
    for (const group of byComponent.values()) if (group.length > 1) groups.push(group);
  }
  return groups.length === 0 ? null : buildPolygraph(edges, groups);
};

/** @param groups transactions that appended to one key in unknown order */
const buildPolygraph = (edges: Edges, groups: readonly (readonly number[])[]): Polygraph => {
  const writers = Int32Array.from(groups.flat());
  const key = Int32Array.from(groups.flatMap((group, at) => group.map(() => at)));
  // Each unread append is a chain of one version that has no readers.
  const chains = { key, firstWriter: writers, lastWriter: writers, readers: groupItems(writers.length, 0, () => -1) };
  return { edges, chains, estimatedTime: new Float64Array(edges.transactions).map((_, at) => at) };
};

/** All ordering constraints that can be inferred from a list-append history. */

import type { Budget } from './budget.ts';
import { type Certify, orderOf } from './certificate.ts';
import type { Sight } from './circle-levels.ts';
import type { Core } from './core.ts';
import { withoutFailedElements } from './dirty-lists.ts';
import { Edges } from './edges.ts';
import { type Evidence, listEvidence } from './evidence.ts';
import { Faults } from './faults.ts';
import type { TransactionHistory } from './history.ts';
import { addListEdges } from './list-edges.ts';
import { listSight } from './list-sight.ts';
import { listVersions } from './list-versions.ts';
import { addTimeEdges } from './time-edges.ts';
import { UnreadAppends } from './unread-appends.ts';
import type { OpenPair } from './version-search.ts';
import type { Writes } from './writes.ts';

export interface ListDependencies {
  readonly edges: Edges;
  readonly faults: Faults;
  readonly evidence: Evidence;
  readonly sight: (core: Core) => Sight;
  /** Writes whose order is not known; null if there are too many pairs to search. */
  readonly openPairs: (core: Core, budget: Budget) => readonly OpenPair[] | null;
  readonly certify: Certify;
}

export const listDependencies = (recorded: TransactionHistory, writes: Writes): ListDependencies => {
  const faults = new Faults();
  const history = withoutFailedElements(recorded, writes, faults);
  const versions = listVersions(history, writes, faults);
  const edges = new Edges(history.size);
  addTimeEdges(edges, history, versions.isCommitted);
  const unread = new UnreadAppends(edges, history, versions);
  addListEdges(edges, history, writes, versions, unread, faults);
  return {
    edges,
    faults,
    evidence: listEvidence(history, writes, versions),
    sight: (core) => listSight(core, history, writes, versions),
    openPairs: (core, budget) => openPairs(core, unread, budget),
    certify: (level, strength) => orderOf(edges, versions.isCommitted, level, strength, unread.writers.values()),
  };
};

/** An estimate of what a pair costs during the search, with its copies and edges. */
const PAIR_BYTES = 2000;

/** Pairs of unread appends, whose order is unknown. */
const openPairs = ({ inCore }: Core, { writers }: UnreadAppends, budget: Budget): readonly OpenPair[] | null => {
  const pairs: OpenPair[] = [];
  for (const all of writers.values()) {
    const inside = all.map((writer) => inCore[writer]!).filter((writer) => writer >= 0);
    if (inside.length > 1 && (pairs.length + inside.length ** 2 / 2) * PAIR_BYTES > budget.memoryBytes) return null;
    for (const [at, first] of inside.entries())
      for (const second of inside.slice(at + 1)) pairs.push({ first, second, readersOfFirst: [], readersOfSecond: [] });
  }
  return pairs;
};

/** All ordering constraints that can be inferred from a list-append history. */

import type { Budget } from '../budget.ts';
import { type Certify, committedIn, orderOf } from '../certificate.ts';
import type { Core } from '../core.ts';
import { type Evidence, listEvidence } from '../evidence.ts';
import { Faults } from '../faults.ts';
import type { Sight } from '../graph/cycle-levels.ts';
import { Edges } from '../graph/edges.ts';
import type { Components } from '../graph/graph.ts';
import { addTimeEdges } from '../graph/time-edges.ts';
import { groupsOf } from '../groups.ts';
import type { TransactionHistory } from '../history.ts';
import { push } from '../lists.ts';
import { strictOrder } from '../strict-order.ts';
import { decideLevel } from '../write-order/decide.ts';
import type { Problem } from '../write-order/problem.ts';
import type { Writes } from '../writes.ts';
import { withoutFailedElements } from './dirty-lists.ts';
import { addListEdges } from './edges.ts';
import { UnreadAppends } from './unread-appends.ts';
import { listVersions } from './versions.ts';
import { listSight } from './visibility.ts';

export interface ListDependencies {
  /** An order that proves every level. Null if there is a cycle, and only then do the edges include those of time. */
  readonly serial: Int32Array | null;
  readonly edges: Edges;
  readonly faults: Faults;
  readonly evidence: Evidence;
  readonly sight: (core: Core) => Sight;
  /** The appends in the core whose order is not known; null if there are none. */
  readonly openOrder: (core: Core, components: Components) => Problem | null;
  readonly certify: Certify;
}

export const listDependencies = (recorded: TransactionHistory, writes: Writes, budget: Budget): ListDependencies => {
  const faults = new Faults();
  const history = withoutFailedElements(recorded, writes, faults);
  const versions = listVersions(history, writes, faults);
  const edges = new Edges(history.size, 2 * history.stepKind.length);
  const unread = new UnreadAppends(edges, history, versions);
  addListEdges(edges, history, writes, versions, unread, faults);
  const serial = strictOrder(edges, history, versions.isCommitted);
  if (serial === null) addTimeEdges(edges, history, versions.isCommitted);
  return {
    serial,
    edges,
    faults,
    evidence: listEvidence(history, writes, versions),
    sight: (core) => listSight(core, history, writes, versions),
    openOrder: (core, components) => openOrder(core, components, unread),
    certify(level, strength) {
      const guessed = orderOf(edges, versions.isCommitted, level, strength, unread.writers.values());
      if (guessed !== null) return guessed;
      const decision = decideLevel(problemOf(edges, [...unread.writers.values()]), { level, strength }, budget);
      if (decision.outcome !== 'holds') return null;
      return { level, strength, events: committedIn(decision.events!, versions.isCommitted) };
    },
  };
};

/** Only the order within a component matters: appends in different ones can follow the order of the components. */
const openOrder = ({ edges, inCore }: Core, { of }: Components, unread: UnreadAppends): Problem | null => {
  const groups: number[][] = [];
  for (const all of unread.writers.values()) {
    const byComponent = new Map<number, number[]>();
    for (const writer of all) if (inCore[writer]! >= 0) push(byComponent, of[writer]!, inCore[writer]!);
    for (const group of byComponent.values()) if (group.length > 1) groups.push(group);
  }
  return groups.length === 0 ? null : problemOf(edges, groups);
};

/** @param groups transactions that appended to one key in unknown order */
const problemOf = (edges: Edges, groups: readonly (readonly number[])[]): Problem => {
  const writers = Int32Array.from(groups.flat());
  const key = Int32Array.from(groups.flatMap((group, at) => group.map(() => at)));
  const runs = { key, first: writers, last: writers, readers: groupsOf(writers.length, 0, () => -1) };
  return { edges, runs, likelyTime: new Float64Array(edges.transactions).map((_, at) => at) };
};

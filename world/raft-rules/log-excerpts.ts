/** The part of every node's log that a report draws beside a broken rule. */

import type { Json } from '../../history/operation.ts';
import type { LogExcerpt } from '../../history/trial-records.ts';
import type { Mirror } from './mirror.ts';

type Facts = { readonly [name: string]: Json };

const ENTRIES = 10;
/** How many entries to show after the one that the rule names. */
const AFTER = 3;

/** Adds the fact `logs`. It shows the entries around the fact `index`, or else the end of the first node's log. */
export function withLogs(facts: Facts, all: readonly Mirror[], [accused]: readonly string[]): Facts {
  const nodes = all.filter(({ view }) => view !== null);
  const end = Math.max(0, ...nodes.map(({ view }) => view.lastIndex));
  const index = typeof facts.index === 'number' ? facts.index : nodes.find(({ id }) => id === accused)?.view.lastIndex;
  const last = Math.min(end, Math.max(ENTRIES, (index ?? end) + AFTER));
  const from = Math.max(1, last - ENTRIES + 1);
  const logs = nodes.map(({ id, node, view }): LogExcerpt => {
    const { role, term, commit, baseIndex, lastIndex, lastTerm } = view;
    const length = Math.max(0, Math.min(last, lastIndex) - from + 1);
    const terms = Array.from({ length }, (_, at) => (from + at > baseIndex ? view.termAt(from + at) : null));
    return { node: id, isUp: node.up, role, term, commit, lastIndex, lastTerm, from, terms };
  });
  return { ...facts, logs };
}

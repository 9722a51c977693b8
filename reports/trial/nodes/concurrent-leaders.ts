/**
 * Finds periods in which several nodes report being leader. Raft allows this, but it is a good place to look for bugs.
 */

import type { NodeSpan } from './timeline.ts';

/** A period in which two or more nodes each consider themselves leader. */
export interface LeadersAtOnce {
  readonly from: number;
  readonly to: number;
  /** The leaders and their terms, e.g. "n2 t4, n1 t5". */
  readonly words: string;
}

/** Counts only leaders that are up and not paused. */
export function concurrentLeaders(spans: ReadonlyMap<string, readonly NodeSpan[]>): LeadersAtOnce[] {
  const reigns = [...spans.values()]
    .flat()
    .filter((span) => span.up && !span.paused && span.role === 'leader' && span.to > span.from);
  const cuts = [...new Set(reigns.flatMap((span) => [span.from, span.to]))].sort((a, b) => a - b);
  const out: LeadersAtOnce[] = [];
  for (let i = 0; i + 1 < cuts.length; i++) {
    const from = cuts[i] as number;
    const to = cuts[i + 1] as number;
    const leading = reigns.filter((span) => span.from <= from && span.to >= to);
    const ruling = leading.filter((span) => leading.some((other) => other !== span && other.group === span.group));
    if (ruling.length < 2) continue;
    const words = ruling.map((span) => `${span.node} t${span.term ?? '?'}`).join(', ');
    const before = out.at(-1);
    if (before !== undefined && before.to === from && before.words === words) out[out.length - 1] = { ...before, to };
    else out.push({ from, to, words });
  }
  return out;
}

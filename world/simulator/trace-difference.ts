/** Compares the event traces of two simulated runs of one seed, and describes for the user where they first diverge. */

import type { NodeId } from '../world.ts';
import type { TraceEvent } from './trace.ts';

/** How much of a line is shown on each side of the first difference. */
const CONTEXT_CHARS = 40;

/** Null if the traces are equal. */
export function describeFirstDifference(
  first: readonly TraceEvent[],
  second: readonly TraceEvent[],
  nodes: readonly NodeId[],
): string | null {
  const isSame = (a?: TraceEvent, b?: TraceEvent): boolean =>
    a?.at === b?.at && a?.kind === b?.kind && a?.node === b?.node && a?.digest === b?.digest;
  const index = (first.length > second.length ? first : second).findIndex((_, i) => !isSame(first[i], second[i]));
  if (index < 0) return null;
  const a = first[index];
  const b = second[index];
  const earlier = (a?.at ?? Infinity) <= (b?.at ?? Infinity) ? a : b;
  const { node, at: ns } = earlier as TraceEvent;
  // The clients have the index after the last node, and -1 marks an event without a particular node.
  const where = `at ${(ns / 1e9).toFixed(3)} s, ${nodes[node] ?? (node < 0 ? 'a node' : 'a client')}`;
  if (a?.kind !== 'sent' || b?.kind !== 'sent' || a.node !== b.node) return `${where} acted in only one of two runs`;
  const column = [...a.text].findIndex((character, i) => character !== b.text[i]);
  const excerpt = (text: string): string =>
    `…${text.slice(Math.max(0, column - CONTEXT_CHARS), column + CONTEXT_CHARS)}…`;
  return `${where} wrote ${excerpt(a.text)} and then ${excerpt(b.text)}`;
}

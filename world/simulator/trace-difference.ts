/** Says where two runs of one seed first differ. */

import type { NodeId } from '../world.ts';
import type { TraceEvent } from './trace.ts';

/** Of a line that differs, this much is shown on each side of the place. */
const AROUND_CHARS = 40;

/** Null if the traces are equal. */
export function firstDifference(
  first: readonly TraceEvent[],
  second: readonly TraceEvent[],
  nodes: readonly NodeId[],
): string | null {
  const isSame = (a?: TraceEvent, b?: TraceEvent): boolean =>
    a?.at === b?.at && a?.kind === b?.kind && a?.node === b?.node && a?.digest === b?.digest;
  const at = (first.length > second.length ? first : second).findIndex((_, i) => !isSame(first[i], second[i]));
  if (at < 0) return null;
  const a = first[at];
  const b = second[at];
  const earlier = (a?.at ?? Infinity) <= (b?.at ?? Infinity) ? a : b;
  const { node, at: ns } = earlier as TraceEvent;
  const where = `at ${(ns / 1e9).toFixed(3)} s, ${nodes[node] ?? (node < 0 ? 'a node' : 'a client')}`;
  if (a?.kind !== 'sent' || b?.kind !== 'sent' || a.node !== b.node) return `${where} acted in only one of two runs`;
  const place = [...a.text].findIndex((letter, i) => letter !== b.text[i]);
  const around = (text: string): string => `…${text.slice(Math.max(0, place - AROUND_CHARS), place + AROUND_CHARS)}…`;
  return `${where} wrote ${around(a.text)} and then ${around(b.text)}`;
}

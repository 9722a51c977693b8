/**
 * Reads the record of a chase: a fault that follows leadership around the cluster and attacks each new leader. Each
 * attack, such as a kill or an isolation, is a strike.
 */

import type { FaultRecord } from './trial-records.ts';

export type Strike = {
  readonly node: string;
  /** One of the strikes in nemesis/faults/chase/hops.ts. */
  readonly strike: string;
  readonly at: number;
  /** Whether the process's state shows that the strike took effect; null if only link counters could show it. */
  readonly proved: boolean | null;
  /** Null while it lasts. This field and those below are missing from the records of earlier versions. */
  readonly endedAt?: number | null;
  /** The leader's state that the chase waited for, such as "elected". Null if it gave up waiting. */
  readonly moment?: string | null;
  /** The nodes that a cut left on the leader's side, the leader first. */
  readonly side?: readonly string[];
};

/** The strikes in a fault's evidence. Empty unless the fault is a chase. */
export function strikesOf({ kind, effect }: Pick<FaultRecord, 'kind' | 'effect'>): readonly Strike[] {
  const { whileItLasted: evidenceDuringFault } = (effect ?? {}) as { whileItLasted?: { struck?: Strike[] } };
  return (kind === 'chase' && evidenceDuringFault?.struck) || [];
}

/**
 * Whether a network strike cuts the link from `from` to `to`. `side` is the leader, followed by the nodes on its side.
 * Of the links between the two sides, 'deafen' cuts those to the leader, 'mute' those from it, 'narrow' both of these,
 * and any other strike all.
 */
export function cutsLink(strike: string, side: readonly string[], from: string, to: string): boolean {
  const [leader] = side;
  if (side.includes(from) === side.includes(to)) return false;
  if (strike === 'deafen') return to === leader;
  if (strike === 'mute') return from === leader;
  return strike !== 'narrow' || from === leader || to === leader;
}

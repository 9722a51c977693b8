/** What a chase did: its strikes, as its fault record holds them. */

import type { FaultRecord } from './trial-records.ts';

export type Strike = {
  readonly node: string;
  /** One of the strikes in nemesis/faults/chase-hops.ts. */
  readonly strike: string;
  readonly at: number;
  /** Whether the process state confirms it; null if only link counters could. */
  readonly proved: boolean | null;
  /** Null while it lasts. This field and those below are missing from the records of earlier versions. */
  readonly endedAt?: number | null;
  /** The awaited moment, if it came. Null if the chase stopped waiting for it. */
  readonly moment?: string | null;
  /** The nodes that a cut left on the leader's side, the leader first. */
  readonly side?: readonly string[];
};

/** None for any other fault. */
export function strikesOf({ kind, effect }: Pick<FaultRecord, 'kind' | 'effect'>): readonly Strike[] {
  const { whileItLasted } = (effect ?? {}) as { whileItLasted?: { struck?: Strike[] } };
  return (kind === 'chase' && whileItLasted?.struck) || [];
}

/** Whether a strike at the network cuts this link. `side` is the leader, followed by its company. */
export function cutsLink(strike: string, side: readonly string[], from: string, to: string): boolean {
  const [leader] = side;
  if (side.includes(from) === side.includes(to)) return false;
  if (strike === 'deafen') return to === leader;
  if (strike === 'mute') return from === leader;
  return strike !== 'narrow' || from === leader || to === leader;
}

/**
 * Reads the record of a chase: a fault that follows leadership around the cluster and attacks each new leader. Each
 * attack, such as a kill or an isolation, is a strike.
 */

import type { z } from 'zod';
import type { strikeSchema } from './schemas/faults.ts';
import type { FaultRecord } from './trial-records.ts';

export type Strike = Readonly<z.output<typeof strikeSchema>>;

/** The strikes in a fault's evidence. Empty unless the fault is a chase. */
export const strikesOf = ({ evidence }: FaultRecord): readonly Strike[] => evidence.struck ?? [];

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

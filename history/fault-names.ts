/**
 * Names faults in a system whose nodes have roles. There a fault has two names: its kind, "kill", and its kind
 * qualified by the role that it targeted, "kill:cache".
 */

import type { FaultFacts, FaultRecord } from './trial-records.ts';

/** Appends the targeted role, which the fault's parameters store as `aim`, unless the kind already has one. */
export function qualifyFaultKind(kind: string, { aim }: Pick<FaultFacts, 'aim'>): string {
  return aim !== undefined && !kind.includes(':') ? `${kind}:${aim}` : kind;
}

export const namesOfFault = ({ kind, facts }: FaultRecord): string[] => [
  ...new Set([kind, qualifyFaultKind(kind, facts)]),
];

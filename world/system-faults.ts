/**
 * Two fault interfaces that a system provides in addition to those of its `World`: faults between clients and nodes,
 * and the custom faults that the user's system file defines.
 */

import type { Done, EffectEvidence, NodeId } from './world.ts';

/** What happens to a share of the traffic between clients and a node. */
export type ClientLinkFault = { readonly sharePpm: number } & (
  | { readonly kind: 'late-request'; readonly delayMs: number }
  | { readonly kind: 'lost-reply' }
  /** Nothing passes in either direction until the fault ends. */
  | { readonly kind: 'partition' }
);

export interface ClientLinks {
  /** Returns a function that ends the fault and reports how many requests or replies it hit. */
  inject(nodes: readonly NodeId[], fault: ClientLinkFault): (ended: (hits: number) => void) => void;
}

/** Runs the faults that a system file defines. */
export interface CustomFaultRunner {
  /** `done` gets the function that heals the fault, or null if the fault cannot begin now. */
  inject(name: string, targets: readonly NodeId[], seed: number, done: Done<Heal | null>): void;
}

type Heal = (healed: Done<EffectEvidence>) => void;

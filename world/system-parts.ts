/** What a system file adds to its world for faults: the links to its clients, and faults of its own. */

import type { Done, Effect, NodeId } from './world.ts';

/** What happens to a share of the traffic between clients and a node. */
export type ClientTrouble = { readonly sharePpm: number } & (
  | { readonly kind: 'late-request'; readonly delayMs: number }
  | { readonly kind: 'lost-reply' }
  /** Nothing passes in either direction until the trouble ends. */
  | { readonly kind: 'partition' }
);

export interface ClientLinks {
  /** Returns a function that ends the trouble and says how many requests or replies it hit. */
  trouble(nodes: readonly NodeId[], trouble: ClientTrouble): (ended: (hits: number) => void) => void;
}

/** Runs the faults that a system file defines. */
export interface OwnFaults {
  /** `done` gets the function that heals the fault, or null if the fault cannot begin now. */
  inject(name: string, targets: readonly NodeId[], seed: number, done: Done<Heal | null>): void;
}

type Heal = (healed: Done<Effect>) => void;

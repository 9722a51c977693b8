/**
 * The machine under a node that is an ordinary program: its power, disk and wall clock. Such nodes are never simulated, so this interface
 * uses promises. They never reject; a failure is reported to the world's observer.
 */

import type { Evidence, NodeId, World } from './world.ts';

/** What must be set up before the nodes start. Each part slows them down, so a trial gets only what its faults use. */
export type Equipment = 'mount' | 'faketime' | 'client-proxy';

export type DiskTrouble =
  | { readonly kind: 'none' | 'full' | 'write-error' | 'sync-error' }
  | { readonly kind: 'slow'; readonly delayMs: number };

export type DiskCounts = Readonly<Record<'writes' | 'syncs' | 'slowed' | 'refused', number>>;

/** `block` and `bit` are random 32-bit numbers that select a place in the node's files. */
export interface Damage {
  /** Cut the file off at that place, instead of flipping a bit. */
  readonly truncate: boolean;
  readonly block: number;
  readonly bit: number;
}

export interface Machine {
  /** Holds back syncs until the next power cut, so that even a careful store has writes to lose. */
  stallSyncs(): Promise<void>;
  /** Kills the node and drops what it had not synced: all of it, or with a seed a random part. */
  cutPower(tearSeed: number | null): Promise<Evidence>;
  /** Resolves to the counts since the trial began. A node that meets disk errors may exit. */
  troubleDisk(trouble: DiskTrouble): Promise<DiskCounts>;
  /** Kills the node and damages one of its files. From then on it may exit or refuse to start. */
  damage(damage: Damage): Promise<Evidence>;
  /** Sets the wall clock's distance from the true time. */
  shiftClock(offsetMs: number): void;
  /** Whether the node has seen the latest shift (`seen`), and how that is known. */
  observeClock(): Promise<Evidence>;
}

export function hasMachines(world: World): world is World & { machine(node: NodeId): Machine } {
  return 'machine' in world;
}

/** What happens to a share of the traffic between clients and a node. */
export type ClientTrouble = { readonly sharePpm: number } & (
  | { readonly kind: 'late-request'; readonly delayMs: number }
  | { readonly kind: 'lost-reply' }
  /** Nothing passes in either direction until the trouble ends. */
  | { readonly kind: 'partition' }
);

export interface ClientLinks {
  /** Returns a function that ends the trouble and says how many requests or replies it hit. */
  trouble(nodes: readonly NodeId[], trouble: ClientTrouble): () => number;
}

/** Runs the faults that a system file defines. */
export interface OwnFaults {
  /** Resolves to the function that heals the fault, or to null if the fault cannot begin now. */
  inject(name: string, targets: readonly NodeId[], seed: number): Promise<(() => Promise<Effect>) | null>;
}

/** What a fault did. `noEffect` says why it does not count, and is null if it does. */
export type Effect = Evidence & { readonly noEffect: string | null };

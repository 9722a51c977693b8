/**
 * The properties of the two worlds in which nodes can run: real processes and the deterministic simulator. Code outside
 * `world/` decides by these traits, and uses a world's name only to start it or to print it.
 */

export const WORLD_KINDS = ['processes', 'simulator'] as const;
export type WorldKind = (typeof WORLD_KINDS)[number];

export interface WorldTraits {
  /** The same spec gives the same events, with a trace hash. One run then settles what a seed shows. */
  readonly isDeterministic: boolean;
  /** Time passes by itself. Waiting costs real time, and a busy machine can make a store miss a deadline. */
  readonly hasRealTime: boolean;
  /** A trial needs no ports and leaves nothing behind if it is ended by force, so it may run on a worker thread. */
  readonly isSelfContained: boolean;
}

const TRAITS: Readonly<Record<WorldKind, WorldTraits>> = {
  processes: { isDeterministic: false, hasRealTime: true, isSelfContained: false },
  simulator: { isDeterministic: true, hasRealTime: false, isSelfContained: true },
};

/** For a spec or a stored trial. A history that was imported has the traits of real processes. */
export function traitsOf({ world }: { readonly world: string | null }): WorldTraits {
  return TRAITS[WORLD_KINDS.find((kind) => kind === world) ?? 'processes'];
}

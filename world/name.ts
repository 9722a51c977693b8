/** The two worlds that a user can name. What runs in one gives the `WorldKind` of `trial/spec/world-kind.ts`. */

export const WORLD_NAMES = ['processes', 'simulator'] as const;
export type WorldName = (typeof WORLD_NAMES)[number];

/**
 * In the simulator the same spec gives the same events, waiting costs no real time, and a trial needs no ports and
 * leaves nothing behind. None of that holds on processes, or for a history that was imported.
 */
export const isSimulated = ({ world }: { readonly world: string | null }): boolean => world === 'simulator';

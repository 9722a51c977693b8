/** Brings a hunt of simulated servers back to the trials that reach its least tried crash sites. */

import { phaseOfSite } from '../../../history/crash-sites.ts';
import { countTries } from '../../../nemesis/crash-sites/counts.ts';
import { chance, draws, pick } from '../../../runtime/draw.ts';
import type { Hunt } from '../hunt.ts';
import { chooseTurn } from '../scenarios/table.ts';
import type { Learned } from './learned.ts';

const REVISIT = { belowTries: 4, ppm: 500_000 };

/**
 * The seed whose turn this one takes, which is usually itself. But often only one scenario reaches a site. So while
 * sites have had few tries, half of the series of crashes follow the seed that first reached the one with the fewest.
 */
export function chooseTurnSeed(seed: number, hunt: Hunt, { crashCounts, firstSeeds }: Learned): number {
  const sitesOf = (anySeed: number) => chooseTurn(anySeed, hunt).scenario.triesSites;
  // A scenario that never tries a site would be taken again without end.
  const sites = Object.entries(firstSeeds).filter(([site, first]) => sitesOf(first) === phaseOfSite(site));
  const fewest = Math.min(...sites.map(([site]) => countTries(crashCounts[site])));
  const candidates = sites.filter(([site]) => countTries(crashCounts[site]) === fewest).map(([, first]) => first);
  const draw = draws(seed, 'hunt.revisit');
  const revisits = fewest < REVISIT.belowTries && sitesOf(seed) !== undefined && chance(draw(0), REVISIT.ppm);
  return revisits ? pick(draw(1), candidates) : seed;
}

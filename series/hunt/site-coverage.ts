/** Says at which crash sites a hunt of simulated servers has crashed the store, and what that leaves untested. */

import { callOfSite, isRewritingSite, isServiceSite } from '../../history/crash-sites.ts';
import type { CrashCounts } from '../../nemesis/crash-sites/counts.ts';
import { countCrashes, listUncrashedSites } from '../../nemesis/crash-sites/counts.ts';
import { crashesAbruptly } from '../../nemesis/lookup.ts';
import { pluralize } from '../../runtime/text.ts';
import { STAGE_WRITES } from './aged/plans.ts';
import type { Hunt } from './hunt.ts';
import type { HuntTally } from './hunt-tally.ts';

export interface SiteCoverage {
  /** How many sites the trials reached, and at how many of them they crashed. */
  readonly seen: number;
  readonly crashed: number;
  readonly onlyAppends: boolean;
  readonly sites: CrashCounts;
}

/** Null unless the hunt crashes simulated servers. */
export function computeSiteCoverage(hunt: Hunt, { crashCounts: sites }: HuntTally): SiteCoverage | null {
  if (hunt.kind !== 'servers' || !hunt.plan.faults.some(crashesAbruptly) || sites === undefined) return null;
  const names = Object.keys(sites);
  const serving = names.filter(isServiceSite);
  return {
    seen: names.length,
    crashed: names.length - listUncrashedSites(sites).length,
    onlyAppends: serving.map(callOfSite).includes('write') && !serving.some(isRewritingSite),
    sites,
  };
}

export function describeSiteCoverage({ seen, crashed, sites }: SiteCoverage): string {
  if (seen === 0) return 'found no crash site, because the nodes wrote nothing to their folders while they served';
  const crashes = Object.values(sites).reduce((sum, counts) => sum + countCrashes(counts), 0);
  const advice = crashed < seen ? '; a longer hunt tries the others' : '';
  return `crashed at ${crashed} of ${pluralize(seen, 'site')} in the storage code, ${pluralize(crashes, 'time')} in all${advice}`;
}

/** Null unless a branch of an aged store has ended. */
export function describeAgeing({ ageing }: HuntTally): string | null {
  if (!ageing?.branches) return null;
  const { writes, seen, crashed } = ageing;
  const age = writes === 0 ? '' : `, after up to ${pluralize(writes, 'write')}`;
  const isYoung = writes > 0 && writes < STAGE_WRITES.reduce((sum, more) => sum + more);
  const advice = isYoung ? '; a longer hunt ages it further' : '';
  return `crashed at ${crashed} of the ${pluralize(seen, 'distinct change')} of files that were seen${age}${advice}`;
}

export const listSites = ({ sites }: SiteCoverage): string[] =>
  Object.entries(sites)
    .map(([site, counts]) => `${site}: ${pluralize(countCrashes(counts), 'crash', 'crashes')}`)
    .sort();

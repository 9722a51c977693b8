/** Lists the crash sites that simulated servers come to, in all phases of a trial. */

import type { SeenSites } from '../../history/schemas/seen-sites.ts';
import { SITES_MAX } from '../../nemesis/crash-sites/counts.ts';
import type { CrashPoints } from '../../world/world.ts';

/** The lists grow while the trial runs. */
export function watchSeenSites({ watchSites }: CrashPoints, isInPreflight: () => boolean): SeenSites {
  const all = new Set<string>();
  const seen: SeenSites = { routine: [], other: [] };
  watchSites((_node, site) => {
    if (all.has(site) || all.size >= SITES_MAX) return;
    all.add(site);
    seen[isInPreflight() ? 'routine' : 'other'].push(site);
  });
  return seen;
}

import { MS } from '../../../history/time-units.ts';
import { dropsUnsynced } from '../../../nemesis/lookup.ts';
import { buildTotalOutages, defineStandard, STEADY_LOAD } from '../draw/standard.ts';
import type { Scenario } from './scenario.ts';

/** Syncs hang for this long before a power cut, so that a store which does not wait for them acknowledges writes. */
const SYNCS_HANG_NS = 150 * MS;

export const powerCut: Scenario = {
  name: 'power-cut',
  aliases: ['blackout'],
  standardName: 'power cut',
  happens: 'all nodes lose power, three times, while clients write to many keys',
  finds: 'writes that are acknowledged before their sync',
  ...defineStandard({
    buildFaults: (cluster) => buildTotalOutages(cluster, dropsUnsynced, { holdNs: SYNCS_HANG_NS, tearSeed: null }),
    // A write is acknowledged during a hanging sync only if no other is in its way.
    load: { ...STEADY_LOAD, rates: [100, 200] },
  }),
};

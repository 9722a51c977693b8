import { crashesOnly } from '../../../nemesis/lookup.ts';
import { buildTotalOutages, defineStandard, RESTART_LOAD } from '../draw/standard.ts';
import type { Scenario } from './scenario.ts';

export const restartOfAllNodes: Scenario = {
  name: 'restart-of-all-nodes',
  standardName: 'restart of all nodes',
  happens: 'all nodes are killed together, three times, while clients keep reading',
  finds: 'empty or old state after a start',
  ...defineStandard({ buildFaults: (cluster) => buildTotalOutages(cluster, crashesOnly, {}), load: RESTART_LOAD }),
};

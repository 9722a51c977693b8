import { listAppend } from '../../../workload/list-append.ts';
import { defineStandard, STEADY_LOAD } from '../draw/standard.ts';
import type { Scenario } from './scenario.ts';

export const fullSpeed: Scenario = {
  name: 'full-speed',
  standardName: 'full speed',
  happens: 'no faults and no limit on the rate; transactions use short-lived keys',
  finds: 'isolation anomalies and races',
  ...defineStandard({
    buildFaults: () => [],
    // A database may get one in many thousands of transactions wrong.
    preferred: { workload: listAppend.name, timeMs: 20_000 },
    // A key's first write inserts a row, which databases isolate by other means than an update.
    load: {
      ...STEADY_LOAD,
      keys: [4],
      clients: [18],
      rates: [0],
      registerLoads: [{}],
      transactionLoad: { keys: 4, operationsPerKey: 16, clients: 12 },
    },
  }),
};

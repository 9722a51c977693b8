import { CRASH_LOAD, crashSeries } from '../crashes/series.ts';
import { withLargeValues } from '../draw/shapes.ts';
import { drawSpec } from '../draw/spec.ts';
import { aimAtShape, CRASH_AT_SITE } from './aims.ts';
import type { Scenario } from './scenario.ts';
import { hasPeers, mayWaitForSites } from './scenario.ts';

export const largeValues: Scenario = {
  name: 'large-values',
  happens: 'crashes while clients write values of 60 KB, after 5 s without one',
  finds: 'bugs in flushes and in the rotation of logs',
  aims: [CRASH_AT_SITE, aimAtShape('long values')],
  triesSites: 'service',
  suits: mayWaitForSites,
  draw: (turn) =>
    drawSpec(turn, {
      ...withLargeValues(turn.hunt),
      load: { ...CRASH_LOAD, rates: [30] },
      faults: crashSeries({ crashes: hasPeers(turn.hunt) ? 2 : 6, choose: 'rare', waitMs: 5000 }),
    }),
};

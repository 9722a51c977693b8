import { SPARSE_LOAD } from '../draw/load.ts';
import { paceOf } from '../draw/pace.ts';
import { withLargeValues } from '../draw/shapes.ts';
import { drawSpec } from '../draw/spec.ts';
import { roundSeries } from '../rounds/generator.ts';
import { aimAtShape } from './aims.ts';
import type { Scenario } from './scenario.ts';
import { hasFaults, mayWaitForSites, takeVariant } from './scenario.ts';

export const longLog: Scenario = {
  name: 'long-log',
  aliases: ['large-value-rounds'],
  happens: 'rounds in which the others take 1,200 or 11,000 writes; in the simulator, about 6 or 18 MB',
  finds: 'the sending and installing of snapshots',
  aims: [{ ...aimAtShape('long values'), onlyIn: 'servers' }],
  suits: (hunt) => (hunt.kind === 'servers' ? mayWaitForSites(hunt) : hasFaults(hunt)),
  draw(turn) {
    const { hunt } = turn;
    const load = { ...paceOf(hunt).roundLoad, readPercents: [10] };
    if (hunt.kind === 'servers') {
      const faults = roundSeries({ count: 2, isBrief: true, writes: [takeVariant(turn, [100, 300])] });
      return drawSpec(turn, { ...withLargeValues(hunt), load, faults });
    }
    return drawSpec(turn, {
      load: { ...load, rates: [1500], registerLoads: [{ ...SPARSE_LOAD, readPercent: 5 }] },
      // By default, most stores keep some hundreds or about ten thousand entries for a node that lags.
      faults: roundSeries({ count: 1, isBrief: true, writes: [1200, 1200, 11_000] }),
    });
  },
};

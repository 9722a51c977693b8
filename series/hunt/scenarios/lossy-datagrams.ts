import { losesMessages } from '../../../nemesis/lookup.ts';
import { paceOf } from '../draw/pace.ts';
import { drawSpec } from '../draw/spec.ts';
import { sequence } from '../sequences/generator.ts';
import { removingKinds } from '../sequences/kinds.ts';
import { aimAtFault } from './aims.ts';
import type { Scenario } from './scenario.ts';
import { allows } from './scenario.ts';

export const lossyDatagrams: Scenario = {
  name: 'lossy-datagrams',
  happens: 'seconds of lost, duplicated and reordered datagrams, if the nodes use UDP',
  finds: 'gossip that misses or repeats an update',
  aims: [aimAtFault('lose a datagram', losesMessages)],
  suits: (hunt) => allows(hunt, losesMessages),
  draw: (turn) =>
    drawSpec(turn, {
      load: { ...paceOf(turn.hunt).load, clients: [6] },
      faults: sequence({
        kinds: removingKinds({ counts: [1, 1, 2], preferred: [losesMessages, 1_000_000] }),
        timing: () => ({ trialMs: 10_000, lengthMs: [2500, 5000], gapMs: [200, 500], atLeaderPpm: 300_000 }),
        delaysPpm: 500_000,
      }),
    }),
};

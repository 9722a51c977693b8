import { paceOf } from '../draw/pace.ts';
import type { Outline } from '../draw/spec.ts';
import { drawSpec } from '../draw/spec.ts';
import type { Hunt } from '../hunt.ts';
import { onlyDelays } from '../sequences/generator.ts';
import { drawStragglerDelays, drawUnevenDelays } from '../sequences/schedule.ts';
import type { Scenario } from './scenario.ts';
import { allowsDelaysOnly, takeVariant } from './scenario.ts';

export const race: Scenario = {
  name: 'race',
  aliases: ['straggler'],
  happens: 'many clients on one hot key, while some links or the messages of one node are slow',
  finds: 'messages that overtake each other, and reads of a write that has not spread yet',
  suits: allowsDelaysOnly,
  draw: (turn) => drawSpec(turn, takeVariant(turn, [outlineStraggler, outlineRace, outlineStraggler])(turn.hunt)),
};

export function outlineRace(hunt: Hunt): Outline {
  const { load, race, delaysMs } = paceOf(hunt);
  const { clients, rates, trialMs } = race;
  return {
    load: { ...load, clients, rates, keys: [1, 1, 2], readPercents: [undefined, 75, 85], registerLoads: [{}] },
    faults: onlyDelays({ draw: drawUnevenDelays, maxMs: delaysMs }, trialMs),
  };
}

/** Many readers of one key observe each write while it replicates. */
function outlineStraggler(hunt: Hunt): Outline {
  const { race, delaysMs } = paceOf(hunt);
  return {
    load: {
      ...outlineRace(hunt).load,
      clients: race.clients.slice(-1),
      rates: race.rates.slice(-2),
      readPercents: [75, 85],
      registerLoads: [80, 93].map((readPercent) => ({ keys: 1, readPercent, operationsPerKey: 500 })),
    },
    faults: onlyDelays({ draw: drawStragglerDelays, maxMs: delaysMs.slice(1, 3) }, race.trialMs),
  };
}

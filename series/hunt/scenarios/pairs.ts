import { PROGRAM_LOAD, QUIET_PROGRAM_LOAD } from '../draw/pace.ts';
import { anyProgramFaults, drawProgramSpec } from '../draw/programs.ts';
import { drawPairs } from '../pairs/generator.ts';
import { PAIR_OF_FAULTS } from './aims.ts';
import type { Scenario } from './scenario.ts';
import { hasPeers, takeVariant } from './scenario.ts';

export const pairs: Scenario = {
  name: 'pairs',
  aliases: ['busy-pairs', 'quiet-pairs'],
  happens: 'a pair of faults',
  finds: 'faults during recovery',
  aims: [PAIR_OF_FAULTS],
  draw(turn) {
    const isQuiet = hasPeers(turn.hunt) && takeVariant(turn, [false, false, false, true]);
    return drawProgramSpec(turn, {
      load: isQuiet
        ? { ...QUIET_PROGRAM_LOAD, clientSettings: { writeOnceKeys: false } }
        : { ...PROGRAM_LOAD, clientSettings: {} },
      faults: (context) => drawPairs(context) ?? anyProgramFaults()(context),
      // A pair begins after the first election, and includes its own time to recover.
      window: [0.125, 1],
      hasReliableNetwork: isQuiet,
    });
  },
};

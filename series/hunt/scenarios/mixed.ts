import { filtersMessages } from '../../../nemesis/lookup.ts';
import { BASE_TRIAL_MS, PROGRAM_LOAD, paceOf, QUIET_PROGRAM_LOAD } from '../draw/pace.ts';
import { anyProgramFaults, drawProgramSpec } from '../draw/programs.ts';
import type { Outline } from '../draw/spec.ts';
import { drawSpec } from '../draw/spec.ts';
import { drawBroad } from '../hosted/draw-scenario.ts';
import { drawHostedSpec } from '../hosted/spec.ts';
import type { Hunt } from '../hunt.ts';
import { sequence } from '../sequences/generator.ts';
import { anyKinds } from '../sequences/kinds.ts';
import type { Scenario } from './scenario.ts';
import { hasFaults, hasPeers, takeVariant } from './scenario.ts';

export const mixed: Scenario = {
  name: 'mixed',
  aliases: ['variety', 'combined', 'busy', 'quiet', 'broad'],
  happens: 'up to four kinds of fault at random times; for hosted nodes, every setting varies over orders of magnitude',
  finds: 'what any kind of fault may cause, also the system’s own',
  // Hosted nodes get the filter of messages only in its own scenario.
  suits: (hunt) => hunt.kind !== 'hosted' || !hasFaults(hunt) || !hunt.plan.faults.every(filtersMessages),
  draw(turn) {
    const { hunt } = turn;
    if (hunt.kind === 'hosted') return drawHostedSpec(turn, drawBroad);
    if (hunt.kind !== 'programs') return drawSpec(turn, outlineMixed(hunt));
    const isQuiet = hasPeers(hunt) && takeVariant(turn, [false, false, true]);
    const load = isQuiet ? QUIET_PROGRAM_LOAD : PROGRAM_LOAD;
    return drawProgramSpec(turn, { load, faults: anyProgramFaults(), hasReliableNetwork: isQuiet });
  },
};

export const outlineMixed = (hunt: Hunt): Outline => ({
  load: paceOf(hunt).load,
  faults: sequence({
    kinds: anyKinds(),
    timing: ({ failoverMs }) => ({
      trialMs: BASE_TRIAL_MS + failoverMs,
      lengthMs: [200, 500 + 2 * failoverMs],
      gapMs: [200, 800],
      atLeaderPpm: 300_000,
      alwaysLeavesGap: hunt.kind === 'servers',
    }),
    delaysPpm: 600_000,
    awaitsService: true,
  }),
});

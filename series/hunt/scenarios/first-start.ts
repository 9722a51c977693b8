/** Plain hunts do without this scenario, because sound stores such as etcd do not survive it. */

import { SECOND } from '../../../history/time-units.ts';
import { withCrashPoint } from '../../../nemesis/crash-point.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { crashesAbruptly, crashesOnly } from '../../../nemesis/lookup.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { namedSystem } from '../../../trial/spec/definitions.ts';
import { CRASH_LOAD, crashSeries, drawCrash } from '../crashes/series.ts';
import { drawSpec, listFaults } from '../draw/spec.ts';
import type { Hunt } from '../hunt.ts';
import { CRASH_AT_SITE } from './aims.ts';
import type { Scenario } from './scenario.ts';
import { mayWaitForSites } from './scenario.ts';

/** Each trial crashes after so many first calls, since a small store makes no more, and after as many later ones. */
const CALLS_PER_TRIAL = 12;
const TURNS = 7;
const AFTER_ALL_CALLS = 1_000_000;

const listCrashKinds = (hunt: Hunt): Fault[] => listFaults(hunt).filter(crashesAbruptly);

export const firstStart: Scenario = {
  name: 'first-start',
  happens: 'a single node is crashed after each change of a file in its very first start, and must then start again',
  finds: 'a setup that is not safe in a crash, or never synced',
  aims: [CRASH_AT_SITE],
  needs: 'one simulated server without `prepare`, kills or power cuts, and no --time',
  suits: (hunt) => mayWaitForSites(hunt) && namedSystem(hunt.target).setsItselfUp === true,
  draw: (turn) =>
    drawSpec(turn, {
      load: CRASH_LOAD,
      faults(context) {
        const kinds = listCrashKinds(turn.hunt);
        const crashAfter = (kind: Fault, count: number): ScheduledFault =>
          withCrashPoint(drawCrash(context.faultFree, [kind], count), {
            firstStart: true,
            choose: 'new',
            when: 'after',
            count,
            limitNs: 60 * SECOND,
          });
        const counts = [0, 1 + (turn.number % TURNS)].flatMap((batch) =>
          Array.from({ length: CALLS_PER_TRIAL }, (_, offset) => batch * CALLS_PER_TRIAL + offset + 1),
        );
        const series = crashSeries({ crashes: 3, choose: 'frequent', waitMs: 1000 })(context);
        const schedule = [
          ...counts.flatMap((count) => kinds.map((kind) => crashAfter(kind, count))),
          // This leaves the files of a whole first start unsynced, for the power cuts that follow.
          ...kinds.filter(crashesOnly).map((kind) => crashAfter(kind, AFTER_ALL_CALLS)),
          ...series.schedule,
        ];
        return { ...series, schedule };
      },
    }),
};

import { stopsCleanly } from '../../../nemesis/lookup.ts';
import { drawParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { draws } from '../../../runtime/draw.ts';
import { CRASH_LOAD, fitSeries } from '../crashes/series.ts';
import { drawStopSchedule } from '../crashes/stops.ts';
import { drawSpec, listFaults } from '../draw/spec.ts';
import type { StandardCluster } from '../draw/standard.ts';
import { DOWN_NS, defineStandard, RESTART_LOAD, RESTARTS } from '../draw/standard.ts';
import { aimAtFault } from './aims.ts';
import type { Scenario } from './scenario.ts';
import { allows, hasPeers } from './scenario.ts';

const onProcesses = defineStandard({ buildFaults: buildCleanStops, load: RESTART_LOAD });

export const cleanStops: Scenario = {
  name: 'clean-stops',
  aliases: ['clean-stop'],
  standardName: 'clean stop',
  happens: 'all nodes get SIGTERM, and then each in turn; in the simulator, crashes interrupt further stops',
  finds: 'code for closing that loses data, or is not safe in a crash',
  aims: [aimAtFault('stop a node cleanly', stopsCleanly)],
  triesSites: 'closing',
  suits: (hunt) => (hunt.kind === 'processes' ? onProcesses.suits(hunt) : allows(hunt, stopsCleanly)),
  draw(turn) {
    const { hunt } = turn;
    if (hunt.kind === 'processes') return onProcesses.draw(turn);
    // A `--time` leaves no room for crashes.
    const crashes = hunt.plan.timeMs !== null ? 0 : hasPeers(hunt) ? 3 : 8;
    return drawSpec(turn, {
      load: CRASH_LOAD,
      faults: ({ faultFree }) => fitSeries(drawStopSchedule(faultFree, listFaults(hunt), crashes), hunt, 1000),
    });
  },
};

/** Stops all nodes together, and then each in turn. A single node is stopped as often as in other restarts. */
function buildCleanStops({ seed, nodes, faults }: StandardCluster): ScheduledFault[] | null {
  const stops = faults
    .filter(stopsCleanly)
    .flatMap((fault) =>
      Array.from({ length: Math.max(RESTARTS, 1 + nodes.length) }, (_, occurrence) =>
        planFault(fault.name, 0, DOWN_NS, drawParams(fault, draws(seed, 'hunt.classic'), occurrence, nodes)),
      ),
    );
  return stops.length === 0 ? null : stops;
}

/** A seed of this scenario is the first stage of an aged store. ../aged/ plans its further stages and branches. */

import { crashesAbruptly, isConfined } from '../../../nemesis/lookup.ts';
import { namedSystem, workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { describeAgedStore, planStage } from '../aged/plans.ts';
import type { AgedStep } from '../aged/steps.ts';
import { buildSchedule, TRIAL_MS } from '../aged/steps.ts';
import type { ScenarioLoad } from '../draw/load.ts';
import { SERVERS } from '../draw/pace.ts';
import { drawSpec } from '../draw/spec.ts';
import type { Hunt } from '../hunt.ts';
import { NOTHING_LEARNED } from '../search/learned.ts';
import { CRASH_WHEN_AGED } from './aims.ts';
import type { Scenario } from './scenario.ts';
import { allows } from './scenario.ts';

/** No step asks who leads. */
const STATUS_POLL_MS = 5000;

const LOAD: ScenarioLoad = {
  ...SERVERS.roundLoad,
  timeoutsMs: [1000],
  clients: [6],
  // Most of a branch is elections, where a call may cost several connections. Clients hurry once the store serves.
  rates: [3],
  readPercents: [10],
  // With few keys, the next writes would soon cover a lost one. Each node gets one client.
  registerLoads: [{ keys: 24, clients: 1, readPercent: 10, operationsPerKey: 2000 }],
};

export const aged: Scenario = {
  name: 'aged',
  happens:
    'the store ages by up to 12,400 writes while one node is away; branches then crash it at each distinct change of a file, and start each quorum',
  finds: 'bugs in snapshots, compactions, catching up and recovery that need a crash at one moment',
  aims: [CRASH_WHEN_AGED],
  needs: 'kills or power cuts, a store without roles, a workload other than locks or leases, and no --time',
  suits: (hunt) =>
    hunt.plan.timeMs === null &&
    allows(hunt, (name) => crashesAbruptly(name) && !isConfined(String(name))) &&
    namedSystem(hunt.target).roles === undefined &&
    listLastingWorkloads(hunt).length > 0,
  draw: ({ seed, hunt }) => drawAgedSpec(seed, hunt),
};

/** A lock belongs to its client, and says nothing once that has crashed. */
const listLastingWorkloads = ({ target, plan }: Hunt): string[] =>
  plan.workloads.filter((workload) => workloadOf({ ...target, workload }).traits.expiry === null);

/** It depends on nothing that the hunt has learned, so that all trials of the store share their images. */
export function drawAgedSpec(seed: number, hunt: Hunt, steps?: readonly AgedStep[]): CompleteSpec {
  const { sizes, faults } = hunt.plan;
  // A hunt may have time for only one aged store, so it has the first workload and size.
  const turn = { seed, hunt, scenario: aged, number: 0, workloadNumber: null, learned: NOTHING_LEARNED };
  return drawSpec(turn, {
    load: LOAD,
    workloads: listLastingWorkloads(hunt),
    sizes: sizes.slice(0, 1),
    faults: ({ faultFree }) => ({
      schedule: buildSchedule(faultFree, steps ?? planStage(describeAgedStore(faultFree, faults), 0)),
      timeMs: TRIAL_MS,
      statusPollMs: STATUS_POLL_MS,
    }),
    // The steps have the restarts that final faults would add.
    finish: () => ({ examineReplicas: {}, stopsEarly: undefined }),
  });
}

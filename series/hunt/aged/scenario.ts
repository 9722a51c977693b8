/** A seed of this scenario is the first stage of an aged store. Its branches follow between other seeds (jobs.ts). */

import { crashesAbruptly, isConfined } from '../../../nemesis/lookup.ts';
import { namedSystem, workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { CRASH_WHEN_AGED } from '../scenarios/aims.ts';
import { drawScenarioSpec } from '../scenarios/draw-spec.ts';
import type { PlannedHunt } from '../scenarios/generator.ts';
import type { Scenario, ScenarioTurn } from '../scenarios/scenario.ts';
import { ROUND_LOAD, type ServerLoad } from '../servers/loads.ts';
import { describeAgedStore, planStage } from './plans.ts';
import { type AgedStep, buildSchedule, TRIAL_MS } from './steps.ts';

/** No step asks who leads. */
const STATUS_POLL_MS = 5000;

export const aged: Scenario<ServerLoad> = {
  name: 'aged',
  happens:
    'the store ages by up to 12,400 writes while one node is away; branches then crash it at each distinct change of a file, and start each quorum',
  finds: 'bugs in snapshots, compactions, catching up and recovery that need a crash at one moment',
  aims: [CRASH_WHEN_AGED],
  needs: 'kills or power cuts, a store without roles, a workload other than locks or leases, and no --time',
  suits: ({ faults, timeMs, workloads }, target = {}) =>
    timeMs === null &&
    faults.some((name) => crashesAbruptly(name) && !isConfined(name)) &&
    namedSystem(target).roles === undefined &&
    workloads.some((workload) => keepsData(target, workload)),
  load: {
    ...ROUND_LOAD,
    timeoutsMs: [1000],
    clients: [6],
    readPercents: [10],
    // With few keys, the next writes would soon cover a lost one. Each node gets one client.
    registerLoads: [{ keys: 24, clients: 1, readPercent: 10, operationsPerKey: 2000 }],
  },
  faults: {
    traits: { hasBranches: true },
    draw: ({ faultFree, plan }) => ({
      schedule: buildSchedule(faultFree, planStage(describeAgedStore(faultFree, plan.faults), 0)),
      timeMs: TRIAL_MS,
      statusPollMs: STATUS_POLL_MS,
    }),
  },
};

/** A lock belongs to its client, and says nothing once that has crashed. */
const keepsData = (target: PlannedHunt['target'], workload: string): boolean =>
  workloadOf({ ...target, workload }).traits.expiry === null;

/** It depends on nothing that the hunt has learned, so that all trials of the store share their images. */
export function buildAgedSpec(
  seed: number,
  turn: ScenarioTurn,
  hunt: PlannedHunt,
  steps?: readonly AgedStep[],
): CompleteSpec {
  const { target, plan } = hunt;
  // A hunt may have time for only one aged store.
  const workloads = plan.workloads.filter((workload) => keepsData(target, workload)).slice(0, 1);
  const spec = drawScenarioSpec(seed, turn, { ...hunt, plan: { ...plan, workloads, sizes: plan.sizes.slice(0, 1) } });
  // The steps have the restarts that final faults would add.
  const schedule = steps === undefined ? spec.schedule : buildSchedule(spec, steps);
  return parseSpec({ ...spec, schedule, faults: undefined, examineReplicas: {} });
}

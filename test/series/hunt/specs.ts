/** The specs that the seeds of simulated hunts draw. */

import { filtersMessages, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { drawBroad } from '../../../series/hunt/hosted/draw-scenario.ts';
import type { HostedScenario } from '../../../series/hunt/hosted/scenario.ts';
import { drawRestarts, drawRetries } from '../../../series/hunt/hosted/stale-messages.ts';
import {
  drawChased,
  drawGentle,
  drawLagging,
  drawLateSnapshots,
  drawMembershipChanges,
  drawSnapshotInstalls,
} from '../../../series/hunt/hosted/targeted.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import type { HuntPlan } from '../../../series/hunt/planning/plan.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import type { HuntTarget } from '../../../series/hunt/target.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';

export interface HostedOptions {
  readonly target?: HuntTarget;
  readonly bugs: readonly string[];
  readonly timeMs: number;
  readonly scenario?: string | undefined;
}

export const buildScenarioSpec = (seed: number, { target = {}, bugs, timeMs, scenario }: HostedOptions): CompleteSpec =>
  buildSeedSpec(seed, { ...createHostedHunt(target, bugs, timeMs), scenario });

const BODIES = [
  drawBroad,
  drawGentle,
  drawLagging,
  drawBroad,
  drawBroad,
  drawSnapshotInstalls,
  drawMembershipChanges,
  drawChased,
  drawRetries,
  drawRestarts,
  drawLateSnapshots,
  drawChased,
];

/** The settings of hosted nodes, before they become a spec. Only the broad ones do without the chase. */
export const drawScenario = (seed: number, faults: readonly string[]): HostedScenario =>
  (faults.some(strikesRepeatedly) ? (BODIES[seed % BODIES.length] ?? drawBroad) : drawBroad)(
    seed,
    faults.filter((name) => !filtersMessages(name)),
  );

export const buildProgramSpec = (seed: number, target: HuntTarget, plan: HuntPlan): CompleteSpec =>
  buildSeedSpec(seed, { kind: 'programs', world: 'simulator', target, bugs: [], plan });

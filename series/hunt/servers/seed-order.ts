/**
 * The order of the seeds of simulated servers. It depends only on their range, so a hunt runs the same trials on every
 * machine. Within the first turn of the rotation, the opening scenarios come first and the costly ones last.
 */

import type { PlannedHunt } from '../scenarios/generator.ts';
import { OPENING } from './scenarios.ts';
import { listServerScenarios } from './seed-spec.ts';

/** `end` is exclusive. */
export function* orderServerSeeds(hunt: PlannedHunt, from: number, end: number): Generator<number> {
  const rotation = hunt.scenario === undefined ? listServerScenarios(hunt) : [];
  const scenarioOf = (seed: number) => rotation[seed % rotation.length];
  const firstTurn = Array.from({ length: Math.min(rotation.length, end - from) }, (_, offset) => from + offset);
  const opening: number[] = [];
  for (const scenario of OPENING)
    opening.push(...firstTurn.filter((seed) => scenarioOf(seed) === scenario && !opening.includes(seed)).slice(0, 1));
  yield* new Set([...opening, ...firstTurn.filter((seed) => !scenarioOf(seed)?.isCostly), ...firstTurn]);
  for (let seed = from + firstTurn.length; seed < end; seed++) yield seed;
}

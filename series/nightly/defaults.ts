/**
 * The defaults of a nightly run that depend on the system under test: its test matrices, and the share of its budget
 * that goes to the hunt (the random search that follows the planned trials).
 */

import { isDeepStrictEqual } from 'node:util';
import { type Config, configSchema, type Matrix } from '../../trial/project/config.ts';
import { listExtraMatrices } from '../../trial/project/default-trials.ts';
import { specFieldsOf, withoutUndefined } from '../../trial/project/project.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { isSimulated } from '../../world/name.ts';
import { chooseDefaultWorld } from '../hunt/planning/plan.ts';
import { hasBothWorlds } from '../hunt/worlds.ts';
import { sumEstimatesMs } from './budget.ts';
import { resolveMainTarget } from './build-items.ts';
import { type MatrixCell, sortMatrices } from './matrix.ts';
import { shortenCell } from './trial-items.ts';

const HUNT_SHARE = { least: 0.25, simulated: 0.75, builtIn: 0.6 };

const isBuiltIn = (target: Parameters<typeof namedSystem>[0]): boolean => namedSystem(target).selfTest !== undefined;

/**
 * The configured matrices. If the configuration has only the default one, the system's own further matrices are added.
 */
export function resolveMatrices(config: Config): readonly Matrix[] {
  const schema = configSchema.shape.matrices;
  const isDefault = isDeepStrictEqual(config.matrices.map(withoutUndefined), schema.parse([{}]));
  return sortMatrices(isDefault ? schema.parse([{}, ...listExtraMatrices(config)]) : config.matrices);
}

/** A hunt that can use the simulator gets most of the budget, but leaves time to try each combination once. */
export function resolveHuntShare(config: Config, cells: readonly MatrixCell[]): number {
  const { share, world = 'simulator' } = config.hunt;
  if (share !== undefined) return share;
  if ([config, ...cells.map(({ spec }) => spec)].every(isBuiltIn)) return HUNT_SHARE.builtIn;
  const target = specFieldsOf(resolveMainTarget(config));
  const canSimulate = hasBothWorlds(target) || isSimulated({ world: chooseDefaultWorld(target) });
  if (!canSimulate || !isSimulated({ world })) return HUNT_SHARE.least;
  const freeShare = 1 - sumEstimatesMs(cells.map(shortenCell)) / config.budget;
  // Rounded down, so that the last combination still fits.
  return Math.max(HUNT_SHARE.least, Math.min(HUNT_SHARE.simulated, Math.ceil(100 * freeShare - 1) / 100));
}

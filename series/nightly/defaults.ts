/**
 * The defaults of a nightly run that depend on the system under test: its test matrices, and the share of its budget
 * that goes to the hunt (the random search that follows the planned trials).
 */

import { isDeepStrictEqual } from 'node:util';
import { type Config, configSchema, type Matrix } from '../../trial/project/config.ts';
import { listExtraMatrices } from '../../trial/project/default-trials.ts';
import { withoutUndefined } from '../../trial/project/project.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { type MatrixCell, sortMatrices } from './matrix.ts';

const HUNT_SHARE = { usual: 0.25, builtIn: 0.6 };

const isBuiltIn = (target: Parameters<typeof namedSystem>[0]): boolean => namedSystem(target).selfTest !== undefined;

/**
 * The configured matrices. If the configuration has only the default one, the system's own further matrices are added.
 */
export function resolveMatrices(config: Config): readonly Matrix[] {
  const schema = configSchema.shape.matrices;
  const isDefault = isDeepStrictEqual(config.matrices.map(withoutUndefined), schema.parse([{}]));
  return sortMatrices(isDefault ? schema.parse([{}, ...listExtraMatrices(config)]) : config.matrices);
}

/** The built-in cluster runs many simulated seeds in the time of one trial on processes, so it mostly hunts. */
export function resolveHuntShare(config: Config, cells: readonly MatrixCell[]): number {
  const isAllBuiltIn = [config, ...cells.map(({ spec }) => spec)].every(isBuiltIn);
  return config.hunt.share ?? (isAllBuiltIn ? HUNT_SHARE.builtIn : HUNT_SHARE.usual);
}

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

/**
 * The built-in cluster runs many simulated seeds in the time of one trial on processes, so its hunt gets most of the
 * budget. A short run still leaves time for one matrix trial after the `spentMs` of regressions and canaries.
 */
export function computeHuntShare(config: Config, cells: readonly MatrixCell[], spentMs: number): number {
  if (config.hunt.share !== undefined) return config.hunt.share;
  if (![config, ...cells.map(({ spec }) => spec)].every(isBuiltIn)) return HUNT_SHARE.usual;
  const neededMs = spentMs + cells.reduce((longest, { estimateMs }) => Math.max(longest, estimateMs), 0);
  // Counting from 99 rounds down, so that the trial is sure to fit.
  const percentLeft = 99 - Math.floor((100 * neededMs) / Math.max(1, config.budget));
  return Math.max(HUNT_SHARE.usual, Math.min(HUNT_SHARE.builtIn, percentLeft / 100));
}

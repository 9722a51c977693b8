/**
 * Prepares the input for planning a nightly run: applies the command's flags to the project's configuration, loads the
 * user's files that it names, and reads the corpus of regression tests.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { InputError } from '../../trial/input-error.ts';
import type { Config } from '../../trial/project/config.ts';
import { keepsName } from '../../trial/project/layers.ts';
import {
  loadFlagLayer,
  loadTarget,
  openProject,
  type ProjectFlags,
  resolveProjectTarget,
  type TestTarget,
  targetsOf,
} from '../../trial/project/project.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { findCorpusDirectory, loadCorpus } from '../corpus/corpus.ts';
import type { Regression } from './plan-item.ts';

export interface NightlyInputs {
  /** The configuration's path; null if there is none. */
  readonly file: string | null;
  readonly config: Config;
  readonly regressions: readonly Regression[];
  /** What the flags changed in the configuration. */
  readonly notes: readonly string[];
}

/** Throws InputError. */
export async function loadNightlyInputs(
  flags: ProjectFlags & { readonly budget?: number | undefined },
): Promise<NightlyInputs> {
  const project = openProject(flags.config);
  const { config: fileConfig, file } = project;
  const layer = await loadFlagLayer(flags);
  const flagTarget = layer.target;
  const target = resolveProjectTarget(project, layer);
  // A matrix tests the target's system unless it names another one.
  const testsTargetSystem = (matrix: TestTarget): boolean => keepsName('system', target, matrix);
  const flag = (['system', 'workload'] as const).find((name) => flagTarget[name] !== undefined);
  if (flag !== undefined && fileConfig.matrices.length > 0 && !fileConfig.matrices.some(testsTargetSystem))
    throw new InputError(
      `--${flag} ${flagTarget[flag]} would not be tested: every matrix in ${file} names another system`,
    );
  const overriddenMatrices = fileConfig.matrices.filter(
    (matrix) => flagTarget.workload !== undefined && testsTargetSystem(matrix) && matrix.workloads,
  );
  const config: Config = {
    ...fileConfig,
    ...target,
    budget: flags.budget ?? fileConfig.budget,
    matrices: fileConfig.matrices.map((matrix) =>
      overriddenMatrices.includes(matrix) ? { ...matrix, workloads: undefined } : matrix,
    ),
  };
  const loaded = await loadTarget(...targetsOf(config));
  // Throws if the system is unknown.
  namedSystem({ system: target.system, definitions: loaded });

  const directory = path.resolve(findCorpusDirectory(project));
  const hasCorpus = config.corpus === 'default' ? existsSync(directory) : config.corpus !== null;
  // If the flags select another system than the configuration, only that system's regressions run.
  const systemFilter = keepsName('system', fileConfig, flagTarget) ? undefined : target.system;
  const {
    entries = [],
    unloadable = [],
    notes = [],
    definitions = loaded,
  } = hasCorpus ? await loadCorpus(directory, { config: flags.config, system: systemFilter, definitions: loaded }) : {};
  return {
    file,
    config: { ...config, definitions },
    regressions: [...entries, ...unloadable].map((entry) => ({ directory, entry })),
    notes: [
      ...overriddenMatrices.map(({ name }) => `--workload replaces the workloads of the matrix "${name}"`),
      ...notes,
    ],
  };
}

/** Combines the configuration with the flags of a night, and loads every file that the night needs. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { InputError } from '../../trial/input-error.ts';
import type { Config } from '../../trial/project/config.ts';
import { keepsName } from '../../trial/project/layers.ts';
import { chooseNetworkMode } from '../../trial/project/network.ts';
import {
  chooseNightlyNetwork,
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

export interface LoadedNight {
  /** The configuration's path; null if there is none. */
  readonly file: string | null;
  readonly config: Config;
  readonly regressions: readonly Regression[];
  /** What the flags changed in the configuration. */
  readonly notes: readonly string[];
}

/** Throws InputError. */
export async function loadNight(flags: ProjectFlags & { readonly budget?: number | undefined }): Promise<LoadedNight> {
  const project = openProject(flags.config);
  const { config: written, file } = project;
  const layer = await loadFlagLayer(flags);
  const given = layer.target;
  const target = resolveProjectTarget(project, layer);
  const follows = (matrix: TestTarget): boolean => keepsName('system', target, matrix);
  const flag = (['system', 'workload'] as const).find((name) => given[name] !== undefined);
  if (flag !== undefined && written.matrices.length > 0 && !written.matrices.some(follows))
    throw new InputError(`--${flag} ${given[flag]} would not be tested: every matrix in ${file} names another system`);
  const replaced = written.matrices.filter((one) => given.workload !== undefined && follows(one) && one.workloads);
  const config: Config = {
    ...written,
    ...target,
    budget: flags.budget ?? written.budget,
    matrices: written.matrices.map((one) => (replaced.includes(one) ? { ...one, workloads: undefined } : one)),
  };
  const loaded = await loadTarget(...targetsOf(config));
  namedSystem({ system: target.system, definitions: loaded });

  const directory = path.resolve(findCorpusDirectory(project));
  const hasCorpus = config.corpus === 'default' ? existsSync(directory) : config.corpus !== null;
  const only = keepsName('system', written, given) ? undefined : target.system;
  const {
    entries = [],
    unloadable = [],
    notes = [],
    definitions = loaded,
  } = hasCorpus ? await loadCorpus(directory, { config: flags.config, system: only, definitions: loaded }) : {};
  const network = chooseNetworkMode(
    entries.map(({ spec }) => spec),
    chooseNightlyNetwork({ ...config, definitions }),
  );
  return {
    file,
    config: { ...config, definitions, network },
    regressions: [...entries, ...unloadable].map((entry) => ({ directory, entry })),
    notes: [...replaced.map(({ name }) => `--workload replaces the workloads of the matrix "${name}"`), ...notes],
  };
}

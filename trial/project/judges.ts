/**
 * Chooses the model and the consistency level for checking an imported history, from the flags and ordeal.yaml. Used by
 * `check`, `import`, `repro`, `shrink` and the service.
 */

import {
  type ImportOptions,
  type JudgeNames,
  namesBuiltInModel,
  parseImportOptions,
} from '../imported/import-options.ts';
import { InputError } from '../input-error.ts';
import { type WithDefinitions, workloadOf } from '../spec/definitions.ts';
import { parseExpectations } from '../spec/expect.ts';
import { isFileName } from '../spec/file-name.ts';
import { resolveLayers, type SettingsLayer } from './layers.ts';
import { printNotes } from './notes.ts';
import { loadFlagLayer, loadTarget, openProject, type ProjectFlags, projectLayer } from './project.ts';

/**
 * If the flags name a built-in model, nothing is taken from the project, so that the command in a report means the same
 * everywhere. Throws InputError for an unknown consistency model.
 */
export function resolveJudge(project: SettingsLayer, { source, target: given }: SettingsLayer) {
  const { target, notes } = resolveLayers(
    { source: project.source, target: judgeNamesOf(project.target) },
    {
      source,
      target: { ...judgeNamesOf(given), definitions: given.definitions },
      kind: namesBuiltInModel(given) ? 'record' : undefined,
    },
  );
  // A built-in workload of the project says what its trials do, not what a history from elsewhere holds.
  const workloadApplies = given.workload !== undefined || isFileName(target.workload ?? '');
  const workload = target.model === undefined && workloadApplies ? target.workload : undefined;
  const projectExpect = given.expect === undefined ? target.expect : undefined;
  const reading: ImportOptions = {
    ...parseImportOptions({ model: target.model, workload, expect: given.expect }),
    ...(projectExpect !== undefined && { usualExpect: parseExpectations(projectExpect) }),
  };
  return { reading, notes };
}

/** The same for a command's flags. Loads the files that the result names. Throws InputError. */
export async function loadJudge(flags: ProjectFlags): Promise<ImportOptions & WithDefinitions> {
  const { reading, notes } = resolveJudge(readProjectLayer(flags), await loadFlagLayer(flags));
  printNotes(notes);
  const definitions = await loadTarget({ model: reading.model, workload: reading.workload });
  // Called only because it throws for an unknown workload.
  workloadOf({ workload: reading.workload, definitions });
  return { ...reading, definitions };
}

/** A mistake in the configuration does not stop a check that takes nothing from it. */
function readProjectLayer(flags: ProjectFlags): SettingsLayer {
  try {
    return projectLayer(openProject(flags.config));
  } catch (error) {
    if (!(error instanceof InputError) || flags.config !== undefined || !namesBuiltInModel(flags)) throw error;
    return { source: 'the project', target: {} };
  }
}

export const judgeNamesOf = ({ model, workload, expect }: JudgeNames): JudgeNames => ({ model, workload, expect });

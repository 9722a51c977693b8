/**
 * Chooses the model and the consistency level (`expect`) for checking a history that another tool recorded, from the
 * flags and ordeal.yaml. Used by `check`, `import`, `repro`, `shrink` and the service.
 *
 * The model comes from the first of these that is given:
 * 1. `--model`.
 * 2. The project's `model`, unless `--workload` names another workload than the project's.
 * 3. The model of `--workload`.
 * 4. The model of the project's `workload`, if that is a user's file.
 * 5. Otherwise it is 'auto', which detects it from the history.
 *
 * The level comes from `--expect`. Without that flag, the project's `expect` is the default, unless:
 * - `--model` names a built-in model. A report's command must mean the same in every project.
 * - `--workload` replaces the workload that the project names.
 * - The model cannot check that level.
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
 * Applies the rules above. `notes` tell the user which of the project's settings were overridden. Throws InputError for
 * an unknown consistency level.
 */
export function resolveJudge(project: SettingsLayer, { source, target: flags }: SettingsLayer) {
  const { target: merged, notes } = resolveLayers(
    { source: project.source, target: judgeNamesOf(project.target) },
    {
      source,
      target: { ...judgeNamesOf(flags), definitions: flags.definitions },
      // A layer of the kind 'record' inherits no model, workload or level.
      kind: namesBuiltInModel(flags) ? 'record' : undefined,
    },
  );
  // A project whose trials run "register" may still check a queue's history, so its built-in workload is ignored.
  const workloadApplies = flags.workload !== undefined || isFileName(merged.workload ?? '');
  const workload = merged.model === undefined && workloadApplies ? merged.workload : undefined;
  const projectExpect = flags.expect === undefined ? merged.expect : undefined;
  const options: ImportOptions = {
    ...parseImportOptions({ model: merged.model, workload, expect: flags.expect }),
    // Unlike `expect`, this default is skipped if the model cannot check it.
    ...(projectExpect !== undefined && { usualExpect: parseExpectations(projectExpect) }),
  };
  return { options, notes };
}

/** Calls `resolveJudge` with ordeal.yaml and a command's flags, and loads the user's files. Throws InputError. */
export async function loadJudge(flags: ProjectFlags): Promise<ImportOptions & WithDefinitions> {
  const { options, notes } = resolveJudge(readProjectLayer(flags), await loadFlagLayer(flags));
  printNotes(notes);
  const definitions = await loadTarget({ model: options.model, workload: options.workload });
  // Called only because it throws for an unknown workload.
  workloadOf({ workload: options.workload, definitions });
  return { ...options, definitions };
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

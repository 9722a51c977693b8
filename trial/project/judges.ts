/** Resolves what judges a history from elsewhere, for `check`, `import`, `repro`, `shrink` and the service. */

import {
  type ImportOptions,
  type JudgeNames,
  namesBuiltInModel,
  parseImportOptions,
} from '../imported/import-options.ts';
import { InputError } from '../input-error.ts';
import { type Defined, workloadOf } from '../spec/definitions.ts';
import { expectationsIn } from '../spec/expect.ts';
import { isFileName } from '../spec/file-name.ts';
import { type Layer, resolveLayers } from './layers.ts';
import { tellNotes } from './notes.ts';
import { flagLayer, loadTarget, openProject, type ProjectFlags, projectLayer } from './project.ts';

/**
 * A built-in model by name takes nothing from the project, so the command in a report means the same everywhere.
 * Throws InputError for an unknown promise.
 */
export function resolveJudge(project: Layer, { source, target: given }: Layer) {
  const { target, notes } = resolveLayers(
    { source: project.source, target: judgeNamesOf(project.target) },
    {
      source,
      target: { ...judgeNamesOf(given), definitions: given.definitions },
      kind: namesBuiltInModel(given) ? 'record' : undefined,
    },
  );
  // A built-in workload of the project says what its trials do, not what a history from elsewhere holds.
  const isOfHistory = given.workload !== undefined || isFileName(target.workload ?? '');
  const workload = target.model === undefined && isOfHistory ? target.workload : undefined;
  const usual = given.expect === undefined ? target.expect : undefined;
  const reading: ImportOptions = {
    ...parseImportOptions({ model: target.model, workload, expect: given.expect }),
    ...(usual !== undefined && { usualExpect: expectationsIn(usual) }),
  };
  return { reading, notes };
}

/** The same for a command's flags. Loads the files that the result names. Throws InputError. */
export async function loadJudge(flags: ProjectFlags): Promise<ImportOptions & Defined> {
  const { reading, notes } = resolveJudge(projectOf(flags), await flagLayer(flags));
  tellNotes(notes);
  const definitions = await loadTarget({ model: reading.model, workload: reading.workload });
  // This refuses an unknown name.
  workloadOf({ workload: reading.workload, definitions });
  return { ...reading, definitions };
}

/** A mistake in the configuration does not stop a check that takes nothing from it. */
function projectOf(flags: ProjectFlags): Layer {
  try {
    return projectLayer(openProject(flags.config));
  } catch (error) {
    if (!(error instanceof InputError) || flags.config !== undefined || !namesBuiltInModel(flags)) throw error;
    return { source: 'the project', target: {} };
  }
}

export const judgeNamesOf = ({ model, workload, expect }: JudgeNames): JudgeNames => ({ model, workload, expect });

/**
 * The flags that choose how a history file is checked (`--model`, `--workload`, `--expect`), and their translation into
 * options for the checker.
 */

import { type Command, Option } from 'commander';
import { isBuiltInModel, MODEL_NAMES, resolveModel } from '../../checker/models/registry.ts';
import { whyOptionsUnsupported } from '../../checker/models/settings.ts';
import type { UserModel } from '../../checker/models/user/user-model.ts';
import {
  type ImportOptions,
  type JudgeNames,
  parseImportOptions,
  resolveModelOption,
} from '../../trial/imported/import-options.ts';
import { describeUnknownName, InputError } from '../../trial/input-error.ts';
import { CONFIG_FILE, findConfigFiles, projectRoot } from '../../trial/project/root.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import { isFileName } from '../../trial/spec/file-name.ts';
import { joinRepeatedFlag } from '../../trial/spec/flag-values.ts';
import { createConfigOption } from './project.ts';

export interface JudgeFlags extends JudgeNames {
  readonly config?: string | undefined;
  /** The file that `model` names, if it is loaded already. No project is then needed. */
  readonly loadedModel?: UserModel | undefined;
}

export const createExpectOption = (): Option =>
  new Option(
    '--expect <level>',
    'consistency model required to pass. For transactions, an isolation level such as read-committed; ' +
      'for registers, sequential-across-keys, sequential (per key), read-your-writes or monotonic-reads; ' +
      'for a queue, at-least-once ' +
      `(default: as in ${CONFIG_FILE} unless --model names a built-in model; else strict-serializable or linearizable)`,
  ).argParser(joinRepeatedFlag);

export function addJudgeFlags(command: Command): Command {
  return command
    .option(
      '--model <name>',
      `model to check against: a name, or a file of your own (default: as in ${CONFIG_FILE}, else auto)`,
    )
    .option('--workload <name>', 'judge as a trial of this workload would: a name, or a file of your own')
    .addOption(createExpectOption())
    .addOption(createConfigOption());
}

/**
 * Completes the flags from the configuration and loads the files that they name. Returns the settings twice:
 * `importOptions` has the model's name, and `options` has it resolved for the checker. Throws InputError, also for a
 * setting that the model would ignore.
 */
export async function resolveJudgeFlags(flags: JudgeFlags, settings: Omit<ImportOptions, 'model'> = {}) {
  if (flags.model !== undefined && flags.workload !== undefined)
    throw new InputError('name either a --model or a --workload, not both');
  const importOptions = { ...(await loadImportOptions(flags)), ...settings };
  if (!isBuiltInModel(importOptions.model) && !isFileName(importOptions.model))
    throw new InputError(describeUnknownName('model', importOptions.model, ['auto', ...MODEL_NAMES]));
  const options = flags.loadedModel
    ? { ...importOptions, model: flags.loadedModel }
    : resolveModelOption(importOptions);
  const whyUnsupported = options.model === 'auto' ? null : whyOptionsUnsupported(resolveModel(options.model), options);
  if (whyUnsupported !== null) throw new InputError(whyUnsupported);
  return { importOptions, options };
}

const hasConfigFile = ({ config }: JudgeFlags): boolean =>
  config !== undefined || findConfigFiles(projectRoot()).length > 0;

export const needsProject = (flags: JudgeFlags): boolean =>
  hasConfigFile(flags) ||
  flags.workload !== undefined ||
  (isFileName(flags.model ?? '') && flags.loadedModel === undefined);

/** Undefined unless `--model` names a file, and nothing else needs the project. */
export async function loadModelWithoutProject(flags: JudgeFlags): Promise<UserModel | undefined> {
  const { model = '', ...others } = flags;
  if (!isFileName(model) || needsProject(others)) return undefined;
  const { loadPlainModel } = await import('../../trial/imported/plain-model.ts');
  return (await loadPlainModel(model)) ?? undefined;
}

/**
 * The project's code is imported only when needed: that loads every system and schema, which takes longer than most
 * checks.
 */
async function loadImportOptions(flags: JudgeFlags): Promise<ImportOptions & WithDefinitions> {
  if (!needsProject(flags)) return parseImportOptions(flags);
  const { loadJudge } = await import('../../trial/project/judges.ts');
  return loadJudge(flags);
}

import { type Command, Option } from 'commander';
import { isBuiltInModel, MODEL_NAMES, resolveModel } from '../../checker/models/registry.ts';
import { whyOptionsUnsupported } from '../../checker/models/settings.ts';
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
import { configOption } from './project.ts';

export interface JudgeFlags extends JudgeNames {
  readonly config?: string | undefined;
}

export const expectOption = (): Option =>
  new Option(
    '--expect <level>',
    'consistency model required to pass. For transactions, an isolation level such as read-committed; ' +
      'for registers, sequential-across-keys, sequential (per key), read-your-writes or monotonic-reads ' +
      `(default: as in ${CONFIG_FILE} unless --model names a built-in model; else strict-serializable or linearizable)`,
  ).argParser(joinRepeatedFlag);

export function withJudgeFlags(command: Command): Command {
  return command
    .option(
      '--model <name>',
      `model to check against: a name, or a file of your own (default: as in ${CONFIG_FILE}, else auto)`,
    )
    .option('--workload <name>', 'judge as a trial of this workload would: a name, or a file of your own')
    .addOption(expectOption())
    .addOption(configOption());
}

/**
 * Completes the flags from the configuration and loads the files that they name. Returns what was asked for by name,
 * and as options for the checker. Throws InputError, also for a setting that the model would ignore.
 */
export async function judgingFor(flags: JudgeFlags, settings: Omit<ImportOptions, 'model'> = {}) {
  if (flags.model !== undefined && flags.workload !== undefined)
    throw new InputError('name either a --model or a --workload, not both');
  const asked = { ...(await loaded(flags)), ...settings };
  if (!isBuiltInModel(asked.model) && !isFileName(asked.model))
    throw new InputError(describeUnknownName('model', asked.model, ['auto', ...MODEL_NAMES]));
  const options = resolveModelOption(asked);
  const unused = options.model === 'auto' ? null : whyOptionsUnsupported(resolveModel(options.model), options);
  if (unused !== null) throw new InputError(unused);
  return { asked, options };
}

const isConfigured = ({ config }: JudgeFlags): boolean =>
  config !== undefined || findConfigFiles(projectRoot()).length > 0;

export const needsProject = (flags: JudgeFlags): boolean =>
  isConfigured(flags) || flags.workload !== undefined || isFileName(flags.model ?? '');

/**
 * The project's code is imported only when needed: that loads every system and schema, which takes longer than most
 * checks.
 */
async function loaded(flags: JudgeFlags): Promise<ImportOptions & WithDefinitions> {
  if (!needsProject(flags)) return parseImportOptions(flags);
  const { loadJudge } = await import('../../trial/project/judges.ts');
  return loadJudge(flags);
}

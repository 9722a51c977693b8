/** Flags that say which of the project's files a command uses. */

import { type Command, Option } from 'commander';
import type { ProjectFlags } from '../trial/project/project.ts';
import { CONFIG_FILE, CONFIG_FILES } from '../trial/project/root.ts';
import { settingFlag } from '../trial/spec/flag-values.ts';

export const configOption = (): Option =>
  new Option('--config <file>', `the project's configuration (default: the nearest ${CONFIG_FILES.join(' or ')})`);

/** The flags that named files, for a printed command. A bundle's files do not run without them. */
export const fileWords = (flags: ProjectFlags): string[] =>
  (['config', 'system', 'node', 'workload', 'model'] as const).flatMap((name) => {
    const value = flags[name];
    return value === undefined ? [] : [`--${name}`, value];
  });

/** For commands that run a recorded trial again. */
export function withRerunFlags(command: Command): Command {
  return command
    .addOption(configOption())
    .option(
      '--system <name>',
      `the system to run it on: a name or a file (default: the recorded one; a bundle's file runs only if this flag or ${CONFIG_FILE} names it)`,
    )
    .option('--node <program>', 'the Maelstrom node to run it on (default: the recorded one)')
    .option(
      '--workload <name>',
      'what clients do, or what judges a history: a name or a file (default: the recorded one)',
    )
    .option('--model <name>', 'model to check against: a name or a file (default: the recorded one)')
    .option('--set <name=value>', "change one of the system's options; repeatable", settingFlag);
}

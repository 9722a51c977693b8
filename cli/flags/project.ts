/** Flags that say which of the project's files a command uses. */

import { type Command, Option } from 'commander';
import { CONFIG_FILE, CONFIG_FILES } from '../../trial/project/root.ts';
import { parseSettingFlag } from '../../trial/spec/flag-values.ts';

export const createConfigOption = (): Option =>
  new Option('--config <file>', `the project's configuration (default: the nearest ${CONFIG_FILES.join(' or ')})`);

/** For commands that run a recorded trial again. */
export function addRerunFlags(command: Command): Command {
  return command
    .addOption(createConfigOption())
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
    .option('--set <name=value>', "change one of the system's options; repeatable", parseSettingFlag)
    .option(
      '--date <date>',
      'the date that simulated servers and programs see, as for run (default: the recorded one)',
    );
}

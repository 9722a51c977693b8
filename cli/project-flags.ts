/** Flags that say which of the project's files a command uses. */

import { type Command, Option } from 'commander';
import { CONFIG_FILE } from '../trial/project/root.ts';
import { settingFlag } from '../trial/spec/flag-values.ts';

export const configOption = (): Option =>
  new Option('--config <file>', `the project's configuration (default: the nearest ${CONFIG_FILE})`);

/** For commands that run a recorded trial again. */
export function withRerunFlags(command: Command): Command {
  return command
    .addOption(configOption())
    .option('--system <file>', `the trial's system file, unless ${CONFIG_FILE} names it`)
    .option('--node <program>', 'the same for its Maelstrom node')
    .option('--workload <file>', 'the same for its workload file; for a history, the workload that judges it')
    .option('--model <file>', 'the same for its model file; for a history, a name or a file as in `ordeal check`')
    .option('--set <name=value>', "change one of the system's options; repeatable", settingFlag);
}

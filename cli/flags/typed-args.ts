/** Records flags as they were typed, so that a suggested command can repeat them. */

import type { Command } from 'commander';

/** Returns a list that fills with the command's flags as they are parsed. */
export function collectTypedArgs(command: Command, isWanted: (name: string) => boolean): readonly string[] {
  const args: string[] = [];
  for (const name of command.options.map((option) => option.name()).filter(isWanted))
    command.on(`option:${name}`, (value?: string) => {
      // An address with a password must not reach a log.
      const shown = name === 'queue' && value?.includes('@') ? 'URL' : value;
      args.push(`--${name}`, ...(shown === undefined ? [] : [shown]));
    });
  return args;
}

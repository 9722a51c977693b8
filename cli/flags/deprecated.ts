/** A renamed flag keeps its old spelling, so that scripts go on working. Help shows only the new one. */

import { isDeepStrictEqual } from 'node:util';
import { type Command, Option } from 'commander';

export class DeprecatedOption extends Option {
  readonly current: Option;

  /** It takes the same values as `current`, unless it is given another parser. */
  constructor(flag: string, current: Option) {
    super(current.flags.replace(/^\S+/, flag));
    this.current = current;
    this.hideHelp();
    if (current.parseArg !== undefined) this.argParser(current.parseArg);
  }
}

/** Adds a flag and its old spelling. The action reads the value of either under the new name. */
export function addRenamedOption(
  command: Command,
  current: Option,
  oldFlag: string,
  adjust = (old: Option): Option => old,
): Command {
  const old = adjust(new DeprecatedOption(oldFlag, current));
  return command
    .addOption(current)
    .addOption(old)
    .hook('preAction', () => {
      const name = current.attributeName();
      const value = command.getOptionValue(old.attributeName());
      if (value === undefined) return;
      if (command.getOptionValueSource(name) === 'cli' && !isDeepStrictEqual(command.getOptionValue(name), value))
        command.error(
          `error: ${old.long} is the old spelling of ${current.long}, and their values differ: give only ${current.long}`,
        );
      command.setOptionValueWithSource(name, value, 'cli');
      delete command.opts()[old.attributeName()];
    });
}

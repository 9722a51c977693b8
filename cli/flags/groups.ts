/** Arranges a long list of flags in help. */

import { type Command, Option } from 'commander';

/**
 * For each heading, the names of its flags without dashes, separated by spaces. Help follows this order; other flags
 * come last.
 */
export function groupOptions(command: Command, groups: { readonly [heading: string]: string }): Command {
  const orderedFlags = Object.entries(groups).flatMap(([heading, names]) =>
    names.split(' ').map((name) => ({ name, heading })),
  );
  const rankOf = (option: Option): number => {
    const index = orderedFlags.findIndex(({ name }) => name === option.name());
    return index < 0 ? orderedFlags.length : index;
  };
  const help = new Option('-h, --help', 'display help for command');
  for (const option of [...command.options, help])
    option.helpGroup(orderedFlags[rankOf(option)]?.heading ?? 'Options:');
  // Commander lists flags and their groups in the order of this array.
  (command.options as Option[]).sort((a, b) => rankOf(a) - rankOf(b));
  return command.addHelpOption(help);
}

/** Arranges a long list of flags in help. */

import { type Command, Option } from 'commander';

/**
 * For each heading, the names of its flags without dashes, separated by spaces. Help follows this order; other flags
 * come last.
 */
export function groupOptions(command: Command, groups: { readonly [heading: string]: string }): Command {
  const places = Object.entries(groups).flatMap(([heading, names]) =>
    names.split(' ').map((name) => ({ name, heading })),
  );
  const placeOf = (option: Option): number => {
    const at = places.findIndex(({ name }) => name === option.name());
    return at < 0 ? places.length : at;
  };
  const help = new Option('-h, --help', 'display help for command');
  for (const option of [...command.options, help]) option.helpGroup(places[placeOf(option)]?.heading ?? 'Options:');
  // Commander lists flags and their groups in the order of this array.
  (command.options as Option[]).sort((a, b) => placeOf(a) - placeOf(b));
  return command.addHelpOption(help);
}

/**
 * Adds flags for the fields of a spec (the settings of one trial) to a command, and converts parsed flags back into
 * fields. trial/spec/fields.ts defines each field's flag.
 */

import { type Command, Option } from 'commander';
import { specFieldsOf, type TestTarget, withoutUndefined } from '../../trial/project/project.ts';
import { FIELD_NAMES, FIELDS, type FieldName, type FlagDefinition, type SpecFields } from '../../trial/spec/fields.ts';

/** Adds a flag for each key of `fields`. The value is its help text, or `true` for the field's default help. */
export function addSpecFlags(command: Command, fields: { readonly [name in FieldName]?: true | string }): Command {
  for (const [name, help] of Object.entries(fields)) command.addOption(createSpecOption(name as FieldName, help));
  return command;
}

function createSpecOption(name: FieldName, help: true | string): Option {
  const field: FlagDefinition = FIELDS[name];
  const option = new Option(field.flag, help === true ? field.help : help);
  if (field.choices !== undefined) return option.choices(field.choices);
  return field.parse === undefined ? option : option.argParser(field.parse);
}

/** The fields that these flags set. */
export function readSpecFlags(flags: TestTarget): SpecFields {
  // `--node` has no field of its own: `specFieldsOf` turns it into an option of the system.
  const fields = FIELD_NAMES.filter((name) => name !== 'node').map((name) => {
    const { flag, toField = (value) => value }: FlagDefinition = FIELDS[name];
    const value: unknown = Reflect.get(flags, new Option(flag).attributeName());
    return [name, value === undefined ? value : toField(value)];
  });
  return withoutUndefined({ ...Object.fromEntries(fields), ...specFieldsOf(flags) });
}

export const createNetworkOption = (): Option => createSpecOption('network', true);

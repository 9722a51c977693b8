/** Declares the flags of a spec's fields for a command, and reads them back. */

import { type Command, Option } from 'commander';
import { specFieldsOf, type TestTarget, withoutUndefined } from '../../trial/project/project.ts';
import { FIELD_NAMES, FIELDS, type FieldName, type FlagDefinition, type SpecFields } from '../../trial/spec/fields.ts';

/** `true` takes a field's usual help. */
export function withFields(command: Command, fields: { readonly [name in FieldName]?: true | string }): Command {
  for (const [name, help] of Object.entries(fields)) {
    const field: FlagDefinition = FIELDS[name as FieldName];
    const option = new Option(field.flag, help === true ? field.help : help);
    command.addOption(field.parse === undefined ? option : option.argParser(field.parse));
  }
  return command;
}

/** The fields that these flags set. */
export function givenFields(flags: TestTarget): SpecFields {
  const fields = FIELD_NAMES.filter((name) => name !== 'node').map((name) => {
    const { flag, toField = (value) => value }: FlagDefinition = FIELDS[name];
    const value: unknown = Reflect.get(flags, new Option(flag).attributeName());
    return [name, value === undefined ? value : toField(value)];
  });
  return withoutUndefined({ ...Object.fromEntries(fields), ...specFieldsOf(flags) });
}

export const networkOption = (help: string): Option =>
  new Option('--network <kind>', help).choices(['proxies', 'namespaces']);

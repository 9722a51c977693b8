/**
 * Regenerates the tables of fields in the reference pages, whose prose is written by hand. A comment before each table
 * names its subject: a type, `spec` or `config` (ordeal.yaml), or a field of one, such as `config.hunt`.
 *
 *     <!-- settings of System: name summary -->   generated, with defaults; without names, all fields
 *     <!-- fields of Node -->                     generated, without defaults
 *     <!-- by hand: Model -->                     left alone; a test compares its fields with the subject's
 *     <!-- names in spec -->                      the same, but each row has a path and the names of fields in it
 *     <!-- scenarios -->                          generated from the table of a hunt's scenarios
 */

import { fileURLToPath } from 'node:url';
import { configSchema } from '../../trial/project/config.ts';
import { specSchema } from '../../trial/spec/schema.ts';
import type { Declarations } from './declarations.ts';
import { type DocumentedField, formatFieldTable } from './field.ts';
import { formatScenarioTable } from './scenarios.ts';
import { listSchemaFields } from './schema-fields.ts';

export const PAGES = ['library', 'configuration', 'nodes', 'client-protocol', 'spec']
  .map((name) => `reference/${name}`)
  .concat('internals/scenarios')
  .map((name) => fileURLToPath(new URL(`../../docs/${name}.md`, import.meta.url)));

export const SCHEMAS: ReadonlyMap<string, readonly DocumentedField[]> = new Map([
  ['spec', listSchemaFields(specSchema)],
  ['config', listSchemaFields(configSchema)],
]);

const GENERATED_TABLE = /^(<!-- (settings|fields) of ([\w.]+)(?:: (.*))? -->\n)\n?(?:\|.*\n)*\n?/gm;
const SCENARIO_TABLE = /^(<!-- scenarios -->\n)\n?(?:\|.*\n)*\n?/gm;

/** The page with its generated tables up to date. */
export function refreshTables(page: string, declarations: Declarations): string {
  return page
    .replace(GENERATED_TABLE, (_, comment: string, kind: string, subject: string, names?: string) => {
      const allFields = fieldsOf(subject, declarations);
      const namedFields = names?.split(' ').map((name) => {
        const field = allFields.find((candidate) => candidate.name === name);
        if (field === undefined) throw new Error(`${subject} has no field "${name}"`);
        return field;
      });
      const fields = (namedFields ?? allFields.filter(({ name }) => !name.includes('.'))).map((field) =>
        subject.startsWith('spec')
          ? { ...field, meaning: findSpecComment(`${subject}.${field.name}`, declarations) }
          : field,
      );
      // Without the empty line, Markdown would take the next paragraph for a row.
      return `${comment}\n${formatFieldTable(fields, kind === 'settings')}\n`;
    })
    .replace(SCENARIO_TABLE, (_, comment: string) => `${comment}\n${formatScenarioTable()}\n`)
    .replace(/\n+$/, '\n');
}

function fieldsOf(subject: string, declarations: Declarations): readonly DocumentedField[] {
  const [root = '', ...steps] = subject.split('.');
  const prefix = steps.map((step) => `${step}.`).join('');
  const inSchema = SCHEMAS.get(root)?.filter(({ name }) => name.startsWith(prefix));
  return (
    inSchema?.map((field) => ({ ...field, name: field.name.slice(prefix.length) })) ?? declarations.fieldsOf(subject)
  );
}

/** The spec's schema has doc comments in place of descriptions, and the type Spec inherits them. */
function findSpecComment(path: string, declarations: Declarations): string {
  const [, ...steps] = path.split('.');
  const fields = declarations.fieldsOf(['Spec', ...steps.slice(0, -1)].join('.'));
  return fields.find(({ name }) => name === steps.at(-1))?.meaning ?? '';
}

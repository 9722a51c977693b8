/**
 * The reference pages are prose with tables of fields. A comment before each table names its subject: a type, `spec` or
 * `config` (ordeal.yaml), or a field of one, such as `config.hunt`.
 *
 *     <!-- settings of System: name summary -->   generated, with defaults; without names, all fields
 *     <!-- fields of Node -->                     generated, without defaults
 *     <!-- by hand: Verdict -->                   left alone; test/manual/reference.integration.test.ts compares its
 *     fields with the subject's
 */

import { fileURLToPath } from 'node:url';
import { configSchema } from '../../trial/project/config.ts';
import { specSchema } from '../../trial/spec/schema.ts';
import type { Declarations } from './declarations.ts';
import { type Field, fieldTable } from './field.ts';
import { schemaFields } from './schema-fields.ts';

export const PAGES = ['library', 'system-file', 'client-protocol', 'spec', 'ordeal-yaml', 'json-output'].map((name) =>
  fileURLToPath(new URL(`../../docs/reference/${name}.md`, import.meta.url)),
);

export const SCHEMAS: ReadonlyMap<string, readonly Field[]> = new Map([
  ['spec', schemaFields(specSchema)],
  ['config', schemaFields(configSchema)],
]);

const GENERATED = /^(<!-- (settings|fields) of ([\w.]+)(?:: (.*))? -->\n)\n?(?:\|.*\n)*\n?/gm;

/** The page with its generated tables up to date. */
export function refreshed(page: string, declarations: Declarations): string {
  return page
    .replace(GENERATED, (_, comment: string, kind: string, subject: string, names?: string) => {
      const all = fieldsOf(subject, declarations);
      const chosen = names?.split(' ').map((name) => {
        const field = all.find((one) => one.name === name);
        if (field === undefined) throw new Error(`${subject} has no field "${name}"`);
        return field;
      });
      const fields = (chosen ?? all.filter(({ name }) => !name.includes('.'))).map((field) =>
        subject.startsWith('spec')
          ? { ...field, meaning: commentInSpec(`${subject}.${field.name}`, declarations) }
          : field,
      );
      // Without the empty line, Markdown would take the next paragraph for a row.
      return `${comment}\n${fieldTable(fields, kind === 'settings')}\n`;
    })
    .replace(/\n+$/, '\n');
}

function fieldsOf(subject: string, declarations: Declarations): readonly Field[] {
  const [root = '', ...steps] = subject.split('.');
  const prefix = steps.map((step) => `${step}.`).join('');
  const inSchema = SCHEMAS.get(root)?.filter(({ name }) => name.startsWith(prefix));
  return (
    inSchema?.map((field) => ({ ...field, name: field.name.slice(prefix.length) })) ?? declarations.fieldsOf(subject)
  );
}

/** The spec's schema has doc comments in place of descriptions, and the type Spec inherits them. */
function commentInSpec(path: string, declarations: Declarations): string {
  const [, ...steps] = path.split('.');
  const fields = declarations.fieldsOf(['Spec', ...steps.slice(0, -1)].join('.'));
  return fields.find(({ name }) => name === steps.at(-1))?.meaning ?? '';
}

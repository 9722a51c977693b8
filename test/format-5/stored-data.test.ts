/** What version 0.2.0 stored, with its nodes' logs, and its flags, exports and keys of ordeal.yaml. */

import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ordealInProcess } from '../cli/in-process.ts';
import { lines, testExports, testFlags, testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

const folder = testOpening(FORMAT);
testFlags(FORMAT.data);
testExports(FORMAT.data);

interface Schema {
  readonly properties?: { readonly [key: string]: Schema };
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly $ref?: string;
}

/** The keys at any depth of a JSON Schema, as paths such as "system.ready.port". */
function listKeys(root: Schema, schema: Schema | boolean | undefined, prefix = ''): string[] {
  if (typeof schema !== 'object') return [];
  const { properties = {}, additionalProperties, items, anyOf, oneOf, allOf, $ref } = schema;
  const referenced = $ref
    ?.split('/')
    .slice(1)
    .reduce<Schema>((at, step) => Reflect.get(at, step), root);
  return [
    ...Object.entries(properties).flatMap(([key, inner]) => [
      prefix + key,
      ...listKeys(root, inner, `${prefix}${key}.`),
    ]),
    ...[additionalProperties, items, anyOf, oneOf, allOf, referenced]
      .flat()
      .flatMap((inner) => listKeys(root, inner, prefix)),
  ];
}

it('ordeal.yaml has lost no key', async () => {
  mkdirSync(join(folder, 'fresh'));
  const { code, err } = await ordealInProcess(folder, 'init', '--system', 'raft', '--out', 'fresh');
  expect(code, err).toBe(0);
  const schema: Schema = JSON.parse(readFileSync(join(folder, 'fresh/ordeal.schema.json'), 'utf8'));
  const keys = new Set(listKeys(schema, schema));
  expect(lines(readFileSync(join(folder, 'keys.txt'), 'utf8')).filter((key) => !keys.has(key))).toEqual([]);
});

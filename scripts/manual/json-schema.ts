/**
 * Derives the JSON Schema of Ordeal's output from the types of the values that it prints. A call of `printJson` in
 * cli/COMMAND.ts or cli/COMMAND/ belongs to the definition COMMAND. A comment "// Schema: NAME" on the line before
 * names another definition, and also makes a call of `JSON.stringify` count. json-fields.yaml has the descriptions.
 */

import { globSync, readFileSync } from 'node:fs';
import type { Node } from 'typescript/ast';
import { isCallExpression } from 'typescript/ast/is';
import { type Symbol as Declared, type Project, SymbolFlags, type Type, TypeFlags } from 'typescript/sync';
import { parse } from 'yaml';
import type { z } from 'zod';
import { pathOf } from './declarations.ts';

type JsonSchema = z.core.JSONSchema.JSONSchema;

export const SCHEMA_FILE = pathOf('docs/reference/output.schema.json');

const SOURCES = ['cli/**/*.ts', 'reports/log/entries.ts', 'series/nightly/out-directory.ts'];

/** The schema does not look into these fields. The manual describes them, or only Ordeal reads them. */
const OPAQUE_FIELDS = new Set(['spec', 'facts', 'data', 'declarations', 'hunted', 'regression', 'canary']);

export function buildOutputSchema(project: Project): string {
  const { checker } = project;
  const texts: Record<string, Record<string, string>> = parse(
    readFileSync(pathOf('scripts/manual/json-fields.yaml'), 'utf8'),
  );
  const unusedTexts = new Set(
    Object.entries(texts).flatMap(([section, fields]) => Object.keys(fields).map((name) => `${section}.${name}`)),
  );
  const problems: string[] = [];
  const definitions = new Map<string, JsonSchema>();
  const namesByText = new Map<string, string>();

  function describe(path: string, name: string, comment?: string): string {
    const fits = (section: string): boolean => section.split(' ').some((end) => `.${path}`.endsWith(`.${end}`));
    const section = Object.keys(texts).find((candidate) => texts[candidate]?.[name] && fits(candidate));
    if (section === undefined && comment) return comment.replace(/\s+/g, ' ').trim();
    unusedTexts.delete(`${section ?? 'anywhere'}.${name}`);
    const text = texts[section ?? 'anywhere']?.[name];
    if (text === undefined) problems.push(`${path}.${name} has no description`);
    return text ?? '';
  }

  /** Any value of these types. Alternative objects are merged into one, whose fields are required if all have them. */
  function convert(alternatives: readonly Type[], path: string): JsonSchema {
    const types = splitUnions(alternatives).filter(({ flags }) => !(flags & (TypeFlags.Undefined | TypeFlags.Never)));
    const lists = types.filter((type) => checker.isArrayType(type) || type.isTupleType());
    const objects = types.filter((type) => (type.isObjectType() || type.isIntersectionType()) && !lists.includes(type));
    const isAnyJson = lists.length > 0 && objects.some((type) => type.getStringIndexType());
    if (isAnyJson || types.some(({ flags }) => flags & (TypeFlags.Any | TypeFlags.Unknown))) return {};
    const schemas = convertScalars(types.filter((type) => !lists.includes(type) && !objects.includes(type)));
    const items = lists.flatMap((list) => (list.isTypeReference() ? checker.getTypeArguments(list) : []));
    if (lists.length > 0) schemas.unshift({ type: 'array', items: convert(items, path) });
    if (objects.length > 0) schemas.unshift(refer(convertObjects(objects, path), path));
    return schemas.length > 1 ? { anyOf: schemas } : (schemas[0] ?? { not: {} });
  }

  function convertObjects(objects: readonly Type[], path: string): JsonSchema {
    const fields = objects.flatMap((type) => type.getProperties());
    // The fields of a Record have no declarations.
    if (fields.every(({ declarations }) => declarations.length === 0)) {
      const values = objects.flatMap((type) => type.getStringIndexType() ?? []);
      return { type: 'object', additionalProperties: convert([...values, ...fields.map(typeOf)], path) };
    }
    const properties: Record<string, JsonSchema> = {};
    const required: string[] = [];
    for (const [name, symbols] of Map.groupBy(fields, (field) => field.name)) {
      const types = symbols.map(typeOf);
      // The definitions of a spec leave themselves out of JSON.
      if (types.some((type) => type.getProperty('toJSON'))) continue;
      const comment = symbols.map((symbol) => checker.getDocumentationCommentOfSymbol(symbol)).find(Boolean);
      const description = describe(path, name, comment);
      properties[name] = { description, ...(!OPAQUE_FIELDS.has(name) && convert(types, `${path}.${name}`)) };
      const isOptional =
        symbols.some(({ flags }) => flags & SymbolFlags.Optional) ||
        splitUnions(types).some(({ flags }) => flags & TypeFlags.Undefined);
      if (symbols.length === objects.length && !isOptional) required.push(name);
    }
    return { type: 'object', properties, required, additionalProperties: false };
  }

  const typeOf = (symbol: Declared): Type => checker.getTypeOfSymbol(symbol)!;

  /** An object is defined once, under the path at which it first occurs. */
  function refer(schema: JsonSchema, path: string): JsonSchema {
    if (schema.properties === undefined || !path.includes('.')) return schema;
    const name = namesByText.getOrInsert(JSON.stringify(schema), path);
    definitions.set(name, schema);
    return { $ref: `#/$defs/${name}` };
  }

  const outputs = [...findPrintedTypes(project)].map(
    ([name, types]) => [name, { description: describe('outputs', name), ...convert(types, name) }] as const,
  );
  problems.push(...unusedTexts.values().map((path) => `${path} is not used`));
  if (problems.length > 0) throw new Error(`mend scripts/manual/json-fields.yaml:\n${problems.join('\n')}`);
  const schema = {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'The JSON output of Ordeal',
    description: 'See json.md. This file is generated by scripts/manual/write.ts.',
    anyOf: outputs.map(([command]) => ({ $ref: `#/$defs/${command}` })),
    $defs: Object.fromEntries([...outputs, ...definitions]),
  };
  // One line for each field keeps the file short, and its changes readable.
  const indented = JSON.stringify(schema, null, 2);
  return `${indented.replace(/\n {10,}|\n {8}(?=\})/g, ' ').replace(/(?<="required": \[[^\]]*)\n */g, ' ')}\n`;
}

/** For each definition, the types of the values that are printed. */
function findPrintedTypes({ program, checker }: Project): Map<string, Type[]> {
  const printed = new Map<string, Type[]>();
  for (const file of globSync(SOURCES, { cwd: pathOf('.') }).sort()) {
    const text = readFileSync(pathOf(file), 'utf8');
    const visit = (node: Node): void => {
      node.forEachChild(visit);
      if (!isCallExpression(node) || !/^(printJson|JSON\.stringify)$/.test(node.expression.getText())) return;
      const name = /\/\/ Schema: (\S+)\n.*$/.exec(text.slice(0, node.getStart()))?.[1];
      if (name === undefined && node.expression.getText() !== 'printJson') return;
      printed.getOrInsert(name ?? file.split(/[/.]/)[1]!, []).push(checker.getTypeAtLocation(node.arguments[0]!)!);
    };
    if (/printJson\(|\/\/ Schema:/.test(text)) visit(program.getSourceFile(pathOf(file))!);
  }
  return printed;
}

const splitUnions = (types: readonly Type[]): Type[] =>
  types.flatMap((type) => (type.isUnionType() ? type.getTypes() : type));

function convertScalars(types: readonly Type[]): JsonSchema[] {
  const kinds = [
    ['string', TypeFlags.StringLike],
    ['number', TypeFlags.NumberLike],
    ['boolean', TypeFlags.BooleanLike],
    ['null', TypeFlags.Null],
  ] as const;
  return kinds.flatMap(([name, flag]): JsonSchema[] => {
    const ofKind = types.filter(({ flags }) => flags & flag);
    if (ofKind.length === 0) return [];
    const isEnum = ofKind.every((type) => type.isStringLiteralType());
    return [isEnum ? { enum: [...new Set(ofKind.map(({ value }) => value))].sort() } : { type: name }];
  });
}

/** Lists the fields of a zod schema as a user writes them, by way of its JSON Schema. */

import { z } from 'zod';
import { DURATION_PATTERN } from '../../trial/spec/duration.ts';
import { code, type DocumentedField } from './field.ts';

type JsonSchema = z.core.JSONSchema.JSONSchema;

/** Longer lists of names have their own pages. */
const CHOICES_MAX = 4;

/** Nested fields follow their parent. An object that occurs in several places has its fields listed at the first. */
export function listSchemaFields(schema: z.ZodType): DocumentedField[] {
  const listed = new Set<string>();
  const listFields = (shape: JsonSchema, prefix: string): DocumentedField[] => {
    const { properties = {}, required = [] } = findObjectSchema(shape) ?? {};
    const signature = JSON.stringify(properties);
    if (listed.has(signature)) return [];
    listed.add(signature);
    return Object.entries(properties as Record<string, JsonSchema>).flatMap(([name, inner]) => [
      {
        name: prefix + name,
        type: describeType(inner),
        meaning: inner.description ?? '',
        isRequired: required.includes(name),
        ...(inner.default !== undefined && !inner.properties && { default: code(formatValue(inner.default)) }),
      },
      ...listFields(inner, `${prefix}${name}.`),
    ]);
  };
  return listFields(z.toJSONSchema(schema, { io: 'input' }), '');
}

/** Finds the schema with named fields: this one, one of its alternatives, or that of its items. */
function findObjectSchema(shape: JsonSchema): JsonSchema | undefined {
  if (shape.properties !== undefined) return shape;
  const inner = [shape.anyOf, shape.items, shape.additionalProperties].flat();
  return inner
    .map((candidate) => (typeof candidate === 'object' ? findObjectSchema(candidate) : undefined))
    .find(Boolean);
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

function describeType(shape: JsonSchema): string {
  const { type, anyOf, items, prefixItems, pattern } = shape;
  const choices = shape.const === undefined ? shape.enum : [shape.const];
  if (choices !== undefined && choices.length <= CHOICES_MAX) return choices.map(formatValue).map(code).join(' or ');
  if (pattern === DURATION_PATTERN.source) return 'duration';
  if (prefixItems !== undefined) return 'pair of integers';
  if (type === 'array') return describeList(items as JsonSchema);
  if (type === 'integer' || type === 'number') return type + describeRange(shape);
  if (type !== undefined) return [type].flat().join(' or ');
  return anyOf?.map(describeType).join(' or ') ?? 'JSON';
}

function describeList(item: JsonSchema): string {
  // A word of a command may also be written as a number or a boolean.
  const type = item.type === undefined ? 'string' : describeType(item).replace(/,.*/, '');
  return `list of ${type.replace(/^\w+/, '$&s')}`;
}

function describeRange({ minimum, maximum = Number.MAX_SAFE_INTEGER }: JsonSchema): string {
  const [min, max] = [minimum, maximum].map((limit) => limit?.toLocaleString('en-US'));
  return maximum === Number.MAX_SAFE_INTEGER ? '' : `, ${min} to ${max}`;
}

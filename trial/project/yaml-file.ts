/** Reads a YAML file against a schema, and reports each problem with its line number and a suggested fix. */

import { statSync } from 'node:fs';
import {
  type Document,
  type ErrorCode,
  isMap,
  isScalar,
  LineCounter,
  type Node,
  parseDocument,
  visit,
  YAMLParseError,
} from 'yaml';
import { z } from 'zod';
import { readTextFile } from '../../runtime/text-file.ts';
import { describeUnknownName, InputError } from '../input-error.ts';

const FILE_BYTES_MAX = 1_000_000;
const PROBLEMS_MAX = 10;
/** The parser searches the document once for each alias. */
const ALIASES_MAX = 2000;

/** A command may read its configuration several times, but a pipe gives its text only once. */
const streamedTexts = new Map<string, string>();

/** Throws InputError. */
export function readYamlText(file: string): string {
  try {
    const status = statSync(file);
    if (status.size > FILE_BYTES_MAX)
      throw new InputError(`${file} is larger than ${FILE_BYTES_MAX} bytes: is it a configuration?`);
    // The parser does not end a line at a lone CR, so a first comment would hide the whole file.
    const read = (): string => readTextFile(file).replace(/\r(?!\n)/g, '\n');
    return status.isFile() ? read() : streamedTexts.getOrInsertComputed(file, read);
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(
      `cannot read ${file} (${(error as NodeJS.ErrnoException).code}): \`ordeal init\` writes a configuration`,
    );
  }
}

/** Finds repeated keys with a set, because the parser would compare each key with all the others. */
export function parseYamlDocument(text: string, lineCounter = new LineCounter()): Document.Parsed {
  const document = parseDocument(text, { lineCounter, prettyErrors: false, uniqueKeys: false });
  if (document.errors.length > 0) return document;
  const addError = ({ range }: Node, code: ErrorCode, message: string): void =>
    void document.errors.push(new YAMLParseError([range?.[0] ?? 0, range?.[1] ?? 0], code, message));
  let aliases = 0;
  visit(document, {
    Alias(_, alias) {
      if (aliases++ === ALIASES_MAX) addError(alias, 'BAD_ALIAS', `more than ${ALIASES_MAX} aliases`);
    },
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const key of items.map((pair) => pair.key).filter(isScalar)) {
        if (seen.has(key.value)) addError(key, 'DUPLICATE_KEY', 'Map keys must be unique');
        seen.add(key.value);
      }
    },
  });
  return document;
}

/** Whether valid YAML holds no value: only space, comments, `---`, null or the `$schema` for editors. */
export function isEmptyYaml(text: string): boolean {
  const value: object | null = parseYamlDocument(text).toJS();
  return value === null || Object.keys(value).join() === '$schema';
}

/** Throws an InputError with one line per problem, giving the file, line, field and fix. `file` is used only there. */
export function parseYaml<T>(text: string, file: string, schema: z.ZodType<T>): T {
  const lines = new LineCounter();
  const document = parseYamlDocument(text, lines);
  const [syntaxError] = document.errors;
  if (syntaxError !== undefined) {
    const { code, message, pos } = syntaxError;
    const problem = code === 'MULTIPLE_DOCS' ? 'a second document begins here; remove the "---"' : message;
    throw new InputError(
      `${file}:${lines.linePos(pos[0]).line}: invalid YAML: ${problem}${suggestQuoting(text, pos[0])}`,
    );
  }
  let input: unknown;
  try {
    // The alias limit rejects "billion laughs" documents.
    input = document.toJS({ maxAliasCount: 100 }) ?? {};
  } catch (error) {
    throw new InputError(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
  const parsed = schema.safeParse(input);
  if (parsed.success) return parsed.data;

  const lineOf = (path: readonly PropertyKey[], key?: string): number => {
    for (let depth = path.length; depth >= 0; depth--) {
      const node = depth === 0 ? document.contents : document.getIn(path.slice(0, depth), true);
      if (key !== undefined && depth === path.length && isMap(node)) {
        const pair = node.items.find((item) => isScalar(item.key) && item.key.value === key);
        const range = isScalar(pair?.key) ? pair.key.range : undefined;
        if (range) return lines.linePos(range[0]).line;
      }
      const range = (node as { range?: readonly number[] | null } | null | undefined)?.range;
      if (range) return lines.linePos(range[0] ?? 0).line;
    }
    return 1;
  };
  const describeIssue = (issue: z.core.$ZodIssue): string => {
    const where = issue.path.map(String).join('.');
    const formatProblem = (line: number, problem: string): string =>
      `${file}:${line}: ${where === '' ? '' : `${where}: `}${problem}`;
    if (issue.code === 'unrecognized_keys') {
      const [key = ''] = issue.keys;
      return formatProblem(lineOf(issue.path, key), describeUnknownName('key', key, allowedKeysAt(schema, issue.path)));
    }
    const scalar = document.getIn(issue.path, true);
    const isInBlock = issue.code === 'custom' && isScalar(scalar) && scalar.type === 'BLOCK_LITERAL';
    const line = lineOf(issue.path) + (isInBlock ? (issue.params?.line ?? 0) : 0);
    const value = valueAt(input, issue.path);
    if (value === null || (value === '' && issue.code === 'too_small'))
      return formatProblem(line, 'has no value: give it one, or remove it');
    if (issue.code === 'invalid_value')
      return formatProblem(line, describeUnknownName('value', String(value), issue.values.map(String)));
    return formatProblem(line, issue.message);
  };
  const issues = parsed.error.issues.flatMap(narrowUnionIssue).flatMap(splitByKey);
  const more = issues.length > PROBLEMS_MAX ? `\n… and ${issues.length - PROBLEMS_MAX} more problems` : '';
  // Describing a problem is slow, so only those that are shown get a description.
  throw new InputError(`${issues.slice(0, PROBLEMS_MAX).map(describeIssue).join('\n')}${more}`, true);
}

const splitByKey = (issue: z.core.$ZodIssue): z.core.$ZodIssue[] =>
  issue.code === 'unrecognized_keys' ? issue.keys.map((key) => ({ ...issue, keys: [key] })) : [issue];

function valueAt(input: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>((parent, key) => (parent as Record<PropertyKey, unknown> | undefined)?.[key], input);
}

/** A common syntax error is an unquoted placeholder, as in `--port={port}`, whose braces YAML takes for a map. */
function suggestQuoting(text: string, position: number): string {
  const line = text.slice(text.lastIndexOf('\n', position - 1) + 1).split('\n', 1)[0] ?? '';
  return /[^\s"',[]\{[a-z][\w.()]*\}|\{[a-z][\w.()]*\}[^\s"',\]]/i.test(line)
    ? '; put each word that has a placeholder in quotes'
    : '';
}

/** Where a value may have several types, only the complaints about the type that it has are of use. */
function narrowUnionIssue(issue: z.core.$ZodIssue): z.core.$ZodIssue[] {
  const isOtherType = ({ code, path }: z.core.$ZodIssue): boolean => code === 'invalid_type' && path.length === 0;
  const branch = issue.code === 'invalid_union' ? issue.errors.find((all) => !all.some(isOtherType)) : undefined;
  return branch?.flatMap((inner) => narrowUnionIssue({ ...inner, path: [...issue.path, ...inner.path] })) ?? [issue];
}

interface SchemaNode {
  readonly properties?: { readonly [key: string]: SchemaNode };
  readonly additionalProperties?: SchemaNode;
  readonly items?: SchemaNode;
  readonly anyOf?: readonly SchemaNode[];
}

/** The keys allowed at this path. */
function allowedKeysAt(schema: z.ZodType, path: readonly PropertyKey[]): string[] {
  const asMap = (parent: SchemaNode | undefined) =>
    parent?.anyOf?.find(({ properties }) => properties !== undefined) ?? parent;
  const node = path.reduce<SchemaNode | undefined>(
    (parent, key) =>
      asMap(
        typeof key === 'number' ? parent?.items : (parent?.properties?.[String(key)] ?? parent?.additionalProperties),
      ),
    z.toJSONSchema(schema, { io: 'input' }) as SchemaNode,
  );
  return Object.keys(node?.properties ?? {});
}

/** Changes single keys in the text of a configuration. The user's other keys, comments and layout stay. */

import { isDeepStrictEqual } from 'node:util';
import { type Document, isMap, isNode, isScalar, type Pair, parseDocument, stringify } from 'yaml';

/** A key at the top, or one inside such a key. */
type KeyPath = readonly [string] | readonly [string, string];

/** Sets a key in valid YAML. `value` may be a parsed node, with comments. `lines` are how to append a new key. */
export function setKey(text: string, path: KeyPath, value: unknown, lines?: string): string {
  const edited: Document = parseDocument(text);
  if (!isMap(edited.contents)) edited.contents = edited.createNode({});
  const node = isNode(value) ? value : edited.createNode(value);
  if (path.length === 2 && !isMap(edited.get(path[0]))) edited.set(path[0], edited.createNode({ [path[1]]: node }));
  else edited.setIn(path, node);
  return preferSplice(text, edited, spliceKey(text, path, node, lines));
}

export function removeKey(text: string, key: string): string {
  const edited = parseDocument(text);
  const range = rangeOf(findPair(edited.contents, key));
  if (range === undefined) return text;
  edited.delete(key);
  return preferSplice(text, edited, text.slice(0, range.start) + text.slice(range.end).replace(/^[ \t]*\r?\n?/, ''));
}

/** Printing a whole document keeps its comments but not its spacing, so it is only for layouts that defeat a splice. */
function preferSplice(text: string, edited: Document, spliced: string): string {
  const result = parseDocument(spliced);
  const isRight = result.errors.length === 0 && isDeepStrictEqual(tryReadValue(result), tryReadValue(edited));
  const chosen = isRight ? spliced : edited.toString({ lineWidth: 0 });
  return text.includes('\r\n') ? chosen.replace(/\r?\n/g, '\r\n') : chosen;
}

function tryReadValue(document: Document): unknown {
  try {
    return document.toJS() ?? {};
  } catch {
    // An alias has lost its anchor. Parsing the result reports that to the user.
    return undefined;
  }
}

function spliceKey(text: string, path: KeyPath, value: unknown, lines?: string): string {
  const { contents } = parseDocument(text);
  const [outer, inner] = path;
  const outerPair = findPair(contents, outer);
  const parent = inner === undefined ? contents : outerPair?.value;
  const formatPair = (key: string, content: unknown) =>
    stringify({ [key]: content }, { lineWidth: 0, flowCollectionPadding: false }).trimEnd();
  const pair = formatPair(inner ?? outer, value);
  const replace = (start: number, end: number, by: string): string => text.slice(0, start) + by + text.slice(end);

  const range = rangeOf(findPair(parent, inner ?? outer));
  // The range of a block includes its last line break.
  if (range !== undefined) return replace(range.start, text.slice(0, range.end).trimEnd().length, pair);
  if (outerPair === undefined) {
    const added = lines ?? `${inner === undefined ? pair : formatPair(outer, { [inner]: value })}\n`;
    return `${text}${/(?:^|\n)$/.test(text) ? '' : '\n'}${added}`;
  }
  const last = isMap(parent) ? rangeOf(parent.items.at(-1)) : undefined;
  if (last === undefined) return text;
  if (isMap(parent) && parent.flow) return replace(last.end, last.end, `, ${pair}`);
  const indent = text.slice(text.lastIndexOf('\n', last.start) + 1, last.start);
  const lineEnd = last.end + text.slice(last.end).search(/\r?\n|$/);
  return replace(lineEnd, lineEnd, `\n${indent}${pair}`);
}

const findPair = (map: unknown, key: string): Pair | undefined =>
  isMap(map) ? map.items.find((pair) => isScalar(pair.key) && pair.key.value === key) : undefined;

/** From the key to the end of its value, without a comment that follows on the same line. */
function rangeOf(pair: Pair | undefined): { readonly start: number; readonly end: number } | undefined {
  const [start] = (isNode(pair?.key) && pair.key.range) || [];
  const [, end] = (isNode(pair?.value) && pair.value.range) || [];
  return start === undefined || end === undefined ? undefined : { start, end };
}

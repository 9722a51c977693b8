/**
 * Reads an EDN map or a JSON object as a record of a history. Nearly all records of a file have the same names in the
 * same order, so the bytes between two values, such as `, :process `, are remembered and then only compared. The
 * sequences of names seen so far form a trie, and a record's path through it gives its layout (its list of names).
 */

import type { Json } from '../../operation.ts';
import type { FieldNames } from '../dialect/field-names.ts';
import type { Literal } from './byte-reader.ts';
import { CLOSE_BRACE } from './bytes.ts';
import type { RecordLayout, Syntax } from './record.ts';
import type { ValueReader } from './value-reader.ts';

/**
 * Matches a JSON object's first name and colon. A colon directly followed by a letter starts an EDN keyword instead.
 */
export const JSON_OBJECT = /^\{\s*"(?:[^"\\]|\\.)*"\s*:(?!(?!true|false|null)[a-zA-Z])/;

const SPELLINGS_MAX = 6;
/** A file whose names never repeat starts a new tree now and then. */
const NODES_MAX = 10_000;

interface TrieNode {
  readonly text: string;
  readonly parent: TrieNode | null;
  /** Invalid EDN is tolerated in a value that will be ignored. */
  readonly isField: boolean;
  readonly children: Map<string, TrieNode>;
  /** The byte sequences that have followed this name's value, each with the name in it. Null is the closing brace. */
  readonly spellings: { readonly literal: Literal; readonly name: TrieNode | null }[];
  /** The layout of a record that ends here. */
  layout: RecordLayout | null;
}

function createNode(parent: TrieNode | null, text = '', isField = false): TrieNode {
  return { text, parent, isField, children: new Map(), spellings: [], layout: null };
}

export class MapParser {
  readonly #fields: FieldNames;
  readonly #syntax: Syntax | undefined;
  #roots = { edn: createNode(null), json: createNode(null) };
  #nodeCount = 0;
  /** The values of the last record. */
  readonly values: Json[] = [];

  constructor(fields: FieldNames, syntax?: Syntax) {
    this.#fields = fields;
    this.#syntax = syntax;
  }

  /** The reader stands at the opening brace. */
  read(reader: ValueReader): RecordLayout {
    if (this.#nodeCount > NODES_MAX) {
      this.#roots = { edn: createNode(null), json: createNode(null) };
      this.#nodeCount = 0;
    }
    const { values } = this;
    let last = reader.json ? this.#roots.json : this.#roots.edn;
    reader.position++;
    for (let at = 0; ; at++) {
      const name = this.#readNextName(reader, last);
      if (name === null) return last.layout ?? this.#buildLayout(last, reader.json);
      values[at] = name.isField ? reader.value(1) : reader.readLeniently(1);
      last = name;
    }
  }

  #readNextName(reader: ValueReader, last: TrieNode): TrieNode | null {
    const { spellings } = last;
    for (let at = 0; at < spellings.length; at++) {
      const spelling = spellings[at] as TrieNode['spellings'][number];
      if (reader.take(spelling.literal)) return spelling.name;
    }
    return this.#parseAndRememberName(reader, last);
  }

  #parseAndRememberName(reader: ValueReader, last: TrieNode): TrieNode | null {
    const { position, line } = reader;
    const c = reader.next();
    if (c === -1) throw reader.error('the file ends inside this event: it is cut off');
    if (c === CLOSE_BRACE) reader.position++;
    const name = c === CLOSE_BRACE ? null : this.#findOrAddChild(reader.name(1), last, reader);
    // The space after a keyword belongs to it, so that it cannot match the start of a longer one.
    const hasSpace = name !== null && reader.peekText(1) === ' ';
    if (hasSpace) reader.position++;
    if (last.spellings.length < SPELLINGS_MAX && (name === null || reader.json || hasSpace))
      last.spellings.push({ literal: reader.literalSince(position, line), name });
    return name;
  }

  #findOrAddChild(text: string, last: TrieNode, reader: ValueReader): TrieNode {
    const known = last.children.get(text);
    if (known !== undefined) return known;
    if (/[“”\u00a0]/.test(text))
      throw reader.error(
        'found curly quotes or special spaces from a word processor: replace them with " and plain spaces',
      );
    const name = createNode(last, text, this.#fields.isField(text) || (this.#fields.isMapped && reader.json));
    last.children.set(text, name);
    this.#nodeCount++;
    return name;
  }

  #buildLayout(last: TrieNode, isJson: boolean): RecordLayout {
    const names: string[] = [];
    for (let name = last; name.parent !== null; name = name.parent) names.push(name.text);
    last.layout = { syntax: this.#syntax ?? (isJson ? 'JSON' : 'EDN'), names: names.reverse(), isJson };
    return last.layout;
  }
}

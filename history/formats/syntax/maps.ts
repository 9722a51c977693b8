/**
 * Reads an EDN map or a JSON object as a record. Nearly all records of a file have the same names in the same order, so
 * the text between two values is remembered and then only compared. The names seen so far form a tree, and the path
 * through it is the layout.
 */

import type { Json } from '../../operation.ts';
import type { FieldNames } from '../dialect/field-names.ts';
import type { Literal } from './byte-reader.ts';
import { CLOSE_BRACE } from './bytes.ts';
import type { Layout, Syntax } from './record.ts';
import type { ValueReader } from './value-reader.ts';

/**
 * Matches a JSON object's first name and colon. A colon directly followed by a letter starts an EDN keyword instead.
 */
export const JSON_OBJECT = /^\{\s*"(?:[^"\\]|\\.)*"\s*:(?!(?!true|false|null)[a-zA-Z])/;

const SPELLINGS_MAX = 6;
/** A file whose names never repeat starts a new tree now and then. */
const NODES_MAX = 10_000;

interface Name {
  readonly text: string;
  readonly before: Name | null;
  /** Invalid EDN is tolerated in a value that will be ignored. */
  readonly isField: boolean;
  readonly following: Map<string, Name>;
  /** What came next in the file. Null stands for the closing brace. */
  readonly spellings: { readonly literal: Literal; readonly name: Name | null }[];
  /** The layout of a record that ends here. */
  layout: Layout | null;
}

function nameAfter(before: Name | null, text = '', isField = false): Name {
  return { text, before, isField, following: new Map(), spellings: [], layout: null };
}

export class Maps {
  readonly #fields: FieldNames;
  readonly #syntax: Syntax | undefined;
  #roots: readonly [edn: Name, json: Name] = [nameAfter(null), nameAfter(null)];
  #nodes = 0;
  /** The values of the last record. */
  readonly values: Json[] = [];

  constructor(fields: FieldNames, syntax?: Syntax) {
    this.#fields = fields;
    this.#syntax = syntax;
  }

  /** The reader stands at the opening brace. */
  read(reader: ValueReader): Layout {
    if (this.#nodes > NODES_MAX) [this.#roots, this.#nodes] = [[nameAfter(null), nameAfter(null)], 0];
    const { values } = this;
    let last = this.#roots[reader.json ? 1 : 0];
    reader.position++;
    for (let at = 0; ; at++) {
      const name = this.#next(reader, last);
      if (name === null) return last.layout ?? this.#layoutUpTo(last, reader.json);
      values[at] = name.isField ? reader.value(1) : reader.passOver(1);
      last = name;
    }
  }

  #next(reader: ValueReader, last: Name): Name | null {
    const { spellings } = last;
    for (let at = 0; at < spellings.length; at++) {
      const spelling = spellings[at] as Name['spellings'][number];
      if (reader.take(spelling.literal)) return spelling.name;
    }
    return this.#learn(reader, last);
  }

  #learn(reader: ValueReader, last: Name): Name | null {
    const { position, line } = reader;
    const c = reader.next();
    if (c === -1) throw reader.error('the file ends inside this event: it is cut off');
    if (c === CLOSE_BRACE) reader.position++;
    const name = c === CLOSE_BRACE ? null : this.#named(reader.name(1), last, reader);
    // The space after a keyword belongs to it, so that it cannot match the start of a longer one.
    const hasSpace = name !== null && reader.ahead(1) === ' ';
    if (hasSpace) reader.position++;
    if (last.spellings.length < SPELLINGS_MAX && (name === null || reader.json || hasSpace))
      last.spellings.push({ literal: reader.literalSince(position, line), name });
    return name;
  }

  #named(text: string, last: Name, reader: ValueReader): Name {
    const known = last.following.get(text);
    if (known !== undefined) return known;
    if (/[“”\u00a0]/.test(text))
      throw reader.error(
        'found curly quotes or special spaces from a word processor: replace them with " and plain spaces',
      );
    const name = nameAfter(last, text, this.#fields.isField(text));
    last.following.set(text, name);
    this.#nodes++;
    return name;
  }

  #layoutUpTo(last: Name, isJson: boolean): Layout {
    const names: string[] = [];
    for (let name = last; name.before !== null; name = name.before) names.push(name.text);
    last.layout = { syntax: this.#syntax ?? (isJson ? 'JSON' : 'EDN'), names: names.reverse(), isJson };
    return last.layout;
  }
}

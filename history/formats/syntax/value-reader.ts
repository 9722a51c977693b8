/**
 * A streaming parser for EDN (https://github.com/edn-format/edn) and JSON in UTF-8. Existing packages build whole
 * documents in memory and are several times slower, which matters because a history of a million operations is 200 MB.
 *
 * Values become JSON: nil is null, lists and vectors are arrays, maps are objects (map-keys.ts), sets are sorted
 * arrays, and numbers stay numbers if that is exact (numbers.ts). Types that JSON lacks become their EDN text: a
 * keyword is the string ":a", a character "\\a", a tagged string '#inst "2020…"', and a symbol "'a". A string that
 * could be mistaken for one of these gets extra quotes, so that distinct values stay distinct. Any other tagged value
 * loses its tag.
 */

import { isUtf8 } from 'node:buffer';
import type { Json } from '../../operation.ts';
import { excerpt, HistoryError, READ_LIMITS } from '../format.ts';
import { ByteReader, describeInvalidUtf8, NEED_MORE } from './byte-reader.ts';
import * as BYTE from './bytes.ts';
import { canonicalJson, encodeMapKey } from './map-keys.ts';
import { parseEdnNumber, parseJsonNumber } from './numbers.ts';
import { WordCache } from './word-cache.ts';

const DIGITS_SAFE = 15;
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];
const NO_BREAK_SPACE = [0xc2, 0xa0];

const buildByteTable = (matches: (c: number) => boolean): Uint8Array =>
  new Uint8Array(256).map((_, c) => Number(matches(c)));
/** Bytes that end a keyword, number or symbol, including the 0 at the end of the text. */
const ENDS_TOKEN = buildByteTable((c) => c <= BYTE.SPACE || '"(),;[]{}'.includes(String.fromCharCode(c)));
const INTERRUPTS_STRING = buildByteTable((c) => c === BYTE.QUOTE || c === BYTE.BACKSLASH || c === BYTE.LF || c === 0);
/** ASCII that stands for itself in a string. */
const IS_PLAIN = buildByteTable((c) => INTERRUPTS_STRING[c] === 0 && c < 0x80);
/** Bytes that may begin something other than a value. */
const MAY_BE_BLANK = buildByteTable(
  (c) => c <= BYTE.SPACE || c >= 0x80 || c === BYTE.COMMA || c === BYTE.SEMICOLON || c === BYTE.HASH,
);

const CHARACTER_NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries({ newline: '\n', space: ' ', tab: '\t', return: '\r', backspace: '\b', formfeed: '\f' }),
);
const ESCAPES: ReadonlyMap<string, string> = new Map(Object.entries({ n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' }));

/** Tags of values that Clojure prints but can't read back. Their contents are parsed leniently. */
const OPAQUE_TAGS: ReadonlySet<string> = new Set(['object', 'error']);

const TOKENS = new WordCache();
const EDN_STRINGS = new WordCache();
const LITERAL_STRINGS = new WordCache();
const CELLS = new WordCache();
/** Reused, so that a list is allocated once, in its final size. */
const integers: number[] = [];

export class ValueReader extends ByteReader {
  /** Whether invalid tokens are accepted verbatim. */
  #lenient = false;
  /** Whether the input is JSON, where strings are taken literally and a colon follows each name. */
  json = false;
  /** Whether decimals keep all their digits, as in a table. In EDN, one without M is a double. */
  exactDecimals = false;

  /** A reader whose entire input is this text. */
  static of(text: string): ValueReader {
    const reader = new ValueReader();
    reader.push(Buffer.from(text));
    reader.finish();
    return reader;
  }

  /** Skips blanks, commas, comments and `#_` values; returns the next byte, or -1 at the end of the file. */
  next(): number {
    const c = this.bytes[this.position] as number;
    return MAY_BE_BLANK[c] === 0 ? c : this.#skipBlanks();
  }

  #skipBlanks(): number {
    const bytes = this.bytes;
    for (;;) {
      const c = bytes[this.position] as number;
      if (c <= BYTE.SPACE || c === BYTE.COMMA) {
        if (c === BYTE.LF || (c === BYTE.CR && this.peek(1) !== BYTE.LF)) this.line++;
        else if (c === 0 && this.position >= this.end) {
          if (this.final) return -1;
          throw NEED_MORE;
        }
        this.position++;
      } else if (c === BYTE.SEMICOLON && !this.json) this.position = this.lineEnd();
      else if (c === BYTE.HASH && this.peek(1) === BYTE.UNDERSCORE) this.#discard();
      else if (c >= 0x80 && this.#startsWith(BYTE_ORDER_MARK)) this.position += 3;
      else if (c >= 0x80 && this.#startsWith(NO_BREAK_SPACE)) this.position += 2;
      else return c;
    }
  }

  /** Each of several consecutive `#_` discards one value: `#_ #_ 1 2`. */
  #discard(): void {
    let values = 0;
    for (; this.bytes[this.position] === BYTE.HASH && this.peek(1) === BYTE.UNDERSCORE; values++) {
      if (values >= READ_LIMITS.nestingMax) throw this.error(`more than ${READ_LIMITS.nestingMax} times #_ in a row`);
      this.position += 2;
      while (this.position < this.end && (this.bytes[this.position] as number) <= BYTE.SPACE) {
        if (this.bytes[this.position] === BYTE.LF) this.line++;
        this.position++;
      }
    }
    for (; values > 0; values--) this.value(1);
  }

  #startsWith(sequence: readonly number[]): boolean {
    return sequence.every((byte, ahead) => this.peek(ahead) === byte);
  }

  /**
   * Reads a line of a table: plain integers as numbers, other cells as trimmed text, and empty ones as undefined.
   * Returns their number, or 0 if the line has quotes that do more than enclose a cell.
   */
  readCells(separator: number, cells: (string | number | undefined)[]): number {
    const { bytes } = this;
    for (let at = this.position, count = 0; ; at++) {
      const isQuoted = bytes[at] === BYTE.QUOTE;
      const start = isQuoted ? ++at : at;
      let number = 0;
      let c = bytes[at] as number;
      for (; c >= BYTE.ZERO && c <= BYTE.NINE; c = bytes[++at] as number) number = number * 10 + (c - BYTE.ZERO);
      const digits = at - start;
      while ((c !== separator || isQuoted) && c !== BYTE.QUOTE && c !== BYTE.LF && c !== BYTE.CR && c !== 0)
        c = bytes[++at] as number;
      const end = at;
      if (isQuoted !== (c === BYTE.QUOTE)) return 0;
      if (isQuoted) c = bytes[++at] as number;
      if (c !== separator && c !== BYTE.LF && c !== BYTE.CR) return 0;
      if (end === start) cells[count++] = undefined;
      else if (digits === end - start && digits <= DIGITS_SAFE && (digits === 1 || bytes[start] !== BYTE.ZERO))
        cells[count++] = number;
      else cells[count++] = (CELLS.find(this.view, start, end - start) ?? this.#decodeCell(start, end)) || undefined;
      if (c === separator) continue;
      this.position = at;
      this.endLine();
      return count;
    }
  }

  #decodeCell(start: number, end: number): string {
    return remember(CELLS, this.#decode(start, end).trim());
  }

  /**
   * Reads a cell of one of Jepsen's rows, if it is a small integer, a list of those, a keyword or nil. For any other it
   * returns undefined, and the caller must rewind.
   */
  readPlainValue(): Json | undefined {
    const { bytes } = this;
    let c = bytes[this.position] as number;
    if (c === BYTE.OPEN_BRACKET) {
      this.position++;
      return this.#tryReadIntegerList(BYTE.CLOSE_BRACKET);
    }
    if (c === BYTE.COLON || c === BYTE.LOWER_N) {
      const token = this.#readToken();
      return token === 'nil' ? null : c === BYTE.COLON && token.length > 1 ? token : undefined;
    }
    let number: number | undefined;
    for (
      ;
      c >= BYTE.ZERO && c <= BYTE.NINE && number !== 0 && (number ?? 0) < 1e8;
      c = bytes[++this.position] as number
    )
      number = (number ?? 0) * 10 + c - BYTE.ZERO;
    return number;
  }

  /** Moves past the `#tag` that comes next. */
  skipTag(): void {
    this.#readToken();
  }

  /** Reads a map key as a name: a keyword without its colon, or a JSON string unchanged. */
  name(depth: number): string {
    const c = this.next();
    if (c === BYTE.COLON) {
      this.position++;
      return this.#readToken();
    }
    if (!this.json) return encodeMapKey(this.value(depth));
    if (c !== BYTE.QUOTE) throw this.error(`a name in quotes was expected: ${this.excerptHere()}`);
    const name = this.#readString(LITERAL_STRINGS);
    if (this.next() !== BYTE.COLON)
      throw this.error(`a colon was expected after ${excerpt(name)}: ${this.excerptHere()}`);
    this.position++;
    return name;
  }

  /** Reads one value. `depth` is how deep the caller already is. */
  value(depth: number): Json {
    const c = this.next();
    if (c >= BYTE.ZERO && c <= BYTE.NINE) return this.#readNumber(c);
    if (c === BYTE.COLON && !this.json) return this.#readToken();
    if (c === BYTE.QUOTE && depth <= READ_LIMITS.nestingMax)
      return this.#readString(this.json ? LITERAL_STRINGS : EDN_STRINGS);
    return this.#readOtherValue(c, depth);
  }

  #readOtherValue(c: number, depth: number): Json {
    if (depth > READ_LIMITS.nestingMax)
      throw this.error(`values are nested deeper than ${READ_LIMITS.nestingMax} levels`);
    switch (c) {
      case -1:
        throw this.error('the file ends in the middle of a value: it is cut off');
      case BYTE.OPEN_BRACKET:
      case BYTE.OPEN_PAREN:
        this.position++;
        return this.#readList(c === BYTE.OPEN_PAREN ? BYTE.CLOSE_PAREN : BYTE.CLOSE_BRACKET, depth);
      case BYTE.OPEN_BRACE:
        this.position++;
        return this.#readMap(depth, null);
      case BYTE.HASH:
        return this.#readDispatchForm(depth);
      case BYTE.BACKSLASH:
        return this.#readCharacter();
      case BYTE.CLOSE_BRACKET:
      case BYTE.CLOSE_PAREN:
      case BYTE.CLOSE_BRACE:
        throw this.error(`a value was expected, not "${String.fromCharCode(c)}"`);
      default:
        return this.#readAtom(c);
    }
  }

  /** Reads a value that will be ignored. Invalid EDN inside it is tolerated as long as its end can be found. */
  readLeniently(depth: number): Json {
    const before = this.#lenient;
    this.#lenient = true;
    try {
      return this.value(depth);
    } finally {
      this.#lenient = before;
    }
  }

  #readToken(): string {
    const bytes = this.bytes;
    const start = this.position;
    let at = start;
    while (ENDS_TOKEN[bytes[at] as number] === 0) at++;
    if (at >= this.end && !this.final) throw NEED_MORE;
    this.position = at;
    return TOKENS.find(this.view, start, at - start) ?? this.#decodeToken(start, at);
  }

  #decodeToken(start: number, end: number): string {
    return remember(TOKENS, this.#decode(start, end));
  }

  #decode(start: number, end: number): string {
    const text = this.bytes.toString('utf8', start, end);
    if (text.includes('\uFFFD') && !this.#lenient && !isUtf8(this.bytes.subarray(start, end)))
      throw this.error(describeInvalidUtf8(text));
    return text;
  }

  /** Most tokens are integers, which are parsed without allocating a string. */
  #readNumber(first: number): Json {
    const { bytes, position: start } = this;
    let number = first - BYTE.ZERO;
    let at = start + 1;
    let c = bytes[at] as number;
    // A leading zero means octal in Clojure and is invalid in EDN.
    if (number > 0)
      for (; c >= BYTE.ZERO && c <= BYTE.NINE; c = bytes[++at] as number) number = number * 10 + (c - BYTE.ZERO);
    if (ENDS_TOKEN[c] === 0 || at >= this.end || at - start > DIGITS_SAFE) return this.#readAtom(first);
    this.position = at;
    return number;
  }

  #readAtom(c: number): Json {
    const start = this.position;
    const token = this.#readToken();
    if (token === '') throw this.error(`an unexpected character: ${this.excerptHere()}`);
    if (token === 'nil' || token === 'null') return this.json || token === 'nil' ? null : `'${token}`;
    if (token === 'true') return true;
    if (token === 'false') return false;
    const numeric =
      (c >= BYTE.ZERO && c <= BYTE.NINE) || ((c === BYTE.MINUS || c === BYTE.PLUS) && /^[+-]\d/.test(token));
    if (!numeric) {
      if (this.#lenient || (c !== BYTE.APOSTROPHE && !this.json)) return `'${token}`;
      throw this.error(`${this.json ? 'not JSON' : "a symbol can't begin with an apostrophe"}: ${excerpt(token)}`);
    }
    const number = this.json
      ? parseJsonNumber(token)
      : ((this.exactDecimals && /[.e]/i.test(token) ? parseJsonNumber(token) : null) ?? parseEdnNumber(token));
    if (number !== null) return number;
    if (this.#lenient) return `'${token}`;
    this.position = start;
    throw this.error(`not a number: ${excerpt(token)}`);
  }

  /** Consumes a string, and returns the position of its closing quote. */
  #skipString(): number {
    const bytes = this.bytes;
    let at = this.position + 1;
    let lines = 0;
    for (;;) {
      while (INTERRUPTS_STRING[bytes[at] as number] === 0) at++;
      if (at >= this.end) {
        if (this.final) throw this.error('the file ends in the middle of a string: it is cut off');
        throw NEED_MORE;
      }
      if (bytes[at] === BYTE.QUOTE) break;
      if (bytes[at] === BYTE.LF) lines++;
      at += bytes[at] === BYTE.BACKSLASH ? 2 : 1;
    }
    this.position = at + 1;
    this.line += lines;
    return at;
  }

  #readString(cache: WordCache): string {
    const start = this.position + 1;
    const { bytes } = this;
    let end = start;
    while (IS_PLAIN[bytes[end] as number] === 1) end++;
    const isPlain = bytes[end] === BYTE.QUOTE;
    if (isPlain) this.position = end + 1;
    else end = this.#skipString();
    return cache.find(this.view, start, end - start) ?? this.#decodeString(cache, start, end, isPlain);
  }

  #decodeString(cache: WordCache, start: number, end: number, isPlain: boolean): string {
    const raw = isPlain ? this.bytes.toString('latin1', start, end) : this.#decode(start, end);
    const isEscaped = !isPlain && raw.includes('\\');
    const text = isEscaped ? this.#unescape(raw) : raw;
    const value = cache === EDN_STRINGS ? encodeEdnString(text) : text;
    return isPlain ? cache.offer(value) : isEscaped ? value : remember(cache, value);
  }

  #unescape(raw: string): string {
    return raw.replace(/\\(u[0-9a-fA-F]{4}|[0-7]{1,3}|[\s\S])/g, (_, code: string) => {
      if (code === '"' || code === '\\' || (code === '/' && this.json)) return code;
      const known = ESCAPES.get(code);
      if (known !== undefined) return known;
      if (code.length === 5) return String.fromCharCode(Number.parseInt(code.slice(1), 16));
      if (/^[0-7]+$/.test(code) && !this.json) return String.fromCharCode(Number.parseInt(code, 8));
      if (this.#lenient) return code;
      throw this.error(`an unknown escape in a string: \\${code}`);
    });
  }

  #readCharacter(): string {
    this.position++;
    const c = this.peek(0);
    if (c === -1) throw this.error('the file ends in the middle of a character: it is cut off');
    const start = this.position++;
    this.#readToken();
    const name = this.bytes.toString('utf8', start, this.position);
    const unicode = /^u[0-9a-fA-F]{4}$/.test(name) ? String.fromCharCode(Number.parseInt(name.slice(1), 16)) : null;
    const character = unicode ?? CHARACTER_NAMES.get(name) ?? name;
    if (character.length !== 1 && this.#lenient) return `\\${name}`;
    if (character.length !== 1) throw this.error(`an unknown character: ${excerpt(`\\${name}`)}`);
    for (const [known, same] of CHARACTER_NAMES) if (same === character) return `\\${known}`;
    const code = character.charCodeAt(0);
    const printable = code > BYTE.SPACE && (code < 0xd800 || code > 0xdfff);
    return `\\${printable ? character : `u${code.toString(16).padStart(4, '0')}`}`;
  }

  #readList(close: number, depth: number): Json[] {
    const list = this.#tryReadIntegerList(close);
    if (list !== undefined) return list;
    const { bytes } = this;
    let first: Json = null;
    let second: Json = null;
    let items: Json[] | null = null;
    for (let length = 0; ; length++) {
      let c = bytes[this.position] as number;
      if (c === BYTE.SPACE || c === BYTE.COMMA) c = bytes[++this.position] as number;
      if (MAY_BE_BLANK[c] !== 0) c = this.#skipBlanks();
      if (c === close) {
        this.position++;
        // An array that grows reserves room for 17 items, and most lists are tuples or steps.
        if (items !== null) return length === 3 ? items : items.slice();
        return length === 2 ? [first, second] : length === 1 ? [first] : [];
      }
      // The usual items skip the call of `value`, which is too large to be inlined.
      let item: Json;
      if (c >= BYTE.ZERO && c <= BYTE.NINE) item = this.#readNumber(c);
      else if (c === BYTE.COLON && !this.json) item = this.#readToken();
      else if (c === BYTE.OPEN_BRACKET && depth < READ_LIMITS.nestingMax) {
        this.position++;
        item = this.#readList(BYTE.CLOSE_BRACKET, depth + 1);
      } else item = this.value(depth + 1);
      if (length === 0) first = item;
      else if (length === 1) second = item;
      else if (items === null) items = [first, second, item];
      else items.push(item);
    }
  }

  /**
   * A fast path for lists of small integers, which make up most of a file of transactions or sets. Returns undefined,
   * and consumes nothing, for any other list.
   */
  #tryReadIntegerList(close: number): Json[] | undefined {
    const { bytes } = this;
    for (let at = this.position, count = 0; ; at++) {
      let c = bytes[at] as number;
      let number = c - BYTE.ZERO;
      if (number < 0 || number > 9) return undefined;
      for (
        c = bytes[++at] as number;
        c >= BYTE.ZERO && c <= BYTE.NINE && number > 0 && number < 1e8;
        c = bytes[++at] as number
      )
        number = number * 10 + c - BYTE.ZERO;
      integers[count++] = number;
      if (c === close) {
        this.position = at + 1;
        return count === 2 ? [integers[0] as number, integers[1] as number] : integers.slice(0, count);
      }
      if (c !== BYTE.SPACE && c !== BYTE.COMMA) return undefined;
      if (bytes[at + 1] === BYTE.SPACE) at++;
    }
  }

  #tryClose(close: number): boolean {
    if (this.bytes[this.position] === BYTE.SPACE) this.position++;
    if (this.next() !== close) return false;
    this.position++;
    return true;
  }

  /** `namespace` is added to unqualified keywords, as `#:namespace{…}` requires. */
  #readMap(depth: number, namespace: string | null): Json {
    const map: { [name: string]: Json } = {};
    while (!this.#tryClose(BYTE.CLOSE_BRACE)) {
      if (this.next() === -1) throw this.error('the file ends in the middle of a value: it is cut off');
      const key = this.json ? this.name(depth + 1) : encodeMapKey(qualifyKeyword(this.value(depth + 1), namespace));
      if (Object.hasOwn(map, key) && !this.#lenient) throw this.error(describeDuplicateKey(key));
      const value = this.value(depth + 1);
      // Plain assignment to `__proto__` would set the prototype.
      if (key === '__proto__')
        Object.defineProperty(map, key, { value, enumerable: true, writable: true, configurable: true });
      else map[key] = value;
    }
    return map;
  }

  #readDispatchForm(depth: number): Json {
    const c = this.peek(1);
    if (c === BYTE.OPEN_BRACE) {
      this.position += 2;
      return sortSet(this.#readList(BYTE.CLOSE_BRACE, depth));
    }
    this.position++;
    // A regular expression: its backslashes are literal.
    if (c === BYTE.QUOTE) return `#"${this.#decode(this.position + 1, this.#skipString())}"`;
    const tag = this.#readToken();
    // Symbolic values: ##Inf, ##-Inf, ##NaN; and vars: #'user/f.
    if (tag.startsWith('#') || tag.startsWith("'")) return `#${tag}`;
    if (tag === '') throw this.error(`an unexpected character: ${this.excerptHere()}`);
    const next = this.next();
    if (next === BYTE.QUOTE) return `#${tag} ${JSON.stringify(this.#readString(LITERAL_STRINGS))}`;
    if (OPAQUE_TAGS.has(tag)) return this.readLeniently(depth + 1);
    if (next !== BYTE.OPEN_BRACE || !tag.startsWith(':') || depth >= READ_LIMITS.nestingMax)
      return this.value(depth + 1);
    this.position++;
    return this.#readMap(depth + 1, tag.slice(1));
  }
}

/** Leaves out invalid bytes, which another reader may have to refuse. */
const remember = (cache: WordCache, text: string): string => (text.includes('\uFFFD') ? text : cache.offer(text));

/** The distinct items, in the order of their JSON texts. */
function sortSet(items: Json[]): Json[] {
  // The default order of `sort` is that of the texts too, and for integers V8 does not build them.
  if (items.every(Number.isFinite)) return items.sort().filter((item, at) => item !== items[at + 1]);
  const texts = new Map(items.map((item) => [canonicalJson(item), item]));
  return [...texts.keys()].sort().map((text) => texts.get(text) ?? null);
}

export const describeDuplicateKey = (name: string): string =>
  `${excerpt(name)} appears twice in an object; expected it once`;

/** Encodes an EDN string as a JSON string, adding quotes if it could be mistaken for another EDN type. */
function encodeEdnString(text: string): string {
  return text.charCodeAt(0) > BYTE.BACKSLASH || recoverEdn(text) === null ? text : JSON.stringify(text);
}

/** The inverse of `encodeEdnString`: removes the disambiguating quotes. */
export function decodeEdnString(encoded: string): string {
  return encoded.startsWith('"') && recoverEdn(encoded) !== null ? (JSON.parse(encoded) as string) : encoded;
}

/** Matches the start of a string that may encode another EDN type. */
const MAY_MEAN_EDN = /^(?:[:'\\"#]|[+-]?\d.*[NM/])/s;

/**
 * Recovers the EDN that a JSON string encodes, such as a keyword, a symbol or a number that a double can't hold.
 * Returns null for an ordinary string, meaning one that does not parse back to the same text.
 */
export function recoverEdn(text: string): string | null {
  if (!MAY_MEAN_EDN.test(text)) return null;
  const edn = text.startsWith("'") ? text.slice(1) : text;
  const reader = ValueReader.of(edn);
  try {
    return reader.value(0) === text && reader.next() === -1 && edn === edn.trim() ? edn : null;
  } catch (error) {
    if (error instanceof HistoryError) return null;
    throw error;
  }
}

/** Qualifies a keyword in a namespaced map. `:_/a` opts out of the namespace. */
function qualifyKeyword(key: Json, namespace: string | null): Json {
  if (namespace === null || typeof key !== 'string' || !key.startsWith(':')) return key;
  if (key.startsWith(':_/')) return `:${key.slice(3)}`;
  return key.includes('/') ? key : `:${namespace}/${key.slice(1)}`;
}

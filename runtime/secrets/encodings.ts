/**
 * The ways in which programs write a value. An encoding of the whole, such as base64, is applied to the secret. Escapes
 * are undone in the text instead, because each language escapes other characters, and escapes may be nested.
 */

import { encodeAsBytes, listByteForms } from '../byte-forms.ts';

/** A JSON log line may quote a JSON body that holds a URL. */
export const ESCAPE_DEPTH_MAX = 3;

export function listEncodings(secret: string): string[] {
  const quoted = [
    secret,
    // An HTML form, SQL and YAML, CSV, and two styles for a shell.
    secret.replaceAll(' ', '+'),
    secret.replaceAll("'", "''"),
    secret.replaceAll('"', '""'),
    secret.replaceAll("'", `'\\''`),
    secret.replaceAll("'", `'"'"'`),
  ];
  const bytes = Buffer.from(secret);
  const base64 = [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(bytes.toString())].flatMap((text) =>
    listByteForms(text).slice(1),
  );
  const hex = [bytes.toString('hex'), bytes.toString('hex').replace(/..(?!$)/g, '$& ')];
  const forms = [
    ...[...quoted, ...quoted.map(encodeAsBytes)].flatMap(listUnescapedForms),
    ...base64,
    ...base64.map((form) => form.replaceAll('+', '-').replaceAll('/', '_')),
    ...hex,
    ...hex.map((form) => form.toUpperCase()),
    // A list of bytes, as Go, JSON and Rust print it.
    ...[' ', ',', ', '].map((separator) => bytes.join(separator)),
  ];
  return [...new Set(forms)];
}

/** A part of a secret may look like an escape, and is then undone along with the real ones. */
function listUnescapedForms(text: string): string[] {
  const unescaped = undoEscapes(text);
  return unescaped === null ? [text] : [text, ...listUnescapedForms(unescaped.text)];
}

const ESCAPE = new RegExp(
  [
    String.raw`(?:%|\\x)([\da-fA-F]{2})`,
    String.raw`\\u([\da-fA-F]{4})`,
    String.raw`\\U([\da-fA-F]{8})`,
    String.raw`\\[ux]\{([\da-fA-F]{1,6})\}`,
    String.raw`&#x([\da-fA-F]{1,6});`,
    String.raw`&#\d{1,7};|&(?:amp|lt|gt|quot|apos);|\\[0-3][0-7]{2}|\\[nrt -/:-@[-\x60{-~]`,
  ].join('|'),
  'g',
);
const NAMED_ESCAPES: { readonly [sequence: string]: string } = {
  '\\n': '\n',
  '\\r': '\r',
  '\\t': '\t',
  '&amp;': '&',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&apos;': "'",
};

function decodeEscape([sequence, ...hexGroups]: RegExpExecArray): string {
  const toCharacter = (digits: string, radix: number): string =>
    String.fromCodePoint(Math.min(Number.parseInt(digits, radix), 0x10ffff));
  const hex = hexGroups.join('');
  if (hex !== '') return toCharacter(hex, 16);
  if (sequence.startsWith('&#')) return toCharacter(sequence.slice(2), 10);
  return NAMED_ESCAPES[sequence] ?? (sequence.length > 2 ? toCharacter(sequence.slice(1), 8) : sequence.slice(1));
}

export interface UnescapedText {
  readonly text: string;
  /** Translates a position in `text` to one in the escaped text. */
  toOriginal(position: number): number;
}

/** Undoes one level of the escapes of URLs, XML and string literals. Null if there are none. */
export function undoEscapes(escaped: string): UnescapedText | null {
  let text = '';
  let consumed = 0;
  const shifts = [{ from: 0, by: 0 }];
  for (let match = ESCAPE.exec(escaped); match !== null; match = ESCAPE.exec(escaped)) {
    text += escaped.slice(consumed, match.index) + decodeEscape(match);
    consumed = ESCAPE.lastIndex;
    shifts.push({ from: text.length, by: consumed - text.length });
  }
  if (consumed === 0) return null;
  // Positions are asked for nearly in order, so the search goes on from the last one.
  let index = 0;
  return {
    text: text + escaped.slice(consumed),
    toOriginal(position) {
      while ((shifts[index]?.from ?? 0) > position) index--;
      while ((shifts[index + 1]?.from ?? Number.POSITIVE_INFINITY) <= position) index++;
      return position + (shifts[index]?.by ?? 0);
    },
  };
}

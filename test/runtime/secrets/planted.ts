/** Draws secrets, and prints them as servers do. Shares no code with the masker. */

import { inspect } from 'node:util';
import * as fc from 'fast-check';

const hex = (code: number, digits: number): string => code.toString(16).padStart(digits, '0');
const escapeJson = (text: string, also: RegExp): string =>
  JSON.stringify(text).replace(also, (character) => `\\u${hex(character.charCodeAt(0), 4)}`);
const escapeBytes = (text: string, format: (byte: number) => string): string =>
  [...Buffer.from(text)].map((byte) => (byte > 126 || byte === 92 ? format(byte) : String.fromCharCode(byte))).join('');
const toBase64 = (text: string): string => Buffer.from(text).toString('base64');

export const PRINTERS: { readonly [name: string]: (secret: string) => string } = {
  plain: (secret) => secret,
  url: encodeURIComponent,
  'url in lower case': (secret) => encodeURI(secret).replace(/%../g, (code) => code.toLowerCase()),
  form: (secret) => new URLSearchParams({ q: secret }).toString(),
  json: (secret) => JSON.stringify(secret),
  'json of Go': (secret) => escapeJson(secret, /[<>&]/g),
  'json of Python': (secret) => escapeJson(secret, /[^ -~]/g),
  'json of Gson': (secret) => escapeJson(secret, /[<>&=']/g),
  'json of PHP': (secret) => escapeJson(secret, /[^ -~]/g).replaceAll('/', '\\/'),
  'json in json': (secret) => JSON.stringify(JSON.stringify(secret)),
  inspect: (secret) => inspect(secret, { breakLength: Number.POSITIVE_INFINITY }),
  'bytes of Python': (secret) => escapeBytes(secret, (byte) => `\\x${hex(byte, 2)}`),
  'bytes of protobuf': (secret) => escapeBytes(secret, (byte) => `\\${byte.toString(8)}`),
  'bytes of Go': (secret) => `[${Buffer.from(secret).join(' ')}]`,
  xml: (secret) => secret.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&#34;'),
  sql: (secret) => secret.replaceAll("'", "''"),
  shell: (secret) => secret.replaceAll("'", `'\\''`),
  hex: (secret) => Buffer.from(secret).toString('hex'),
  base64: toBase64,
  'base64 after one byte': (secret) => toBase64(`:${secret}`),
  'base64 after two bytes': (secret) => toBase64(`a:${secret}`),
  'base64 in a URL': (secret) => encodeURIComponent(toBase64(secret)),
  'base64 in lines': (secret) => toBase64(secret).replace(/.{28}/g, '$&\n'),
  'base64url of json': (secret) => Buffer.from(JSON.stringify(secret)).toString('base64url'),
  truncated: (secret) => `${[...secret].slice(0, 11).join('')}...`,
  wrapped: (secret) => secret.replace(/^.{9}/su, '$&\n'),
};

const word = fc.noBias(fc.stringMatching(/^[A-Z][a-z]\d[A-Z][a-z]\d[A-Za-z]{4}$/));
const oddPart = fc.constantFrom(...'"\'\\/<&=+%@:#? é€🔑\n', '%41', '\\n', '&lt;');

export const secretValue = fc.tuple(word, oddPart, word, oddPart, oddPart, word).map((parts) => parts.join(''));

export const secretName = fc
  .tuple(
    fc.constantFrom('', 'DB_', 'PG', 'app_'),
    fc.constantFrom('PASSWORD', 'SECRET', 'TOKEN', 'password', 'API_KEY', 'PASSPHRASE', 'CREDENTIALS'),
    fc.constantFrom('', '_CI', '_2', '2', '_KEY_BASE', '_ID'),
  )
  .map((parts) => parts.join(''));

/** Texts that give away a part of the secret, if a file has them. */
export const listTelltales = (printed: string): string[] => printed.match(/[A-Za-z\d]{10}|(?:\d+ ){8}/g) ?? [];

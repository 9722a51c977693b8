/**
 * Finds a value in bytes of an unknown protocol or file format, by trying the common ways to encode it. Bytes are
 * strings with one character for each byte (Latin-1).
 */

import { encodeAsBytes, listBase64Forms } from '../../runtime/byte-forms.ts';

export type Scalar = string | number;

/** Positions in an event's bytes. `to` is exclusive. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

export interface ValueMatch extends ByteRange {
  readonly value: Scalar;
  readonly encoding: Encoding;
}

type Encoding = 'text' | 'base64' | 'hex' | 'little-endian' | 'big-endian' | 'varint' | 'zigzag varint' | 'double';
type EncodedForm = readonly [encoding: Encoding, bytes: string];
/** Returns the matches in the order of the encodings, text first. */
export type ValueFinder = (bytes: string) => ValueMatch[];

const DISTINCTIVE_LENGTH_MIN = 6;
/** Bounds the work on a page of zeros or other repeated bytes. */
const MATCHES_PER_FORM_MAX = 200;
/** Two groups of base64 on each side of a match hold the bytes next to the value. */
const BASE64_MARGIN = 8;
const ADDRESS_OR_VERSION = /\d{1,3}(?:\.\d{1,3}){3}|HTTP\/1\.[01]/g;
const ADDRESS_CHARS_MAX = 15;

/** Whether the value is long enough that a match is unlikely to be a coincidence. */
export const isDistinctive = (value: Scalar): boolean => String(value).length >= DISTINCTIVE_LENGTH_MIN;

/** Whether the bytes hold a control character that text does not use. */
export const isBinary = (bytes: string): boolean => /[^\t\n\r -~\x80-\xf4]/.test(bytes);

export function createValueFinder(value: Scalar): ValueFinder {
  const text = encodeAsBytes(String(value));
  const forms: EncodedForm[] = [
    ['text', text],
    ...listBase64Forms(text).map((form): EncodedForm => ['base64', form]),
    ...(isDistinctive(value) ? listHexForms(value, text) : []),
    ...(typeof value === 'number' ? listBinaryForms(value) : []),
  ];
  const containsAt = (bytes: string, range: ByteRange): boolean =>
    // Binary formats put a key, a length or a tag right beside a value, and any of them may look like a digit.
    (hasDigitBoundaries(bytes, range) && !isInAddressOrVersion(bytes, range)) ||
    (isDistinctive(value) && isBinary(bytes));
  const isValid = (bytes: string, encoding: Encoding, range: ByteRange): boolean => {
    if (encoding === 'text') return containsAt(bytes, range);
    if (encoding !== 'base64') return isDistinctive(value) || isBinary(bytes);
    const decodes = decodeBase64Around(bytes, range).some((decoded) =>
      findAll(decoded, text).some((inner) => containsAt(decoded, inner)),
    );
    return decodes && (isDistinctive(value) || isInBase64OfText(bytes, range));
  };
  return (bytes) => {
    const matches: ValueMatch[] = [];
    for (const [encoding, form] of forms)
      for (const range of findAll(bytes, form))
        if (!matches.some((match) => overlaps(match, range)) && isValid(bytes, encoding, range))
          matches.push({ ...(encoding === 'base64' ? includePadding(bytes, range) : range), value, encoding });
    return matches;
  };
}

export const overlaps = (a: ByteRange, b: ByteRange): boolean => a.from < b.to && b.from < a.to;

function findAll(bytes: string, form: string): ByteRange[] {
  const ranges: ByteRange[] = [];
  let from = form === '' ? -1 : bytes.indexOf(form);
  while (from >= 0 && ranges.length < MATCHES_PER_FORM_MAX) {
    ranges.push({ from, to: from + form.length });
    from = bytes.indexOf(form, from + form.length);
  }
  return ranges;
}

/** False if the range begins or ends inside a number, as "k1" does in "k16". */
function hasDigitBoundaries(bytes: string, { from, to }: ByteRange): boolean {
  return [from, to].every((edge) => !/\d\d/.test(bytes.charAt(edge - 1) + bytes.charAt(edge)));
}

/** Hosts are numbered from 1, as values are, and HTTP names a host and its own version in every request. */
function isInAddressOrVersion(bytes: string, { from, to }: ByteRange): boolean {
  const start = Math.max(0, from - ADDRESS_CHARS_MAX);
  return [...bytes.slice(start, to + ADDRESS_CHARS_MAX).matchAll(ADDRESS_OR_VERSION)].some(
    ({ index, 0: { length } }) => length > to - from && start + index <= from && to <= start + index + length,
  );
}

/** The base64 of a short value is a character or two, which many plain words contain. So the whole word must decode. */
function isInBase64OfText(bytes: string, { from }: ByteRange): boolean {
  let start = from;
  while (/[a-z\d]/i.test(bytes.charAt(start - 1))) start--;
  const word = /^[a-z\d]*=*/i.exec(bytes.slice(start))?.[0] ?? '';
  const decoded = Buffer.from(word, 'base64');
  return decoded.toString('base64') === word && /^[\t\n\r -~]+$/.test(decoded.toString('latin1'));
}

/** Where the groups of four characters begin is unknown, so this returns all four decodings. */
function decodeBase64Around(bytes: string, { from, to }: ByteRange): string[] {
  const before = bytes.slice(Math.max(0, from - BASE64_MARGIN), from).replace(/^.*[^\w+/-]/s, '');
  const rest = bytes.slice(from, to + BASE64_MARGIN).replace(/[^\w+/-].*/s, '');
  return [0, 1, 2, 3].map((shift) => Buffer.from((before + rest).slice(shift), 'base64').toString('latin1'));
}

/** Extends a match over the partial character and the padding that end a base64 word. */
function includePadding(bytes: string, { from, to }: ByteRange): ByteRange {
  return { from, to: to + (/^.==?/.exec(bytes.slice(to, to + 3))?.[0].length ?? 0) };
}

/** The hex of the value's text, and of an integer itself, in both cases. */
function listHexForms(value: Scalar, text: string): EncodedForm[] {
  const forms = [Buffer.from(text, 'latin1').toString('hex')];
  if (typeof value === 'number' && Number.isSafeInteger(value)) forms.push(value.toString(16).padStart(6, '0'));
  return forms.flatMap((form): EncodedForm[] => [
    ['hex', form],
    ['hex', form.toUpperCase()],
  ]);
}

function listBinaryForms(value: number): EncodedForm[] {
  const buffer = Buffer.alloc(8);
  buffer.writeDoubleBE(value);
  const double = buffer.toString('latin1');
  const forms: EncodedForm[] = [
    ['double', double],
    ['double', reverseBytes(double)],
  ];
  if (!Number.isSafeInteger(value)) return forms;
  const integer = BigInt(value);
  buffer.writeBigInt64BE(integer);
  // A wide integer contains the narrower form of its value. SQLite and Redis also store integers in three bytes.
  const narrowWidths = (isDistinctive(value) ? [4, 3] : [4]).filter((width) => Math.abs(value) < 256 ** width);
  for (const width of narrowWidths.length > 0 ? narrowWidths : [8]) {
    const bigEndian = buffer.toString('latin1', 8 - width);
    forms.push(['big-endian', bigEndian], ['little-endian', reverseBytes(bigEndian)]);
  }
  // The varint of a small value is a byte or two, which occur everywhere.
  if (isDistinctive(value))
    forms.push(['varint', encodeVarint(integer)], ['zigzag varint', encodeVarint((integer << 1n) ^ (integer >> 63n))]);
  return forms;
}

const reverseBytes = (bytes: string): string => [...bytes].reverse().join('');

/** As in Protocol Buffers: seven bits in each byte, the lowest first. */
function encodeVarint(integer: bigint): string {
  const unsigned = BigInt.asUintN(64, integer);
  if (unsigned < 128n) return String.fromCharCode(Number(unsigned));
  return String.fromCharCode(Number(unsigned & 127n) | 128) + encodeVarint(unsigned >> 7n);
}

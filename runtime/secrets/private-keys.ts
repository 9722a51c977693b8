/** Finds private keys in PEM (RFC 7468), also in its forms for OpenSSH and OpenPGP. The marker lines stay readable. */

import type { TextRange } from './patterns.ts';

const MARKER = /-----(BEGIN|END) [A-Z0-9 ]{0,30}PRIVATE KEY(?: BLOCK)?-----/g;
/** An RSA key of 16,384 bits fits. */
export const KEY_CHARS_MAX = 16 * 1024;
/** Without its end marker, a key may be cut off, or a message may only name the marker. Such words are then masked. */
const KEY_WORD = /[A-Za-z0-9+/]{16,}={0,2}/g;
/** The last line of a key may be shorter. A logger may put quotes and brackets after it. */
const LAST_WORD = /(?<![A-Za-z0-9+/])[A-Za-z0-9+/]+={0,2}(?=[\s"'}\]]*$)/;
const FULL_LINE = /[A-Za-z0-9+/]{64}/;

export function locatePrivateKeys(text: string): TextRange[] {
  if (!text.includes('PRIVATE KEY')) return [];
  const markers = [...text.matchAll(MARKER)];
  return markers.flatMap(({ 0: marker, 1: kind, index }, position): TextRange[] => {
    if (kind !== 'BEGIN') return [];
    const start = index + marker.length;
    const next = markers[position + 1];
    const end = Math.min(next?.index ?? text.length, start + KEY_CHARS_MAX);
    const isWhole = next?.[1] === 'END' && next.index === end;
    const parts = text.slice(start, end).matchAll(isWhole ? /[^\r\n]+/g : KEY_WORD);
    return Array.from(parts, (part) => [start + part.index, start + part.index + part[0].length]);
  });
}

/** Masks the keys that one program prints line by line. Other lines may come in between, from its other stream. */
export class KeyLineMasker {
  /** How much more text may belong to the key that has begun. */
  #charsLeft = 0;
  #followsFullLine = false;

  mask(line: string): string {
    const marker = line.includes('PRIVATE KEY') ? [...line.matchAll(MARKER)].at(-1) : undefined;
    const masked = this.#charsLeft > 0 ? this.#maskKeyLine(line, marker !== undefined) : line;
    if (marker === undefined) this.#charsLeft -= line.length;
    else this.#charsLeft = marker[1] === 'BEGIN' ? KEY_CHARS_MAX : 0;
    return masked;
  }

  #maskKeyLine(line: string, hasMarker: boolean): string {
    const mayBeLast = this.#followsFullLine && !hasMarker;
    this.#followsFullLine = FULL_LINE.test(line);
    const masked = line.replace(KEY_WORD, '***');
    return mayBeLast && masked === line ? line.replace(LAST_WORD, '***') : masked;
  }
}

/**
 * Finds known values in a text, in all their encodings. It also finds pieces of a secret, because programs truncate
 * and wrap what they print, and a key of several lines reaches the log one line at a time.
 *
 * Each form is cut into anchors of four characters. One pass over the text looks these up, and extends each hit in both
 * directions, so the time hardly depends on the number of values.
 */

import { ESCAPE_DEPTH_MAX, listEncodings, undoEscapes } from './encodings.ts';
import type { TextRange } from './patterns.ts';

const ANCHOR_CHARS = 4;
const FILTER_BITS = 18;
/** How many characters of a secret a piece needs: its start or end at a visible cut, or elsewhere, or its middle. */
const PIECE_CHARS_MIN = { atCut: 4, outer: 8, inner: 12 };
/** A piece that other texts have too, such as the start of "postgres-4711", an address or a row of dashes. */
const ORDINARY_PIECE = /^[\W_]*(?:[A-Z]?[a-z]{1,12}|[\d.]{1,12})?[\W_]*$|^(.)\1*$/;
/** Room for quotes and a separator between a name and its value. */
const NAME_GAP_CHARS_MAX = 12;

export interface MatchRule {
  readonly matchesPieces: boolean;
  /** The value counts only just after this. */
  readonly afterName?: string;
}

interface EncodedValue extends MatchRule {
  readonly form: string;
  /** How many characters of the form stand for one of the value. */
  readonly expansion: number;
}

/** An anchor is packed into 32 bits. Each new character pushes out the oldest. */
const pushCharacter = (anchor: number, text: string, at: number): number =>
  (anchor << 8) | (text.charCodeAt(at) & 0xff);
const hashAnchor = (anchor: number): number => Math.imul(anchor, 0x9e3779b1) >>> (32 - FILTER_BITS);

export class ValueIndex {
  readonly #anchors = new Map<number, { value: EncodedValue; offset: number }[]>();
  /** Rules out most positions faster than the map. */
  readonly #filter = new Uint8Array(2 ** FILTER_BITS);

  add(text: string, rule: MatchRule): void {
    for (const form of listEncodings(text)) this.#addForm({ ...rule, form, expansion: form.length / text.length });
    // A line of a key may be too short to count as a piece.
    if (rule.matchesPieces && text.includes('\n'))
      for (const form of text.split('\n').map((line) => line.trim()))
        if (/\w/.test(form)) this.#addForm({ matchesPieces: false, form, expansion: 1 });
  }

  /** The ranges may overlap, and are in no order. */
  locate(text: string, depth = 0): TextRange[] {
    if (this.#anchors.size === 0) return [];
    const ranges = this.#locateForms(text);
    const unescaped = depth < ESCAPE_DEPTH_MAX ? undoEscapes(text) : null;
    if (unescaped !== null)
      for (const [start, end] of this.locate(unescaped.text, depth + 1))
        ranges.push([unescaped.toOriginal(start), unescaped.toOriginal(end)]);
    return ranges;
  }

  #addForm(value: EncodedValue): void {
    const { form, matchesPieces } = value;
    let anchor = 0;
    for (let at = 0; at < form.length; at++) {
      anchor = pushCharacter(anchor, form, at);
      const offset = at + 1 - ANCHOR_CHARS;
      if (offset < 0 || (offset % ANCHOR_CHARS !== 0 && at < form.length - 1)) continue;
      this.#filter[hashAnchor(anchor)] = 1;
      if (!this.#anchors.has(anchor)) this.#anchors.set(anchor, []);
      this.#anchors.get(anchor)?.push({ value, offset });
      if (!matchesPieces) return;
    }
  }

  #locateForms(text: string): TextRange[] {
    const ranges: TextRange[] = [];
    let anchor = 0;
    for (let at = 0; at < text.length; at++) {
      anchor = pushCharacter(anchor, text, at);
      if (this.#filter[hashAnchor(anchor)] === 0) continue;
      for (const { value, offset } of this.#anchors.get(anchor) ?? []) {
        const range = extendHit(text, at + 1 - ANCHOR_CHARS, value, offset);
        if (range !== null) ranges.push(range);
      }
    }
    return ranges;
  }
}

/** The range around `at` in which the text agrees with the form around `offset`, if that must be masked. */
function extendHit(text: string, at: number, value: EncodedValue, offset: number): TextRange | null {
  const { form } = value;
  const origin = at - offset;
  let start = at;
  let end = at;
  while (start > origin && text[start - 1] === form[start - 1 - origin]) {
    start--;
    // The previous anchor has found this range already.
    if (at - start === ANCHOR_CHARS) return null;
  }
  while (end - origin < form.length && text[end] === form[end - origin]) end++;
  const range: TextRange = [start, end];
  const isSecret = end - start === form.length ? isSecretHere(text, range, value) : isSecretPiece(text, range, value);
  return isSecret ? range : null;
}

const textBefore = (text: string, at: number, length: number): string => text.slice(Math.max(0, at - length), at);

function isSecretHere(text: string, [start, end]: TextRange, { form, afterName }: EncodedValue): boolean {
  if (afterName !== undefined)
    return textBefore(text, start, afterName.length + NAME_GAP_CHARS_MAX).includes(afterName);
  // A short number or word occurs by chance inside longer ones.
  const neighbours = text.charAt(start - 1) + text.charAt(end);
  return /^\d{1,5}$/.test(form) ? !/\d/.test(neighbours) : !(/^[a-z]{1,5}$/.test(form) && /[a-z]/.test(neighbours));
}

function isSecretPiece(text: string, [start, end]: TextRange, value: EncodedValue): boolean {
  const length = (end - start) / value.expansion;
  if (!value.matchesPieces || length < PIECE_CHARS_MIN.atCut) return false;
  const piece = text.slice(start, end);
  const isStart = value.form.startsWith(piece);
  const isEnd = value.form.endsWith(piece);
  // Ordeal marks its own cuts in this way.
  if ((isStart && text[end] === '…') || (isEnd && text[start - 1] === '…')) return true;
  if (piece.length < 100 && ORDINARY_PIECE.test(piece)) return false;
  const isAtCut =
    (isStart && /^(\.\.\.|[\r\n]|$)/.test(text.slice(end, end + 3))) ||
    (isEnd && /(\.\.\.|\n|^)$/.test(textBefore(text, start, 3)));
  return isAtCut || length >= (isStart || isEnd ? PIECE_CHARS_MIN.outer : PIECE_CHARS_MIN.inner);
}

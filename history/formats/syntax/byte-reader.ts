/**
 * The cursor under the history parsers, over UTF-8 text that arrives in chunks. A read that runs past the buffered
 * bytes throws NEED_MORE. The caller then rewinds, and tries again after the next `push`.
 */

import { isUtf8 } from 'node:buffer';
import { excerpt, HistoryError, READ_LIMITS } from '../format.ts';
import { CR, LF } from './bytes.ts';
import { WORD_BYTES_MAX } from './word-cache.ts';

export const NEED_MORE = Symbol('more text is needed');

/** Room behind the text for the 0 that marks its end, and for comparing a whole word at once. */
const SPARE_BYTES = WORD_BYTES_MAX + 1;
const NO_BYTES = Buffer.alloc(SPARE_BYTES);
const NO_VIEW = new DataView(NO_BYTES.buffer, NO_BYTES.byteOffset);

/** Bytes that recur, such as `, :process `, prepared for a quick comparison. */
export interface Literal {
  readonly length: number;
  readonly lines: number;
  /** The first four and the last four bytes, which may overlap. `mask` hides those behind a shorter literal. */
  readonly first: number;
  readonly last: number;
  readonly mask: number;
  /** The bytes between them, four at a time. */
  readonly middle: readonly number[];
}

export class ByteReader {
  protected bytes: Buffer = NO_BYTES;
  protected view: DataView = NO_VIEW;
  protected end = 0;
  /** Whether no more text will come. */
  protected final = false;
  /** Valid until the next `push`. */
  position = 0;
  line = 1;
  /** Whether the last line that was taken was UTF-8. */
  isLineUtf8 = true;

  /** Appends a chunk, and discards the bytes already consumed. */
  push(chunk: Uint8Array): void {
    const { rest } = this;
    if (rest > READ_LIMITS.itemCharsMax)
      throw this.error(`one value is longer than ${READ_LIMITS.itemCharsMax} characters`);
    const end = rest + chunk.length;
    const fits = this.bytes.length >= end + SPARE_BYTES;
    const bytes = fits ? this.bytes : Buffer.allocUnsafe(end + (end >> 1) + SPARE_BYTES);
    if (rest > 0) this.bytes.copy(bytes, 0, this.position, this.end);
    bytes.set(chunk, rest);
    bytes[end] = 0;
    if (!fits) this.view = new DataView(bytes.buffer, bytes.byteOffset);
    this.bytes = bytes;
    this.position = 0;
    this.end = end;
  }

  finish(): void {
    this.final = true;
  }

  rewind(position: number, line: number): void {
    this.position = position;
    this.line = line;
  }

  /** How many bytes are held and not consumed. */
  get rest(): number {
    return this.end - this.position;
  }

  /** Throws NEED_MORE unless this many bytes are buffered, or the input has ended. */
  requireBuffered(bytes: number): void {
    if (this.rest < bytes && !this.final) throw NEED_MORE;
  }

  /** Peeks at the next bytes as text. */
  peekText(bytes: number): string {
    this.requireBuffered(bytes);
    return this.bytes.toString('utf8', this.position, Math.min(this.end, this.position + bytes));
  }

  /** -1 at the end of the file. */
  peek(ahead: number): number {
    this.requireBuffered(ahead + 1);
    return ahead < this.rest ? (this.bytes[this.position + ahead] as number) : -1;
  }

  /** Where the current line ends: at a CR, an LF, or the end of the file. */
  protected lineEnd(): number {
    const { bytes, end } = this;
    let at = this.position;
    for (let c = bytes[at]; c !== LF && c !== CR && at < end; c = bytes[at]) at++;
    if (at >= end && !this.final) throw NEED_MORE;
    return at;
  }

  restOfLine(): string {
    const start = this.position;
    this.position = this.lineEnd();
    const text = this.bytes.toString('utf8', start, this.position);
    this.isLineUtf8 = !text.includes('\uFFFD') || isUtf8(this.bytes.subarray(start, this.position));
    return text;
  }

  /** Like `restOfLine`, but first backs up to the start of the line, going no further back than `since`. */
  wholeLine(since: number): string {
    const { bytes } = this;
    while (this.position > since && bytes[this.position - 1] !== LF && bytes[this.position - 1] !== CR) this.position--;
    return this.restOfLine();
  }

  /** Moves past the end of a line. */
  endLine(): void {
    if (this.bytes[this.position] === CR && this.peek(1) === LF) this.position++;
    if (this.rest === 0) return;
    this.position++;
    this.line++;
  }

  /** The bytes that were consumed since this position and line. */
  literalSince(position: number, line: number): Literal {
    const length = this.position - position;
    const read = (offset: number): number => this.view.getInt32(position + offset, true);
    const mask = length < 4 ? (1 << (8 * length)) - 1 : -1;
    const middle: number[] = [];
    for (let offset = 4; offset + 4 < length; offset += 4) middle.push(read(offset));
    const last = length > 4 ? read(length - 4) : 0;
    return { length, lines: this.line - line, first: read(0) & mask, last, mask, middle };
  }

  /** Consumes the literal if it comes next. */
  take({ length, lines, first, last, mask, middle }: Literal): boolean {
    const { view, position: start } = this;
    if (start + length > this.end || (view.getInt32(start, true) & mask) !== first) return false;
    if (length > 4 && view.getInt32(start + length - 4, true) !== last) return false;
    for (let at = 0; 4 * at + 8 < length; at++)
      if (view.getInt32(start + 4 * at + 4, true) !== middle[at]) return false;
    this.position = start + length;
    this.line += lines;
    return true;
  }

  /** Consumes the byte if it comes next. */
  takeByte(byte: number): boolean {
    if (this.bytes[this.position] !== byte) return false;
    this.position++;
    return true;
  }

  error(what: string): HistoryError {
    return new HistoryError(what, this.line);
  }

  /** An excerpt of the input at the current position, for error messages. */
  excerptHere(): string {
    return excerpt(this.bytes.toString('utf8', this.position, Math.min(this.end, this.position + 61)));
  }
}

export const describeInvalidUtf8 = (text: string): string =>
  `${excerpt(text)} is not valid UTF-8: save the file as UTF-8, and check it again`;

/**
 * Reads large Jepsen transaction histories (one EDN or JSON event per line) straight into typed arrays, without allocating an object per
 * step or a list per read. Supports only integer keys and values, and leaves any other file to the general reader
 * (history/files/read-history.ts).
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { Readable } from 'node:stream';
import { type ReadHistoryOptions, readHistory } from '../../history/files/read-history.ts';
import { IgnoredLines, NEMESIS_EVENTS } from '../../history/formats/ignored-lines.ts';
import { backwardsNote } from '../../history/formats/times.ts';
import type { Operation } from '../../history/operation.ts';
import { HistoryBuilder, type HistoryKind, type Outcome, type TransactionHistory } from '../isolation/src/index.ts';

export interface ScannedTransactions {
  readonly history: TransactionHistory;
  readonly format: string;
  /** How the file was interpreted, where that is not obvious. */
  readonly notes: readonly string[];
  /** The line number of each transaction's invocation. */
  readonly invokedOn: readonly number[];
  /** Reads the operations of a few transactions once more. */
  operationsOf(transactions: readonly number[]): Promise<ReadonlyMap<number, Operation>>;
}

const CHUNK_BYTES = 8 << 20;
const DIGITS_MAX = 15;
/** The first write must occur within this many bytes. */
const HEAD_BYTES = 1 << 20;

/** Thrown to fall back to the general reader. */
class Unfamiliar extends Error {}

const hashOf = (word: string): number => {
  let hash = 0;
  for (let at = 0; at < word.length; at++) hash = (Math.imul(hash, 31) + word.charCodeAt(at)) | 0;
  return hash;
};
const [TYPE, PROCESS, F, VALUE, TIME, TXN, NIL, NULL, NEMESIS] = [
  ...['type', 'process', 'f', 'value', 'time', 'txn', 'nil', 'null', 'nemesis'],
].map(hashOf) as [number, number, number, number, number, number, number, number, number];
const [APPEND, READ, WRITE] = ['append', 'r', 'w'].map(hashOf) as [number, number, number];
const INVOKE = hashOf('invoke');
const OUTCOMES = new Map<number, Outcome>((['ok', 'fail', 'info'] as const).map((name) => [hashOf(name), name]));

const [NEWLINE, QUOTE, MINUS, BACKSLASH] = [10, 34, 45, 92];
const [OPEN_BRACKET, CLOSE_BRACKET, OPEN_BRACE, CLOSE_BRACE] = [91, 93, 123, 125];

/** Returns null if the file needs the general reader. Passes on the builder's HistoryRefused. */
export const scanTransactions = (path: string): ScannedTransactions | null => {
  const file = openSync(path, 'r');
  try {
    const scan = new Scan(file);
    const history = scan.all();
    return {
      history,
      format: scan.isJson ? 'json-events' : 'jepsen-edn',
      notes: scan.notes,
      invokedOn: scan.invokedOn,
      operationsOf: (transactions) => operationsOf(path, scan.lines, transactions),
    };
  } catch (error) {
    if (error instanceof Unfamiliar) return null;
    throw error;
  } finally {
    closeSync(file);
  }
};

class Scan {
  /** Per transaction, the byte offsets of its invocation and completion lines. `end` is -1 if it never completed. */
  readonly lines: { readonly begin: number[]; readonly end: number[] } = { begin: [], end: [] };
  readonly invokedOn: number[] = [];
  isJson = false;
  private readonly nemesis = new IgnoredLines(NEMESIS_EVENTS);
  get notes(): readonly string[] {
    return [...(this.wentBack === null ? [] : [backwardsNote(this.wentBack)]), ...this.nemesis.notes()];
  }

  private readonly file: number;
  private buffer = Buffer.alloc(CHUNK_BYTES);
  private at = 0;
  private builder: HistoryBuilder | null = null;
  private kind: HistoryKind = 'list-append';
  private readonly open = new Map<number, number>();
  private line = 0;
  private time = -1;
  private completedAt = -1;
  /** The first line where time goes backwards. If there is one, file order is used, as in history/formats/times.ts. */
  private wentBack: number | null = null;
  /** Whether every invocation was directly followed by its completion. */
  private isOneByOne = true;

  constructor(file: number) {
    this.file = file;
  }

  all(): TransactionHistory {
    let kept = 0;
    for (let offset = 0; ; ) {
      const read = readSync(this.file, this.buffer, kept, this.buffer.length - kept, offset + kept);
      const length = kept + read;
      const whole = read === 0 ? length : this.buffer.lastIndexOf(NEWLINE, length - 1) + 1;
      if (this.builder === null) this.begin(this.buffer.toString('latin1', 0, Math.min(length, HEAD_BYTES)));
      if (whole === 0 && length > 0) throw new Unfamiliar('a line that is longer than all that is read at once');
      for (let line = 0; line < whole; ) {
        let end = this.buffer.indexOf(NEWLINE, line);
        if (end < 0 || end > whole) end = whole;
        this.line++;
        if (end > line) this.event(line, offset);
        line = end + 1;
      }
      if (read === 0) break;
      this.buffer.copy(this.buffer, 0, whole, length);
      kept = length - whole;
      offset += whole;
    }
    if (this.wentBack !== null && this.isOneByOne) throw new Unfamiliar('operations written as they ended');
    for (const transaction of this.open.values()) this.completeLater(transaction);
    return this.builder!.finish();
  }

  /** Detects the format and the kind of history from the start of the file. */
  private begin(head: string): void {
    this.isJson = /^\s*\{\s*"/.test(head);
    if (head.includes('ordeal/judging')) throw new Unfamiliar('an export that says how to judge it');
    const first = /[:"](append|w)"?[,\s]/.exec(head)?.[1];
    if (first === undefined) throw new Unfamiliar('nothing is written');
    this.kind = first === 'append' ? 'list-append' : 'rw-register';
    this.builder = new HistoryBuilder(this.kind);
  }

  /** Parses one line. Fields can come in any order, so the value is parsed last. */
  private event(line: number, offset: number): void {
    const { buffer } = this;
    this.at = line;
    if (this.next() !== OPEN_BRACE) throw new Unfamiliar('no map');
    this.at++;
    let [type, f, process, time, value] = [0, 0, -1, -1, -1];
    for (;;) {
      if (this.next() === CLOSE_BRACE) break;
      const name = this.word();
      const begins = this.next();
      if (name === TYPE) type = this.word();
      else if (name === F) f = this.word();
      else if (name === TIME) time = this.integer();
      else if (name === VALUE) {
        value = this.at;
        this.skip();
      } else if (name === PROCESS) {
        if (isDigit(begins)) process = this.integer();
        else if (this.word() === NEMESIS) {
          this.nemesis.add(this.line);
          return;
        } else throw new Unfamiliar('no process');
      } else this.skip();
    }
    this.at++;
    if (buffer[this.at] === 13) this.at++;
    if (f !== TXN || process < 0 || value < 0 || time < 0) throw new Unfamiliar('no transaction with a time');
    if (time < this.time) this.wentBack ??= this.line;
    this.time = time;
    const builder = this.builder!;
    if (type === INVOKE) {
      // Operations whose end and start times are equal are concurrent, but this scanner would treat them as sequential.
      if (this.open.has(process) || time === this.completedAt) throw new Unfamiliar('events in no order');
      this.isOneByOne &&= this.open.size === 0;
      const transaction = builder.invoke(process);
      this.open.set(process, transaction);
      this.lines.begin.push(offset + line);
      this.lines.end.push(-1);
      this.invokedOn.push(this.line);
      return;
    }
    const outcome = OUTCOMES.get(type);
    const transaction = this.open.get(process);
    if (outcome === undefined || transaction === undefined) throw new Unfamiliar('an end without a beginning');
    this.open.delete(process);
    this.lines.end[transaction] = offset + line;
    this.completedAt = time;
    builder.complete(transaction, outcome);
    this.at = value;
    this.steps();
  }

  /** Completes an unfinished transaction as `info`, rereading its steps from the invocation line. */
  private completeLater(transaction: number): void {
    const line = lineAt(this.file, this.lines.begin[transaction]!);
    this.buffer = Buffer.concat([line, Buffer.alloc(1)]);
    this.builder!.complete(transaction, 'info');
    this.at = 0;
    this.next();
    this.at++;
    while (this.next() !== CLOSE_BRACE) {
      if (this.word() === VALUE) {
        this.next();
        this.steps();
      } else {
        this.next();
        this.skip();
      }
    }
  }

  private steps(): void {
    const builder = this.builder!;
    const isList = this.kind === 'list-append';
    this.expect(OPEN_BRACKET);
    while (this.next() === OPEN_BRACKET) {
      this.at++;
      this.next();
      const f = this.word();
      this.next();
      const key = this.integer();
      const begins = this.next();
      if (f === (isList ? APPEND : WRITE)) builder.write(key, this.integer());
      else if (f !== READ) throw new Unfamiliar('another step');
      else if (isList) {
        builder.beginList(key);
        if (begins === OPEN_BRACKET) this.elements(builder);
        else this.nothing();
        builder.endList();
      } else if (isDigit(begins)) builder.readRegister(key, this.integer());
      else {
        this.nothing();
        builder.readRegister(key, null);
      }
      this.expect(CLOSE_BRACKET);
    }
    this.expect(CLOSE_BRACKET);
  }

  private elements(builder: HistoryBuilder): void {
    this.at++;
    while (this.next() !== CLOSE_BRACKET) builder.element(this.integer());
    this.at++;
  }

  private nothing(): void {
    const word = this.word();
    if (word !== NIL && word !== NULL) throw new Unfamiliar('another value');
  }

  private expect(byte: number): void {
    if (this.next() !== byte) throw new Unfamiliar('another value');
    this.at++;
  }

  /** Skips blanks, commas and colons, and returns the next byte. */
  private next(): number {
    const { buffer } = this;
    let byte = buffer[this.at]!;
    while (byte === 32 || byte === 44 || byte === 58 || byte === 9) byte = buffer[++this.at]!;
    return byte;
  }

  /** Reads a keyword or a string of letters and returns its hash. */
  private word(): number {
    const { buffer } = this;
    const isQuoted = buffer[this.at] === QUOTE;
    if (isQuoted) this.at++;
    let hash = 0;
    let byte = buffer[this.at]!;
    const from = this.at;
    for (; isLetter(byte); byte = buffer[++this.at]!) hash = (Math.imul(hash, 31) + byte) | 0;
    const isEnd = isQuoted ? byte === QUOTE : byte !== QUOTE && !(byte >= 48 && byte <= 57);
    if (this.at === from || !isEnd) throw new Unfamiliar('no word');
    if (isQuoted) this.at++;
    return hash;
  }

  private integer(): number {
    const { buffer } = this;
    const isNegative = buffer[this.at] === MINUS;
    if (isNegative) this.at++;
    const from = this.at;
    let value = 0;
    let byte = buffer[this.at]!;
    for (; byte >= 48 && byte <= 57; byte = buffer[++this.at]!) value = 10 * value + byte - 48;
    const isEnd = byte === 32 || byte === 44 || byte === CLOSE_BRACKET || byte === CLOSE_BRACE;
    if (!isEnd || this.at === from || this.at - from > DIGITS_MAX) throw new Unfamiliar('no whole number');
    return isNegative ? -value : value;
  }

  /** Skips a value of any type. */
  private skip(): void {
    const { buffer } = this;
    let depth = 0;
    for (; ; this.at++) {
      const byte = buffer[this.at]!;
      if (byte === QUOTE) {
        for (this.at++; buffer[this.at] !== QUOTE; this.at++) {
          if (buffer[this.at] === BACKSLASH) this.at++;
          if (buffer[this.at] === NEWLINE) throw new Unfamiliar('a text of several lines');
        }
        if (depth === 0) {
          this.at++;
          return;
        }
      } else if (byte === OPEN_BRACKET || byte === OPEN_BRACE || byte === 40) depth++;
      else if (byte === CLOSE_BRACKET || byte === CLOSE_BRACE || byte === 41) {
        // This bracket closes the enclosing map, so do not consume it.
        if (depth === 0) return;
        depth--;
        if (depth === 0) {
          this.at++;
          return;
        }
      } else if (byte === NEWLINE || byte === undefined) throw new Unfamiliar('a value of several lines');
      else if (depth === 0 && (byte === 32 || byte === 44)) return;
    }
  }
}

const isDigit = (byte: number): boolean => (byte >= 48 && byte <= 57) || byte === MINUS;
const isLetter = (byte: number): boolean => (byte >= 97 && byte <= 122) || (byte >= 65 && byte <= 90) || byte === MINUS;

const lineAt = (file: number, from: number): Buffer => {
  for (let length = 1 << 12; ; length *= 4) {
    const buffer = Buffer.alloc(length);
    const read = readSync(file, buffer, 0, length, from);
    const end = buffer.indexOf(NEWLINE);
    if (end >= 0 || read < length) return buffer.subarray(0, end < 0 ? read : end);
  }
};

const operationsOf = async (
  path: string,
  { begin, end }: Scan['lines'],
  transactions: readonly number[],
): Promise<ReadonlyMap<number, Operation>> => {
  if (transactions.length === 0) return new Map();
  const inOrder = [...new Set(transactions)].sort((a, b) => a - b);
  const offsets = inOrder
    .flatMap((transaction) => [begin[transaction]!, end[transaction]!])
    .filter((from) => from >= 0);
  const file = openSync(path, 'r');
  try {
    const lines = offsets.sort((a, b) => a - b).map((from) => `${lineAt(file, from)}\n`);
    const options: ReadHistoryOptions = { tuples: false };
    const { operations } = await readHistory(Readable.from(lines), options);
    return new Map(operations.map((one, at) => [inOrder[at]!, { ...one, index: inOrder[at]! }]));
  } finally {
    closeSync(file);
  }
};

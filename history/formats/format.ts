/** Types that the history readers share: formats, options and HistoryError. */

import { formatLocation, type Location, toLine } from './location.ts';

/** Flags that may make a rejected file readable. `text` names them, and continues the error's sentence. */
export interface Advice {
  readonly text: string;
  readonly flags: ParserOptions;
}

/** The error for an invalid file. It gives the file, the line, the problem and what was expected. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  /** The line with the problem, if there is one. */
  readonly line: number | null;
  /** The line, with a fraction that tells its records apart. */
  readonly location: Location | null;
  /** The message without its line and its advice. */
  readonly problem: string;
  /** The message without its line. */
  what: string;
  /** Options that may fix the file, each with its part of the message. */
  readonly advice: Advice[] = [];

  constructor(message: string, location: Location | null = null) {
    super(location === null ? message : `${formatLocation(location)}: ${message}`);
    this.line = toLine(location);
    this.location = location;
    this.problem = this.what = message;
  }

  /** Continues the message with a remedy. */
  advising(text: string, flags: ParserOptions): this {
    this.advice.push({ text, flags });
    this.what += text;
    this.message += text;
    return this;
  }

  /** Puts the file's name before the message. */
  in(file: string | undefined): this {
    if (file !== undefined) this.message = `${file}: ${this.message}`;
    return this;
  }
}

export const EXPECTED_EVENT = 'expected an event like {:process 0, :type :invoke, :f :read, :value nil}';

/** Limits that guard against malformed or hostile files. */
export const READ_LIMITS = {
  operationsMax: 20_000_000,
  /** The maximum size of one line or value, in bytes. */
  itemCharsMax: 16 << 20,
  nestingMax: 200,
} as const;

/** Turns a record of a history file into an operation or an event, a list of them, or null to skip it. */
// biome-ignore lint/suspicious/noExplicitAny: only the user knows the types of the file's fields
export type RecordMap = (record: { readonly [name: string]: any }) => object | null;

export interface ParserOptions {
  /** Whether values are the `[key value]` tuples of Jepsen's independent tests. Detected by default. */
  readonly tuples?: boolean;
  /**
   * The file's field names, if they can't be guessed: `process=client,f=op,key=item`. Also its marks:
   * `info=gave_up:true`.
   */
  readonly columns?: string;
  /** Turns each record of the file into an operation or an event, as `--map` does. */
  readonly map?: RecordMap;
  /** Whether other files hold the rest of the run. */
  readonly join?: boolean;
  /** Saves memory on a large file of transactions, at the price of building their steps anew whenever they are used. */
  readonly onlyVerdict?: boolean;
}

export interface HistoryFormat {
  /** The name that --format accepts. */
  readonly name: string;
  /** One line for --help. */
  readonly summary: string;
  /** Set for Knossos' test histories, which do not specify a register's initial value. */
  readonly initialUnknown?: true;
}

const shorten = (text: string): string => (text.length > 60 ? `${text.slice(0, 57)}…` : text);

/** Shortens a line and makes it printable for an error message. */
export const excerpt = (text: string): string => JSON.stringify(shorten(text));

/** A value for an error message, as JSON. */
export const shortJson = (value: unknown): string => shorten(JSON.stringify(value) ?? 'missing');

/** A history that was read from files, and the locations (file and line) of its operations. */

import type { Notation } from '../notation.ts';
import type { Json, Operation } from '../operation.ts';
import type { UnreadData } from './doubts/find-doubts.ts';
import { HistoryError } from './format.ts';
import type { FileReading } from './read-audit.ts';

export interface ReadHistory {
  /** All operations, in the order in which they began. */
  readonly operations: Operation[];
  /** The name of the format that was read. */
  readonly format: string;
  /** True for Knossos files: the registers' initial value is unspecified, and a `nil` read may mean "any value". */
  readonly initialUnknown: boolean;
  /** A sentence for each choice that was made while reading and is not obvious. */
  readonly notes: readonly string[];
  /** Maps an operation's index to the line on which it begins. */
  readonly lineOf: (index: number) => number | null;
  /** The file that an operation came from, if several were joined. */
  readonly fileOf?: (index: number) => string | undefined;
  /** How the file writes its times and names its clients, so that a report can quote them. */
  readonly notation?: Notation;
  /** How the history was judged, if `ordeal export` wrote that into the file. */
  readonly judging?: Json;
  /** The names in `columns` that no line of the file has. */
  readonly missingColumns?: readonly string[];
  /** What the reader understood of the file, or of the first of several. */
  readonly reading?: FileReading;
}

export type ParsedHistory = Omit<ReadHistory, 'format' | 'initialUnknown'>;

/**
 * Operations as their files state them, before `interpretHistory`. `functions` maps the files' function names to the
 * standard ones. `unread` holds the fields that the reader did not understand.
 */
export type RawHistory = Omit<ReadHistory, 'initialUnknown'> & {
  readonly functions: ReadonlyMap<string, string>;
  readonly unread?: UnreadData | undefined;
};

/** Where an operation stands: "line 5", or "line 5 of ann.csv". Null if that is not known. */
export function describeLocation(
  index: number,
  { lineOf, fileOf }: Pick<ReadHistory, 'lineOf' | 'fileOf'>,
): string | null {
  const line = lineOf(index);
  const file = fileOf?.(index);
  return line === null ? null : `line ${line}${file === undefined ? '' : ` of ${file}`}`;
}

/** Locates operations that were derived from a history. `sourceOf` maps a derived index to the original one. */
export const deriveLocations = ({ lineOf, fileOf }: ParsedHistory, sourceOf: (index: number) => number) => ({
  lineOf: (index: number) => lineOf(sourceOf(index)),
  ...(fileOf && { fileOf: (index: number) => fileOf(sourceOf(index)) }),
});

export const createErrorAt = (index: number, { lineOf, fileOf }: ParsedHistory, what: string): HistoryError =>
  new HistoryError(what, lineOf(index)).in(fileOf?.(index));

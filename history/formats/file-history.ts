/** A history that was read from files, and the locations (file and line) of its operations. */

import type { OperationColumns } from '../columns.ts';
import type { Notation } from '../notation.ts';
import type { Json, MutableOperation, Operation } from '../operation.ts';
import type { UnreadData } from './doubts/unread-fields.ts';
import type { Echoes } from './echoes.ts';
import { HistoryError } from './format.ts';
import { formatLocation, type Location, toLine } from './location.ts';
import type { ParseSummary } from './read-audit.ts';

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
  /** Like `lineOf`, with a fraction that tells the records of one line apart. */
  readonly locationOf?: (index: number) => Location | null;
  /** The file that an operation came from, if several were joined. */
  readonly fileOf?: (index: number) => string | undefined;
  /** How the file writes its times and names its clients, so that a report can quote them. */
  readonly notation?: Notation;
  /** How the history was judged, if `ordeal export` wrote that into the file. */
  readonly judging?: Json;
  /** The names in `columns` that no line of the file has. */
  readonly missingColumns?: readonly string[];
  /** What the reader understood of the file, or of the first of several. */
  readonly reading?: ParseSummary;
}

export type ParsedHistory = Omit<ReadHistory, 'format' | 'initialUnknown'>;

/** The same with its operations in another form. */
export type ReadHistoryAs<Operations> = Omit<ReadHistory, 'operations'> & { readonly operations: Operations };

/** The kinds of answers that some convention is about. One that no record has is not looked for again. */
export type AnswerKind = 'status' | 'blank' | 'missing key' | 'not-found word' | 'nil' | 'large float';

/**
 * Operations as their files state them, before `interpretHistory`. `functions` maps the files' function names to the
 * standard ones. `unread` holds the fields that the reader did not understand.
 */
export type RawHistory = Omit<ReadHistoryAs<OperationColumns>, 'initialUnknown'> & {
  readonly functions: ReadonlyMap<string, string>;
  readonly unread?: UnreadData | undefined;
  readonly answers?: ReadonlySet<AnswerKind> | undefined;
  /** These two hold what was taken for no answer, which another file of the run may correct. */
  readonly echoes?: Echoes;
  readonly clearedBlanks?: ReadonlyMap<Json, readonly MutableOperation[]>;
};

type Locators = Pick<ReadHistory, 'lineOf' | 'locationOf' | 'fileOf'>;

export const createLocators = (locationOf: (index: number) => Location | null) => ({
  locationOf,
  lineOf: (index: number) => toLine(locationOf(index)),
});

export const findLocation = (index: number, { lineOf, locationOf = lineOf }: Locators) => locationOf(index);

/** Where an operation stands: "line 5", or "record 5 of ann.json". Null if that is not known. */
export function describeLocation(index: number, history: Locators): string | null {
  const location = findLocation(index, history);
  return location === null ? null : formatLocation(location, history.fileOf?.(index));
}

/** Locates operations that were derived from a history. `sourceOf` maps a derived index to the original one. */
export const deriveLocations = (
  { lineOf, locationOf = lineOf, fileOf }: Locators,
  sourceOf: (index: number) => number,
) => ({
  ...createLocators((index) => locationOf(sourceOf(index))),
  ...(fileOf && { fileOf: (index: number) => fileOf(sourceOf(index)) }),
});

export const createErrorAt = (index: number, history: Locators, what: string): HistoryError =>
  new HistoryError(what, findLocation(index, history)).in(history.fileOf?.(index));

/** Adds the ignored fields that may hold data to the history's traits, so that a pass can name them. */
export function listUnjudgedFields(history: RawHistory, mayBeData = (_name: string) => true): RawHistory {
  const { unread, reading, notation } = history;
  const unjudgedFields = unread?.fields
    .filter(({ name }) => reading?.ignoredFields.includes(name) && mayBeData(name))
    .filter(({ atInvocation, atCompletion }) => atInvocation.some(Boolean) || atCompletion.some(Boolean))
    .map(({ name }) => name)
    .join(', ');
  if (!unjudgedFields) return history;
  return { ...history, notation: { ...notation, traits: { ...notation?.traits, unjudgedFields } } };
}

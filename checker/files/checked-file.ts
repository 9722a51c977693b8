/** The options for checking a file, and the result. */

import type { ReadHistoryOptions } from '../../history/files/read-history.ts';
import type { ParseSummary } from '../../history/formats/read-audit.ts';
import type { Notation } from '../../history/notation.ts';
import type { Operation } from '../../history/operation.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { JudgeOptions } from '../judge-options.ts';
import type { Verdict } from '../verdict.ts';

export interface FileCheckOptions extends JudgeOptions, Omit<ReadHistoryOptions, 'model'> {
  /** Judge all files together, as one run. */
  readonly join?: boolean;
  /** Called for each file in a folder that is skipped because it is not a history. */
  readonly onSkipped?: (path: string, reason: string) => void;
}

export interface CheckedFile {
  /** Its path. */
  readonly file: string;
  /** Whether the history satisfies its consistency model. It is true for a vacuous history too. */
  readonly valid: true | false | 'unknown';
  /** Test this to decide whether the file passed. */
  readonly outcome: TrialOutcome;
  /** The number of operations read from the file. */
  readonly ops: number;
  /** Time spent reading and judging. */
  readonly ms: number;
  /** The model that judged it. */
  readonly model: string | null;
  /** The format that was read. */
  readonly format: string | null;
  /** Notes for the user on any non-obvious choices made while reading the file. */
  readonly notes: readonly string[];
  /** An error message that includes the file name; null if the file is readable and well-formed for its model. */
  readonly error: string | null;
  /** If the model refused the history: `error` without the file name. */
  readonly refusal?: { readonly problem: string };
  /** For a refused file: the source of a `map` with the file's own fields, to start from. */
  readonly starterMap?: string;
  /** Null if the file could not be judged. */
  readonly verdict: Verdict | null;
  /** The operations, kept so that a report can show them. They are built at the first use. */
  readonly operations: readonly Operation[];
  /** Enough of them to describe a violation. */
  readonly listSuspects?: () => readonly Operation[];
  /** How the file writes its times and names its clients. */
  readonly notation?: Notation;
  /** What the reader understood of the file, even if it then refused it. */
  readonly reading?: ParseSummary;
  /** Where an operation stands in the file: "line 5", or "record 5" if its line holds several. */
  readonly placeOf?: (index: number) => string | null;
  /** The number of that line. */
  readonly lineOf?: (index: number) => number | null;
  /** Like `lineOf`, with a fraction that tells the records of one line apart. */
  readonly locationOf?: (index: number) => number | null;
  /** The file that an operation came from, if several were joined. */
  readonly fileOf?: ((index: number) => string | undefined) | undefined;
}

export function buildBrokenResult(file: string, error: string, ms: number): CheckedFile {
  const emptyFields = { ops: 0, model: null, format: null, notes: [], verdict: null, operations: [] };
  return { file, valid: 'unknown', outcome: 'broken', ms: Math.round(ms), error, ...emptyFields };
}

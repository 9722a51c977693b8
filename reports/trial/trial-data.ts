/**
 * The input of a report: one plain record, whatever its source. An Ordeal trial fills in all of it. An imported history
 * (`ordeal check`) has only operations and a verdict, and `trialOfHistory` leaves the rest empty. Times are integer
 * nanoseconds since the start of the trial.
 */

import type { Verdict } from '../../checker/verdict.ts';
import type { TrialRecord } from '../../diagnosis/record.ts';
import { buildRecord } from '../../diagnosis/record.ts';
import type { Notation } from '../../history/notation.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { exitCodeOf } from '../../history/outcome.ts';
import type { StoredSpec } from '../../history/schemas/spec.ts';
import type { LogLine, MessageRecord, TrialOutcome } from '../../history/trial-records.ts';

/** The record's origin, for the page footer. Names and values are shown unchanged, in this order. */
export type ReportProvenance = { readonly [name: string]: Json };

export interface ReportedTrial {
  /** Name of the trial, or of the file a history came from. */
  readonly id: string;
  /** Everything that determines the trial; null for an imported history. */
  readonly spec: StoredSpec | null;
  readonly seed: number | null;
  /** The system's name, such as "raft"; null if unknown. */
  readonly system: string | null;
  /** Where the nodes ran, such as the simulator or real processes; null for an imported history. */
  readonly world: string | null;
  readonly workload: string | null;
  readonly nodes: readonly string[];
  /** ISO 8601, or null. */
  readonly startedAt: string | null;
  readonly durationNs: number;
  /** `commit`, `version`, `node`, `host`, … */
  readonly provenance: ReportProvenance;
  /** Hash over all events of a simulated trial. */
  readonly traceHash: string | null;
  readonly outcome: TrialOutcome;
  readonly exitCode: number;
  /** The name under which a stored violation is listed, once it has one. */
  readonly anomaly?: string | null;
}

/** Whether the history was read from a file, and not recorded by a trial. */
export const isImportedHistory = ({ world }: ReportedTrial): boolean => world === null;

/** A command that a reader can copy. */
export interface SuggestedCommand {
  readonly name: 'repro' | 'shrink' | 'edit' | 'check' | 'remedy';
  readonly command: string;
  /** The expected result, e.g. "exactly the same trial"; null if unknown. */
  readonly expect: string | null;
}

export interface TrialData extends TrialRecord {
  readonly trial: ReportedTrial;
  readonly messages: readonly MessageRecord[];
  /** The total number of recorded messages. Set when `messages` holds only those that the page shows. */
  readonly messageTotal?: number;
  readonly logs: readonly LogLine[];
  /** The command that prints the whole log. Absent if the reader has neither the results database nor a bundle. */
  readonly logCommand?: string | undefined;
  /** The command that exports the whole history. Absent in the same case. */
  readonly exportCommand?: string | undefined;
  /** Interesting states and how often they were reached. */
  readonly marks: { readonly [name: string]: number };
  /** Commands that reproduce, shrink or recheck the trial. */
  readonly repeat: readonly SuggestedCommand[];
  /** For a vacuous trial or a pass: a command that tests more. */
  readonly remedy?: SuggestedCommand;
  /** Describes the folder in which to run the commands; absent if unknown. */
  readonly repeatIn?: string;
  /** A sentence shown with the commands. */
  readonly repeatNote?: string;
  /** Notes on how an imported file was interpreted, where that is not obvious. */
  readonly notes?: readonly string[];
  /** Whether the file has no times. If so, time fields hold event positions instead of nanoseconds. */
  readonly timeless?: boolean;
  /** How the imported file writes times and names clients. */
  readonly notation?: Notation;
  /** Locates an operation in the imported file: "line 5". */
  readonly placeOf?: (index: number) => string | null;
  /** Related trials, and this trial's nightly run. `href` is null if the reader has no such page. */
  readonly related?: readonly { readonly text: string; readonly href: string | null }[];
}

/** Derives the page's fields from how the history was read. */
export function buildImportFields(
  notes: readonly string[],
  notation?: Notation,
): Pick<TrialData, 'notes' | 'timeless' | 'notation'> {
  return {
    notes,
    timeless: notation?.traits?.timeless === true,
    ...(notation && { notation }),
  };
}

/**
 * Builds report data for a history that was checked without a trial. `id` is the file name. Unrecorded fields stay
 * empty.
 */
export function trialOfHistory(
  id: string,
  operations: readonly Operation[],
  verdict: Verdict,
  provenance: ReportProvenance,
  repeat: readonly SuggestedCommand[],
  notes: readonly string[] = [],
  notation?: Notation,
): TrialData {
  const record = buildRecord({ operations, faults: [], nodeEvents: [] }, verdict);
  return {
    ...record,
    trial: {
      ...record.trial,
      id,
      spec: null,
      seed: null,
      system: null,
      workload: null,
      startedAt: null,
      provenance,
      traceHash: null,
      exitCode: exitCodeOf(verdict.outcome),
    },
    messages: [],
    logs: [],
    marks: {},
    repeat,
    ...buildImportFields(notes, notation),
  };
}

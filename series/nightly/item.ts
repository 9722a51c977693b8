/**
 * The inputs and the result of running one item of a nightly run: a regression, a canary, a matrix trial or the hunt.
 */

import type { Reason } from '../../history/reasons/reason.ts';
import {
  type Fingerprint,
  type Measurements,
  type NightlyItem,
  NOTHING_MEASURED,
} from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { messageOf } from '../../reports/nightly/failure-text.ts';
import { maskData } from '../../runtime/secrets/mask.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import { formatRunCommand } from '../../trial/spec/fields.ts';
import type { FailureSource } from '../failure/source.ts';
import type { Hunt } from '../hunt/hunt.ts';
import type { SeedExecutor } from '../hunt/seed-executor.ts';
import { fingerprintOfReason } from '../identity/fingerprint.ts';
import type { Runner } from '../runner.ts';
import type { PlanItem } from './plan-item.ts';

/** Where an item's results go. */
export interface OutputPaths {
  /** The directory of the results database. */
  readonly store: string;
  /** The nightly run's output directory, for reports and bundles. */
  readonly out: string;
  /** The nightly run's date, for the links from its reports. */
  readonly date?: string;
  /** Its configuration file, for the commands that reproduce its failures. */
  readonly config?: string | null;
}

export interface ItemOptions {
  /** Where the item's trials, reports and bundles go. */
  readonly paths: OutputPaths;
  /** How long a hunt may run, or a trial together with its shrinking. */
  readonly budgetMs: number;
  /** After this much wall time, the item is stopped. For a hunt, it limits the investigations. */
  readonly limitMs: number;
  /** Whom its failures belong to, and which are expected. */
  readonly source: FailureSource;
  /** Milliseconds since 1970. A failure that was seen before is not new. */
  readonly runStartedAt: number;
  /** Gets the results of a failed trial as soon as it is seen, and whenever they change. They replace those of `id`. */
  readonly onFound?: (id: string, results: readonly ItemResult[]) => void;
  /** Only its output directory reaches the merge, so that must have each failure from the moment that it is seen. */
  readonly isShard?: boolean;
  /** The items of this run that have ended. A queue's worker does not know them, and shrinks nothing. */
  readonly finished?: readonly NightlyItem[];
  /** The most trials that this machine runs at once. */
  readonly threads?: number | undefined;
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface ItemContext extends ItemOptions, WithDefinitions {
  readonly store: ResultsDatabase;
  readonly runner: Runner;
  /** Creates the executor for the hunt's seeds. Default: they run on this machine. */
  readonly createExecutor?: (hunt: Hunt) => SeedExecutor;
}

/** An item's result. Each further failure that it shows has an extra result, with its own `id`. */
export interface ItemResult
  extends Pick<
    NightlyItem,
    | 'finding'
    | 'gaps'
    | 'omissions'
    | 'codedGaps'
    | 'symptoms'
    | 'isExpected'
    | 'tested'
    | 'idleFaults'
    | 'faultsBeforeFailure'
    | 'log'
    | 'nodeFiles'
    | 'original'
  > {
  readonly id: string;
  readonly title: string;
  readonly outcome: TrialOutcome;
  readonly sentence: string;
  readonly fingerprint: Fingerprint | null;
  /** Why a trial cannot pass even if its failure is expected. It is not stored. */
  readonly reservation?: Fingerprint | undefined;
  /** Set if a hunt is vacuous after too few seeds to blame the system. It is not stored. */
  readonly isTooShort?: boolean;
  /** The id of its trial in the results database. */
  readonly trial: string | null;
  readonly seed: number | null;
  /** Relative to the output directory, like `bundle`. */
  readonly report: string | null;
  readonly bundle: string | null;
  /** The command that reruns the item. */
  readonly again: string | null;
  readonly measures: Measurements;
  /** How long it took on another machine, without the wait in the queue. */
  readonly wallMs?: number;
}

/** The result of an item that left no trial and measured nothing. */
export function buildBareResult({ id, title, seed }: PlanItem, outcome: TrialOutcome, sentence: string): ItemResult {
  const emptyFields = {
    fingerprint: null,
    trial: null,
    report: null,
    bundle: null,
    again: null,
    measures: NOTHING_MEASURED,
  };
  return { ...emptyFields, id, title, seed, outcome, sentence: sentence.slice(0, 3000) };
}

/** The result of an item that could not be run. It is broken, unless the nightly run was interrupted. */
export function buildFailedResult(item: PlanItem, reason: Reason, interrupted: boolean): ItemResult {
  const problem = maskData(reason);
  return {
    ...buildBareResult(item, interrupted ? 'unknown' : 'broken', problem.text),
    fingerprint: interrupted ? null : fingerprintOfReason('broken', problem, item.system),
    again: item.kind === 'trial' ? formatRunCommand(item.spec) : null,
  };
}

/** A further result of the same trial, so that an expected failure does not hide what else went wrong. */
export function buildFurtherResult(
  { id, title, trial, seed, report }: Pick<ItemResult, 'id' | 'title' | 'trial' | 'seed' | 'report'>,
  fingerprint: Fingerprint,
): ItemResult {
  return {
    id: `${id}/${fingerprint.outcome}`,
    title,
    outcome: fingerprint.outcome,
    sentence: messageOf(fingerprint),
    fingerprint,
    trial,
    seed,
    report,
    bundle: null,
    again: null,
    measures: NOTHING_MEASURED,
  };
}

/** What a running item of a night is given, and what it returns. */

import type { Reason } from '../../history/reasons/reason.ts';
import {
  type Fingerprint,
  type Measurements,
  type NightlyItem,
  NOTHING_MEASURED,
} from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { SharedGaps } from '../../reports/shared-gaps.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import { formatRunCommand } from '../../trial/spec/fields.ts';
import type { Hunt } from '../hunt/hunt.ts';
import type { SeedExecutor } from '../hunt/hunters.ts';
import type { Runner } from '../runner.ts';
import type { KnownFailures } from './failures/known-failures.ts';
import { fingerprintOfReason } from './fingerprint.ts';
import type { PlanItem } from './plan-item.ts';

/** Where an item's results go. */
export interface Places {
  /** Directory of the store. */
  readonly store: string;
  /** Directory of the night, for reports and bundles. */
  readonly out: string;
  /** The night's date, for the links from its reports. */
  readonly date?: string;
}

export interface ItemOptions {
  readonly places: Places;
  /** How long a hunt may run. */
  readonly budgetMs: number;
  /** After this much wall time, the item is stopped. */
  readonly limitMs: number;
  /** Tells a hunt which finds are not new. */
  readonly known?: KnownFailures;
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface ItemContext extends ItemOptions, WithDefinitions {
  readonly store: ResultsDatabase;
  readonly runner: Runner;
  /** Where the seeds of the night's hunt run. Default: on this machine. */
  readonly hunters?: (hunt: Hunt) => SeedExecutor;
}

/** An item's result. A hunt also returns an extra result for each failure, with its own `id`. */
export interface ItemResult
  extends SharedGaps,
    Pick<NightlyItem, 'symptoms' | 'isExpected' | 'tested' | 'log' | 'nodeFiles' | 'original'> {
  readonly id: string;
  readonly title: string;
  readonly outcome: TrialOutcome;
  readonly sentence: string;
  readonly fingerprint: Fingerprint | null;
  readonly trial: string | null;
  readonly seed: number | null;
  /** Relative to the night's directory. */
  readonly report: string | null;
  readonly bundle: string | null;
  readonly again: string | null;
  readonly measures: Measurements;
  /** How long it took on another machine, without the wait in the queue. */
  readonly wallMs?: number;
}

/** The result of an item that left no trial and measured nothing. */
export function bareResult({ id, title, seed }: PlanItem, outcome: TrialOutcome, sentence: string): ItemResult {
  const nothing = {
    fingerprint: null,
    trial: null,
    report: null,
    bundle: null,
    again: null,
    measures: NOTHING_MEASURED,
  };
  return { ...nothing, id, title, seed, outcome, sentence: sentence.slice(0, 3000) };
}

/** The result of an item that could not be done. It is broken, unless the night was interrupted. */
export function failedResult(item: PlanItem, problem: Reason, interrupted: boolean): ItemResult {
  return {
    ...bareResult(item, interrupted ? 'unknown' : 'broken', problem.text),
    fingerprint: interrupted ? null : fingerprintOfReason('broken', problem, item.system),
    again: item.kind === 'trial' ? formatRunCommand(item.spec) : null,
  };
}

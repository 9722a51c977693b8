/** Models that judge a history as a whole, because their promise is not that one order of operations explains it. */

import { groupByKey } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { because, buildVerdictReasons, type Reason, reasonFor } from '../../../history/reasons/reason.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../../judge-options.ts';
import { countHistory } from '../../statistics.ts';
import type { Anomaly, Verdict } from '../../verdict.ts';
import { type NamedModel, unknownFunction } from '../history-model.ts';
import { type Finding, nameOfModel } from '../own-model.ts';

export interface WholeModel extends NamedModel {
  /** Whether "auto" should choose this model. Without it, the model must be asked for by name. */
  recognises?(operations: readonly Operation[]): boolean;
  /** Throws ModelError if the history makes no sense under this model. */
  judge(operations: readonly Operation[], options: JudgeOptions): Verdict;
}

/**
 * The problems (none is a pass), a sentence that says why the outcome is unknown, or the reason why nothing was tested.
 */
export type Findings = readonly Finding[] | Reason | string | { readonly vacuous: string };

export interface FindOptions extends JudgeOptions {
  /** Call this in long loops. Once the time limit is reached it throws, and the outcome is unknown. */
  checkTime(): void;
}

/** The maximum number of findings to report. */
const TOLD_MAX = 10;

class OutOfTime extends Error {}

/**
 * Builds a model's `judge` from a function that judges the operations of one key. Refuses operations that `functions`
 * does not list.
 */
export function eachKey(
  functions: readonly string[],
  find: (ofKey: readonly Operation[], options: FindOptions) => Findings,
): WholeModel['judge'] {
  return (operations, options) => {
    const began = performance.now();
    const { timeMs = DEFAULT_TIME_MS } = options;
    const model = nameOfModel(options.model);
    const stranger = operations.find(({ f }) => !functions.includes(f));
    if (stranger !== undefined) throw unknownFunction(stranger, model, functions);
    const checkTime = (): void => {
      if (performance.now() - began > timeMs) throw new OutOfTime();
    };
    const results: Findings[] = [];
    try {
      for (const ofKey of groupByKey(operations).values()) {
        checkTime();
        results.push(find(ofKey, { ...options, checkTime }));
      }
    } catch (error) {
      if (!(error instanceof OutOfTime)) throw error;
      results.push(because('search-undecided', { part: 'the history', why: `out of time after ${timeMs} ms` }));
    }
    return verdictOfFindings(model, operations, results, began, options);
  };
}

/** Combines the results for the parts of a history. It is vacuous only if every part is. */
export function verdictOfFindings(
  model: string,
  operations: readonly Operation[],
  results: readonly Findings[],
  began: number,
  { cutShort, waitedMs }: JudgeOptions = {},
): Verdict {
  const all = results.flatMap((result): readonly Finding[] => (Array.isArray(result) ? result : []));
  const absences = all.filter(({ isAbsence }) => isAbsence);
  // A contradiction is the better evidence, so it comes first.
  const findings = [...all.filter(({ isAbsence }) => !isAbsence), ...(cutShort ? [] : absences)];
  const unknown = results.flatMap((result) =>
    typeof result === 'string' ? reasonFor(result) : 'code' in result ? result : [],
  );
  if (cutShort && absences.length > 0) unknown.unshift(because('cut-short'));
  const vacuous = results.flatMap((result) =>
    typeof result === 'object' && 'vacuous' in result
      ? because('model-untested', { name: model, why: result.vacuous })
      : [],
  );
  const isVacuous = vacuous.length > 0 && vacuous.length === results.length;
  const distinct = new Map((isVacuous ? vacuous : unknown).map((reason) => [reason.text, reason]));
  const outcome = findings.length > 0 ? 'violation' : unknown.length > 0 ? 'unknown' : isVacuous ? 'vacuous' : 'pass';
  return {
    outcome,
    valid: outcome === 'unknown' ? 'unknown' : outcome !== 'violation',
    model,
    ...buildVerdictReasons([...distinct.values()].slice(0, TOLD_MAX)),
    anomalies: findings.slice(0, TOLD_MAX).map((finding) => anomalyOf(finding, waitedMs)),
    keys: [],
    statistics: { ...countHistory(operations), concurrencyMax: 0, steps: 0, ms: Math.round(performance.now() - began) },
  };
}

function anomalyOf(finding: Finding, waitedMs: number | undefined): Anomaly {
  const { text, operations, found, argument, isAbsence, confirmedBy = null } = finding;
  const last = operations.at(-1);
  const culprit = found?.answer ?? last?.index ?? null;
  return {
    violation: 'linearizability',
    shape: found?.kind ?? 'judged',
    key: last?.key ?? null,
    core: [...new Set(operations.map(({ index }) => index))].sort((a, b) => a - b),
    confirmedBy,
    culprit,
    at: last?.completedAt ?? last?.invokedAt ?? 0,
    argument: argument ?? [{ text, operations: operations.map(({ index }) => index) }],
    facts: {
      ...(found?.facts ?? { summary: text.replace(/[.\s]+$/, ''), read: culprit }),
      ...(isAbsence && { isFinal: true, ...(waitedMs !== undefined && { waitedMs }) }),
    },
  };
}

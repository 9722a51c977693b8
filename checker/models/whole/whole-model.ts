/**
 * The interface of models that check a whole history with a function of their own, like most of Jepsen's checkers,
 * instead of searching for a linearization. Also turns the findings of such a function into a verdict.
 */

import { groupByKey } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { because, buildVerdictReasons, type Reason, reasonFor } from '../../../history/reasons/reason.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../../judge-options.ts';
import { countHistory } from '../../statistics.ts';
import type { Anomaly, Verdict } from '../../verdict.ts';
import { createUnknownFunctionError, type NamedModel } from '../history-model.ts';
import { type Finding, nameOfModel } from '../user/user-model.ts';

export interface WholeModel extends NamedModel {
  /** Whether "auto" should choose this model, although an earlier one in registry.ts knows the same functions. */
  recognises?(operations: readonly Operation[]): boolean;
  /** Set if one verdict with `everyAnomaly` has an example of each kind of anomaly in the history. */
  readonly listsEveryKind?: true;
  /** Throws ModelError if the history makes no sense under this model. */
  judge(operations: readonly Operation[], options: JudgeOptions, judgeAs?: JudgeLinearizable): Verdict;
}

/** Checks a rewritten history against the named model of a linearizable object, within the same limits. */
export type JudgeLinearizable = (model: string, operations: readonly Operation[]) => Verdict;

/**
 * What the check of one key returns:
 * - A list of anomalies. An empty list is a pass.
 * - A `Reason` or a string: the outcome is unknown, and this says why.
 * - `{ vacuous }`: nothing was tested, and this says why.
 */
export type KeyCheckResult = readonly Finding[] | Reason | string | { readonly vacuous: string };

export interface KeyCheckOptions extends JudgeOptions {
  /** Call this in long loops. Once the time limit is reached it throws, and the outcome is unknown. */
  checkTime(): void;
}

/** The maximum number of findings to report. */
const REPORTED_MAX = 10;

class OutOfTime extends Error {}

/**
 * Builds a model's `judge` from a function that judges the operations of one key. Refuses operations that `functions`
 * does not list.
 */
export function createPerKeyJudge(
  functions: readonly string[],
  checkKey: (keyOperations: readonly Operation[], options: KeyCheckOptions) => KeyCheckResult,
): (operations: readonly Operation[], options: JudgeOptions) => Verdict {
  return (operations, options) => {
    const startedMs = performance.now();
    const model = nameOfModel(options.model);
    const unsupported = operations.find(({ f }) => !functions.includes(f));
    if (unsupported !== undefined) throw createUnknownFunctionError(unsupported, model, functions);
    const results = checkParts(groupByKey(operations).values(), checkKey, options, startedMs);
    return buildVerdictFromFindings(model, operations, results, startedMs, options);
  };
}

/** Checks one part after another. If the time runs out, the last result says so. */
export function checkParts<Part>(
  parts: Iterable<Part>,
  checkPart: (part: Part, options: KeyCheckOptions) => KeyCheckResult,
  options: JudgeOptions,
  startedMs: number,
): KeyCheckResult[] {
  const { timeMs = DEFAULT_TIME_MS } = options;
  const checkTime = (): void => {
    if (performance.now() - startedMs > timeMs) throw new OutOfTime();
  };
  const results: KeyCheckResult[] = [];
  try {
    for (const part of parts) {
      checkTime();
      results.push(checkPart(part, { ...options, checkTime }));
    }
  } catch (error) {
    if (!(error instanceof OutOfTime)) throw error;
    results.push(because('search-undecided', { part: 'the history', why: `out of time after ${timeMs} ms` }));
  }
  return results;
}

/** Adds the contradictions among earlier answers to what the final reads show. */
export const joinFindings = (earlier: readonly Finding[], final: KeyCheckResult): KeyCheckResult =>
  earlier.length === 0 ? final : [...earlier, ...(Array.isArray(final) ? final : [])];

/** Combines the results for the parts of a history. It is vacuous only if every part is. */
export function buildVerdictFromFindings(
  model: string,
  operations: readonly Operation[],
  results: readonly KeyCheckResult[],
  startedMs: number,
  { cutShort, waitedMs, everyAnomaly }: JudgeOptions = {},
): Verdict {
  const all = results.flatMap((result): readonly Finding[] => (Array.isArray(result) ? result : []));
  const absences = all.filter(({ isAbsence }) => isAbsence);
  // An absence is data that a final read lacks. It is weaker evidence than a contradiction, so it comes second, and it
  // does not count if the final reads were cut short.
  const findings = [...all.filter(({ isAbsence }) => !isAbsence), ...(cutShort ? [] : absences)];
  const unknownReasons = results.flatMap((result) =>
    typeof result === 'string' ? reasonFor(result) : 'code' in result ? result : [],
  );
  if (cutShort && absences.length > 0) unknownReasons.unshift(because('cut-short'));
  const vacuous = results.flatMap((result) =>
    typeof result === 'object' && 'vacuous' in result
      ? because('model-untested', { name: model, why: result.vacuous })
      : [],
  );
  const isVacuous = vacuous.length > 0 && vacuous.length === results.length;
  const distinct = new Map((isVacuous ? vacuous : unknownReasons).map((reason) => [reason.text, reason]));
  const outcome =
    findings.length > 0 ? 'violation' : unknownReasons.length > 0 ? 'unknown' : isVacuous ? 'vacuous' : 'pass';
  return {
    outcome,
    valid: outcome === 'unknown' ? 'unknown' : outcome !== 'violation',
    model,
    ...buildVerdictReasons([...distinct.values()].slice(0, REPORTED_MAX)),
    anomalies: (everyAnomaly ? findings : findings.slice(0, REPORTED_MAX)).map((finding) =>
      toAnomaly(finding, waitedMs),
    ),
    keys: [],
    statistics: {
      ...countHistory(operations),
      concurrencyMax: 0,
      steps: 0,
      ms: Math.round(performance.now() - startedMs),
    },
  };
}

function toAnomaly(finding: Finding, waitedMs: number | undefined): Anomaly {
  const { text, operations, found: classified, argument, isAbsence, confirmedBy = null } = finding;
  const last = operations.at(-1);
  const culprit = classified?.answer ?? last?.index ?? null;
  return {
    // Every anomaly that is found in the history has this class, whatever the model.
    violation: 'linearizability',
    shape: classified?.kind ?? 'judged',
    key: last?.key ?? null,
    core: [...new Set(operations.map(({ index }) => index))].sort((a, b) => a - b),
    confirmedBy,
    culprit,
    at: last?.completedAt ?? last?.invokedAt ?? 0,
    argument: argument ?? [{ text, operations: operations.map(({ index }) => index) }],
    facts: {
      ...(classified?.facts ?? { summary: text.replace(/[.\s]+$/, ''), read: culprit }),
      ...(isAbsence && { isFinal: true, ...(waitedMs !== undefined && { waitedMs }) }),
    },
  };
}

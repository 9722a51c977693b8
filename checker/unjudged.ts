/**
 * Compares what a history records with what its model declares that it reads (models/judged-parts.ts). The model may
 * first work out what further answers mean. A pass then names every argument and answer that is left.
 *
 * This is for histories that others recorded. In a trial, the workload has defined what its answers mean.
 */

import { parseOutcome } from '../history/formats/dialect/vocabulary.ts';
import { FINAL_READ, isRecord, type Json, type Operation, valueShownByRefusal } from '../history/operation.ts';
import { because, buildVerdictReasons, type Reason, reasonsOf } from '../history/reasons/reason.ts';
import { sameJson } from '../history/same-json.ts';
import type { JudgeOptions } from './judge-options.ts';
import { type NamedModel, shortJson } from './models/history-model.ts';
import type { JudgedParts } from './models/judged-parts.ts';
import { failedForMissingKey } from './models/kv/answers.ts';
import { describeRefusals, type PossibleRefusal } from './refusals.ts';
import type { Verdict } from './verdict.ts';

export interface RecordAudit {
  /** The history to judge, with the same indexes. Answers that were understood have a form that the model reads. */
  readonly operations: readonly Operation[];
  /** What a violation must mention. */
  readonly assumed: readonly Reason[];
  /** What a violation must mention if it involves them. */
  readonly refusals: readonly PossibleRefusal[];
  /** What a pass must mention. */
  readonly unjudged: readonly Reason[];
}

/** Null if the model reads the whole record as it stands. */
export function auditRecord(
  model: NamedModel,
  recorded: readonly Operation[],
  options: JudgeOptions,
): RecordAudit | null {
  const revised = model.reviseAnswers?.(recorded, options) ?? null;
  if (revised === null && listUnjudged(model, recorded).length === 0) return null;
  if (!options.everyAnswer) return { operations: recorded, assumed: [], refusals: [], unjudged: [] };
  const interpreted = model.interpretAnswers?.(revised?.operations ?? recorded, options);
  const operations = (interpreted ?? revised)?.operations ?? recorded;
  const unclear = new Set([...(revised?.unclear ?? []), ...(interpreted?.unclear ?? [])]);
  return {
    operations,
    assumed: [...(revised?.assumed ?? []), ...(interpreted?.assumed ?? [])],
    refusals: findPossibleRefusals(model, recorded, operations),
    unjudged: listUnjudged(model, operations, unclear),
  };
}

/** Of the answers that the model does not read: every false, and texts and numbers below 1 that got no meaning. */
function findPossibleRefusals(
  { reads }: NamedModel,
  recorded: readonly Operation[],
  judged: readonly Operation[],
): PossibleRefusal[] {
  if (reads === 'everything') return [];
  return recorded.flatMap((operation, at) => {
    const { f, outcome, result } = operation;
    const mayBeCode = typeof result === 'string' || (typeof result === 'number' && result <= 0);
    const maySayNo = result === false || (mayBeCode && judged[at] === operation);
    if (outcome !== 'ok' || !maySayNo || !hasUnreadAnswer(operation, reads[f])) return [];
    return { operation, isTakenAsFailed: judged[at]?.outcome === 'fail' };
  });
}

/** @param resultField the file's name for the answers, if it is known */
export function addAuditReasons(verdict: Verdict, audit: RecordAudit | null, resultField?: string): Verdict {
  if (audit === null || (verdict.outcome !== 'pass' && verdict.outcome !== 'violation')) return verdict;
  const { unjudged, assumed, refusals } = audit;
  const added =
    verdict.outcome === 'pass' ? unjudged : [...assumed, ...describeRefusals(refusals, verdict, resultField)];
  return added.length === 0 ? verdict : { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), ...added]) };
}

/**
 * One reason for each function with arguments that the model does not read, and one for each with such answers.
 * @param unclear operations whose answer may mean something, although it looks like an acknowledgement
 */
export function listUnjudged(
  { reads, blindSpot }: NamedModel,
  operations: readonly Operation[],
  unclear?: ReadonlySet<Operation>,
): Reason[] {
  const reasons = blindSpot === undefined ? [] : [because('partly-judged', { what: blindSpot })];
  if (reads === 'everything') return reasons;
  const partsByFunction = new Map(Object.entries(reads));
  const found = new Map<string, { part: string; name: string; count: number; example: string }>();
  const count = (part: string, name: string, example: Json): void => {
    const entry = found.get(part + name);
    if (entry === undefined) found.set(part + name, { part, name, count: 1, example: shortJson(example) });
    else entry.count++;
  };
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at] as Operation;
    const { f, outcome } = operation;
    const shown = f === 'cas' ? valueShownByRefusal(operation) : undefined;
    if (shown !== undefined) count('answer', f, shown);
    else if (failedForMissingKey(operation)) count('answer', f, operation.error);
    if (outcome !== 'ok' && !unclear?.has(operation)) continue;
    const parts = partsByFunction.get(f);
    if (!parts?.argument && hasArgument(operation)) count('argument', f, operation.value);
    if (hasUnreadAnswer(operation, parts) || unclear?.has(operation)) count('answer', f, operation.result);
  }
  return [...reasons, ...[...found.values()].map((entry) => because('not-judged', entry))];
}

function hasUnreadAnswer(operation: Operation, parts: JudgedParts | undefined): boolean {
  const readsAnswer = parts?.answer ?? false;
  if (readsAnswer === true || operation.result === null) return false;
  return (readsAnswer === false || !readsAnswer(operation)) && !isAcknowledgement(operation);
}

/** Loggers fill an unused argument with a blank, the key or the answer. */
function hasArgument({ key, value, result }: Operation): boolean {
  return Boolean(value) && value !== FINAL_READ && value !== key && !sameJson(value, result);
}

/** Whether an answer says only that the call worked. From a delete, true may also say that the key existed. */
function isAcknowledgement({ f, value, result }: Operation): boolean {
  if (typeof result === 'boolean') return result && f !== 'delete';
  if (result === '' || sameJson(value, result)) return true;
  return typeof result === 'string' ? parseOutcome(result) === 'ok' : isRecord(result) && sameJson(result, {});
}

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
import type { Verdict } from './verdict.ts';

export interface RecordAudit {
  /** The history to judge, with the same indexes. Answers that were understood have a form that the model reads. */
  readonly operations: readonly Operation[];
  /** What a violation must mention. */
  readonly assumed: readonly Reason[];
  /** What a pass must mention. */
  readonly unjudged: readonly Reason[];
}

/** Null if the model reads the whole record as it stands. */
export function auditRecord(
  model: NamedModel,
  recorded: readonly Operation[],
  options: JudgeOptions,
): RecordAudit | null {
  const unjudged = listUnjudged(model, recorded);
  if (unjudged.length === 0) return null;
  if (!options.everyAnswer) return { operations: recorded, assumed: [], unjudged: [] };
  if (model.interpretAnswers === undefined) return { operations: recorded, assumed: [], unjudged };
  const { operations, assumed, unclear } = model.interpretAnswers(recorded, options);
  return { operations, assumed, unjudged: listUnjudged(model, operations, unclear) };
}

export function addAuditReasons(verdict: Verdict, audit: RecordAudit | null): Verdict {
  if (audit === null) return verdict;
  const added = verdict.outcome === 'pass' ? audit.unjudged : verdict.outcome === 'violation' ? audit.assumed : [];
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
    if (outcome !== 'ok') continue;
    const parts = partsByFunction.get(f);
    if (!parts?.argument && hasArgument(operation)) count('argument', f, operation.value);
    const readsAnswer = parts?.answer ?? false;
    if (readsAnswer === true) continue;
    const isUnread =
      operation.result !== null && (readsAnswer === false || !readsAnswer(operation)) && !isAcknowledgement(operation);
    if (isUnread || unclear?.has(operation)) count('answer', f, operation.result);
  }
  return [...reasons, ...[...found.values()].map((entry) => because('not-judged', entry))];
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

/**
 * The checker's entry point: turns a history into a verdict. It resolves the model (the data type, such as a register
 * or a queue), sets malformed answers aside, and dispatches to one of three checks: linearizability, a weaker
 * consistency model of registers, or the model's own check of the whole history.
 */

import { runInNewContext } from 'node:vm';
import { type History, listOperations, OperationColumns } from '../history/columns.ts';
import type { Operation } from '../history/operation.ts';
import { buildVerdictReasons } from '../history/reasons/reason.ts';
import { judgeEachKey, needsKeyCheck } from './each-key.ts';
import { isWeakConsistency } from './expectations.ts';
import type { Swap } from './explain/registers.ts';
import { DEFAULT_TIME_MS, type JudgeOptions, OVERTIME_MS, toStoredJudging } from './judge-options.ts';
import { isNotNilRead, judgeLinearizable, NIL_READS_IGNORED_NOTE, withReason } from './linearizability.ts';
import { accountForMalformed, MalformedAnswer, separateMalformed } from './malformed.ts';
import { useModelNames } from './models/function-names.ts';
import { type HistoryModel, ModelError } from './models/history-model.ts';
import { listInitialWrites, removeInitialWrites, takesInitialWrites } from './models/initial-values.ts';
import { findLinearizableModel, resolveModel } from './models/registry.ts';
import { applyDefaultExpect, whyOptionsUnsupported } from './models/settings.ts';
import type { JudgeLinearizable, WholeModel } from './models/whole/whole-model.ts';
import { ModelContractError } from './porcupine-ts/src/model.ts';
import { HistoryError } from './porcupine-ts/src/operation.ts';
import { findSurvivingConsistency, judgeWeakConsistency } from './sessions/verdict.ts';
import { countHistory, type HistoryCounts } from './statistics.ts';
import { addAuditReasons, auditRecord, type RecordAudit } from './unjudged.ts';
import type { Verdict } from './verdict.ts';

/** Judges a history. An invalid history never throws: its verdict is `broken`, with the reason. */
export async function judge(operations: readonly Operation[], requested: JudgeOptions = {}): Promise<Verdict> {
  const result = judgeOrError(operations, requested);
  if (!(result instanceof Error)) return result;
  const storedOptions = toStoredJudging(requested);
  const statistics = { ...countHistory(operations), concurrencyMax: 0, steps: 0, ms: 0 };
  const reason = result instanceof MalformedAnswer ? result.reason : result.message;
  const details = { anomalies: [], keys: [], statistics, ...buildVerdictReasons([reason]) };
  return { outcome: 'broken', valid: 'unknown', model: storedOptions.model, judging: storedOptions, ...details };
}

/**
 * Returns an error if the history makes no sense under its model. The error has the index of the operation at fault, if
 * there is one.
 */
export function judgeOrError(
  operations: readonly Operation[],
  requested: JudgeOptions = {},
): Verdict | ModelError | HistoryError {
  const judged = judgeWellFormed(operations, requested);
  if (judged instanceof Error) return judged;
  return accountForMalformed(addAuditReasons(judged.verdict, judged.audit), judged.malformed, operations);
}

/**
 * Judges only the well-formed answers. Pass the result to `addAuditReasons` and `accountForMalformed` for the verdict
 * on the whole history.
 */
export function judgeWellFormed(
  history: History,
  requested: JudgeOptions,
):
  | (Pick<PreparedHistory, 'wellFormed' | 'malformed' | 'audit'> & { readonly verdict: Verdict })
  | ModelError
  | HistoryError {
  const startedMs = performance.now();
  try {
    const { model, options, wellFormed, malformed, audit, counts } = prepareHistory(
      OperationColumns.of(history),
      requested,
    );
    const work = (): Verdict =>
      'judge' in model
        ? judgeWholeHistory(model, listOperations(wellFormed), options)
        : judgeObject(model, OperationColumns.of(wellFormed), options, startedMs);
    // Only a script's timeout can end a loop in a user's model.
    const timeoutMs = Math.min(2 ** 31, Math.ceil(requested.timeMs ?? DEFAULT_TIME_MS) + OVERTIME_MS);
    const verdict: Verdict =
      typeof requested.model === 'object' ? runInNewContext('work()', { work }, { timeout: timeoutMs }) : work();
    const judging = {
      ...toStoredJudging(options),
      ...(audit !== null && { everyAnswer: options.everyAnswer === true }),
    };
    const statistics = { ...verdict.statistics, ...counts };
    return { verdict: { ...verdict, statistics, judging }, wellFormed, malformed, audit };
  } catch (error) {
    if (error instanceof ModelError || error instanceof HistoryError) return error;
    if (error instanceof ModelContractError) return new ModelError(error.message);
    if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return new ModelError('the model was still running a minute after the time limit: look for an endless loop in it');
  }
}

interface PreparedHistory {
  readonly model: HistoryModel | WholeModel;
  readonly options: JudgeOptions;
  /** With the model's names, the answers in the form that it reads, and malformed answers set aside. */
  readonly wellFormed: History;
  readonly malformed: MalformedAnswer | null;
  readonly audit: RecordAudit | null;
  /** Set if answers were rewritten, which turns a failed compare-and-set into a successful read. */
  readonly counts: HistoryCounts | null;
}

/** Most histories of registers need no change, which their representatives show. They then stay in their columns. */
function prepareHistory(columns: OperationColumns, requested: JudgeOptions): PreparedHistory {
  const { representatives } = columns;
  if (representatives.length < columns.length && typeof requested.model !== 'object') {
    const prepared = prepareOperations(representatives, requested);
    const { model, wellFormed, audit } = prepared;
    if ('hasRegisters' in model && wellFormed === representatives && audit === null)
      return { ...prepared, wellFormed: columns };
  }
  const prepared = prepareOperations(columns.objects, requested);
  return prepared.wellFormed === columns.objects ? { ...prepared, wellFormed: columns } : prepared;
}

function prepareOperations(recorded: readonly Operation[], requested: JudgeOptions): PreparedHistory {
  const detected = resolveModel(requested.model ?? 'auto', recorded, requested.expect ?? requested.usualExpect);
  const operations = typeof requested.model === 'object' ? recorded : useModelNames(detected, recorded);
  // An empty history does not show which model is meant.
  const options = operations.length === 0 ? requested : resolveOptions(detected, requested);
  const audit = options.everyAnswer === undefined ? null : auditRecord(detected, operations, options);
  const model = audit?.assumed.length ? resolveModel(detected.name, audit.operations) : detected;
  const counts = audit !== null && audit.operations !== operations ? countHistory(operations) : null;
  return { model, options, audit, counts, ...separateMalformed(model, audit?.operations ?? operations) };
}

/**
 * Rewrites the answers whose meaning the verdict assumed. A short part of the history is then judged the same way,
 * although it would not show that meaning.
 */
export function rewriteAssumedAnswers(operations: readonly Operation[], { judging }: Verdict): readonly Operation[] {
  if (!judging?.everyAnswer) return operations;
  const model = resolveModel(judging.model, operations);
  const audit = auditRecord(model, useModelNames(model, operations), judging);
  if (audit === null) return operations;
  return audit.operations.map(({ plainWrite: _, ...operation }: Operation & Partial<Swap>) => operation);
}

/**
 * Fills in the name of the detected model and the project's default `expect`. Throws ModelError for an option that the
 * model would ignore.
 */
function resolveOptions(model: HistoryModel | WholeModel, requested: JudgeOptions): JudgeOptions {
  const problem = whyOptionsUnsupported(model, requested);
  if (problem !== null) throw new ModelError(problem);
  return { ...applyDefaultExpect(model, requested), ...(typeof requested.model !== 'object' && { model: model.name }) };
}

const createJudgeAs =
  (options: JudgeOptions, startedMs: number): JudgeLinearizable =>
  (name, rewritten) => {
    const model = findLinearizableModel(name);
    return judgeLinearizable(model, useModelNames(model, rewritten), { ...options, model: name }, startedMs);
  };

function judgeWholeHistory(model: WholeModel, operations: readonly Operation[], options: JudgeOptions): Verdict {
  const { initial = null, ...otherOptions } = options;
  if (initial !== null && takesInitialWrites(model)) {
    const initialWrites = listInitialWrites(model, operations, initial).filter(({ value }) => value !== null);
    const verdict = removeInitialWrites(
      judgeWholeHistory(model, [...initialWrites, ...operations], otherOptions),
      initialWrites,
    );
    const { overlappingPairs } = verdict.statistics;
    return { ...verdict, statistics: { ...verdict.statistics, ...countHistory(operations), overlappingPairs } };
  }
  const namedOptions = { ...options, model: model.name };
  const judgeAs = createJudgeAs(options, performance.now());
  if (options.nilReads !== 'any') return model.judge(operations, namedOptions, judgeAs);
  return withReason(model.judge(operations.filter(isNotNilRead), namedOptions, judgeAs), NIL_READS_IGNORED_NOTE);
}

/**
 * Checks linearizability, unless only weaker consistency models are expected. If registers are not linearizable, the
 * verdict also says which weaker models still hold.
 */
function judgeObject(
  model: HistoryModel,
  history: OperationColumns,
  options: JudgeOptions,
  startedMs: number,
): Verdict {
  const { expect = [] } = options;
  if (expect.length > 0 && expect.every(isWeakConsistency))
    return judgeWeakConsistency(model, history.objects, expect, options, startedMs);
  if (needsKeyCheck(model, history.functions.names)) {
    const byKey = judgeEachKey(history.objects, createJudgeAs(options, startedMs));
    if (byKey.outcome === 'violation') return { ...byKey, model: model.name };
  }
  const verdict = judgeLinearizable(model, history, options, startedMs);
  if (model.reviseVerdict !== undefined) return model.reviseVerdict(verdict, history.objects, options);
  if (options.everyAnomaly) return verdict;
  // Only the register and key-value models can check session guarantees.
  if (verdict.outcome !== 'violation' || !model.acceptedOptions?.includes('sessions')) return verdict;
  const survivingConsistency = findSurvivingConsistency(model, history, options, startedMs);
  return survivingConsistency === null ? verdict : { ...verdict, promises: survivingConsistency };
}

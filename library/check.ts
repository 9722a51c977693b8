/** The library's `check`: checks a history that a user's test has recorded, and writes a report if it fails. */

import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { JudgeOptions } from '../checker/judge-options.ts';
import { lacksRealTimes, NEEDS_REAL_TIMES } from '../checker/models/lease/real-times.ts';
import { createUserModel } from '../checker/models/registry.ts';
import type { Judge, Model } from '../checker/models/user/user-model.ts';
import { isUnconditionalUpdate } from '../checker/refusals.ts';
import { markVacuousIfUntested } from '../checker/vacuous.ts';
import type { Verdict } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { because, type Reason, reasonsOf } from '../history/reasons/reason.ts';
import { renderReport } from '../reports/trial/report.ts';
import { describeTrialVerdict } from '../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../reports/trial/trial-data.ts';
import { NonsenseError } from '../systems/define/client/call-outcome.ts';
import { describeUnknownName } from '../trial/input-error.ts';
import { collectProvenance } from '../trial/provenance.ts';
import { parseExpectations } from '../trial/spec/expect.ts';
import { type ListedOperation, parseListedOperations } from './listed-operations.ts';
import { OrdealError } from './ordeal-error.ts';
import { collectRecordedOperations, isRecorded } from './record.ts';
import { judgeSessions, mergeSessionProcesses, type SessionHistory } from './sessions.ts';

export interface CheckOptions {
  /**
   * The consistency model to check: an isolation level, or `sequential-across-keys`, `sequential`, `read-your-writes`
   * or `monotonic-reads`. Commas separate several. Default: linearizability; strict serializability for transactions.
   */
  readonly expect?: string;
  /** For the model `lease`: how long a hold lasts; 0 if it never expires. Listed times must be in nanoseconds. */
  readonly holdMs?: number;
  /**
   * True if the history ends before its final reads were over, so that what is missing is not called lost. Default:
   * `false`.
   */
  readonly cutShort?: boolean;
  /** Time limit for the check. Default: one minute. */
  readonly timeMs?: number;
  /** Directory for the report if the history does not pass. Default: `ordeal-data/reports`. */
  readonly reports?: string;
}

const OPTION_NAMES: readonly (keyof CheckOptions)[] = ['expect', 'holdMs', 'cutShort', 'timeMs', 'reports'];

export type { ListedOperation };

/**
 * Checks one recorded client, a list of them, or a list of operations, and rejects with OrdealError unless it passes.
 * The model is detected by default. You can also pass your own model or judge, or a name from `ordeal check --help`.
 */
export async function check(
  history: object | readonly ListedOperation[],
  model: string | Model | Judge = 'auto',
  { expect, holdMs, cutShort, timeMs = 60_000, reports = 'ordeal-data/reports', ...unknownOptions }: CheckOptions = {},
): Promise<Verdict> {
  if (typeof model !== 'string' && typeof model !== 'function' && typeof model?.step !== 'function')
    throw new TypeError('the second argument of check() is a model, by name or with init and step; options come third');
  for (const name of Object.keys(unknownOptions))
    console.warn(`ordeal: check() ignores the ${describeUnknownName('option', name, OPTION_NAMES)}`);
  const resolvedModel = typeof model === 'string' ? model : createUserModel(model.name || 'your model', model);
  const options = {
    model: resolvedModel,
    everyAnswer: true,
    timeMs,
    ...(holdMs !== undefined && { holdMs }),
    ...(cutShort && { cutShort }),
    ...(expect !== undefined && { expect: parseExpectations(expect) }),
  };
  const sessions = await collectSessions(history, options);
  const { operations } = sessions;
  const verdict = markVacuousIfUntested(await judgeSessions(sessions, options), operations, resolvedModel);
  if (verdict.outcome === 'pass') {
    // Few tests look at the verdict of a check that passed.
    for (const { code, text } of reasonsOf(verdict)) if (code === 'not-judged') console.warn(`ordeal: ${text}`);
    return verdict;
  }
  if (verdict.outcome === 'violation' && typeof model === 'string' && [history].flat().some(isRecorded))
    await rejectFalseUpdates(sessions, verdict, options);
  // The timestamp is YYYYMMDDhhmmss, followed by milliseconds.
  const name = `history-${new Date().toISOString().replace(/\D/g, '').slice(0, 17)}`;
  const data = trialOfHistory(name, operations, verdict, { ...collectProvenance() }, []);
  const assumptions = reasonsOf(verdict).flatMap(({ code, text }) =>
    code === 'answers-assumed' || code === 'refusal-assumed' ? `Note: ${text}.` : [],
  );
  const sentence = [describeTrialVerdict(data), ...assumptions].join('\n');
  const reportPath = path.join(reports, `${name}.html`);
  const html = renderReport(data);
  try {
    mkdirSync(reports, { recursive: true });
    writeFileSync(reportPath, html);
  } catch (error) {
    // A report that cannot be written must not hide the verdict.
    throw new OrdealError(`${sentence}\nNo report: ${(error as Error).message}`, verdict, verdict.outcome, null);
  }
  throw new OrdealError(sentence, verdict, verdict.outcome, reportPath);
}

/** Rejects if a violation rests on updates that returned false and were taken as done: that is the client's mistake. */
async function rejectFalseUpdates(sessions: SessionHistory, verdict: Verdict, options: JudgeOptions): Promise<void> {
  const isTakenAsDone = ({ code, data }: Reason) => code === 'refusal-assumed' && !Object(data).isTakenAsFailed;
  const saysNo = (call: Operation): boolean => call.result === false && isUnconditionalUpdate(verdict.model, call);
  const first = sessions.operations.find(saysNo);
  if (first === undefined || !reasonsOf(verdict).some(isTakenAsDone)) return;
  const operations = sessions.operations.map(
    (call): Operation => (saysNo(call) ? { ...call, outcome: 'info', result: null } : call),
  );
  if ((await judgeSessions({ ...sessions, operations }, options)).outcome !== 'violation')
    throw new NonsenseError(because('update-returned-false', { name: first.f }));
}

/**
 * Converts each form of history that `check` accepts into one list of operations. `areSplit` says whether the calls of
 * one client are spread over several processes.
 */
async function collectSessions(history: object, options: JudgeOptions): Promise<SessionHistory> {
  const isUserModel = typeof options.model !== 'string';
  if (Array.isArray(history) && !history.some(isRecorded)) {
    const operations = await parseListedOperations(history, options.model ?? 'auto');
    if (options.holdMs && lacksRealTimes(operations)) throw new TypeError(`check: ${NEEDS_REAL_TIMES}`);
    return { operations, areSplit: false };
  }
  const clients = [...new Set([history].flat())];
  // Process numbers are interleaved: of two clients, the first has processes 0, 2, 4, and the second 1, 3, 5.
  const clientOf = ({ process }: { readonly process: number }): number => process % clients.length;
  return mergeSessionProcesses(await collectRecordedOperations(clients, isUserModel), clientOf, options);
}

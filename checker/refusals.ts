/**
 * Deals with updates that are recorded as successful, although their answer may say no. A queue's false is plain. Any
 * other such answer is ambiguous, so a violation that involves one says how it was read.
 */

import { formatColumnsOption } from '../history/formats/dialect/columns.ts';
import { formatMark, toMarkWord } from '../history/formats/doubts/marks.ts';
import type { Invocation, Operation } from '../history/operation.ts';
import { COMMIT, hasRole, putsValue } from '../history/operation-names.ts';
import { because, type Reason } from '../history/reasons/reason.ts';
import { type InterpretedAnswers, shortJson } from './models/history-model.ts';
import type { UserModel } from './models/user/user-model.ts';
import type { Verdict } from './verdict.ts';

/** An operation whose answer may be a refusal. */
export interface PossibleRefusal {
  readonly operation: Operation;
  readonly isTakenAsFailed: boolean;
}

const putsOrCounts = hasRole('puts', 'counts');

/**
 * Whether a trial's model would take this call as done even if it returned false. A user's model reads every answer,
 * the model set reads false as "was there already", and a write of a boolean may return a stored value.
 */
export function isUnconditionalUpdate(model: string | UserModel, { f, value }: Invocation): boolean {
  if (typeof model !== 'string' || model === 'set' || typeof value === 'boolean') return false;
  return putsOrCounts(f) || f === 'transfer' || f === 'submit' || f === COMMIT;
}

/** A full queue or stack answers false. If no insertion answers true, false may be only an unused field. */
export function interpretRefusedInsertions(recorded: readonly Operation[]): InterpretedAnswers {
  const answers = ({ f, outcome, value, result }: Operation, flag: boolean): boolean =>
    putsValue(f) && outcome === 'ok' && result === flag && value !== flag;
  const usesFlag = recorded.some((operation) => answers(operation, true));
  const operations = recorded.map(
    (operation): Operation => (usesFlag && answers(operation, false) ? { ...operation, outcome: 'fail' } : operation),
  );
  // The models know no capacity, so they cannot tell whether a refusal was justified.
  return { operations, assumed: [], unclear: new Set(operations.filter((judged, at) => judged !== recorded[at])) };
}

/**
 * One reason for each function with such an answer in a proof, or with a false on the key of an anomaly.
 * @param resultField the file's name for the answers, if it is known
 */
export function describeRefusals(
  refusals: readonly PossibleRefusal[],
  { anomalies }: Verdict,
  resultField?: string,
): Reason[] {
  const cores = new Set(anomalies.flatMap(({ core }) => core));
  const keys = new Set(anomalies.map(({ key }) => key));
  const involved = refusals.filter(
    ({ operation: { index, key, result } }) => cores.has(index) || (result === false && keys.has(key)),
  );
  return [...Map.groupBy(involved, ({ operation }) => operation.f)].map(([name, [first]]) => {
    const { operation, isTakenAsFailed } = first as PossibleRefusal;
    const meaning = isTakenAsFailed ? 'info' : 'fail';
    const word = toMarkWord(operation.result, operation.key);
    const remedy =
      resultField === undefined
        ? `give it the outcome "${meaning}"`
        : `use ${formatColumnsOption(formatMark({ meaning, field: resultField, word, functions: [name] }))}`;
    return because('refusal-assumed', { name, answer: shortJson(operation.result), isTakenAsFailed, remedy });
  });
}

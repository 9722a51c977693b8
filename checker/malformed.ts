/**
 * Handles answers of the wrong form, such as "corrupt" where a list is expected. Either the store or the client may
 * have garbled such an answer, so it is not a violation, but it rules out a pass. judge.ts treats its operation as
 * indeterminate: a write may have taken effect, and a read shows nothing. A contradiction among the remaining answers
 * is still a violation.
 */

import type { History } from '../history/columns.ts';
import type { Operation } from '../history/operation.ts';
import { because, buildVerdictReasons, type Reason, reasonsOf } from '../history/reasons/reason.ts';
import { createOperationError, ModelError, type NamedModel, shortJson } from './models/history-model.ts';
import { countHistory } from './statistics.ts';
import type { Verdict } from './verdict.ts';

/** Names the first malformed answer of a history. */
export class MalformedAnswer extends ModelError {
  readonly reason: Reason;

  constructor(operation: Operation, expected: string, count: number) {
    const { f, index, result } = operation;
    const { message } = createOperationError(
      operation,
      `answered ${result === null ? 'nothing' : shortJson(result)}`,
      expected,
    );
    const reason = because('answer-malformed', { name: f, first: message, count });
    super(reason.text, index);
    this.reason = reason;
  }
}

export interface SeparatedAnswers {
  /** The whole history, in which each operation with a malformed answer has an unknown outcome. */
  readonly wellFormed: readonly Operation[];
  readonly malformed: MalformedAnswer | null;
}

export function separateMalformed(model: NamedModel, operations: readonly Operation[]): SeparatedAnswers {
  const isMalformed = (operation: Operation): boolean =>
    operation.outcome === 'ok' && model.expectedForm(operation) !== null;
  const malformed = new Set(operations.filter(isMalformed));
  const [first] = malformed;
  if (first === undefined) return { wellFormed: operations, malformed: null };
  return {
    wellFormed: operations.map((operation) => (malformed.has(operation) ? markIndeterminate(operation) : operation)),
    malformed: new MalformedAnswer(first, model.expectedForm(first) ?? '', malformed.size),
  };
}

/** Sets an operation's answer aside. */
export function markIndeterminate(operation: Operation): Operation & { readonly wasMalformed: true } {
  const error = `malformed answer: ${shortJson(operation.result)}`;
  return { ...operation, outcome: 'info', result: null, error, wasMalformed: true };
}

/**
 * Whether `separateMalformed` made this operation indeterminate. A model that concludes from the last read must check
 * this, or it would mistake an earlier read for the last.
 */
export const wasMalformed = (operation: Operation): boolean => 'wasMalformed' in operation;

/**
 * Extends the verdict on the well-formed answers to all `recorded` operations. If any answer was malformed, a violation
 * stands, and every other outcome is replaced by the error.
 */
export function accountForMalformed(
  verdict: Verdict,
  malformed: MalformedAnswer | null,
  recorded: History,
): Verdict | MalformedAnswer {
  if (malformed === null) return verdict;
  if (verdict.outcome !== 'violation') return malformed;
  const statistics = { ...verdict.statistics, ...countHistory(recorded) };
  return { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), malformed.reason]), statistics };
}

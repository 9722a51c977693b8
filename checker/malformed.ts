/**
 * Answers of the wrong form, such as "corrupt" for a list. Either the store or the client may have garbled one, so it
 * accuses nobody, and rules out a pass. It is judged like an answer that never came: a change may have taken effect,
 * and a read shows nothing. Whatever contradiction remains among the other answers is a violation.
 */

import type { Operation } from '../history/operation.ts';
import { because, buildVerdictReasons, type Reason, reasonsOf } from '../history/reasons/reason.ts';
import { ModelError, type NamedModel, shortJson, wrongOperation } from './models/history-model.ts';
import { countHistory } from './statistics.ts';
import type { Verdict } from './verdict.ts';

/** Names the first malformed answer of a history. */
export class MalformedAnswer extends ModelError {
  readonly reason: Reason;

  constructor(operation: Operation, expected: string, count: number) {
    const { f, index, result } = operation;
    const { message } = wrongOperation(
      operation,
      `answered ${result === null ? 'nothing' : shortJson(result)}`,
      expected,
    );
    const reason = because('answer-malformed', { name: f, first: message, count });
    super(reason.text, index);
    this.reason = reason;
  }
}

export interface SortedAnswers {
  /** The whole history, in which each operation with a malformed answer has an unknown outcome. */
  readonly wellFormed: readonly Operation[];
  readonly malformed: MalformedAnswer | null;
}

export function sortAnswers(model: NamedModel, operations: readonly Operation[]): SortedAnswers {
  const isWrong = (one: Operation): boolean => one.outcome === 'ok' && model.expectedForm(one) !== null;
  const wrong = new Set(operations.filter(isWrong));
  const [first] = wrong;
  if (first === undefined) return { wellFormed: operations, malformed: null };
  return {
    wellFormed: operations.map((one) => (wrong.has(one) ? setAside(one) : one)),
    malformed: new MalformedAnswer(first, model.expectedForm(first) ?? '', wrong.size),
  };
}

function setAside(operation: Operation): Operation & { readonly wasMalformed: true } {
  const error = `malformed answer: ${shortJson(operation.result)}`;
  return { ...operation, outcome: 'info', result: null, error, wasMalformed: true };
}

/** A model that concludes from the last read must ask this, or it would take an earlier read for the last. */
export const wasMalformed = (operation: Operation): boolean => 'wasMalformed' in operation;

/** Turns the verdict on the well-formed answers into the one on all `recorded` operations. */
export function withMalformed(
  verdict: Verdict,
  malformed: MalformedAnswer | null,
  recorded: readonly Operation[],
): Verdict | MalformedAnswer {
  if (malformed === null) return verdict;
  if (verdict.outcome !== 'violation') return malformed;
  const statistics = { ...verdict.statistics, ...countHistory(recorded) };
  return { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), malformed.reason]), statistics };
}

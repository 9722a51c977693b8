/**
 * Finds all that is wrong with a history. A verdict needs only one anomaly, so it explains at most one for each of a
 * few keys. That is too little to say that a history shows nothing but a known bug.
 *
 * This judges the history in rounds. After each, the operations that were blamed become indeterminate, until the rest
 * passes. An indeterminate operation allows all that its answer allowed, so later rounds find only real anomalies.
 */

import { groupByKey } from '../history/lists.ts';
import type { Operation } from '../history/operation.ts';
import { isRead } from '../history/operation-names.ts';
import { hasReason } from '../history/reasons/reason.ts';
import { judgeOrError } from './judge.ts';
import type { JudgeOptions } from './judge-options.ts';
import { markIndeterminate } from './malformed.ts';
import { resolveModel } from './models/registry.ts';
import type { Anomaly, Verdict } from './verdict.ts';

export interface Examination {
  readonly anomalies: readonly Anomaly[];
  /** False if more may be wrong: time ran out, or some answers could not be judged. */
  readonly isComplete: boolean;
}

/** Whether the checker gave up on a part of the history. */
export const hasUnjudgedPart = (verdict: Verdict): boolean =>
  hasReason(verdict, 'search-undecided', 'levels-undecided', 'rejection-unconfirmed', 'answer-malformed');

/** `options` must be those with which the history has already been judged. */
export function findEveryAnomaly(operations: readonly Operation[], options: JudgeOptions, timeMs: number): Examination {
  const deadlineMs = performance.now() + timeMs;
  const model = resolveModel(options.model ?? 'auto', operations, options.expect);
  const anomalies: Anomaly[] = [];

  /** Returns whether the whole part was examined. */
  const examine = (part: readonly Operation[]): boolean => {
    for (let rest = part; performance.now() < deadlineMs;) {
      const verdict = judgeOrError(rest, { ...options, everyAnomaly: true, timeMs: deadlineMs - performance.now() });
      if (verdict instanceof Error || verdict.outcome === 'broken') return false;
      for (const anomaly of verdict.anomalies) anomalies.push(anomaly);
      if (verdict.outcome !== 'violation' || ('judge' in model && model.listsEveryKind))
        return !hasUnjudgedPart(verdict) && performance.now() < deadlineMs;
      const blamed = new Set(verdict.anomalies.flatMap((anomaly) => listBlamed(anomaly, rest)));
      if (blamed.size === 0) return false;
      rest = rest.map((operation) => (blamed.has(operation) ? markIndeterminate(operation) : operation));
    }
    return false;
  };

  // Rounds are much cheaper for one key than for the whole history.
  const areKeysIndependent =
    !('judge' in model) &&
    model.byKey &&
    model.reviseVerdict === undefined &&
    !options.expect?.includes('sequential-across-keys') &&
    operations.every(({ f, key }) => key !== null && f !== 'txn');
  const parts = areKeysIndependent ? [...groupByKey(operations).values()] : [operations];
  return { anomalies, isComplete: parts.map(examine).every(Boolean) };
}

function listBlamed({ shape, culprit, core, facts }: Anomaly, operations: readonly Operation[]): Operation[] {
  const findDefinite = (indexes: readonly unknown[]): Operation[] =>
    operations.filter(({ index, outcome }) => outcome !== 'info' && indexes.includes(index));
  const candidates = [
    // A lost element is missing from every later read too. Blaming its add leaves those reads to be judged.
    findDefinite(shape === 'lost-element' ? [facts.other] : []),
    // Reads go before updates, so the next round shows whether the update is wrong without them too.
    findDefinite([culprit]).filter(({ f }) => isRead(f)),
    findDefinite(core).filter(({ f }) => isRead(f)),
    findDefinite([culprit]),
    findDefinite(core),
  ];
  return candidates.find((found) => found.length > 0) ?? [];
}

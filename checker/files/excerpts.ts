/**
 * Judges an excerpt: a history whose beginning is missing. A value that no operation of the excerpt wrote may have been
 * written earlier, so only anomalies that no earlier state explains count as violations.
 */

import type { Operation } from '../../history/operation.ts';
import { buildVerdictReasons } from '../../history/reasons/reason.ts';
import { judge } from '../judge.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../judge-options.ts';
import { guessInitialValues } from '../models/guess-initial.ts';
import { resolveModel } from '../models/registry.ts';
import type { AnomalyShape, Verdict } from '../verdict.ts';

/** These contradict an operation of the excerpt, whatever the store held before. */
const CERTAIN_ANOMALIES: readonly AnomalyShape[] = [
  'stale-read',
  'nil-after-write',
  'newer-then-older',
  'lost-element',
  'id-given-twice',
  'wrong-total',
  'wrong-balance',
];

/** Among transactions, an earlier write can explain only a value without a writer, or an unclassified anomaly. */
const mayStemFromEarlierWrites = (kind: AnomalyShape): boolean => kind.startsWith('never-') || kind === 'no-order';

/**
 * Judges the excerpt again, with the initial values that its first reads suggest.
 * @param fromEmpty the violation that was found on the assumption that the store began empty
 */
export async function judgeExcerpt(
  operations: readonly Operation[],
  fromEmpty: Verdict,
  options: JudgeOptions,
): Promise<Verdict> {
  const model = resolveModel(options.model ?? fromEmpty.model, operations);
  const initial = guessInitialValues(operations, model, fromEmpty, options).at(-1)?.initial;
  const timeMs = Math.max(0, (options.timeMs ?? DEFAULT_TIME_MS) - fromEmpty.statistics.ms);
  const verdict = initial === undefined ? fromEmpty : await judge(operations, { ...options, initial, timeMs });
  if (verdict.outcome === 'pass')
    return { ...verdict, ...buildVerdictReasons(['its first reads were taken to show what the store held']) };
  for (const candidate of [verdict, fromEmpty]) {
    const isTransactional = candidate.isolation !== undefined;
    const anomalies = candidate.anomalies.filter(
      ({ shape: kind }) => CERTAIN_ANOMALIES.includes(kind) || (isTransactional && !mayStemFromEarlierWrites(kind)),
    );
    if (anomalies.length > 0) return { ...candidate, anomalies };
  }
  const reason =
    'the excerpt is inconsistent only if nothing before it explains its answers; check the whole history, or pass --initial';
  const details = { anomalies: [], keys: [], statistics: verdict.statistics, ...buildVerdictReasons([reason]) };
  return { outcome: 'unknown', valid: 'unknown', model: model.name, ...details };
}

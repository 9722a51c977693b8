/**
 * An excerpt is a history whose beginning is missing. A value that none of its operations wrote may have been written
 * earlier, so only anomalies that no earlier state explains count as violations.
 */

import { groupByKey } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import { buildVerdictReasons } from '../../history/reasons/reason.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { findUnwrittenValue } from '../models/first-value.ts';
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
const REGISTER_UPDATES = ['write', 'put', 'cas', 'delete'];

/** Among transactions, an earlier write can explain only a value without a writer, or an unclassified anomaly. */
const mayStemFromEarlierWrites = (kind: AnomalyShape): boolean => kind.startsWith('never-') || kind === 'no-order';

/** The registers of an excerpt begin with what their first reads found. Other data types begin empty. */
export function findExcerptStart(operations: readonly Operation[]): Pick<JudgeOptions, 'initialOfFormat'> {
  if (!operations.every(({ f }) => isRead(f) || REGISTER_UPDATES.includes(f))) return {};
  const values = [...groupByKey(operations)].flatMap(([key, calls]) => {
    const value = findUnwrittenValue(calls);
    return value === undefined ? [] : [[key, value] as const];
  });
  const [first] = values;
  return first === undefined ? {} : { initialOfFormat: first[0] === null ? first[1] : Object.fromEntries(values) };
}

/** A violation without a certain anomaly becomes unknown. */
export function keepCertainAnomalies(verdict: Verdict): Verdict {
  if (verdict.outcome !== 'violation') return verdict;
  const { isolation, promises: _, ...rest } = verdict;
  const anomalies = verdict.anomalies.filter(
    ({ shape }) => CERTAIN_ANOMALIES.includes(shape) || (isolation !== undefined && !mayStemFromEarlierWrites(shape)),
  );
  if (anomalies.length > 0) return { ...verdict, anomalies };
  const reason =
    'the excerpt is inconsistent only if nothing before it explains its answers; check the whole history, or pass --initial';
  return { ...rest, outcome: 'unknown', valid: 'unknown', anomalies: [], keys: [], ...buildVerdictReasons([reason]) };
}

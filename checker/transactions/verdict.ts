/**
 * Runs the isolation checker and turns its result into a verdict, describing anomalies in terms of the history's keys
 * and values. An expected level without a check of its own is decided by a weaker and a stronger level that bound it:
 * see expectations.ts.
 */

import { because, buildVerdictReasons, type Reason } from '../../history/reasons/reason.ts';
import { boundsOf, type IsolationExpectation, isRegisterConsistency } from '../expectations.ts';
import {
  buildExampleArgument,
  describeLevels,
  formatLevel,
  listRelevantSteps,
  type OperationAt,
  transactionsOf,
} from '../explain/describe-isolation.ts';
import { KIND_OF_ISOLATION_ANOMALY } from '../explain/kinds/isolation-names.ts';
import {
  checkIsolation,
  type Anomaly as IsolationAnomaly,
  type IsolationResult,
  isAtLeast,
  levelName,
  neverSeesWrites,
  type TransactionHistory,
  whyCertificateInvalid,
} from '../isolation/src/index.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../judge-options.ts';
import type { HistoryCounts } from '../statistics.ts';
import type { Anomaly, Verdict } from '../verdict.ts';

export interface JudgedHistory {
  readonly kind: TransactionHistory['kind'];
  readonly result: IsolationResult;
  readonly expected: readonly IsolationExpectation[];
  /** The error from replaying the certificate of a pass, or null if the replay succeeded. */
  readonly replayError: string | null;
  /** Whether the levels hold only because no read saw a write. */
  readonly isVacuous: boolean;
  readonly ms: number;
}

/** Once the expected levels are decided, the others get at most this long. */
const OTHER_LEVELS_MS = 2000;

/** Throws HistoryRefused for a history that can't be judged. */
export const runIsolationCheck = (
  history: TransactionHistory,
  {
    expect = ['strict-serializable'],
    timeMs = DEFAULT_TIME_MS,
    memoryBytes,
    onlyPass,
    stepsMax,
    timeless,
    everyKind: reportsAllAnomalies,
  }: JudgeOptions = {},
): JudgedHistory => {
  const startedMs = performance.now();
  const expected = expect.filter((level): level is IsolationExpectation => !isRegisterConsistency(level));
  const bounds = expected.map(boundsOf);
  const result = checkIsolation(history, {
    expect: bounds.flatMap(({ weaker }) => weaker ?? []),
    alsoDecide: bounds.map(({ stronger }) => stronger),
    hasClock: !timeless,
    timeMs,
    memoryBytes,
    workMax: onlyPass ? stepsMax : undefined,
    strongerMs: reportsAllAnomalies === true ? undefined : OTHER_LEVELS_MS,
  });
  const isVacuous = result.valid === true && neverSeesWrites(history);
  const replayError =
    result.valid !== true || result.certificate === null ? null : whyCertificateInvalid(history, result.certificate);
  return {
    kind: history.kind,
    result,
    expected,
    replayError,
    isVacuous,
    ms: Math.round(performance.now() - startedMs),
  };
};

/** @param operationAt finds the operation of a transaction that an example names */
export const buildIsolationVerdict = (
  { kind, result, expected, replayError, isVacuous, ms }: JudgedHistory,
  counts: HistoryCounts,
  operationAt: OperationAt,
): Verdict => {
  const { valid: weakerBoundsHold, certificate, ...levels } = result;
  const proved = certificate === null ? null : levelName(certificate.level, certificate.strength);
  const isolation = { ...levels, expected, proved };
  /**
   * An expected level forbids an anomaly by name, or because its weaker bound implies the level that the anomaly
   * violates. A read from the future counts whatever is expected.
   */
  const isForbidden = ({ name, breaks }: IsolationAnomaly): boolean =>
    name === 'premature-read' ||
    expected.map(boundsOf).some(({ weaker, forbids }) => forbids === name || (weaker && isAtLeast(weaker, breaks)));
  const anomalies = levels.anomalies.flatMap((example, exampleIndex) =>
    isForbidden(example) ? toVerdictAnomaly(example, exampleIndex, operationAt) : [],
  );
  const unprovedLevel = expected.find(
    (level) => !levels.holds.some((held) => isAtLeast(held, boundsOf(level).stronger)),
  );
  // Between a weaker bound that holds and a stronger one that is not proved, only a forbidden anomaly decides.
  const isBetweenBounds = weakerBoundsHold === true && unprovedLevel !== undefined;
  const validByAnomalies = anomalies.length > 0 ? false : 'unknown';
  const valid = isBetweenBounds ? validByAnomalies : weakerBoundsHold;
  const conclude = (): readonly [Verdict['outcome'], ...Reason[]] => {
    // An invalid certificate is a bug in the checker, not a violation by the system.
    if (replayError !== null) return ['broken', because('order-invalid', { part: 'the history', why: replayError })];
    if (valid === false) return ['violation'];
    if (weakerBoundsHold === 'unknown')
      return ['unknown', because('levels-undecided', { why: describeLevels(isolation) })];
    if (unprovedLevel !== undefined)
      return ['unknown', because('levels-undecided', { why: describeBounds(unprovedLevel) })];
    if (!isVacuous) return ['pass'];
    return [
      'vacuous',
      because('model-untested', {
        name: kind,
        why: `no read ever saw another transaction's write, which ${expected.map(formatLevel).join(' and ')} allows: a store that keeps nothing would pass too`,
      }),
    ];
  };
  const [outcome, ...reasons] = conclude();
  return {
    outcome,
    valid: replayError === null ? valid : 'unknown',
    model: kind,
    ...buildVerdictReasons(reasons),
    anomalies: anomalies.sort((a, b) => a.core.length - b.core.length),
    keys: [],
    statistics: { ...counts, concurrencyMax: 0, steps: 0, ms },
    // Every level holds for a history in which nothing committed, which is not worth saying.
    ...(counts.ok === 0 ? {} : { isolation }),
  };
};

const describeBounds = (level: IsolationExpectation): string => {
  const { weaker, stronger } = boundsOf(level);
  const relation = weaker === undefined ? 'follows from' : `lies between ${formatLevel(weaker)}, which holds, and`;
  return `${formatLevel(level)} has no check of its own. It ${relation} ${formatLevel(stronger)}, which was not proved: see --expect ${stronger}`;
};

/** @param exampleIndex the example's index in `Verdict.isolation.anomalies` */
const toVerdictAnomaly = (example: IsolationAnomaly, exampleIndex: number, operationAt: OperationAt): Anomaly => {
  const { circle: cycle } = example;
  const transactions = transactionsOf(example);
  // The read that shows an order of writes may come much later than the cycle.
  const timed = cycle.length === 0 ? transactions : cycle.map(({ from }) => from);
  const endTimes = timed.map(
    (transaction) => operationAt(transaction)?.completedAt ?? operationAt(transaction)?.invokedAt ?? 0,
  );
  const keys = new Set([example, ...cycle].flatMap(({ key }) => (key === undefined ? [] : [String(key)])));
  const [key = null] = keys.size === 1 ? keys : [];
  return {
    violation: 'linearizability',
    shape: KIND_OF_ISOLATION_ANOMALY[example.name],
    key,
    core: [...transactions].sort((a, b) => a - b),
    confirmedBy: null,
    culprit: transactions[0] ?? null,
    at: Math.max(0, ...endTimes),
    argument: buildExampleArgument(example, operationAt),
    facts: { example: exampleIndex, steps: listRelevantSteps(example, operationAt) },
  };
};

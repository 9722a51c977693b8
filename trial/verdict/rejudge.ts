/** Checks that a stored trial still gets the same verdict. If not, the database was modified or a checker is wrong. */

import { isDeepStrictEqual } from 'node:util';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { findBrokenRule, wasOpenAtBreak } from '../../diagnosis/broken-rule.ts';
import type { Operation } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { pluralize } from '../../runtime/text.ts';
import { isRecordedByThisCode } from '../provenance.ts';
import type { WithDefinitions } from '../spec/definitions.ts';
import { parseStoredVerdict } from '../stored.ts';
import { judgeAsStored } from './stored-judging.ts';

/** The result of judging the client history again. */
export interface RejudgeResult {
  readonly agrees: boolean;
  /** The stored outcome and the new one. If the verdicts differ in a detail, both texts include it. */
  readonly recorded: string;
  readonly now: string;
  /** Why the model fails on a history that was judged before. */
  readonly modelFailure?: string | undefined;
}

/** A check that took longer than this may have run out of time while minimizing its core. */
const QUICK_CHECK_MS = 1500;

/**
 * Judges a trial's history again and compares the outcome, operation counts and failed keys. With `exact`, also
 * compares each anomaly. `exact` is on by default only if the code is unchanged and both checks were quick. Another
 * version or a timeout may yield a different core for the same history. An unknown outcome (out of time or memory)
 * agrees with any other. Throws InputError for a trial without a verdict, or whose model is not loaded.
 */
export async function rejudge(
  database: ResultsDatabase,
  trial: TrialRow & WithDefinitions,
  exact?: boolean,
): Promise<RejudgeResult> {
  const stored = parseStoredVerdict(trial);
  if (trial.outcome !== stored.outcome)
    return {
      agrees: false,
      recorded: `${stored.outcome} according to its verdict`,
      now: `${trial.outcome} according to its row in the results folder`,
    };
  if (stored.anomalies.length > 0 && stored.outcome !== 'violation')
    return {
      agrees: false,
      recorded: stored.outcome,
      now: `${pluralize(stored.anomalies.length, 'anomaly', 'anomalies')} recorded`,
    };
  // Only the checker's part of the stored outcome is compared. Crashes and invariants are not in the history.
  const wasUnknown =
    (stored.valid === 'unknown' && stored.outcome !== 'vacuous') ||
    hasReason(stored, 'machine-overloaded', 'contradiction-untrusted');
  const recorded = selectHistoryAnomalies(stored).length > 0 ? 'violation' : wasUnknown ? 'unknown' : 'pass';
  const verdict = await judgeAsStored(trial, [...database.readOperations(trial.id)]);
  const now = verdict.outcome === 'broken' ? 'unknown' : verdict.outcome === 'vacuous' ? 'pass' : verdict.outcome;
  const isEitherUnknown = recorded === 'unknown' || now === 'unknown';
  if (recorded !== now && !isEitherUnknown) return { agrees: false, recorded, now };
  const wereBothQuick = [stored, verdict].every(({ statistics }) => statistics.ms < QUICK_CHECK_MS);
  const sameCode = isRecordedByThisCode(trial.provenance);
  const difference = findDifference(stored, verdict, isEitherUnknown, exact ?? (sameCode && wereBothQuick));
  const hasModelFailed =
    verdict.outcome === 'broken' && recorded !== 'unknown' && !hasReason(verdict, 'answer-malformed');
  const failure = hasModelFailed && { modelFailure: verdict.reasons[0] };
  return difference === null
    ? { agrees: true, recorded, now, ...failure }
    : {
        agrees: false,
        recorded: `${recorded} (${difference.recorded})`,
        now: `${now} (${difference.now})`,
        ...failure,
      };
}

/** Describes the first difference between two verdicts whose outcomes agree. Returns null if there is none. */
function findDifference(
  recorded: Verdict,
  now: Verdict,
  isEitherUnknown: boolean,
  exact: boolean,
): { readonly recorded: string; readonly now: string } | null {
  const counts = [recorded, now].map(
    ({ statistics: { operations, ok, fail, info } }) =>
      `${operations} operations: ${ok} ok, ${fail} fail, ${info} info`,
  );
  if (counts[0] !== counts[1]) return { recorded: counts[0] ?? '', now: counts[1] ?? '' };
  if (isEitherUnknown) return null;
  if ([...recorded.keys, ...now.keys].some(({ valid }) => valid === 'unknown')) return null;
  const keys = [recorded, now].map(describeFailedKeys);
  if (keys[0] !== keys[1]) return { recorded: keys[0] ?? '', now: keys[1] ?? '' };
  if (!exact) return null;
  const recordedAnomalies = selectHistoryAnomalies(recorded);
  const newAnomalies = selectHistoryAnomalies(now);
  const at = recordedAnomalies.findIndex((anomaly, index) => !isSameAnomaly(anomaly, newAnomalies[index]));
  return at < 0 && recordedAnomalies.length === newAnomalies.length
    ? null
    : {
        recorded: describeAnomaly(recordedAnomalies[Math.max(0, at)]),
        now: describeAnomaly(newAnomalies[Math.max(0, at)]),
      };
}

function describeFailedKeys({ keys }: Verdict): string {
  const failed = keys.filter(({ valid }) => valid === false).map(({ key }) => key ?? 'the history');
  return `wrong: ${failed.sort().join(', ') || 'nothing'}`;
}

/** Every anomaly that was found in the history has the kind 'linearizability', whatever the model. */
function selectHistoryAnomalies({ anomalies }: Verdict): readonly Anomaly[] {
  return anomalies.filter(({ violation }) => violation === 'linearizability');
}

/** Compares after a JSON round trip, because storing drops values such as undefined. */
function isSameAnomaly(recorded: Anomaly, now: Anomaly | undefined): boolean {
  if (now === undefined) return false;
  const normalize = ({ shape, key, core, culprit, argument, facts }: Anomaly): unknown =>
    JSON.parse(JSON.stringify({ shape, key, core, culprit, argument, facts }));
  return isDeepStrictEqual(normalize(recorded), normalize(now));
}

function describeAnomaly(anomaly: Anomaly | undefined): string {
  if (anomaly === undefined) return 'no further anomaly';
  const { shape, core, argument } = anomaly;
  return `${shape}, operations ${core.join(', ')}: ${argument[0]?.text ?? ''}`;
}

/**
 * Describes the first operation that differs between two recorded trials. Returns null if they match, as in an exact
 * replay.
 */
export function findDifferingOperation(database: ResultsDatabase, recorded: string, rerun: string): string | null {
  const first = [...database.readOperations(recorded)];
  const second = [...database.readOperations(rerun)];
  const rule = findBrokenRule({ verdict: parseStoredVerdict(database.getTrial(recorded)) });
  // Older releases did not wait for the calls that were open when a rule broke.
  const wasLeftOpen = (call: Operation | undefined) => call?.outcome === 'info' && wasOpenAtBreak(call, rule);
  for (let at = 0; at < Math.max(first.length, second.length); at++) {
    if (!isDeepStrictEqual(first[at], second[at]) && !wasLeftOpen(first[at]))
      return `operation ${at} is recorded as ${describeOperation(first[at])}, but the replay produced ${describeOperation(second[at])}`;
  }
  return null;
}

function describeOperation(operation: Operation | undefined): string {
  if (operation === undefined) return 'missing';
  const { f, key, value, outcome, result, process, invokedAt } = operation;
  return `${f} ${JSON.stringify(value)} of ${key ?? 'no key'} by process ${process} at ${invokedAt} ns: ${outcome} ${JSON.stringify(result)}`;
}

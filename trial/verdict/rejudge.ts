/**
 * Checks that a stored trial still gets the same verdict. If not, either the store was modified or a checker is wrong.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { plural } from '../../reports/wording.ts';
import { isThisCode } from '../provenance.ts';
import type { Defined } from '../spec/definitions.ts';
import { storedVerdict } from '../stored.ts';
import { judgeAsStored } from './stored-judging.ts';

/** The result of judging the client history again. */
export interface Rejudged {
  readonly agrees: boolean;
  /** The stored outcome and the new one. If the verdicts differ in a detail, both texts include it. */
  readonly recorded: string;
  readonly now: string;
  /** Why the model fails on a history that was judged before. */
  readonly modelFailure?: string | undefined;
}

/** A check that took longer than this may have run out of time while minimizing its core. */
const UNHURRIED_MS = 1500;

/**
 * Judges a trial's history again and compares the outcome, operation counts and failed keys. With `exact`, also
 * compares each anomaly. `exact` is on by default only if the code is unchanged and both checks were quick. Another
 * version or a timeout may yield a different core for the same history. An unknown outcome (out of time or memory)
 * agrees with any other. Throws InputError for a trial without a verdict, or whose model is not loaded.
 */
export async function rejudge(store: ResultsDatabase, trial: TrialRow & Defined, exact?: boolean): Promise<Rejudged> {
  const stored = storedVerdict(trial);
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
      now: `${plural(stored.anomalies.length, 'anomaly', 'anomalies')} recorded`,
    };
  const recorded = stored.anomalies.some(({ violation }) => violation === 'linearizability')
    ? 'violation'
    : (stored.valid === 'unknown' && stored.outcome !== 'vacuous') ||
        hasReason(stored, 'machine-overloaded', 'contradiction-untrusted')
      ? 'unknown'
      : 'pass';
  const verdict = await judgeAsStored(trial, [...store.readOperations(trial.id)]);
  const now = verdict.outcome === 'broken' ? 'unknown' : verdict.outcome === 'vacuous' ? 'pass' : verdict.outcome;
  const either = recorded === 'unknown' || now === 'unknown';
  if (recorded !== now && !either) return { agrees: false, recorded, now };
  const unhurried = [stored, verdict].every(({ statistics }) => statistics.ms < UNHURRIED_MS);
  const sameCode = isThisCode(trial.provenance);
  const other = differenceOf(stored, verdict, either, exact ?? (sameCode && unhurried));
  const hasModelFailed =
    verdict.outcome === 'broken' && recorded !== 'unknown' && !hasReason(verdict, 'answer-malformed');
  const failure = hasModelFailed && { modelFailure: verdict.reasons[0] };
  return other === null
    ? { agrees: true, recorded, now, ...failure }
    : { agrees: false, recorded: `${recorded} (${other.recorded})`, now: `${now} (${other.now})`, ...failure };
}

/** Describes the first difference between two verdicts whose outcomes agree. Returns null if there is none. */
function differenceOf(
  recorded: Verdict,
  now: Verdict,
  undecided: boolean,
  exact: boolean,
): { readonly recorded: string; readonly now: string } | null {
  const counts = [recorded, now].map(
    ({ statistics: { operations, ok, fail, info } }) =>
      `${operations} operations: ${ok} ok, ${fail} fail, ${info} info`,
  );
  if (counts[0] !== counts[1]) return { recorded: counts[0] ?? '', now: counts[1] ?? '' };
  if (undecided) return null;
  if ([...recorded.keys, ...now.keys].some(({ valid }) => valid === 'unknown')) return null;
  const keys = [recorded, now].map(failedKeys);
  if (keys[0] !== keys[1]) return { recorded: keys[0] ?? '', now: keys[1] ?? '' };
  if (!exact) return null;
  const then = ofClients(recorded);
  const again = ofClients(now);
  const at = then.findIndex((anomaly, index) => !sameBlame(anomaly, again[index]));
  return at < 0 && then.length === again.length
    ? null
    : { recorded: blame(then[Math.max(0, at)]), now: blame(again[Math.max(0, at)]) };
}

function failedKeys({ keys }: Verdict): string {
  const failed = keys.filter(({ valid }) => valid === false).map(({ key }) => key ?? 'the history');
  return `wrong: ${failed.sort().join(', ') || 'nothing'}`;
}

function ofClients({ anomalies }: Verdict): readonly Anomaly[] {
  return anomalies.filter(({ violation }) => violation === 'linearizability');
}

/** Compares after a JSON round trip, because the store drops values such as undefined. */
function sameBlame(recorded: Anomaly, now: Anomaly | undefined): boolean {
  if (now === undefined) return false;
  const told = ({ shape, key, core, culprit, argument, facts }: Anomaly): unknown =>
    JSON.parse(JSON.stringify({ shape, key, core, culprit, argument, facts }));
  return isDeepStrictEqual(told(recorded), told(now));
}

function blame(anomaly: Anomaly | undefined): string {
  if (anomaly === undefined) return 'no further anomaly';
  const { shape, core, argument } = anomaly;
  return `${shape}, operations ${core.join(', ')}: ${argument[0]?.text ?? ''}`;
}

/**
 * Describes the first operation that differs between two recorded trials. Returns null if they match, as in an exact
 * replay.
 */
export function differingOperation(store: ResultsDatabase, recorded: string, again: string): string | null {
  const first = [...store.readOperations(recorded)];
  const second = [...store.readOperations(again)];
  const ends = new Set(first.map(({ completedAt }) => completedAt));
  /** Allow a 1 ns shift: in version 0.1.0, a client's next operation began at the very time its last one ended. */
  const isAsOf010 = (was: Operation | undefined, is: Operation | undefined): boolean =>
    was !== undefined && ends.has(was.invokedAt) && isDeepStrictEqual({ ...was, invokedAt: was.invokedAt + 1 }, is);
  for (let at = 0; at < Math.max(first.length, second.length); at++) {
    if (!isDeepStrictEqual(first[at], second[at]) && !isAsOf010(first[at], second[at]))
      return `operation ${at} is recorded as ${shown(first[at])}, but the rerun produced ${shown(second[at])}`;
  }
  return null;
}

function shown(operation: Operation | undefined): string {
  if (operation === undefined) return 'missing';
  const { f, key, value, outcome, result, process, invokedAt } = operation;
  return `${f} ${JSON.stringify(value)} of ${key ?? 'no key'} by process ${process} at ${invokedAt} ns: ${outcome} ${JSON.stringify(result)}`;
}

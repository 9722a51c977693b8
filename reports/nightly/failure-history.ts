/**
 * Tracks each failure across nightly runs: when it began, how it showed itself, and whether it is gone.
 *
 * A run consists of items (trials and other checks), and a failure is identified by its items' fingerprint. A violation
 * is gone only when a replay, which reruns the failing trial in a later run, says so. Its mere absence proves nothing.
 */

import { groupBy } from '../../history/lists.ts';
import type { Fingerprint, NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { DEFAULT_LOOKBACK_RUNS } from '../../history/store/nightly-run.ts';
import { isSameCheck, systemOfItem } from './systems.ts';

/** A nightly run in which the failure occurred, and the items that showed it. */
export interface FailureOccurrence {
  readonly run: NightlyRun;
  readonly items: readonly NightlyItem[];
}

export interface FailureHistory {
  readonly fingerprint: Fingerprint;
  readonly system: string | null;
  /** Oldest first. They begin anew if the failure comes back after it was gone. */
  readonly occurrences: readonly FailureOccurrence[];
  readonly first: FailureOccurrence;
  readonly last: FailureOccurrence;
  /** Replayed trials that did not fail since the last occurrence: at the commit that failed, and at other commits. */
  readonly cleanRuns: { readonly unchanged: number; readonly changed: number };
  readonly isGone: boolean;
  /** The run that announces the failure as closed: the first complete one since it is gone. */
  readonly closedBy?: NightlyRun | undefined;
  /** How many consecutive runs of its system have neither seen nor replayed it. */
  readonly idleRuns: number;
}

/**
 * Returns the failures that were seen or replayed in the last `lookback` runs of their system. Pass the oldest first.
 */
export function buildFailureHistories(runs: readonly NightlyRun[], lookback = DEFAULT_LOOKBACK_RUNS): FailureHistory[] {
  const histories = new Map<string, FailureHistory>();
  for (const run of runs) {
    const systems = new Set(run.items.map((item) => systemOfItem(run, item)));
    for (const items of groupBy(run.items, ({ fingerprint }) => fingerprint?.id).values()) {
      const [item] = items;
      if (item?.fingerprint == null) continue;
      const before = histories.get(item.fingerprint.id) ?? takeFormerHistory(histories, item.fingerprint, run);
      const last = { run, items };
      const earlier = before === undefined || before.isGone ? [] : before.occurrences;
      histories.set(item.fingerprint.id, {
        fingerprint: item.fingerprint,
        system: systemOfItem(run, item),
        occurrences: [...earlier, last],
        first: earlier[0] ?? last,
        last,
        cleanRuns: { unchanged: 0, changed: 0 },
        isGone: false,
        idleRuns: 0,
      });
    }
    for (const [id, history] of histories) {
      if (history.last.run === run || !systems.has(history.system)) continue;
      const after = recordAbsence(history, run);
      if (after.idleRuns > lookback) histories.delete(id);
      else histories.set(id, after);
    }
  }
  return [...histories.values()];
}

/** If the user has replaced an id of an earlier release by today's, the failure's history moves to the new id. */
function takeFormerHistory(
  histories: Map<string, FailureHistory>,
  { id }: Fingerprint,
  run: NightlyRun,
): FailureHistory | undefined {
  const former = [...histories.values()].find(
    (history) =>
      history.last.run !== run &&
      history.last.items.every(({ symptoms = [] }) => symptoms[0]?.id === id) &&
      run.expected?.some(({ failure }) => failure === id),
  );
  if (former !== undefined) histories.delete(former.fingerprint.id);
  return former;
}

function recordAbsence(history: FailureHistory, run: NightlyRun): FailureHistory {
  const { fingerprint, cleanRuns, last } = history;
  const replay = run.replays?.find(({ failure }) => failure === fingerprint.id);
  const cleanReplays = replay?.cleanRuns ?? 0;
  const codeState = isSameCommit(last.run.commit, run.commit) ? 'unchanged' : 'changed';
  // A failure that is no violation is a missing verdict, so it is gone once the same check reaches one.
  const hasEnded = fingerprint.outcome === 'violation' ? replay?.isGone === true : hasRerunCheck(last, run);
  const isGone = history.isGone || hasEnded;
  return {
    ...history,
    cleanRuns: { ...cleanRuns, [codeState]: cleanRuns[codeState] + cleanReplays },
    isGone,
    closedBy: history.closedBy ?? (isGone && isComplete(run) ? run : undefined),
    idleRuns: cleanReplays > 0 ? 0 : history.idleRuns + 1,
  };
}

export function isComplete(run: NightlyRun): boolean {
  return run.endedAt !== null && !run.interrupted && run.items.every(({ state }) => state === 'done');
}

/** Whether a check that showed the failure in `occurrence` also ran in `run`, with one of these outcomes. */
export function hasRerunCheck(
  occurrence: FailureOccurrence,
  run: NightlyRun,
  outcomes = ['pass', 'violation'],
): boolean {
  const isSameAsFailedCheck = (item: NightlyItem): boolean =>
    occurrence.items.some(
      (failedItem) =>
        isSameCheck(failedItem, item) && systemOfItem(occurrence.run, failedItem) === systemOfItem(run, item),
    );
  return run.items.some(
    (item) => item.kind !== 'replay' && outcomes.includes(item.outcome ?? '') && isSameAsFailedCheck(item),
  );
}

/** False for uncommitted changes, and outside git. */
export const isCommit = (commit: string | null): commit is string => /^[0-9a-f]+$/.test(commit ?? '');

export const isSameCommit = (a: string | null, b: string | null): boolean => isCommit(a) && a === b;

/** Lists the distinct fingerprints under which the failure has appeared. */
export function collectSymptoms({ occurrences }: FailureHistory): Fingerprint[] {
  const all = occurrences.flatMap(({ items }) => items).flatMap((item) => item.symptoms ?? item.fingerprint ?? []);
  return [...new Map(all.map((symptom) => [symptom.id, symptom])).values()];
}

/**
 * Returns the items that have a stored trial. Those that were already reproduced (by a replay, the regression corpus or
 * shrinking) come first, since they are the most likely to fail again. A script comes before them all: it is
 * short, and repeats exactly.
 */
export function rankExamples(items: readonly NightlyItem[]): NightlyItem[] {
  const hasRecurred = ({ kind, original }: NightlyItem) =>
    kind === 'replay' || kind === 'corpus' || original !== undefined;
  const rankOf = (item: NightlyItem): number => (item.finding?.steps?.length ? 2 : Number(hasRecurred(item)));
  return items.filter(({ trial }) => trial !== null).sort((a, b) => rankOf(b) - rankOf(a));
}

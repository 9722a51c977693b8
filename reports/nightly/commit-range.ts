/**
 * Works out from the nightly runs' records between which commits a violation began, and builds the command
 * that finds the commit. A failure is recognised across runs by its fingerprint.
 */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { DEFAULT_OUT } from './default-out.ts';
import { type FailureHistory, findBundledExample, hasRerunCheck, isCommit, isSameCommit } from './failure-history.ts';
import { buildItemReproCommand, nightlyOutcomeOf } from './outcome.ts';
import { systemsOf } from './systems.ts';

interface TestedCommit {
  readonly commit: string;
  readonly date: string;
}

export interface CommitRange {
  /** The last other commit at which the check that found the failure ran without it, or else any run passed. */
  readonly lastPassed: TestedCommit | null;
  readonly firstFailed: TestedCommit;
}

/** Returns null outside git, and for failures that are not violations. Pass `runs` oldest first. */
export function findCommitRange(history: FailureHistory, runs: readonly NightlyRun[]): CommitRange | null {
  const { first, last, fingerprint } = history;
  const firstFailed = testedCommitOf(first.run);
  if (firstFailed === null || last.run.commit === null || fingerprint.outcome !== 'violation') return null;
  const failed = runs.filter(({ items }) => items.some((item) => item.fingerprint?.id === fingerprint.id));
  // If another run failed at the same commit, this run had the bug too and merely missed it.
  const hadBug = (run: NightlyRun): boolean =>
    failed.some((failedRun) => failedRun === run || isSameCommit(failedRun.commit, run.commit));
  // The check passed, or a replay of the failing trial showed the failure to be gone.
  const wasClean = (run: NightlyRun): boolean =>
    hasRerunCheck(first, run, ['pass']) ||
    (run.replays ?? []).some(({ failure, isGone }) => isGone && failure === fingerprint.id);
  const testsSameSystem = (run: NightlyRun): boolean =>
    first.items.some((item) => systemsOf(run).some((system) => system === item.system));
  const earlierRuns = runs.slice(0, runs.indexOf(first.run)).filter((run) => !hadBug(run));
  // Prefer a clean run: a check that ended in a different violation may have hidden this one.
  const passed =
    earlierRuns.findLast(wasClean) ??
    earlierRuns.findLast((run) => hasRerunCheck(first, run)) ??
    // A short run may have had no time for this check. The command that bisects verifies its commit first.
    earlierRuns.findLast((run) => nightlyOutcomeOf(run) === 'pass' && testsSameSystem(run));
  return { lastPassed: passed === undefined ? null : testedCommitOf(passed), firstFailed };
}

const testedCommitOf = ({ commit, date }: NightlyRun): TestedCommit | null =>
  commit === null ? null : { commit, date };

const NO_BISECT = '; git cannot bisect uncommitted changes';

export function describeRange({ lastPassed, firstFailed }: CommitRange): string {
  const failed = `first failed at ${firstFailed.commit} (${firstFailed.date})`;
  const isDirty = !isCommit(lastPassed?.commit ?? null) || !isCommit(firstFailed.commit);
  return lastPassed === null
    ? `${failed}; no earlier commit is known to pass`
    : `last passed at ${lastPassed.commit} (${lastPassed.date}), ${failed}${isDirty ? NO_BISECT : ''}`;
}

/** Null unless both ends are commits. */
export function findEnds(range: CommitRange | null): { readonly from: string; readonly to: string } | null {
  const from = range?.lastPassed?.commit ?? null;
  const to = range?.firstFailed.commit ?? null;
  return isCommit(from) && isCommit(to) ? { from, to } : null;
}

/** `resultsDir` is where the reader has the run's results. Returns null unless there are two commits and a bundle. */
export function buildBisectCommand(
  { range, items }: { readonly range: CommitRange | null; readonly items: readonly NightlyItem[] },
  resultsDir = DEFAULT_OUT,
): string | null {
  const ends = findEnds(range);
  const example = findBundledExample(items);
  return ends && example ? `${buildItemReproCommand(resultsDir, example)} --bisect-from ${ends.from}` : null;
}

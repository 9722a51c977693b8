/** Between which commits a violation began, and the command that finds the commit. */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import { bestExamples, type FailureHistory, isCommit, isSameCommit, ranAgain } from './failure-history.ts';
import { againFrom } from './outcome.ts';

/** The default of `--out`. */
export const DEFAULT_OUT = 'ordeal-nightly';

interface Tested {
  readonly commit: string;
  readonly date: string;
}

export interface CommitRange {
  /** The last other commit at which the check that found the failure ran without it. */
  readonly lastPassed: Tested | null;
  readonly firstFailed: Tested;
}

/** Null outside git, and for other outcomes than a violation. Pass `nights` oldest first. */
export function commitRangeOf(history: FailureHistory, nights: readonly NightlyRun[]): CommitRange | null {
  const { first, last, fingerprint } = history;
  const firstFailed = testedIn(first.night);
  if (firstFailed === null || last.night.commit === null || fingerprint.outcome !== 'violation') return null;
  const failed = nights.filter(({ items }) => items.some((item) => item.fingerprint?.id === fingerprint.id));
  // A night that passed at a commit which failed on another night has only missed the bug.
  const hadBug = (night: NightlyRun): boolean =>
    failed.some((one) => one === night || isSameCommit(one.commit, night.commit));
  const wasClean = (night: NightlyRun): boolean =>
    ranAgain(first, night, ['pass']) ||
    (night.replays ?? []).some(({ failure, isGone }) => isGone && failure === fingerprint.id);
  const before = nights.slice(0, nights.indexOf(first.night)).filter((night) => !hadBug(night));
  // A check that showed another failure may have hidden this one.
  const passed = before.findLast(wasClean) ?? before.findLast((night) => ranAgain(first, night));
  return { lastPassed: passed === undefined ? null : testedIn(passed), firstFailed };
}

const testedIn = ({ commit, date }: NightlyRun): Tested | null => (commit === null ? null : { commit, date });

const NO_BISECT = '; git cannot bisect uncommitted changes';

export function describeRange({ lastPassed, firstFailed }: CommitRange): string {
  const failed = `first failed at ${firstFailed.commit} (${firstFailed.date})`;
  const isDirty = !isCommit(lastPassed?.commit ?? null) || !isCommit(firstFailed.commit);
  return lastPassed === null
    ? `${failed}; no earlier commit is known to pass this check`
    : `last passed at ${lastPassed.commit} (${lastPassed.date}), ${failed}${isDirty ? NO_BISECT : ''}`;
}

export const HOW_TO_BISECT =
  `“git bisect” expects the night’s results in the project’s ${DEFAULT_OUT}/. ` +
  'If the store must be built, add --build COMMAND. End with “git bisect reset”. ' +
  'If git says “both good and bad”, the night that passed had missed the bug: start from an older commit.';

/** For a reader to whom the night's results are in `out`. Null without two commits and a bundle. */
export function bisectCommand(
  { folder }: NightlyRun,
  { range, items }: { readonly range: CommitRange | null; readonly items: readonly NightlyItem[] },
  out = DEFAULT_OUT,
): string | null {
  const commits = [range?.firstFailed.commit ?? null, range?.lastPassed?.commit ?? null];
  const example = bestExamples(items).find(({ bundle, again }) => bundle !== null && again !== null);
  if (example === undefined || !commits.every(isCommit)) return null;
  const repro = `${againFrom(out, example)} --bisect`;
  // Git bisects only at the top of the repository.
  const git = folder === undefined ? 'git' : `git -C ${folder.replace(/[^/]+/g, '..')}`;
  const step = folder === undefined ? repro : `sh -c 'cd "$0" && "$@"' ${quoteForPosixShell(folder)} ${repro}`;
  // Git would take the good commit on trust, but its night may have missed the bug. So it is the first to be tried.
  return `${git} bisect start ${commits.join(' ')} && ${git} checkout -q ${commits[1]} && ${git} bisect run ${step}`;
}

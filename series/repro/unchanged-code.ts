/** Tells whether reruns test the very code that failed. Clean runs of that code show a rare failure, not a fix. */

import { isCommit } from '../../reports/nightly/failure-history.ts';
import { hasTrackedEditSince, hasUntrackedEditSince, isBuiltProgram } from '../../trial/project/bisection.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import { currentCommit, testedCommit } from '../../trial/provenance.ts';

/** False outside git, where a fix in the store's sources would go unnoticed. */
export function isCodeUnchanged(
  { trial, changes }: LoadedTrial,
  commits = { failed: testedCommit(trial.provenance), current: currentCommit(trial.provenance) },
): boolean {
  if (commits.failed === null || commits.failed !== commits.current) return false;
  const files = trial.definitions?.files ?? [];
  // Two builds of one commit may give different programs.
  const isNodeBuilt = files.some((file) => file.role === 'node' && isBuiltProgram(file));
  if (changes.some(({ of }) => of !== 'node' || !isNodeBuilt)) return false;
  if (hasUntrackedEditSince(trial.startedAt, files)) return false;
  // If the project had uncommitted changes both times, only the files' times can tell whether they are the same.
  return isCommit(commits.failed) || (files.length > 0 && !hasTrackedEditSince(trial.startedAt));
}

/** Tells whether reruns test the very code that failed. Clean runs of that code show a rare failure, not a fix. */

import { isCommit } from '../../reports/nightly/failure-history.ts';
import { hasTrackedEditSince, hasUntrackedEditSince, isBuiltProgram } from '../../trial/project/bisection.ts';
import type { LoadedTrial, RecordedSpec } from '../../trial/project/recorded.ts';
import { currentCommit, testedCommit } from '../../trial/provenance.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { parseStoredSpec } from '../../trial/stored.ts';

/** False outside git, where a fix in the store's sources would go unnoticed. */
export function isCodeUnchanged(loaded: LoadedTrial): boolean {
  const { trial } = loaded;
  const failed = testedCommit(trial.provenance);
  if (failed === null || failed !== currentCommit(trial.provenance)) return false;
  const files = trial.definitions?.files ?? [];
  // Ordeal's own commit does not tell whether the installed program of a built-in system, such as etcd, was upgraded.
  if (files.length === 0 && systemOf(parseStoredSpec(trial)).runsServers) return false;
  if (hasChangedFiles(loaded)) return false;
  // If the project had uncommitted changes both times, only the files' times can tell whether they are the same.
  return isCommit(failed) || (files.length > 0 && !hasTrackedEditSince(trial.startedAt));
}

/** Whether the trial's own files or options have changed, which its commit may not show. */
export function hasChangedFiles({ trial, changes }: LoadedTrial<RecordedSpec>): boolean {
  const files = trial.definitions?.files ?? [];
  // Two builds of one commit may give different programs.
  const isNodeBuilt = files.some((file) => file.role === 'node' && isBuiltProgram(file));
  if (changes.some(({ of }) => of !== 'date' && (of !== 'node' || !isNodeBuilt))) return true;
  return hasUntrackedEditSince(trial.startedAt, files);
}

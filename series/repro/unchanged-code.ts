/** Tells whether reruns test the very code that failed. Clean runs of that code show a rare failure, not a fix. */

import { isCommit } from '../../reports/nightly/failure-history.ts';
import { hasTrackedEditSince, hasUntrackedEditSince, isBuiltProgram } from '../../trial/project/bisection.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import { currentCommit, testedCommit } from '../../trial/provenance.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { parseStoredSpec } from '../../trial/stored.ts';

/** False outside git, where a fix in the store's sources would go unnoticed. */
export function isCodeUnchanged(
  { trial, changes }: LoadedTrial,
  commits?: { readonly failed: string | null; readonly current: string | null },
): boolean {
  const { failed = testedCommit(trial.provenance), current = currentCommit(trial.provenance) } = commits ?? {};
  if (failed === null || failed !== current) return false;
  const files = trial.definitions?.files ?? [];
  // Ordeal's own commit does not tell whether the installed program of a built-in system, such as etcd, was upgraded.
  if (commits === undefined && files.length === 0 && systemOf(parseStoredSpec(trial)).runsServers) return false;
  // Two builds of one commit may give different programs.
  const isNodeBuilt = files.some((file) => file.role === 'node' && isBuiltProgram(file));
  if (changes.some(({ of }) => of !== 'date' && (of !== 'node' || !isNodeBuilt))) return false;
  if (hasUntrackedEditSince(trial.startedAt, files)) return false;
  // If the project had uncommitted changes both times, only the files' times can tell whether they are the same.
  return isCommit(failed) || (files.length > 0 && !hasTrackedEditSince(trial.startedAt));
}

/** Tells whether a run tests code on which a failure has shown. Clean runs of that code prove no fix. */

import { spawnSync } from 'node:child_process';
import { lstatSync } from 'node:fs';
import path from 'node:path';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { isCommit, isSameCommit, type TestedCode } from '../../reports/nightly/failure-history.ts';
import { isAncestor } from '../../trial/project/git.ts';
import { projectRoot } from '../../trial/project/root.ts';
import { readGitCommit, testedCommit } from '../../trial/provenance.ts';
import { hashOf } from '../hash.ts';

/** What the list knows of the code on which a failure has run. */
interface CodeHistory {
  readonly code: TestedCode;
  readonly failedCode: readonly TestedCode[];
  readonly latestCode: TestedCode;
  readonly closed?: { readonly code: TestedCode } | undefined;
}

export function readTestedCode(root = projectRoot()): TestedCode {
  const commit = readGitCommit(root);
  const sources = commit === null ? undefined : hashSources(root);
  return { commit, ...(sources !== undefined && { sources }) };
}

/** Hashes the files that git tracks, as they are on disk. So committing an edit leaves the hash as it is. */
function hashSources(root: string): string | undefined {
  let hasFailed = false;
  const git = (cwd: string, args: readonly string[], input = ''): string => {
    const { status, stdout } = spawnSync('git', args, { cwd, input, encoding: 'utf8', maxBuffer: Infinity });
    hasFailed ||= status !== 0;
    return stdout ?? '';
  };
  const top = path.resolve(root, git(root, ['rev-parse', '--show-cdup']).trim());
  const list = (...args: string[]): string[] => git(top, args).split('\0').filter(Boolean);
  // An entry is "MODE HASH STAGE\tNAME".
  const hashes = new Map(
    list('ls-files', '--stage', '-z').map((entry) => [entry.slice(entry.indexOf('\t') + 1), entry.split(' ')[1]]),
  );
  const files: string[] = [];
  for (const name of list('diff', '--name-only', '-z')) {
    const entry = lstatSync(path.join(top, name), { throwIfNoEntry: false });
    if (entry === undefined) hashes.delete(name);
    else if (entry.isFile()) files.push(name);
    else hashes.set(name, git(top, ['diff', '--submodule=diff', '--', name]));
  }
  const edited = git(top, ['hash-object', '--stdin-paths'], files.join('\n')).split('\n');
  for (const [index, name] of files.entries()) hashes.set(name, edited[index]);
  return hasFailed ? undefined : hashOf([...hashes]);
}

const hasSameSources = (a: TestedCode, b: TestedCode): boolean => a.sources !== undefined && a.sources === b.sources;

export const isSameCode = (a: TestedCode, b: TestedCode): boolean =>
  a.commit === b.commit && (isCommit(a.commit) || hasSameSources(a, b));

/**
 * The files that failed are still the code that failed once they are committed, or restored by a revert. But an empty
 * commit counts as a change: it is how a user declares a fix that git cannot see. False outside git.
 */
export function hasFailedOn({ failedCode, latestCode }: CodeHistory, code: TestedCode): boolean {
  if (failedCode.some((failed) => isSameCode(failed, code))) return true;
  const isEmptyCommit = hasSameSources(latestCode, code) && isCommit(latestCode.commit) === isCommit(code.commit);
  return !isEmptyCommit && failedCode.some((failed) => hasSameSources(failed, code));
}

/** Whether the checkout descends from the commit of a failure. Another commit may be from before the bug. */
export const followsFailedCommit = ({ code: { commit } }: CodeHistory): boolean =>
  commit === null || isAncestor(projectRoot(), commit.replace(/-dirty$/, ''), 'HEAD');

export const precedesFailedCommit = ({ code: failed }: CodeHistory, { commit }: TestedCode): boolean =>
  isCommit(commit) && isCommit(failed.commit) && isAncestor(projectRoot(), commit, failed.commit);

/** A closed failure is open again for a run that goes back to the code that failed. */
export const isOpenOn = (listed: CodeHistory, code: TestedCode): boolean =>
  listed.closed === undefined || (hasFailedOn(listed, code) && !isSameCode(listed.closed.code, code));

/** A trial of an earlier command knows only its commit. */
export function findCodeOfTrial({ startedAt, provenance }: TrialRow): TestedCode {
  const code = readTestedCode();
  if (startedAt >= performance.timeOrigin || isSameCommit(testedCommit(provenance), code.commit)) return code;
  return { commit: typeof provenance.projectCommit === 'string' ? provenance.projectCommit : null };
}

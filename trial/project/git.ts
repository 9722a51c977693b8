/** Runs git. The repository's hooks are left out, since they are meant for what the user does. */

import { spawnSync } from 'node:child_process';
import { devNull } from 'node:os';

export class GitError extends Error {
  override readonly name = 'GitError';
}

/** Returns what git printed. Throws GitError. */
export function runGit(cwd: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync('git', ['-c', `core.hooksPath=${devNull}`, ...args], {
    cwd,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (status !== 0) throw new GitError(`git ${args[0]} failed: ${error?.message ?? (stderr || stdout).trim()}`);
  return stdout.trimEnd();
}

/** Returns null if git failed. */
export function tryGit(cwd: string, ...args: string[]): string | null {
  try {
    return runGit(cwd, ...args);
  } catch {
    return null;
  }
}

/** For a command that takes `-z`. Throws GitError. */
export const listGitNames = (cwd: string, command: string, ...args: string[]): string[] =>
  runGit(cwd, command, '-z', ...args)
    .split('\0')
    .filter(Boolean);

/** False also if a shallow clone lacks the commits between them. */
export const isAncestor = (cwd: string, older: string, newer: string): boolean =>
  tryGit(cwd, 'merge-base', '--is-ancestor', '--end-of-options', older, newer) !== null;

/** Newest first, with twelve digits of each hash. `args` select the commits, as for `git log`. Throws GitError. */
export const listCommits = (cwd: string, ...args: string[]): { commit: string; title: string }[] =>
  listGitNames(cwd, 'log', '--no-show-signature', '--abbrev=12', '--format=%h %s', ...args, '--').map((line) => {
    const [commit = '', ...words] = line.split(' ');
    return { commit, title: words.join(' ') };
  });

/**
 * A temporary git worktree, in which a bisection checks out and builds commits while the user's clone stays as it is.
 *
 * It has what a CI job would have: the commit, its submodules and the installed packages. It also gets the clone's
 * untracked files, since a test may not be committed yet. Other ignored files are left out: they are built from another
 * commit, and a build's cache may lead back to the clone's sources. All are copies, because a build may change them.
 */

import { cpSync, existsSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { isInside } from '../../../runtime/slashes.ts';
import { createTemporaryFolder } from '../../../runtime/temporary-folder.ts';
import { isInstalled } from '../../../trial/project/bisection.ts';
import { listGitNames, runGit, tryGit } from '../../../trial/project/git.ts';

const SUBMODULE_MODE = '160000';

export class Worktree implements Disposable {
  /** Holds the worktree, and has room for other temporary files. */
  readonly scratch = realpathSync(createTemporaryFolder().path);
  readonly top: string;
  readonly #clone: string;

  /** `clone` is the top of the user's repository. */
  constructor(clone: string) {
    this.#clone = clone;
    this.top = path.join(this.scratch, 'worktree', path.basename(clone));
    // A second Ctrl-C exits at once.
    process.once('exit', this.#remove);
  }

  /** Copies nothing from `results`, a folder that may be large. */
  create(results: string): void {
    runGit(this.#clone, 'worktree', 'add', '--detach', '--no-checkout', this.top, 'HEAD');
    const ignored = listGitNames(this.#clone, 'ls-files', '--others', '--exclude-standard', '--ignored', '--directory');
    const untracked = listGitNames(this.#clone, 'ls-files', '--others', '--exclude-standard');
    const copy = (from: string, to: string): void =>
      // A workspace's link must lead to the worktree's package. A program's time tells if it was built for the commit.
      cpSync(from, to, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true });
    for (const name of [...ignored.filter(isInstalled), ...untracked]) {
      const file = path.join(this.#clone, name);
      if (path.basename(name) === 'node_modules' && existsSync(file)) {
        const packages = readdirSync(file).filter((entry) => entry !== '.cache');
        for (const entry of packages) copy(path.join(file, entry), this.locate(path.join(file, entry)));
      } else if (!isInside(results, file)) copy(file, this.locate(file));
    }
  }

  checkOut(commit: string): void {
    checkOutWithSubmodules(this.#clone, this.top, commit);
  }

  /** Where a file of the clone is in the worktree. Any other file stays where it is. */
  locate(file: string): string {
    return isInside(this.#clone, file) ? path.join(this.top, path.relative(this.#clone, file)) : path.resolve(file);
  }

  [Symbol.dispose](): void {
    process.off('exit', this.#remove);
    this.#remove();
  }

  readonly #remove = (): void => {
    try {
      rmSync(this.scratch, { recursive: true, force: true, maxRetries: 3 });
    } finally {
      tryGit(this.#clone, 'worktree', 'remove', '--force', '--force', this.top);
    }
  };
}

/** Takes submodules from the clone. `git submodule update` would download them, and write to the clone's settings. */
function checkOutWithSubmodules(clone: string, folder: string, commit: string): void {
  runGit(folder, 'checkout', '--force', '--detach', '--no-recurse-submodules', commit);
  // An entry is "MODE HASH STAGE\tNAME".
  for (const entry of listGitNames(folder, 'ls-files', '--stage')) {
    const [mode, hash = ''] = entry.split(' ');
    const name = entry.slice(entry.indexOf('\t') + 1);
    if (mode !== SUBMODULE_MODE || !existsSync(path.join(clone, name, '.git'))) continue;
    if (!existsSync(path.join(folder, name, '.git')))
      runGit(folder, 'clone', '--shared', '--no-checkout', '--', path.join(clone, name), name);
    checkOutWithSubmodules(path.join(clone, name), path.join(folder, name), hash);
  }
}

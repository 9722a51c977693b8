/** Lists what a checkout holds beyond its commit. A store may load any of it, in any language. */

import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { CONFIG_FILES } from '../../trial/project/root.ts';

/** Other new files are mostly results and notes. New JavaScript is found through its imports. */
const SOURCE_FILE = /\.(?:py|rb|sh|lua|php|pl|exs?|erl|clj|java|kt|scala|cs|go|rs|zig|[ch](?:c|h|pp)?|sql)$/;
const INSTALLED_PACKAGE = /(?:^|\/)(?:node_modules|site-packages)\//;
const LISTING_BYTES_MAX = 2 ** 28;

/**
 * The absolute paths of the repository's changed and deleted files, and of its new source files. Null outside git. The
 * configuration is left out, since a worker may have its own.
 */
export function listUncommittedFiles(folder: string): string[] | null {
  const git = (cwd: string, ...args: string[]): string =>
    execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: LISTING_BYTES_MAX });
  try {
    const top = path.resolve(folder, git(folder, 'rev-parse', '--show-cdup').trim());
    const changed = git(top, 'diff', 'HEAD', '--name-only', '--no-renames', '-z').split('\0');
    const added = git(top, 'ls-files', '--others', '--exclude-standard', '-z').split('\0');
    return [...changed, ...added.filter((name) => SOURCE_FILE.test(name) && !INSTALLED_PACKAGE.test(name))]
      .filter((name) => name !== '' && !CONFIG_FILES.includes(path.basename(name)))
      .map((name) => path.join(top, name));
  } catch {
    return null;
  }
}

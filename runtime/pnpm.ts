/**
 * Builds the command that a pnpm user must run so that SQLite gets compiled. pnpm runs a dependency's install script
 * only if the project approves it, and fails an install while any script is neither approved nor declined.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Ordeal's dependencies that work without their scripts. */
const OPTIONAL_SCRIPTS = ['esbuild', 'msgpackr-extract'];

/**
 * The command that approves SQLite's script in the workspace at `folder`; null if it is approved. It takes back no
 * other approval.
 */
export function formatSqliteApproval(folder: string): string | null {
  if (isApproved(folder, 'better-sqlite3')) return null;
  const declined = OPTIONAL_SCRIPTS.filter((name) => !isApproved(folder, name)).map((name) => ` '!${name}'`);
  return `pnpm approve-builds better-sqlite3${declined.join('')}`;
}

/**
 * Recognizes `name: true` (under `allowBuilds`), and the lists of older pnpm versions: `- name` in YAML, and
 * "onlyBuiltDependencies" in JSON.
 */
function isApproved(folder: string, name: string): boolean {
  const approval = new RegExp(`${name}['"]?: *true|^ *- *['"]?${name}|"onlyBuiltDependencies"[^\\]]*"${name}`, 'm');
  return ['pnpm-workspace.yaml', 'package.json']
    .map((file) => join(folder, file))
    .some((file) => existsSync(file) && approval.test(readFileSync(file, 'utf8')));
}

/** pnpm runs a dependency's install script only if the project approves it, and fails an install while any script is undecided. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Approves SQLite's script, and declines the two among Ordeal's dependencies that it does not need. */
export const APPROVE_SQLITE = "pnpm approve-builds better-sqlite3 '!esbuild' '!msgpackr-extract'";

/** Whether the workspace at `folder` approves SQLite's script: in `allowBuilds`, or in the list of older versions. */
export function approvesSqlite(folder: string): boolean {
  const approval = /better-sqlite3['"]?: *true|^ *- *['"]?better-sqlite3|"onlyBuiltDependencies"[^\]]*"better-sqlite3/m;
  return ['pnpm-workspace.yaml', 'package.json']
    .map((name) => join(folder, name))
    .some((file) => existsSync(file) && approval.test(readFileSync(file, 'utf8')));
}

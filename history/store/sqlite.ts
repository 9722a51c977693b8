/**
 * Opens SQLite, a native module that npm downloads or compiles on install. If it is missing, the error explains how to
 * build it.
 */

import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import type { Database, Options } from 'better-sqlite3';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { formatSqliteApproval } from '../../runtime/pnpm.ts';
import { quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import { StoreError } from './store-error.ts';

export function openSqlite(file: string, options: Options = {}): Database {
  // Loaded here, because help, `check` and most of the library open no database.
  const BetterSqlite: typeof import('better-sqlite3') = createRequire(import.meta.url)('better-sqlite3');
  try {
    return new BetterSqlite(file, options);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_DLOPEN_FAILED' && !message.startsWith('Could not locate the bindings file')) throw error;
    throw new StoreError(
      'io',
      `SQLite is not built for this Node (${process.version}) yet: run  ${formatRebuildCommand(ordealDirectory())}`,
    );
  }
}

/** The command that builds SQLite for an installation of Ordeal. pnpm keeps packages in node_modules/.pnpm. */
export function formatRebuildCommand(ordealFolder: string): string {
  const [, project] = /^(.*)[\\/]node_modules[\\/]\.pnpm[\\/]/.exec(ordealFolder) ?? [];
  if (project === undefined) return formatNpmRebuildCommand(ordealFolder);
  return prefixWithCd(project, formatSqliteApproval(project) ?? 'pnpm rebuild better-sqlite3');
}

function prefixWithCd(folder: string, command: string): string {
  return relative(folder, process.cwd()) === '' ? command : `cd ${quoteForPosixShell(folder)} && ${command}`;
}

/**
 * Since npm 12, a dependency's install script runs only if the project approves it. Our own package.json approves this
 * one.
 */
function formatNpmRebuildCommand(ordealFolder: string): string {
  const ignoresScripts = runNpm('config get ignore-scripts') === 'true';
  const rebuild = `npm rebuild${ignoresScripts ? ' --ignore-scripts=false' : ''}`;
  const approvesAll = Number.parseInt(runNpm('--version'), 10) < 12;
  const isDependency = basename(dirname(ordealFolder)) === 'node_modules';
  const project = isDependency ? dirname(dirname(ordealFolder)) : ordealFolder;
  if (!existsSync(join(project, 'package.json')))
    return `${rebuild} --global${approvesAll ? '' : ' --allow-scripts=better-sqlite3'} better-sqlite3`;
  const approve = approvesAll || !isDependency ? '' : 'npm approve-scripts better-sqlite3 && ';
  return prefixWithCd(project, `${approve}${rebuild} better-sqlite3`);
}

/** Runs npm and returns its output, or "" if npm is missing or fails. On Windows only a shell can run it. */
function runNpm(args: string): string {
  try {
    return execSync(`npm ${args}`, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  } catch {
    return '';
  }
}

/** Records the version, commit and machine that ran a trial, so that a rerun can detect what has changed. */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { arch, cpus, platform, release } from 'node:os';
import { dirname, join } from 'node:path';
import { compiledPath, ordealDirectory, ordealVersion } from '../runtime/compiled.ts';
import { readMachineName } from '../runtime/process/private-network.ts';
import { projectRoot } from './project/root.ts';

export interface RunProvenance {
  readonly version: string;
  /** Ordeal's own commit, ending in "-dirty" if there are uncommitted changes. Null outside a git checkout. */
  readonly commit: string | null;
  /** Digest of the code that runs and judges trials. */
  readonly code: string;
  readonly node: string;
  readonly host: string;
  readonly os: string;
  readonly cpu: string;
  readonly cores: number;
}

export function collectProvenance(): RunProvenance {
  const processors = cpus();
  return {
    version: ordealVersion(),
    commit: getOrdealCommit(),
    code: getTrialCodeDigest(),
    node: process.version,
    host: readMachineName(),
    os: `${platform()} ${release()} ${arch()}`,
    cpu: processors[0]?.model ?? 'unknown',
    cores: processors.length,
  };
}

export const isRecordedByThisCode = ({ code }: { readonly code?: unknown }): boolean => code === getTrialCodeDigest();

let cachedDigest: string | null = null;

/**
 * Digest of the compiled simulating thread and its imports. That covers running, recording and judging trials, but not
 * rendering.
 */
function getTrialCodeDigest(): string {
  cachedDigest ??= hashWithImports(compiledPath('trial-thread.mjs'));
  return cachedDigest;
}

function hashWithImports(program: string): string {
  const texts = new Map<string, string>();
  const read = (file: string): void => {
    if (texts.has(file)) return;
    const text = readFileSync(file, 'utf8');
    texts.set(file, text);
    for (const [, imported = ''] of text.matchAll(/(?:from|import)\s*"(\.[^"]+)"/g))
      read(join(dirname(file), imported));
  };
  read(program);
  const hash = createHash('sha256');
  for (const text of texts.values()) hash.update(text);
  return hash.digest('hex').slice(0, 16);
}

let cachedCommit: { readonly commit: string | null } | undefined;

/** An installed package may lie inside the checkout of a project, whose commit is not Ordeal's. */
function getOrdealCommit(): string | null {
  cachedCommit ??= { commit: existsSync(join(ordealDirectory(), '.git')) ? readGitCommit(ordealDirectory()) : null };
  return cachedCommit.commit;
}

/** The commit of the user's project, in the form of `RunProvenance.commit`. */
export const projectCommit = (): string | null => readGitCommit(projectRoot());

/** The commit of the code that a trial tested: the project's if the trial used its files, otherwise Ordeal's. */
export function testedCommit(recorded: { readonly projectCommit?: unknown; readonly commit?: unknown }): string | null {
  const commit = 'projectCommit' in recorded ? recorded.projectCommit : recorded.commit;
  return typeof commit === 'string' ? commit : null;
}

/** The commit of the code that a rerun of the trial would test now. */
export const currentCommit = (recorded: object): string | null =>
  'projectCommit' in recorded ? projectCommit() : getOrdealCommit();

/** Returns the commit as twelve hex digits. Null if git is missing, or if the folder is not in a checkout. */
export function readGitCommit(directory: string): string | null {
  const git = (...args: string[]): string =>
    execFileSync('git', ['-C', directory, ...args], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  try {
    const commit = git('rev-parse', '--short=12', 'HEAD');
    return git('status', '--porcelain', '--untracked-files=no') === '' ? commit : `${commit}-dirty`;
  } catch {
    return null;
  }
}

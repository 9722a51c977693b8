/**
 * A process whose parent exits leaves the process tree, and one that sets its title overwrites the marker in its
 * environment. Only a subreaper (prctl(2)) above the program keeps track of both. Node.js cannot be one, so reaper.pl
 * is: Perl needs neither root nor a compiler, and most Linux systems have it. The program itself is not made the
 * subreaper, because it would not wait for the orphans.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import path from 'node:path';
import { getSystemErrorName } from 'node:util';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { unlessGone } from './process-family.ts';

const SCRIPT = 'world/processes/supervisor/reaper.pl';
const PROBE_TIMEOUT_MS = 20_000;
const SYSTEM_CALLS: { readonly [architecture: string]: readonly [prctl: number, setsid: number] } = {
  x64: [157, 112],
  arm64: [167, 157],
};

export interface Invocation {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

export type ReaperReport =
  | { readonly is: 'started'; readonly pid: number }
  | { readonly is: 'failed'; readonly error: string }
  | { readonly is: 'ended'; readonly code: number | null; readonly signal: string | null };

let works: boolean | undefined;

export function hasReaper(): boolean {
  works ??= process.platform === 'linux' && process.arch in SYSTEM_CALLS && probe();
  return works;
}

export function isReaper(pid: number): boolean {
  return unlessGone(() => [readFileSync(`/proc/${pid}/cmdline`, 'latin1')]).some((words) => words.includes(SCRIPT));
}

function probe(): boolean {
  const { command, env } = underReaper({ command: ['/bin/sh', '-c', ':'], env: {} });
  const { output } = spawnSync(command[0] as string, command.slice(1), {
    env,
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    timeout: PROBE_TIMEOUT_MS,
  });
  return String(output?.[3]).endsWith('ended 0\n');
}

/**
 * The reaper reports on descriptor 3. It gets the program's words and variables under other names, so that LD_PRELOAD
 * and PERL5OPT do not act on it, and a search for the program's command line does not find it.
 */
export function underReaper({ command, env }: Invocation): Invocation {
  const script = path.join(ordealDirectory(), SCRIPT);
  const variables = Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
  const numbered = (prefix: string, items: readonly string[]) =>
    Object.fromEntries(items.map((item, index) => [prefix + index, item]));
  return {
    command: ['perl', script, ...(SYSTEM_CALLS[process.arch] ?? []).map(String)],
    env: { PATH: process.env.PATH, ...numbered('WORD_', command), ...numbered('VARIABLE_', variables) },
  };
}

export function readReport(line: string): ReaperReport {
  const [is, digits] = line.split(' ');
  const number = Number(digits);
  if (is === 'started') return { is, pid: number };
  if (is === 'failed') return { is, error: getSystemErrorName(-number) };
  // The status of wait(2).
  const signal = number & 0x7f;
  if (signal === 0) return { is: 'ended', code: number >> 8, signal: null };
  const [name = String(signal)] = Object.entries(constants.signals).find(([, value]) => value === signal) ?? [];
  return { is: 'ended', code: null, signal: name };
}

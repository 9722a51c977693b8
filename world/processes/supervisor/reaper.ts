/**
 * Runs a node's program under a subreaper (prctl(2)), so that a kill or a pause reaches everything that it starts.
 * Nothing else keeps track of all descendants: a process whose parent exits leaves the process tree, and one that sets
 * its title overwrites Ordeal's marker in its environment.
 *
 * Node.js cannot be a subreaper, so reaper.pl is: Perl needs neither root nor a compiler, and most Linux systems have
 * it. The program itself is not made the subreaper, because it would not wait for the orphans.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import path from 'node:path';
import { getSystemErrorName } from 'node:util';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { readOrEmpty } from './process-tree.ts';

const SCRIPT = 'world/processes/supervisor/reaper.pl';
const SELF_TEST_TIMEOUT_MS = 20_000;
const SYSTEM_CALLS: { readonly [architecture: string]: readonly [prctl: number, setsid: number] } = {
  x64: [157, 112],
  arm64: [167, 157],
};

export interface SpawnCommand {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

export type ReaperReport =
  | { readonly kind: 'started'; readonly pid: number }
  | { readonly kind: 'failed'; readonly error: string }
  | { readonly kind: 'ended'; readonly code: number | null; readonly signal: string | null };

let isAvailable: boolean | undefined;

export function hasReaper(): boolean {
  isAvailable ??= process.platform === 'linux' && process.arch in SYSTEM_CALLS && tryReaper();
  return isAvailable;
}

export function isReaper(pid: number): boolean {
  return readOrEmpty(() => [readFileSync(`/proc/${pid}/cmdline`, 'latin1')]).some((cmdline) =>
    cmdline.includes(SCRIPT),
  );
}

function tryReaper(): boolean {
  const { command, env } = wrapInReaper({ command: ['/bin/sh', '-c', ':'], env: {} });
  const { output } = spawnSync(command[0] as string, command.slice(1), {
    env,
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    timeout: SELF_TEST_TIMEOUT_MS,
  });
  return String(output?.[3]).endsWith('ended 0\n');
}

/**
 * The reaper reports on descriptor 3. It gets the program's arguments and environment in numbered variables, so that
 * LD_PRELOAD and PERL5OPT do not act on it, and a search for the program's command line does not find it.
 */
export function wrapInReaper({ command, env }: SpawnCommand): SpawnCommand {
  const script = path.join(ordealDirectory(), SCRIPT);
  const variables = Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
  const toNumberedVariables = (prefix: string, items: readonly string[]) =>
    Object.fromEntries(items.map((item, index) => [prefix + index, item]));
  return {
    command: ['perl', script, ...(SYSTEM_CALLS[process.arch] ?? []).map(String)],
    env: {
      PATH: process.env.PATH,
      ...toNumberedVariables('WORD_', command),
      ...toNumberedVariables('VARIABLE_', variables),
    },
  };
}

/** Parses "started PID", "failed ERRNO" or "ended STATUS". */
export function parseReaperReport(line: string): ReaperReport {
  const [kind, digits] = line.split(' ');
  const number = Number(digits);
  if (kind === 'started') return { kind, pid: number };
  if (kind === 'failed') return { kind, error: getSystemErrorName(-number) };
  // A status of wait(2) has the signal in its low 7 bits, and the exit code in its second byte.
  const signal = number & 0x7f;
  if (signal === 0) return { kind: 'ended', code: number >> 8, signal: null };
  const [name = String(signal)] = Object.entries(constants.signals).find(([, value]) => value === signal) ?? [];
  return { kind: 'ended', code: null, signal: name };
}

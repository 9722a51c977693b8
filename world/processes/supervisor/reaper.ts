/**
 * Runs a node's program under a subreaper (prctl(2)), so that a kill or a pause reaches everything that it starts.
 * Nothing else keeps track of all descendants: a process whose parent exits leaves the process tree, and one that sets
 * its title overwrites Ordeal's marker in its environment.
 *
 * Node.js cannot be a subreaper, so reaper.pl is: Perl needs neither root nor a compiler, and most Linux systems have
 * it. The program itself is not made the subreaper, because it would not wait for the orphans.
 *
 * The reaper can also log where the program connects to, pass its sync and syncfs on to its disk, and give it a boot
 * id (call-watch.pl).
 */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants, release } from 'node:os';
import path from 'node:path';
import { getSystemErrorName } from 'node:util';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { SYNC_ALL_IOCTL } from '../disk/control.ts';
import { readOrEmpty } from './process-tree.ts';

const SCRIPT = 'world/processes/supervisor/reaper.pl';
const SELF_TEST_TIMEOUT_MS = 20_000;
const SYSTEM_CALLS: { readonly [architecture: string]: readonly [prctl: number, setsid: number] } = {
  x64: [157, 112],
  arm64: [167, 157],
};

const WATCH_SCRIPT = 'world/processes/supervisor/call-watch.pl';
/** The numbers that WATCH_SCRIPT needs, on x64 and on arm64. `architecture` is the AUDIT_ARCH of seccomp(2). */
const WATCH_NUMBERS = {
  architecture: [0xc000003e, 0xc00000b7],
  bind: [49, 200],
  connect: [42, 203],
  execve: [59, 221],
  execveat: [322, 281],
  getxattr: [191, 8],
  listen: [50, 201],
  memfd_create: [319, 279],
  O_DIRECTORY: [0o200000, 0o40000],
  // arm64 has only openat.
  open: [2, 0xffffffff],
  openat: [257, 56],
  rt_sigprocmask: [14, 135],
  seccomp: [317, 277],
  sendmmsg: [307, 269],
  sendmsg: [46, 211],
  sendto: [44, 206],
  signalfd4: [289, 74],
  sync: [162, 81],
  syncfs: [306, 267],
} as const;
/** Earlier kernels can hold a system call, but cannot let it go on. */
const WATCH_KERNEL_MIN = '5.5';

/** Asks for a log of the program's connections, in the file `log` and under the name `node`. */
interface ConnectionWatch {
  readonly node: string;
  readonly log: string;
}

/** Asks that the program's sync and syncfs reach the disk that is mounted at `directory`. */
interface SyncWatch {
  readonly directory: string;
  /** What the program reads as the boot id, once that disk has lost power. */
  readonly bootId: string | undefined;
  /** Forgoes the watch where it would keep setuid from working. */
  readonly needsSetuid: boolean;
  /** The program has started without the watch. */
  onUnavailable(): void;
}

/** Only a program that runs under a reaper can be watched. */
export interface CallWatches {
  readonly connectionWatch?: ConnectionWatch;
  readonly syncWatch?: SyncWatch;
}

export interface SpawnCommand {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

export type ReaperReport =
  /** Precedes `started` if the program's system calls are watched. */
  | { readonly kind: 'watched' }
  /** The watch keeps this program from gaining privileges by setuid, setgid or a file capability. */
  | { readonly kind: 'denied'; readonly file: string }
  | { readonly kind: 'started'; readonly pid: number }
  | { readonly kind: 'failed'; readonly error: string }
  /** Precedes `ended` if a signal interrupted a call that the watch held. */
  | { readonly kind: 'interrupted' }
  | { readonly kind: 'ended'; readonly code: number | null; readonly signal: string | null }
  /** An orphan has ended. */
  | { readonly kind: 'reaped'; readonly pid: number; readonly code: number | null; readonly signal: string | null };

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
export function wrapInReaper({ command, env }: SpawnCommand, watches: CallWatches = {}): SpawnCommand {
  const script = path.join(ordealDirectory(), SCRIPT);
  const variables = Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
  const toNumberedVariables = (prefix: string, items: readonly string[]) =>
    Object.fromEntries(items.map((item, index) => [prefix + index, item]));
  return {
    command: ['perl', script, ...(SYSTEM_CALLS[process.arch] ?? []).map(String)],
    env: {
      PATH: process.env.PATH,
      ...buildWatchEnv(watches),
      ...toNumberedVariables('WORD_', command),
      ...toNumberedVariables('VARIABLE_', variables),
    },
  };
}

function buildWatchEnv({ connectionWatch, syncWatch }: CallWatches): NodeJS.ProcessEnv {
  if (connectionWatch === undefined && syncWatch === undefined) return {};
  if (release().localeCompare(WATCH_KERNEL_MIN, 'en', { numeric: true }) < 0) return {};
  const column = process.arch === 'x64' ? 0 : 1;
  return {
    WATCH_SCRIPT: path.join(ordealDirectory(), WATCH_SCRIPT),
    WATCH_NODE: connectionWatch?.node,
    WATCH_LOG: connectionWatch?.log,
    WATCH_DISK: syncWatch?.directory,
    WATCH_SYNC_IOCTL: String(SYNC_ALL_IOCTL),
    WATCH_BOOT_ID: syncWatch?.bootId,
    WATCH_NEEDS_SETUID: syncWatch?.needsSetuid ? '1' : '',
    WATCH_CALLS: Object.entries(WATCH_NUMBERS)
      .map(([name, numbers]) => `${name} ${numbers[column]}`)
      .join(' '),
  };
}

/** Parses "started PID", "failed ERRNO", "ended STATUS", "reaped STATUS PID", "denied FILE", or a kind alone. */
export function parseReaperReport(line: string): ReaperReport {
  const [kind, digits, pid] = line.split(' ');
  const number = Number(digits);
  if (kind === 'started') return { kind, pid: number };
  if (kind === 'denied') return { kind, file: line.slice('denied '.length) };
  if (kind === 'watched' || kind === 'interrupted') return { kind };
  if (kind === 'failed') return { kind, error: getSystemErrorName(-number) };
  if (kind === 'reaped') return { kind, pid: Number(pid), ...parseWaitStatus(number) };
  return { kind: 'ended', ...parseWaitStatus(number) };
}

/** A status of wait(2) has the signal in its low 7 bits, and the exit code in its second byte. */
function parseWaitStatus(status: number): { readonly code: number | null; readonly signal: string | null } {
  const signal = status & 0x7f;
  if (signal === 0) return { code: status >> 8, signal: null };
  const [name = String(signal)] = Object.entries(constants.signals).find(([, value]) => value === signal) ?? [];
  return { code: null, signal: name };
}

/**
 * Lists and kills process trees. A signal to a process alone, or to its group, would miss some of its descendants:
 * PostgreSQL, for example, gives each of its processes a group of its own.
 *
 * Reads /proc on Linux (proc(5)) and runs `ps` elsewhere. On Windows, a tree can be killed but not listed.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { IS_WINDOWS, whyPlatformLacks } from '../../../runtime/platform.ts';
import { killTree } from '../../../runtime/process/windows-processes.ts';

/** The state of a process that exists, where nothing more can be found out. */
const UNKNOWN_STATE = '?';

/**
 * The state letter of a process ("S" asleep, "R" running, "T" stopped, "Z" zombie), or null if there is no such
 * process.
 */
export function processState(pid: number): string | null {
  if (process.platform !== 'linux')
    return tryNullSignal(pid) === 'ESRCH'
      ? null
      : ps('-o', 'stat=', '-p', String(pid)).trim().charAt(0) || UNKNOWN_STATE;
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The process name before the state is in parentheses and may contain anything, parentheses included.
    return text.charAt(text.lastIndexOf(')') + 2);
  } catch {
    return null;
  }
}

let canReadStates: boolean | undefined;

/** Why this machine cannot pause a process and prove it; null if it can. */
export function whyCannotPause(): string | null {
  canReadStates ??= ![null, UNKNOWN_STATE].includes(processState(process.pid));
  return (
    whyPlatformLacks('pause') ?? (canReadStates ? null : 'it needs /proc or ps, to see that a process has stopped')
  );
}

/** Whether the process has exited, even if it has not been reaped yet. */
export function hasEnded(pid: number): boolean {
  return [null, 'Z', 'X'].includes(processState(pid));
}

/** The process and all its descendants. */
export function listProcessTree(
  root: number,
  childrenOf: (pid: number) => readonly number[] = createChildFinder(),
): number[] {
  const found = [root];
  for (let index = 0; index < found.length; index++) found.push(...childrenOf(found[index] as number));
  return found;
}

/** Whether the process belongs to a user whom this one may not signal. */
export const isSignalForbidden = (pid: number): boolean => tryNullSignal(pid) === 'EPERM';

function tryNullSignal(pid: number): string | undefined {
  try {
    process.kill(pid, 0);
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

/** A negative id names a process group. */
export function signalAll(pids: Iterable<number>, signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has already exited.
    }
  }
}

/** Kills a process that leads a group, and all its descendants. */
export function killProcessTree(root: number): void {
  if (IS_WINDOWS) killTree(root);
  else killAll(() => [-root, ...listProcessTree(root)]);
}

/** Kills the processes that `find` lists, and returns them. */
export function killAll(find: () => readonly number[]): readonly number[] {
  // Stop all of them before killing any, so that none can fork unnoticed or react to another's exit.
  const members = new Set<number>();
  for (;;) {
    const fresh = find().filter((pid) => !members.has(pid));
    if (fresh.length === 0) break;
    signalAll(fresh, 'SIGSTOP');
    for (const pid of fresh) members.add(pid);
  }
  signalAll(members, 'SIGKILL');
  return [...members];
}

/**
 * An environment variable that all of a node's processes inherit. Its value, the marker, is "TOKEN/NODE/START/", where
 * the token identifies the trial.
 */
export const MARKER_VARIABLE = 'ORDEAL_TRIAL_PROCESS';

/** Kills the processes of a trial that left their node's process tree. */
export function killStrays(token: string): void {
  findProcessesByEnv(`${MARKER_VARIABLE}=${token}`).forEach(killProcessTree);
}

/** Finds processes with this text in their environment, including those that left their process tree, as daemons do. */
export function findProcessesByEnv(marker: string): number[] {
  return readEnvironments().flatMap(({ pid, text }) => (text.includes(marker) ? pid : []));
}

/** Extends a map keyed by process id: each process that has the same marker as one in the map gets the same value. */
export function addProcessesWithSameMarker<Value>(processes: ReadonlyMap<number, Value>): Map<number, Value> {
  const pattern = new RegExp(`${MARKER_VARIABLE}=[\\w/-]+`);
  const marked = readEnvironments().flatMap(
    ({ pid, text }) => pattern.exec(text)?.map((marker) => ({ pid, marker })) ?? [],
  );
  const all = new Map(processes);
  for (const [root, value] of processes) {
    const rootMarker = marked.find(({ pid }) => pid === root)?.marker;
    for (const { pid, marker } of marked) if (marker === rootMarker) all.set(pid, value);
  }
  return all;
}

function readEnvironments(): { readonly pid: number; readonly text: string }[] {
  if (process.platform !== 'linux') {
    return ps('-A', '-E', '-ww', '-o', 'pid=,command=')
      .split('\n')
      .map((line) => ({ pid: Number.parseInt(line, 10), text: line }));
  }
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0)
    .map((pid) => ({ pid, text: readOrEmpty(() => [readFileSync(`/proc/${pid}/environ`, 'latin1')]).join() }));
}

export function createChildFinder(): (pid: number) => readonly number[] {
  return (process.platform === 'linux' && procChildFinder) || createPsChildFinder();
}

/** The kernel lists children under the thread that started them. */
const procChildFinder = existsSync(`/proc/self/task/${process.pid}/children`) ? readChildrenFromProc : null;

function readChildrenFromProc(pid: number): readonly number[] {
  return readOrEmpty(() => readdirSync(`/proc/${pid}/task`)).flatMap((thread) =>
    readOrEmpty(() => readFileSync(`/proc/${pid}/task/${thread}/children`, 'latin1').match(/\d+/g) ?? []).map(Number),
  );
}

/** Returns an empty list if `read` throws, as it does when a process exits while its files in /proc are being read. */
export function readOrEmpty(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    return [];
  }
}

function createPsChildFinder(): (pid: number) => readonly number[] {
  const children = new Map<number, number[]>();
  for (const line of ps('-A', '-o', 'pid=,ppid=').split('\n')) {
    const [pid, parent] = line.trim().split(/\s+/).map(Number);
    if (pid === undefined || parent === undefined) continue;
    children.getOrInsert(parent, []).push(pid);
  }
  return (pid) => children.get(pid) ?? [];
}

/** Ignores errors, because ps also fails when it has nothing to list. */
function ps(...args: string[]): string {
  // The ps of Git for Windows has process ids of its own.
  if (IS_WINDOWS) return '';
  try {
    return execFileSync('ps', args, { encoding: 'utf8', maxBuffer: 2 ** 26, stdio: ['ignore', 'pipe', 'ignore'] });
  } catch {
    return '';
  }
}

/**
 * Watches a child process that may die. A command that must outlive a crash of its own code runs its command line again
 * in such a child. The child writes notes to a pipe, synchronously, so that they arrive even if it then hangs or dies.
 */

import type { ChildProcess } from 'node:child_process';
import { writeSync } from 'node:fs';

export interface ChildEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Such as "exit code 1" or "signal SIGSEGV". */
  readonly exitReason: string;
}

/** Output may arrive after the exit, and a grandchild may keep a pipe open. */
const DRAIN_MS = 500;
const PARENT_PID_ENV = 'ORDEAL_SUPERVISOR';
const NOTES_DESCRIPTOR = 3;
const EXIT_BROKEN_PIPE = 141;

/** Resolves once the child has exited and its output is read. Rejects if it could not be started. */
export function waitForEnd(child: ChildProcess): Promise<ChildEnd> {
  return new Promise((resolve, reject) => {
    child.on('error', reject).on('exit', (code, signal) => {
      const end = (): void =>
        resolve({ code, signal, exitReason: signal === null ? `exit code ${code}` : `signal ${signal}` });
      child.on('close', end);
      setTimeout(end, DRAIN_MS).unref();
    });
  });
}

/** Whether `rerunInChild` has started this process. Grandchildren inherit the variable, but have another parent. */
export const isWatched = process.env[PARENT_PID_ENV] === String(process.ppid);

/** A debugger would be attached to the parent, which does none of the work. */
export const mayRerunInChild = (): boolean =>
  !isWatched && ![...process.execArgv, process.env.NODE_OPTIONS].some((flag) => flag?.includes('--inspect'));

/** Runs this process's command line again. `listNotes` returns what the child has passed to `notifyParent` so far. */
export function rerunInChild<Note>(stderr: 'inherit' | 'pipe') {
  // Loaded here, because most checks need no child, and take only milliseconds.
  const { spawn } = process.getBuiltinModule('node:child_process');
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    stdio: ['inherit', 'inherit', stderr, 'pipe'],
    env: { ...process.env, npm_lifecycle_event: undefined, [PARENT_PID_ENV]: String(process.pid) },
  });
  const chunks: Buffer[] = [];
  child.stdio[NOTES_DESCRIPTOR]?.on('data', (chunk: Buffer) => chunks.push(chunk));
  const listNotes = (): Note[] =>
    String(Buffer.concat(chunks))
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  return { child, ended: waitForEnd(child), listNotes };
}

/** Does nothing in a process that is not watched. Exits if the parent is gone. */
export function notifyParent<Note>(note: Note): void {
  try {
    if (isWatched) writeSync(NOTES_DESCRIPTOR, `${JSON.stringify(note)}\n`);
  } catch {
    process.exit(EXIT_BROKEN_PIPE);
  }
}

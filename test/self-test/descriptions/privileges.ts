/** How a server starts that uses a setuid program, and the flaws of a start that look like a lack of privileges. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { SETUID_PROGRAM, startFlawOf } from '../case.ts';
import { JOURNAL, note } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';

const FOREVER_MS = 600_000;
/** Python code that runs its arguments. The call of prctl is PR_SET_DUMPABLE. */
const LAUNCHERS: { readonly [shownBy: string]: string } = {
  'setuid-by-descriptor': 'import os, sys; os.execve(os.open(sys.argv[1], os.O_PATH), sys.argv[1:], {})',
  'unread-setuid': 'import ctypes, os, sys; ctypes.CDLL(None).prctl(4, 0); os.execv(sys.argv[1], sys.argv[1:])',
};

const besideServer = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Returns whether the server may write. */
export async function startWithPrivileges(id: string): Promise<boolean> {
  const { privileges } = thisCase;
  if (privileges === null) return true;
  const { neededAt, without, shownBy } = privileges;
  const start = existsSync('log') ? 'restart' : 'first-start';
  const isNeeded = neededAt === 'every-start' || neededAt === start;
  if (shownBy !== 'complaint' && (isNeeded || neededAt === 'no-start')) runSetuidProgram(LAUNCHERS[shownBy]);
  if (start === 'first-start' && failsThisStart(id)) await failToStart(id);
  if (!isNeeded || /NoNewPrivs:\s+0/.test(readFileSync('/proc/self/status', 'utf8'))) return true;
  note(`was denied privileges at a ${start}`);
  complain();
  if (without === 'exits') process.exit(1);
  if (without === 'waits') await sleep(FOREVER_MS);
  return false;
}

function runSetuidProgram(launcher: string | undefined): void {
  if (launcher === undefined) spawnSync(besideServer(SETUID_PROGRAM), ['--help']);
  else spawnSync('python3', ['-c', launcher, besideServer(SETUID_PROGRAM), '--help']);
}

/** The line is never the same twice, as in a real log. */
function complain(): void {
  if (thisCase.privileges?.shownBy.includes('setuid')) return;
  console.error(`${new Date().toISOString()} [${process.pid}] cannot lock its memory: Operation not permitted`);
}

/** The count lies outside the node's directory. It begins anew in each trial, unless only one trial is flawed. */
function failsThisStart(id: string): boolean {
  if (startFlawOf(thisCase) === undefined) return false;
  const folder = thisCase.flawedTrial === null ? '..' : besideServer(JOURNAL);
  const marks = Array.from({ length: thisCase.failedStarts }, (_, at) => `${folder}/${id}-failed-start-${at}`);
  const mark = marks.find((file) => !existsSync(file));
  if (mark !== undefined) writeFileSync(mark, '');
  return mark !== undefined;
}

async function failToStart(id: string): Promise<void> {
  const flaw = startFlawOf(thisCase);
  note('misbehaved');
  note(`${id} failed to start`);
  complain();
  if (flaw === 'aborts-at-start') process.kill(process.pid, 'SIGABRT');
  if (flaw === 'exits-at-start') process.exit(1);
  await sleep(FOREVER_MS);
}

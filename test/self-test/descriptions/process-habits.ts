/** What a server does as a process: it may detach a worker, crash, or exit when the primary is away. */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { note } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';
import { isWorker, WORKER } from '../store/worker.ts';

/** Long enough to look ready, and to write down a pause. */
const EXIT_AFTER_MS = 300;

/** The worker has no port, no parent and no environment to be found by. */
export function detachWorker(): void {
  if (existsSync('worker') && isWorker(readFileSync('worker', 'utf8'))) note('a worker survived a kill');
  const script = 'setsid env -i "$@" >/dev/null 2>&1 & printf $!';
  const pid = execFileSync('sh', ['-c', script, 'sh', ...WORKER], { encoding: 'utf8' });
  writeFileSync('worker', pid);
  note(`worker ${pid}`);
}

export function crash(throws: boolean): void {
  note('misbehaved');
  note('aborted');
  if (throws) throw new Error('the store cannot close');
  process.kill(process.pid, 'SIGABRT');
}

export function exitWithoutPrimary(): void {
  setTimeout(() => {
    if (thisCase.flaws.includes('keeps-exiting')) writeFileSync('stale-lock', '');
    process.exit(1);
  }, EXIT_AFTER_MS);
}

export function exitIfLocked(): void {
  if (!existsSync('stale-lock')) return;
  note('misbehaved');
  note('keeps exiting');
  setTimeout(() => process.exit(1), EXIT_AFTER_MS);
}

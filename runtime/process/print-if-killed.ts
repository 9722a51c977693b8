/**
 * A message for the case that this process dies without running any more code, as it does when a native addon crashes.
 */

import { spawn } from 'node:child_process';

/**
 * A shell prints `text` to standard error once its pipe from this process breaks. The returned function, or an orderly
 * exit, cancels that.
 */
export function printIfKilled(text: string): () => void {
  const shell = spawn('sh', ['-c', 'read _ || printf "%s\\n" "$0" >&2', text], { stdio: ['pipe', 'ignore', 2] });
  shell.on('error', () => {});
  const cancel = (): void => {
    process.off('exit', cancel);
    shell.kill('SIGKILL');
  };
  process.on('exit', cancel);
  return cancel;
}

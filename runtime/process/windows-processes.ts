/** Starting and killing processes on Windows, which has no signals, no process groups and no shebang lines. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { IS_WINDOWS } from '../platform.ts';

const KILL_TIMEOUT_MS = 10_000;

export const ONLY_EXECUTABLES_HINT =
  'Windows starts only .exe files, so name a script after its interpreter, and a .cmd file such as npm after "cmd /c"';

/**
 * Detects a script beforehand, because spawning one fails with an unhelpful EINVAL or UNKNOWN. A script is any .cmd or
 * .bat name, or an existing file with an extension other than .exe and .com.
 */
export const isScriptOnWindows = (program: string): boolean =>
  IS_WINDOWS && /\.(?!(exe|com)$)[a-z]+$/i.test(program) && (/\.(cmd|bat)$/i.test(program) || existsSync(program));

/** Kills a running process and its descendants. They seem to exit by themselves, with code 1. */
export function killTree(pid: number): void {
  const taskkill = path.join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', 'taskkill.exe');
  spawnSync(taskkill, ['/F', '/T', '/PID', String(pid)], {
    stdio: 'ignore',
    windowsHide: true,
    timeout: KILL_TIMEOUT_MS,
  });
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // taskkill has done its work.
  }
}

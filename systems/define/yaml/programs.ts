/**
 * Runs the short-lived programs of a system in YAML, such as `prepare`, `status` and those of `admin`. They are killed
 * when they time out or Ordeal exits.
 */

import { execFile } from 'node:child_process';
import { isScriptOnWindows, ONLY_EXECUTABLES_HINT } from '../../../runtime/process/windows-processes.ts';
import { killProgram } from '../kill-program.ts';
import { resolvePrograms } from '../start-nodes.ts';
import { expandCommand, expandPlaceholders, type PlaceholderScope } from './placeholders.ts';

export interface ProgramTemplate {
  readonly command: readonly string[];
  readonly environment?: { readonly [name: string]: string } | undefined;
}

const activeStoppers = new Set<() => void>();

function stopAll(): void {
  for (const stop of activeStoppers) stop();
}

export function expandProgram({ command, environment = {} }: ProgramTemplate, scope: PlaceholderScope) {
  return {
    command: expandCommand(command, scope),
    environment: Object.fromEntries(
      Object.entries(environment).map(([name, value]) => [name, expandPlaceholders(value, scope)]),
    ),
  };
}

/** Resolves to the program's output. Rejects with its last line unless it exits with 0 in time. */
export async function runProgram(
  template: ProgramTemplate,
  scope: PlaceholderScope,
  folder: string,
  timeoutMs: number,
): Promise<string> {
  const [{ command: [file = '', ...args] = [], environment = {} } = {}] = resolvePrograms(
    expandProgram(template, scope),
    folder,
  );
  if (isScriptOnWindows(file)) throw new Error(`${file}: ${ONLY_EXECUTABLES_HINT}`);
  return new Promise((resolve, reject) => {
    const child = execFile(
      file,
      args,
      { cwd: folder, env: { ...process.env, ...environment } },
      (error, stdout, stderr) => {
        clearTimeout(timer);
        activeStoppers.delete(stop);
        if (activeStoppers.size === 0) process.off('exit', stopAll);
        const cause = (stderr.trim() || stdout.trim()).split('\n').at(-1) || error?.signal || `code ${error?.code}`;
        return error === null ? resolve(stdout) : reject(new Error(`${file} failed: ${cause}`));
      },
    );
    const stop = (): void => {
      if (child.pid !== undefined && child.exitCode === null) {
        killProgram(child.pid);
        reject(new Error(`${file} did not end within ${timeoutMs / 1000} s`));
      }
      // A process that it left in the background may hold these open.
      for (const output of [child.stdout, child.stderr]) output?.destroy();
    };
    const timer = setTimeout(stop, timeoutMs);
    if (activeStoppers.size === 0) process.on('exit', stopAll);
    activeStoppers.add(stop);
    child.stdin?.end();
  });
}

/** Runs the short programs of a description, such as `prepare`, `status` and those of `admin`. */

import { execFile } from 'node:child_process';
import { isScriptOnWindows, ONLY_EXECUTABLES_HINT } from '../../../runtime/process/windows-processes.ts';
import { killProgram } from '../kill-program.ts';
import { resolvePrograms } from '../start-nodes.ts';
import { filled, filledCommand, type Scope } from './placeholders.ts';

export interface Words {
  readonly command: readonly string[];
  readonly environment?: { readonly [name: string]: string } | undefined;
}

const running = new Set<() => void>();

function stopAll(): void {
  for (const stop of running) stop();
}

export function programAt({ command, environment = {} }: Words, scope: Scope) {
  return {
    command: filledCommand(command, scope),
    environment: Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, filled(value, scope)])),
  };
}

/** Resolves to the program's output. Rejects with its last line unless it exits with 0 in time. */
export async function run(words: Words, scope: Scope, folder: string, limitMs: number): Promise<string> {
  const [{ command: [file = '', ...rest] = [], environment = {} } = {}] = resolvePrograms(
    programAt(words, scope),
    folder,
  );
  if (isScriptOnWindows(file)) throw new Error(`${file}: ${ONLY_EXECUTABLES_HINT}`);
  return new Promise((resolve, reject) => {
    const child = execFile(
      file,
      rest,
      { cwd: folder, env: { ...process.env, ...environment } },
      (error, stdout, stderr) => {
        clearTimeout(timer);
        running.delete(stop);
        if (running.size === 0) process.off('exit', stopAll);
        const said = (stderr.trim() || stdout.trim()).split('\n').at(-1) || error?.signal || `code ${error?.code}`;
        return error === null ? resolve(stdout) : reject(new Error(`${file} failed: ${said}`));
      },
    );
    const stop = (): void => {
      if (child.pid !== undefined && child.exitCode === null) {
        killProgram(child.pid);
        reject(new Error(`${file} did not end within ${limitMs / 1000} s`));
      }
      // A process that it left in the background may hold these open.
      for (const output of [child.stdout, child.stderr]) output?.destroy();
    };
    const timer = setTimeout(stop, limitMs);
    if (running.size === 0) process.on('exit', stopAll);
    running.add(stop);
    child.stdin?.end();
  });
}

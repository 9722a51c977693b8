/** Runs the real `ordeal` command in a process of its own, as a person or CI would. */

import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

export const COMMAND = fileURLToPath(new URL('../../bin/ordeal.mjs', import.meta.url));

export interface CommandResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export function ordeal(...args: readonly string[]): Promise<CommandResult> {
  return start(process.cwd(), '', args);
}

/** Runs it in the given folder. */
export function ordealIn(folder: string, ...args: readonly string[]): Promise<CommandResult> {
  return start(folder, '', args);
}

/** Runs it with the given standard input. */
export function ordealWithInput(input: string | Buffer, ...args: readonly string[]): Promise<CommandResult> {
  return start(process.cwd(), input, args);
}

function start(cwd: string, input: string | Buffer, args: readonly string[]): Promise<CommandResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [COMMAND, ...args], { cwd, stdio: ['pipe', 'pipe', 'pipe'] });
    // A command that ignores its input closes the pipe.
    child.stdin.on('error', () => {});
    child.stdin.end(input);
    let out = '';
    let err = '';
    child.stdout.on('data', (text) => {
      out += text;
    });
    child.stderr.on('data', (text) => {
      err += text;
    });
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, out, err }));
  });
}

/** Runs the `ordeal` command for a benchmark, with a store that is deleted at the end. */

import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const COMMAND = fileURLToPath(new URL('../bin/ordeal.mjs', import.meta.url));
export const directory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
process.on('exit', () => rmSync(directory, { recursive: true, force: true }));

/** The command's JSON output, with its wall time. */
export function ordeal<Output>(...words: readonly (string | number)[]): Promise<Output & { readonly seconds: number }> {
  const began = performance.now();
  const all = [COMMAND, ...words.map(String), '--json', '--quiet', '--store', directory];
  return new Promise((resolve, reject) =>
    execFile(process.execPath, all, (_, out, err) => {
      if (out === '') reject(new Error(err));
      else resolve({ ...JSON.parse(out), seconds: Math.round((performance.now() - began) / 1000) });
    }),
  );
}

export interface Measured {
  readonly exitCode: number | null;
  readonly wallSeconds: number;
  readonly processorSeconds: number;
  readonly megabytes: number;
}

/** Runs `check` with the `ordeal` command of some checkout. It needs GNU time. */
export function measureCheck(command: string, words: readonly string[]): Measured {
  const began = performance.now();
  const timed = [process.execPath, command, 'check', ...words];
  const { status, stderr, error } = spawnSync('time', ['-f', '%U %S %M', ...timed], {
    stdio: ['ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
  });
  if (error !== undefined) throw new Error(`cannot run GNU time: ${error.message}`);
  const [user = 0, system = 0, kilobytes = 0] = (stderr.trim().split('\n').at(-1) ?? '').split(' ').map(Number);
  const wallSeconds = (performance.now() - began) / 1000;
  return { exitCode: status, wallSeconds, processorSeconds: user + system, megabytes: kilobytes / 1024 };
}

export const load = (): string => `load ${loadavg()[0]?.toFixed(1)}`;

/** Runs the `ordeal` command for the benchmarks. Its results go to a temporary directory that is deleted on exit. */

import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const COMMAND = fileURLToPath(new URL('../bin/ordeal.mjs', import.meta.url));
export const scratchDirectory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
process.on('exit', () => rmSync(scratchDirectory, { recursive: true, force: true }));

/** Runs `ordeal` with these arguments, and returns its JSON output with its wall time. */
export function runOrdeal<Output>(
  ...args: readonly (string | number)[]
): Promise<Output & { readonly seconds: number }> {
  const began = performance.now();
  const argv = [COMMAND, ...args.map(String), '--json', '--quiet', '--store', scratchDirectory];
  return new Promise((resolve, reject) =>
    execFile(process.execPath, argv, (_, stdout, stderr) => {
      if (stdout === '') reject(new Error(stderr));
      else resolve({ ...JSON.parse(stdout), seconds: Math.round((performance.now() - began) / 1000) });
    }),
  );
}

export interface CheckMeasurement {
  readonly exitCode: number | null;
  readonly wallSeconds: number;
  readonly processorSeconds: number;
  readonly megabytes: number;
}

/** Runs `check` with the `ordeal` command of some checkout. It needs GNU time. */
export function measureCheck(command: string, args: readonly string[]): CheckMeasurement {
  const began = performance.now();
  const argv = [process.execPath, command, 'check', ...args];
  const { status, stderr, error } = spawnSync('time', ['-f', '%U %S %M', ...argv], {
    stdio: ['ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
  });
  if (error !== undefined) throw new Error(`cannot run GNU time: ${error.message}`);
  const [user = 0, system = 0, kilobytes = 0] = (stderr.trim().split('\n').at(-1) ?? '').split(' ').map(Number);
  const wallSeconds = (performance.now() - began) / 1000;
  return { exitCode: status, wallSeconds, processorSeconds: user + system, megabytes: kilobytes / 1024 };
}

export const describeLoadAverage = (): string => `load ${loadavg()[0]?.toFixed(1)}`;

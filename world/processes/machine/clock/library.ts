/**
 * Builds the LD_PRELOAD library that shifts a node's wall clock. It compiles shift.c at its first use on a machine, and
 * caches the library only if the program self-test.c finds that it works there.
 */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { cacheParent, digestOfSources, ensureCacheFolder, runCompiler } from '../../../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../../../runtime/compiled.ts';
import { requirePlatformFeature } from '../../../../runtime/platform.ts';
import { createTemporaryFolder } from '../../../../runtime/temporary-folder.ts';
import { FakeClock } from './fake-clock.ts';

const SELF_TEST_TIMEOUT_MS = 20_000;
const SELF_TEST_OFFSETS_MS = [-3_600_500, 3_600_500];

let cachedReason: string | null | undefined;

/** Why this machine cannot shift a program's clock; null if it can. */
export function whyNoFakeClock(): string | null {
  try {
    if (cachedReason === undefined) ensureClockLibrary();
    cachedReason ??= null;
  } catch (error) {
    cachedReason = (error as Error).message;
  }
  return cachedReason;
}

/** The path of the library. Throws an Error that says why this machine cannot have it. */
export function ensureClockLibrary(): string {
  requirePlatformFeature('faketime');
  const library = path.join(
    ensureCacheFolder('clock'),
    `shift-${digestOfSources(['shift.c', 'self-test.c'].map(sourcePath))}.so`,
  );
  if (!fs.existsSync(library)) build(library);
  return library;
}

const sourcePath = (name: string): string => path.join(ordealDirectory(), 'world/processes/machine/clock', name);

/** Builds in a folder of its own, because several trials may do so at once. */
function build(library: string): void {
  using folder = createTemporaryFolder(path.dirname(library));
  const draft = path.join(folder.path, 'shift.so');
  const program = path.join(folder.path, 'self-test');
  compile('shift.c', draft, '-shared', '-fPIC');
  compile('self-test.c', program);
  const clock = new FakeClock(path.join(folder.path, 'clock'), draft);
  for (const offsetMs of SELF_TEST_OFFSETS_MS) runSelfTest(program, clock, offsetMs);
  fs.chmodSync(draft, 0o755);
  fs.renameSync(draft, library);
}

function compile(name: string, output: string, ...options: readonly string[]): void {
  runCompiler(name, ['-pthread', ...options, '-o', output, sourcePath(name)]);
}

function runSelfTest(program: string, clock: FakeClock, offsetMs: number): void {
  clock.shift(offsetMs);
  const seconds = [process.hrtime()[0], Math.round((Date.now() + offsetMs) / 1000)];
  const { status, error, stdout } = spawnSync(program, seconds.map(String), {
    encoding: 'utf8',
    timeout: SELF_TEST_TIMEOUT_MS,
    env: clock.environment(),
  });
  if (status === 0) return;
  const check = stdout?.trim().split('\n').at(-1);
  throw new Error(
    check
      ? `in a test with a shifted clock, ${check} went wrong`
      : `a test program did not run (${error?.message ?? 'it crashed'}); if ${cacheParent()} is mounted noexec, set TMPDIR`,
  );
}

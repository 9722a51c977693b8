/** Compiles shift.c at its first use on a machine, and keeps the library only if probe.c finds that it works there. */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ordealDirectory } from '../../../../runtime/compiled.ts';
import { FakeClock } from './fake-clock.ts';

const COMPILE_TIMEOUT_MS = 60_000;
const PROBE_TIMEOUT_MS = 20_000;
const PROBE_OFFSETS_MS = [-3_600_500, 3_600_500];
const INSTALL = 'on Debian and Ubuntu: apt-get install gcc libc6-dev';

let refusal: string | null | undefined;

/** Why this machine cannot shift a program's clock; null if it can. */
export function refusalOfFakeClock(): string | null {
  try {
    if (refusal === undefined) clockLibrary();
    refusal ??= null;
  } catch (error) {
    refusal = (error as Error).message;
  }
  return refusal;
}

/** The path of the library. Throws an Error that says why this machine cannot have it. */
export function clockLibrary(): string {
  if (process.platform !== 'linux') throw new Error('it needs Linux: use a Linux VM or CI');
  const hash = createHash('sha256').update(process.arch);
  for (const name of ['shift.c', 'probe.c']) hash.update(fs.readFileSync(source(name)));
  const library = path.join(cacheFolder(), `shift-${hash.digest('hex').slice(0, 16)}.so`);
  if (!fs.existsSync(library)) build(library);
  return library;
}

const source = (name: string): string => path.join(ordealDirectory(), 'world/processes/machine/clock', name);

/** Not in the home folder, because a server that switches to another user must still be able to load the library. */
function cacheFolder(): string {
  const folder = path.resolve(tmpdir(), `ordeal-clock-${process.getuid?.()}`);
  fs.mkdirSync(folder, { recursive: true, mode: 0o755 });
  const { uid, mode } = fs.lstatSync(folder);
  if (uid !== process.getuid?.() || (mode & 0o022) !== 0)
    throw new Error(`another user can change ${folder}: remove it, or set TMPDIR`);
  fs.chmodSync(folder, 0o755);
  return folder;
}

/** Builds in a folder of its own, because several trials may do so at once. */
function build(library: string): void {
  const folder = fs.mkdtempSync(`${library}-`);
  try {
    const [draft, probe] = [path.join(folder, 'shift.so'), path.join(folder, 'probe')];
    compile('shift.c', draft, '-shared', '-fPIC');
    compile('probe.c', probe);
    const clock = new FakeClock(path.join(folder, 'clock'), draft);
    for (const offsetMs of PROBE_OFFSETS_MS) runProbe(probe, clock, offsetMs);
    fs.chmodSync(draft, 0o755);
    fs.renameSync(draft, library);
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

function compile(name: string, output: string, ...options: readonly string[]): void {
  const { status, error, stderr } = spawnSync(
    'cc',
    ['-O2', '-Wall', '-Wextra', '-Werror', '-pthread', ...options, '-o', output, source(name)],
    { encoding: 'utf8', timeout: COMPILE_TIMEOUT_MS, env: { ...process.env, LC_ALL: 'C' } },
  );
  if (status === 0) return;
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT')
    throw new Error(`it needs the C compiler cc; ${INSTALL}`);
  const said = error?.message ?? /error: .*/.exec(stderr)?.[0] ?? stderr.trim();
  throw new Error(`cc could not compile ${name} (${said}); if headers are missing, ${INSTALL}`);
}

function runProbe(probe: string, clock: FakeClock, offsetMs: number): void {
  clock.shift(offsetMs);
  const seconds = [process.hrtime()[0], Math.round((Date.now() + offsetMs) / 1000)];
  const { status, error, stdout } = spawnSync(probe, seconds.map(String), {
    encoding: 'utf8',
    timeout: PROBE_TIMEOUT_MS,
    env: clock.environment(),
  });
  if (status === 0) return;
  const check = stdout?.trim().split('\n').at(-1);
  throw new Error(
    check
      ? `in a test with a shifted clock, ${check} went wrong`
      : `a test program did not run (${error?.message ?? 'it crashed'}); if ${tmpdir()} is mounted noexec, set TMPDIR`,
  );
}

import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { cacheParent } from '../../../../runtime/c-compiler.ts';
import { FakeClock } from '../../../../world/processes/machine/clock/fake-clock.ts';
import { ensureClockLibrary, whyNoFakeClock } from '../../../../world/processes/machine/clock/library.ts';
import { JEMALLOC, lacks } from '../../../needs.ts';

const HOUR_MS = 3_600_000;

afterEach(() => void vi.unstubAllEnvs());

/** Its path has no space, so that it can hold the library. */
function scratch(): string {
  const folder = fs.mkdtempSync(`${cacheParent()}/ordeal-clock-test-`);
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  return folder;
}

function createShiftedClock(offsetMs: number): FakeClock {
  const clock = new FakeClock(`${scratch()}/clock`, ensureClockLibrary());
  clock.shift(offsetMs);
  return clock;
}

function compile(name: string, ...options: string[]): string {
  const program = `${scratch()}/program`;
  execFileSync('cc', ['-pthread', '-o', program, fileURLToPath(new URL(name, import.meta.url)), ...options]);
  return program;
}

// Skipped only without a compiler: a refusal for any other reason is a failure.
describe.skipIf(lacks('linux', 'cc'))('a shifted clock', () => {
  it('passes its self-test', () => expect(whyNoFakeClock()).toBeNull());

  it('counts as read only once a program reads it', () => {
    const clock = createShiftedClock(0);
    const hoursOff = () =>
      Math.round(
        Number(execFileSync('/bin/date', ['+%s'], { env: clock.environment() })) / 3600 - Date.now() / HOUR_MS,
      );
    expect(Math.abs(hoursOff())).toBe(0);
    expect(clock.takeWasRead()).toBe(false);
    clock.shift(-HOUR_MS);
    expect(clock.takeWasRead()).toBe(false);
    expect(hoursOff()).toBe(-1);
    expect(clock.takeWasRead()).toBe(true);
    expect(clock.takeWasRead()).toBe(false);
  });

  it('keeps the length of the waits that the self-test does not try', () => {
    const program = compile('waits.c');
    for (const offsetMs of [HOUR_MS, -HOUR_MS])
      expect(
        spawnSync(program, { env: createShiftedClock(offsetMs).environment(), encoding: 'utf8', timeout: 20_000 }),
      ).toMatchObject({
        stdout: expect.stringMatching(/done\n$/),
        status: 0,
      });
  });

  it.skipIf(lacks('jemalloc'))('leaves a program its own allocator', () => {
    const { status } = spawnSync(compile('allocator.c', JEMALLOC), {
      env: createShiftedClock(HOUR_MS).environment(),
      timeout: 20_000,
    });
    expect(status).toBe(0);
  });

  it('reaches a program built with AddressSanitizer, and keeps its options', () => {
    const env = createShiftedClock(HOUR_MS).environment({ ASAN_OPTIONS: 'detect_leaks=0' });
    expect(env.ASAN_OPTIONS).toContain('detect_leaks=0');
    const seconds = execFileSync(compile('now.c', '-fsanitize=address'), { env, timeout: 20_000 });
    expect(Math.round(Number(seconds) / 3600 - Date.now() / HOUR_MS)).toBe(1);
  });

  it.each(['a b', 'a:b'])('works with a TMPDIR named "%s"', (name) => {
    const folder = `${scratch()}/${name}`;
    fs.mkdirSync(folder);
    vi.stubEnv('TMPDIR', folder);
    const seconds = execFileSync('/bin/date', ['+%s'], { env: createShiftedClock(HOUR_MS).environment() });
    expect(Math.round(Number(seconds) / 3600 - Date.now() / HOUR_MS)).toBe(1);
  });

  it('is refused, and not cached, if the self-test finds a wait that goes wrong', () => {
    const folder = scratch();
    const cc = execFileSync('sh', ['-c', 'command -v cc'], { encoding: 'utf8' }).trim();
    // This compiler renames the library's timerfd_settime, so that deadlines reach the kernel unchanged.
    const script = `case "$*" in *-shared*) set -- -Dtimerfd_settime=unused "$@";; esac; exec ${cc} "$@"`;
    fs.writeFileSync(`${folder}/cc`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    vi.stubEnv('PATH', `${folder}:${process.env.PATH}`).stubEnv('TMPDIR', folder);
    expect(ensureClockLibrary).toThrow('timerfd_settime on the wall clock went wrong');
    expect(fs.readdirSync(`${folder}/ordeal-clock-${process.getuid?.()}`)).toEqual([]);
  });

  it('is refused without a compiler', () => {
    const folder = scratch();
    vi.stubEnv('PATH', folder).stubEnv('TMPDIR', folder);
    expect(ensureClockLibrary).toThrow(/needs the C compiler cc.*apt-get install gcc/);
  });

  it('is refused if others can replace the library', () => {
    const folder = scratch();
    const cache = `${folder}/ordeal-clock-${process.getuid?.()}`;
    fs.mkdirSync(cache);
    fs.chmodSync(cache, 0o777);
    vi.stubEnv('TMPDIR', folder);
    expect(ensureClockLibrary).toThrow('another user can change');
  });
});

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findSyscallName } from '../../../../world/simulator/programs/build.ts';
import { Tracer } from '../../../../world/simulator/programs/tracer.ts';
import { lacksPtrace } from '../../../needs.ts';
import { seriesLength } from '../../../series-length.ts';
import { until } from '../../../until.ts';
import { compileCases, listCases, runNatively, runToEnd, WALL_MS } from './run-cases.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-cases-'));
const CASES = path.join(folder, 'cases');
const SEQUENCES = Number(process.env.ORDEAL_CALL_SEQUENCES ?? seriesLength({ suite: 6, nightly: 50 }));
const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
let tracer: Tracer;

const newFolder = (): string => mkdtempSync(path.join(folder, 'run-'));

function start(command: readonly string[], seed = 1, run = 0) {
  return tracer.start(0, { command, environment: ['PATH=/usr/bin:/bin'], directory: newFolder(), seed, run });
}

function run(words: string, seed = 1, input = '', runs = 0) {
  start([CASES, ...words.split(' ')], seed, runs);
  return runToEnd(tracer, 0, WALL_MS, input);
}

async function expectAsOnLinux(words: string, seeds: readonly number[]): Promise<void> {
  const expected = await runNatively(CASES, words.split(' '), newFolder());
  for (const seed of seeds) {
    // The seed also counts as the number of restarts, after which ids are much larger.
    const { outcome, detail, lines } = run(words, seed, '', seed);
    expect({ lines, outcome, detail }).toEqual({ lines: expected, outcome: 'exited', detail: 0 });
  }
}

/** The wall clock jumps after ten seconds. */
function afterJump(words: string, jumpMs: number): string[] {
  start([CASES, ...words.split(' ')]);
  for (let next = 0; next < 1e10;) next = tracer.step(0, next, WALL_MS, '').nextNs ?? 1e10;
  return runToEnd(tracer, 1e10 + 5e7, WALL_MS + jumpMs).lines;
}

function processesOf(word: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith(`${CASES}\0${word}`);
    } catch {
      return false;
    }
  });
}

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(await lacksPtrace())('the tracer', () => {
  beforeAll(async () => {
    compileCases(folder);
    tracer = await Tracer.acquire();
    return () => tracer.close();
  });

  it.each(listCases('CASE'))('agrees with Linux: %s', (name) => expectAsOnLinux(name, [0, 1, 50]));

  it.each(Array.from({ length: SEQUENCES }, (_, at) => at + 1))('agrees with Linux on sequence %s', (seed) =>
    expectAsOnLinux(`sequence ${seed}`, [seed]),
  );

  it('lets no call find a process outside the program', () => {
    const { outcome, lines } = run(`asks_about_a_stranger ${process.pid}`);
    expect(lines).not.toEqual([]);
    expect(outcome).toBe('exited');
    expect(lines.filter((line) => !line.endsWith(': No such process'))).toEqual([]);
  });

  it('lacks newer calls, as an older kernel does', () => {
    const { outcome, lines } = run('newer_calls');
    expect(lines).not.toEqual([]);
    expect(outcome).toBe('exited');
    expect(lines.filter((line) => !line.endsWith(': Function not implemented'))).toEqual([]);
  });

  it.each([
    ['sleep', 0],
    ['futex', 2],
    ['timer', 4],
    ['timerfd', 6],
  ])('lets a %s follow jumps of the wall clock, unless it waits for a duration', (_, number) => {
    const ends = (which: number) => [200_000, 20_000, -20_000].flatMap((ms) => afterJump(`one_minute ${which}`, ms));
    expect(ends(number)).toEqual(['woken at 10000', 'woken at 40000', 'woken at 80000']);
    expect(ends(number + 1)).toEqual(['woken at 60000', 'woken at 60000', 'woken at 60000']);
  });

  it('tells of a jump through a timerfd that asks for it', () => {
    expect(afterJump('watches_for_jumps', -1000)).toEqual(['cancelled at 10000']);
  });

  it.each([
    ['waits', ['sleep at 3600000', 'poll at 3600500', 'select at 3601500', 'condition at 3603500']],
    ['timers', ['timerfd at 2000', 'three more at 5000', 'alarm at 7000']],
    ['shell', ['shell at 2000']],
    ['watch_clock', ['clock at 300', 'poll at 600']],
  ])('runs "%s" in virtual time', (name, lines) => {
    expect(run(name)).toMatchObject({ outcome: 'exited', detail: 0, lines });
  });

  it('gives the same random bytes, ids and addresses for a seed, and others after a restart', () => {
    const first = run('chance');
    const again = run('chance');
    const other = run('chance', 2);
    const restarted = run('chance', 1, '', 1);
    expect(again.lines).toEqual(first.lines);
    expect(new Set([first, other, restarted].flatMap(({ lines }) => lines.slice(0, 2))).size).toBe(6);
    expect(Number.parseInt(restarted.lines[2] ?? '', 10)).not.toBe(Number.parseInt(first.lines[2] ?? '', 10));
  });

  it('answers calls for ids without a stop on x86-64', () => {
    const addedStops = run('asks_for_ids 1000').stops - run('asks_for_ids 0').stops;
    expect(addedStops).toBe(process.arch === 'x64' ? 0 : 4000);
  });

  it('lets as much time pass in a loop of calls for ids as in one of calls that stop', () => {
    const { lines } = run('asks_for_ids 6000');
    expect(lines).not.toEqual(['0 ms']);
    expect(lines).toEqual(run('asks_for_parent 6000').lines);
  });

  it('orders threads by the seed', () => {
    const orders = (): string[] => [1, 2, 3, 4, 5, 6].map((seed) => run('threads', seed).lines.join());
    const first = orders();
    expect(orders()).toEqual(first);
    expect(new Set(first).size).toBeGreaterThan(3);
    for (const order of first) expect([...order].sort().join('')).toBe('aaaabbbbcccc');
  });

  it('passes on far more input and output than a pipe holds', () => {
    const line = 'é'.repeat(1_500_000);
    const { outcome, lines } = run('echo', 1, `${line}\n`);
    expect(outcome).toBe('waiting');
    expect(lines.length).toBe(1);
    expect(lines[0]?.length).toEqual(line.length);
  });

  it('lets the wall clock jump back while the monotonic one goes on', () => {
    run('both_clocks');
    const read = (steadyNs: number, wallMs: number) => String(tracer.step(0, steadyNs, wallMs, 'x').output);
    expect(read(1e9 + 1e5, WALL_MS)).toBe(`1000 ${WALL_MS + 1000}\n`);
    expect(read(2e9 + 1e5, WALL_MS - 5000)).toBe(`2000 ${WALL_MS - 3000}\n`);
  });

  it.each([
    ['spin', 'spins'],
    ['spin_with_calls', 'spins'],
    ['forks', 'forks'],
    ['flood', 'floods'],
    ['listens', 'uses-socket'],
  ])('stops "%s" and leaves no process of it', (name, outcome) => {
    expect(run(name).outcome).toBe(outcome);
    expect(processesOf(name)).toEqual([]);
  });

  it.each(listCases('REFUSED'))('refuses %s, and names the call', (name) => {
    const { outcome, detail } = run(name);
    expect(outcome).toBe('unhandled-call');
    expect(findSyscallName(detail)).toEqual(name);
  });

  it('says why a program cannot start', () => {
    start(['no-such-program']);
    const { outcome, errors } = tracer.step(0, 0, 0, '');
    expect(outcome).toBe('not-started');
    expect(String(errors)).toBe('no-such-program: No such file or directory\n');
  });

  it('kills the children of a program with it', () => {
    run('leaves_children');
    expect(processesOf('leaves_children').length).toBe(4);
    tracer.kill(0);
    expect(processesOf('leaves_children')).toEqual([]);
  });

  it('leaves no process and no file when Ordeal is killed', async () => {
    const script = `
      import { Tracer } from ${JSON.stringify(here('../../../../world/simulator/programs/tracer.ts'))};
      const tracer = await Tracer.acquire();
      tracer.start(0, { command: [${JSON.stringify(CASES)}, 'leaves_children'], environment: [], directory: '/', seed: 0, run: 0 });
      tracer.step(0, 0, 0, '');
      console.log(tracer.folder);
      process.stdin.resume();`;
    const owner = spawn(process.execPath, ['--input-type=module', '-e', script]);
    const left = String(await once(owner.stdout, 'data')).trim();
    expect(processesOf('leaves_children').length).toBe(4);
    expect(existsSync(left)).toBe(true);
    owner.kill('SIGKILL');
    await until(() => processesOf('leaves_children').length === 0 && !existsSync(left), 'the tracer to clean up');
  });
});

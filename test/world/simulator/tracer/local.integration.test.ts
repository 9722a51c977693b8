import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { findSyscallName } from '../../../../world/simulator/programs/build.ts';
import { explainEnding } from '../../../../world/simulator/programs/ending.ts';
import { Tracer, type TracerLaunch } from '../../../../world/simulator/programs/tracer.ts';
import { SLOTS } from '../../../../world/simulator/protocol/constants.ts';
import { lacksPtrace } from '../../../needs.ts';
import { until } from '../../../until.ts';
import { compileCases, listCases, runNatively, runToEnd, WALL_MS } from './run-cases.ts';
import { ServerBench } from './server-bench.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-cases-'));
const CASES = path.join(folder, 'cases');
const DONE = { outcome: 'exited', detail: 0 };
let tracer: Tracer;

const newFolder = (): string => mkdtempSync(path.join(folder, 'run-'));

function launchOf(words: string, seed = 1): TracerLaunch {
  return {
    command: [CASES, ...words.split(' ')],
    environment: [],
    directory: newFolder(),
    seed,
    run: seed,
    machine: 1,
  };
}

function run(launch: TracerLaunch, input = '') {
  tracer.start(0, launch);
  return runToEnd(tracer, 0, WALL_MS, input);
}

async function listenOutside(name: string): Promise<void> {
  const server = createServer().listen(name);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
}

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(await lacksPtrace())('a simulated server', () => {
  beforeAll(() => compileCases(folder, 'local'));
  beforeEach(async () => {
    tracer = await Tracer.acquire();
    return () => tracer.close();
  });

  // On arm64, single steps cannot follow a loop that takes a lock.
  const isPossible = (name: string): boolean => process.arch === 'x64' || !name.includes('loop_can_spin_with');

  it.each(listCases('CASE', 'local').filter(isPossible))('agrees with Linux: %s', async (name) => {
    const lines = await runNatively(CASES, [name], newFolder());
    for (const seed of [0, 39]) expect(run(launchOf(name, seed))).toMatchObject({ ...DONE, lines });
  });

  it.each(listCases('REFUSED', 'local'))('is refused %s by name', (name) => {
    const { outcome, detail } = run(launchOf(name));
    expect(outcome).toBe('unhandled-call');
    expect(findSyscallName(detail)).toEqual(name);
  });

  it.each(['local_socket', 'futex', 'semaphore', 'signal'])('wakes another program through a %s', (name) => {
    const bench = new ServerBench(tracer, 1);
    const waiter = bench.start('n1', launchOf(`${name} 0`));
    bench.runFor(1e9);
    expect(waiter.outcome).toBe('waiting');
    const waker = bench.start(null, launchOf(`${name} 1`));
    bench.runFor(1e9);
    expect([waiter, waker].map(({ outcome, detail }) => ({ outcome, detail }))).toEqual([DONE, DONE]);
  });

  it('leaves no socket open in a program that is about to start', () => {
    run(launchOf('local_socket 0'));
    tracer.start(1, launchOf('draws'));
    expect(run(launchOf('connects_to_name'), '@meeting\n').lines).toEqual(['connect: Connection refused']);
  });

  it('finds no abstract name outside its trial', async () => {
    const name = path.basename(folder);
    await listenOutside(`\0${name}`);
    expect(run(launchOf('connects_to_name'), `@${name}\n`).lines).toEqual(['connect: Connection refused']);
  });

  it('is stopped without blame before it reaches a socket outside its trial', async () => {
    const launch = launchOf('connects_to_name');
    await listenOutside(path.join(launch.directory, 'outside'));
    const { exit, reason } = explainEnding('n1', CASES, run(launch, 'outside\n'), [], folder);
    expect(exit).toBeUndefined();
    expect(JSON.stringify(reason)).toContain('outside-socket');
  });

  it('leaves no shared memory behind', async () => {
    const bytes = 1_000_000 + process.pid;
    const isThere = (): boolean => readFileSync('/proc/sysvipc/shm', 'utf8').includes(` ${bytes} `);
    run(launchOf(`leaves_a_segment ${bytes}`));
    expect(isThere()).toBe(true);
    tracer.close();
    await until(() => !isThere(), 'the tracer to clean up');
  });

  it('sees only the loopback interface', () => {
    expect(run(launchOf('lists_interfaces')).lines).toEqual(['lo', '127.0.0.1']);
  });

  it('finds an IPv4 address with AI_ADDRCONFIG', () => {
    const launch = launchOf('looks_up_configured_address');
    expect(run(launch).lines).toEqual(['127.0.0.1']);
  });

  it('has one digest of stops for a seed, even if its threads spin', () => {
    const [first, again, other] = [1, 1, 2].map(
      (seed) => run(launchOf('threads_can_spin_for_each_other', seed)).digest,
    );
    expect(again).toBe(first);
    expect(other).not.toBe(first);
  });

  it('computes for long without a rest, but cannot spin for ever', () => {
    expect(run(launchOf('computes')).lines).toEqual(['0 us']);
    expect(run(launchOf('spins_for_ever')).outcome).toBe('spins');
  });

  it('may start many processes without a word', () => {
    expect(run(launchOf('forks_now_and_then'))).toMatchObject(DONE);
  });

  it('draws other numbers after any number of restarts, also in the last slot', () => {
    const drawn = [0, 39, 40, 80, 4000].map((restarts) => {
      tracer.start(SLOTS - 1, { ...launchOf('draws'), run: restarts });
      return String(tracer.step(SLOTS - 1, 0, WALL_MS, '').output);
    });
    expect(new Set(['', ...drawn]).size).toBe(6);
  });
});

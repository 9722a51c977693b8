import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SECOND } from '../../../../history/time-units.ts';
import { FAULT_FREE_DISK, FAULT_FREE_NETWORK } from '../../../../world/simulator/options.ts';
import type { ServerPlan } from '../../../../world/simulator/servers/plan.ts';
import type { TraceEvent } from '../../../../world/simulator/trace.ts';
import { describeFirstDifference } from '../../../../world/simulator/trace-difference.ts';
import type { DiskCounts } from '../../../../world/world.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { until } from '../../../until.ts';
import { simulatedShells } from './shell-nodes.ts';

const TICKS = 'echo ready; while sleep 1; do date +%s; done';

async function startShells(scripts: readonly string[], plan?: Partial<ServerPlan>) {
  const shells = await simulatedShells({ n1: scripts }, plan);
  const { world, act } = shells;
  onTestFinished(() => world.stop());
  await act((done) => world.crashes.restart('n1', done));
  return { ...shells, pass: (seconds: number) => act<void>((done) => world.clock.after(seconds * SECOND, done)) };
}

function processesIn(folder: string): string[] {
  return fs.readdirSync('/proc').filter((pid) => {
    try {
      return fs.readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
    } catch {
      return false;
    }
  });
}

describe.skipIf((await lacksPtrace()) || lacks('perl'))('the world of simulated servers', () => {
  it('runs nothing of a paused node, whose clock goes on', async () => {
    const { world, seen, act, pass } = await startShells([TICKS]);
    await pass(1.5);
    await act((done) => world.pauses.pause('n1', done));
    await pass(100);
    await act((done) => world.pauses.resume('n1', done));
    await pass(0.5);
    expect(seen.lines.map(({ at }) => Math.floor(at / SECOND))).toEqual([0, 1, 101]);
  });

  it('counts a shift of the wall clock as seen only once a program has read it, also after a restart', async () => {
    const { world, seen, act, pass } = await startShells([TICKS]);
    const wasSeen = async () => (await act((done) => world.wallClocks.observe('n1', done))).seen;
    await pass(1.2);
    world.wallClocks.shift('n1', 1_000_000);
    await pass(0.5);
    expect(await wasSeen()).toBe(false);
    await act((done) => world.crashes.kill('n1', done));
    await act((done) => world.crashes.restart('n1', done));
    await pass(1.5);
    expect(await wasSeen()).toBe(true);
    expect(Number(seen.lines[3]?.text) - Number(seen.lines[1]?.text)).toBeCloseTo(1000, -1);
    world.wallClocks.shift('n1', 0);
    await pass(2);
    expect(await wasSeen()).toBe(false);
  });

  it('has the same trace however it is cut into slices', async () => {
    const hashOf = async (eventsPerSlice: number): Promise<string> => {
      const { world, seen, runUntil } = await startShells([TICKS]);
      const isOver = (): boolean => seen.lines.length > 5;
      while (!isOver()) {
        const last = world.simulated.events() + eventsPerSlice;
        await runUntil(() => isOver() || world.simulated.events() >= last);
      }
      return world.simulated.traceHash();
    };
    expect(await hashOf(1)).toBe(await hashOf(Number.POSITIVE_INFINITY));
  });

  it('names the bytes at which two runs part', async () => {
    const traceOf = async (word: string): Promise<TraceEvent[]> => {
      const events: TraceEvent[] = [];
      await startShells([`echo ${word} > file; ${TICKS}`], {
        equipment: ['mount'],
        trace: (event) => events.push(event),
      });
      return events;
    };
    expect(describeFirstDifference(await traceOf('one'), await traceOf('one'), ['n1'])).toBeNull();
    expect(describeFirstDifference(await traceOf('one'), await traceOf('two'), ['n1'])).toMatch(
      /n1 wrote .*one.* then .*two/,
    );
  });

  it('takes the times of its disk from the spec', async () => {
    const disk = { ...FAULT_FREE_DISK, syncNs: { min: 7 * SECOND, max: 7 * SECOND } };
    const { world } = await startShells([`touch a; sync a; ${TICKS}`], {
      simulation: { network: FAULT_FREE_NETWORK, disk },
    });
    expect(world.clock.now()).toBeGreaterThan(7 * SECOND);
  });

  it('keeps the files and the whole output of a recorded trial, and limits its log', async () => {
    const directory = fs.mkdtempSync(`${tmpdir()}/ordeal-kept-`);
    onTestFinished(() => fs.rmSync(directory, { recursive: true }));
    const { world, seen } = await startShells([`sleep 1; echo data > file; ${TICKS}`, 'seq 30000; sleep 9'], {
      directory,
    });
    await world.stop();
    const read = (name: string): string => fs.readFileSync(`${directory}/nodes/${name}`, 'utf8');
    expect(read('n1/file')).toBe('data\n');
    expect(read('n1.log')).toBe('ready\n');
    expect(read('n1.2.log').slice(-6)).toBe('30000\n');
    expect(seen.lines.length).toBeLessThan(30_000);
    expect(seen.failures).toEqual([]);
  });

  it('expects an exit on a disk that a fault has filled', async () => {
    const { world, seen, act, pass } = await startShells(['echo ready; sleep 1; exec seq 9999 > file'], {
      equipment: ['mount'],
    });
    await act<DiskCounts>((done) => world.fileSystems.setFault('n1', { kind: 'full' }, done));
    await pass(2);
    expect(seen.events.at(-1)).toMatchObject({ kind: 'exited', detail: { expected: true } });
    expect(seen.failures).toEqual([]);
  });

  it('restarts a node that exits only after its disk has healed, and excuses no second exit', async () => {
    const { world, seen, act, pass } = await startShells(['echo ready; sleep 1; seq 9999 > file; sleep 2; exit 1'], {
      equipment: ['mount'],
    });
    await act<DiskCounts>((done) => world.fileSystems.setFault('n1', { kind: 'full' }, done));
    await pass(2);
    await act<DiskCounts>((done) => world.fileSystems.setFault('n1', { kind: 'none' }, done));
    await pass(3);
    expect({ state: world.view('n1').state, failures: seen.failures }).toEqual({ state: 'running', failures: [] });
    await pass(3);
    expect(seen.failures).toMatchObject([{ detail: { node: 'n1' } }]);
  });

  const CALL_NOBODY = `perl -MIO::Socket::INET -e 'IO::Socket::INET->new("127.0.0.1:" . ($ENV{PORT} + 1))'`;

  it('names the limit on output, and does not blame the node', async () => {
    const { seen, runUntil } = await startShells(['echo ready; sleep 1; yes $(seq 1000)']);
    await runUntil(() => seen.failures.length > 0);
    expect(seen.failures).toMatchObject([{ reason: { data: { name: 'floods' } }, detail: null }]);
  });

  it('lets a long stack dump pass through a pipe of the node, so that its crash is seen', async () => {
    const dump = `perl -e 'print STDERR "a" x 200000; exit 2'`;
    const { seen, runUntil } = await startShells([`echo ready; sleep 1; output=$(${dump} 2>&1)`]);
    await runUntil(() => seen.failures.length > 0);
    expect(seen.failures).toMatchObject([{ detail: { node: 'n1' } }]);
  });

  it('records a refused connection before a crash, for the verdict to weigh', async () => {
    const { world, seen, runUntil } = await startShells([`echo ready; sleep 1; ${CALL_NOBODY}; exit 1`]);
    await runUntil(() => seen.failures.length > 0);
    expect(world.simulated.refusals?.()).toMatchObject([{ node: 'n1', name: 'port', wasTolerated: false }]);
  });

  it('does not excuse a crash by a refusal in spite of which the node has served', async () => {
    const { seen, pass } = await startShells([`${CALL_NOBODY}; echo ready; sleep 1; ${CALL_NOBODY}; exit 1`]);
    await pass(2);
    expect(seen.failures).toMatchObject([{ detail: { node: 'n1' } }]);
  });

  it.each(['process', 'thread'])('leaves nothing behind when its %s is ended by force', async (kind) => {
    const file = new URL('doomed-world.ts', import.meta.url);
    const doomed =
      kind === 'thread'
        ? new Worker(file, { stdout: true, execArgv: [] })
        : spawn(process.execPath, [fileURLToPath(file)]);
    const folder = String(await once(doomed.stdout, 'data')).trim();
    const before = processesIn(folder);
    await (doomed instanceof Worker ? doomed.terminate() : doomed.kill('SIGKILL'));
    expect(before).not.toEqual([]);
    await until(() => !fs.existsSync(folder) && processesIn(folder).length === 0, 'the tracer to clean up');
  });
});

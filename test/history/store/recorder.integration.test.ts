import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { Operation } from '../../../history/operation.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { seriesLength } from '../../series-length.ts';
import { until } from '../../until.ts';
import { scratchDirectory } from '../scratch.ts';

const KILLS_PER_LANE = seriesLength({ suite: 2, nightly: 6 });

const CHILD = fileURLToPath(new URL('./recording-child.ts', import.meta.url));

function child(directory: string): ChildProcess {
  return spawn(process.execPath, [CHILD, directory], { stdio: ['pipe', 'pipe', 'inherit'] });
}

const waitForExit = (process: ChildProcess) => new Promise<void>((resolve) => process.once('exit', () => resolve()));
const waitForOutput = (process: ChildProcess) =>
  new Promise<string>((resolve) => process.stdout?.once('data', (data) => resolve(String(data).trim())));

async function untilRecorded(directory: string, id: string, operations = 1): Promise<void> {
  const store = openResultsDatabase(directory, 'read');
  await until(() => store.countOperations(id) >= operations, `${operations} recorded operations`);
  store.close();
}

/** One tick of the child's clock is one event, so a true prefix holds every tick up to its last one. */
function expectRealTimePrefix(operations: readonly Operation[]): void {
  const ticks: number[] = [];
  for (const o of operations) {
    ticks.push(o.invokedAt);
    if (o.completedAt !== null) ticks.push(o.completedAt);
    if (o.outcome !== (o.completedAt === null ? 'info' : 'ok'))
      expect.unreachable(`operation ${o.index}: ${o.outcome}`);
  }
  ticks.sort((a, b) => a - b);
  expect(ticks).toEqual(ticks.map((_, i) => i));
  expect(operations.map((o) => o.index)).toEqual(operations.map((_, i) => i));
}

/** Every second child is killed only after recording at least this many operations. */
const OPERATIONS_MIN = 100;

test('a recorder that is killed at any moment leaves an unfinished trial whose record is a prefix in real time', async () => {
  const directory = scratchDirectory();
  openResultsDatabase(directory, 'write').close();
  let recorded = 0;
  let cutOff = 0;
  const killOne = async (delayMs: number, inMidst: boolean): Promise<void> => {
    const running = child(directory);
    const id = await waitForOutput(running);
    // The test would prove nothing if every kill came before the first batch.
    if (inMidst) await untilRecorded(directory, id, OPERATIONS_MIN);
    await sleep(delayMs);
    running.kill('SIGKILL');
    await waitForExit(running);
    const store = openResultsDatabase(directory, 'write');
    expect(store.getTrial(id).state).toBe('unfinished');
    const operations = [...store.readOperations(id)];
    expectRealTimePrefix(operations);
    recorded += operations.length;
    cutOff += operations.filter((o) => o.completedAt === null).length;
    store.saveVerdict(id, 'unknown', {});
    expect(store.getTrial(id)).toMatchObject({ state: 'unfinished', outcome: 'unknown' });
    store.close();
  };
  const lane = async (from: number): Promise<void> => {
    for (let i = 0; i < KILLS_PER_LANE; i++) await killOne(from + i * 38, i % 2 === 0);
  };
  await Promise.all([lane(0), lane(11)]);
  expect(recorded).toBeGreaterThanOrEqual(KILLS_PER_LANE * OPERATIONS_MIN);
  expect(cutOff).toBeGreaterThan(0);
});

test('a trial counts as running while its process is alive', async () => {
  const directory = scratchDirectory();
  openResultsDatabase(directory, 'write').close();
  const running = child(directory);
  const id = await waitForOutput(running);
  const store = openResultsDatabase(directory, 'read');
  expect(store.getTrial(id).state).toBe('running');
  running.kill('SIGKILL');
  await waitForExit(running);
  expect(store.listTrials()[0]?.state).toBe('unfinished');
  store.close();
});

test('several processes create one store and write to it at once', async () => {
  const directory = scratchDirectory();
  const children = [child(directory), child(directory), child(directory)];
  const ids = await Promise.all(children.map(waitForOutput));
  await Promise.all(ids.map((id) => untilRecorded(directory, id)));
  for (const running of children) running.kill('SIGKILL');
  await Promise.all(children.map(waitForExit));
  const store = openResultsDatabase(directory, 'write');
  for (const id of ids) {
    const operations = [...store.readOperations(id)];
    expectRealTimePrefix(operations);
  }
  store.close();
});

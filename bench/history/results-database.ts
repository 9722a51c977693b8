/**
 * Measures Ordeal's SQLite database of results: its write rate, the time that recording takes on the caller's thread,
 * and how fast operations are read back.
 *
 *   node bench/history/results-database.ts [operations]
 */

import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startRecorder } from '../../history/store/recorder.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';

const CONCURRENCY = 64;
/** The target throughput of a trial. The recording overhead is reported for this rate. */
const TARGET_OPS_PER_SECOND = 5000;

const count = Number(process.argv[2] ?? 500_000);
const directory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
try {
  const database = openResultsDatabase(directory, 'write');
  const id = database.createTrial({
    spec: {},
    seed: 1,
    system: null,
    world: null,
    workload: 'bench',
    nodes: [],
    startedAt: Date.now(),
    provenance: {},
  });
  const recorder = startRecorder(database.file, id);
  const open: number[] = [];
  const started = performance.now();
  const complete = (index: number, at: number): void =>
    recorder.complete(index, { outcome: 'ok', result: index - 1, error: null, completedAt: at, node: 'n2' });
  for (let i = 0; i < count; i++) {
    const read = i % 2 === 0;
    open.push(
      recorder.invoke({
        process: i % CONCURRENCY,
        f: read ? 'read' : 'write',
        key: `k${i >> 8}`,
        value: read ? null : i,
        invokedAt: i * 1000,
        node: 'n1',
      }),
    );
    if (open.length === CONCURRENCY) complete(open.splice((i * 7) % CONCURRENCY, 1)[0] ?? 0, i * 1000 + 999);
    while (recorder.overloaded) await new Promise((resolve) => setTimeout(resolve, 10));
    if (i % 500 === 0) await new Promise((resolve) => setImmediate(resolve));
  }
  for (const index of open) complete(index, count * 1000);
  const callerMs = performance.now() - started;
  await recorder.close();
  const writtenMs = performance.now() - started;

  const nsPerOperation = recorder.busyNs / count;
  console.log(
    `recorded  ${count} operations (invoke and complete), ${(statSync(database.file).size / 1e6).toFixed(0)} MB`,
  );
  console.log(`written   ${Math.round((count / writtenMs) * 1000)} operations/s until all was in the store`);
  console.log(
    `caller    ${(nsPerOperation / 1000).toFixed(2)} µs per operation in recording calls, ${((100 * recorder.busyNs) / 1e6 / callerMs).toFixed(1)}% of its time flat out`,
  );
  console.log(
    `          ${((nsPerOperation * TARGET_OPS_PER_SECOND) / 1e7).toFixed(2)}% of its time at ${TARGET_OPS_PER_SECOND} operations/s`,
  );

  const readStartedAt = performance.now();
  let read = 0;
  for (const operation of database.readOperations(id)) if (operation.index === read) read++;
  if (read !== count) throw new Error(`read ${read} of ${count} operations`);
  console.log(`read back ${Math.round((count / (performance.now() - readStartedAt)) * 1000)} operations/s`);
  database.close();
} finally {
  rmSync(directory, { recursive: true });
}

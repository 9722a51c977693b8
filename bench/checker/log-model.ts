/**
 * Times `ordeal check` on a million log operations and a million register operations, in turns.
 *
 *   node bench/checker/log-model.ts
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Invocation, Json } from '../../history/operation.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { log } from '../../workload/log.ts';
import { register } from '../../workload/register.ts';
import { WorkloadRun } from '../../workload/run.ts';
import type { Workload } from '../../workload/workload.ts';

const OPERATIONS = 1_000_000;
const CLIENTS = 10;
const ROUNDS = 3;

/** The workload's own operations, answered by a correct store. Each overlaps its neighbours. */
function generateHistory(workload: Workload): string {
  const shape = { seed: 1, keys: 4, operationsPerKey: 500 };
  const run = new WorkloadRun(workload, shape, new Set(['read', 'write', 'append', 'poll']));
  const written = new Map<string | null, Json[]>();
  const lines: string[] = [];
  const perform = (operation: Invocation): void => {
    const { f, key, value } = operation;
    const values = written.get(key) ?? [];
    written.set(key, values);
    let result: Json = f === 'read' ? (values.at(-1) ?? null) : null;
    if (f === 'write') values.push(value);
    if (f === 'append') result = values.push(value) - 1;
    if (f === 'poll') result = values.slice(Number(value)).map((message, at) => [Number(value) + at, message]);
    const start = lines.length;
    const client = lines.length % CLIENTS;
    run.onCompleted(client, operation, { outcome: 'ok', result, error: null });
    lines.push(JSON.stringify({ client, ...operation, result, start, end: start + CLIENTS - 1 }));
  };
  for (let at = 0; at < OPERATIONS; at++) perform(run.next(at % CLIENTS, at));
  run.finalOperations().forEach(perform);
  return lines.join('\n');
}

const folder = mkdtempSync(join(tmpdir(), 'ordeal-log-'));
try {
  for (const workload of [register, log])
    writeFileSync(join(folder, `${workload.name}.ndjson`), generateHistory(workload));
  const measureCheckSeconds = ({ name }: Workload): number => {
    const began = performance.now();
    execFileSync(process.execPath, [join(ordealDirectory(), 'bin/ordeal.mjs'), 'check', `${name}.ndjson`], {
      cwd: folder,
      encoding: 'utf8',
    });
    return (performance.now() - began) / 1000;
  };
  for (let round = 0; round < ROUNDS; round++) {
    const registerSeconds = measureCheckSeconds(register);
    const logSeconds = measureCheckSeconds(log);
    console.log(
      `register ${registerSeconds.toFixed(1)} s, log ${logSeconds.toFixed(1)} s: ${(logSeconds / registerSeconds).toFixed(2)} times`,
    );
  }
} finally {
  rmSync(folder, { recursive: true });
}

/**
 * Compares the time and the peak memory of `ordeal check` on 100,000 operations of each workload that reads ranges with
 * those on registers. Exits with 1 if one takes more than three times as much.
 *
 *   node bench/checker/ranges.ts
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type FeedEvent, startRevisionOf } from '../../history/declarations/watches.ts';
import { countLeading } from '../../history/lists.ts';
import type { Invocation, Json } from '../../history/operation.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { register } from '../../workload/register.ts';
import { groupOfKey } from '../../workload/rotating-keys.ts';
import { WorkloadRun } from '../../workload/run.ts';
import { scan } from '../../workload/scan.ts';
import type { BuiltInWorkload } from '../../workload/traits.ts';
import { watch } from '../../workload/watch.ts';

const OPERATIONS = 100_000;
const CLIENTS = 10;
const ROUNDS = 3;
const RATIO_MAX = 3;

interface Subject {
  readonly workload: BuiltInWorkload;
  /** A correct store, which answers the workload's operations one by one. */
  createStore(): (invocation: Invocation) => Json;
}

/** The first is the baseline. */
const SUBJECTS: readonly Subject[] = [
  { workload: register, createStore: createRegisters },
  { workload: scan, createStore: createOrderedMap },
  { workload: { ...scan, name: 'snapshot-scan', model: 'ordered-map-snapshot' }, createStore: createOrderedMap },
  { workload: watch, createStore: createFeed },
];

function createRegisters(): (invocation: Invocation) => Json {
  const values = new Map<string | null, Json>();
  return ({ f, key, value }) => {
    if (f === 'read') return values.get(key) ?? null;
    values.set(key, value);
    return null;
  };
}

function createOrderedMap(): (invocation: Invocation) => Json {
  const groups = new Map<string, Map<string, Json>>();
  return ({ f, key: given, value }) => {
    const key = given as string;
    const values = groups.get(groupOfKey(key)) ?? new Map<string, Json>();
    groups.set(groupOfKey(key), values);
    if (f === 'write') values.set(key, value);
    if (f === 'delete') values.delete(key);
    if (f !== 'scan') return null;
    return [...values].filter(([name]) => name >= key && name < String(value)).sort(([a], [b]) => (a < b ? -1 : 1));
  };
}

/** It never compacts, and its writes return no revisions, which leaves the most to the checker. */
function createFeed(): (invocation: Invocation) => Json {
  const eventsByRange = new Map<string, FeedEvent[]>();
  let revision = 0;
  return (invocation) => {
    const key = invocation.key as string;
    const range = groupOfKey(key);
    if (invocation.f !== 'watch') {
      eventsByRange.getOrInsert(range, []).push([++revision, key, invocation.value]);
      return null;
    }
    const events = eventsByRange.get(range) ?? [];
    return events.slice(countLeading(events, ([at]) => at <= startRevisionOf(invocation)));
  };
}

/** Each operation overlaps its neighbours. */
function generateHistory({ workload, createStore }: Subject): string {
  const { keys = 4, operationsPerKey = 500, needs } = workload;
  const run = new WorkloadRun(
    workload,
    { seed: 1, keys, operationsPerKey, deletes: true },
    new Set([...needs, 'delete']),
  );
  const answer = createStore();
  const lines: string[] = [];
  const perform = (operation: Invocation): void => {
    const { f, key, value } = operation;
    const result = answer(operation);
    const start = lines.length;
    const client = start % CLIENTS;
    run.onCompleted(client, operation, { outcome: 'ok', result, error: null });
    lines.push(JSON.stringify({ client, f, key, value, result, start, end: start + CLIENTS - 1 }));
  };
  for (let at = 0; at < OPERATIONS; at++) perform(run.next(at % CLIENTS, at));
  run.finalOperations().forEach(perform);
  return lines.join('\n');
}

/** Each process of the command notes its peak memory when it exits. */
const MEMORY_HOOK = `import { appendFileSync } from 'node:fs';
process.on('exit', () => appendFileSync('peaks', process.resourceUsage().maxRSS + ' '));`;

/** Throws unless the history passes. */
function measureCheck({ name, model }: BuiltInWorkload, folder: string): { seconds: number; megabytes: number } {
  writeFileSync(join(folder, 'peaks'), '');
  const began = performance.now();
  const command = [join(ordealDirectory(), 'bin/ordeal.mjs'), 'check', `${name}.ndjson`, '--model', model];
  const env = { ...process.env, NODE_OPTIONS: `--import ${pathToFileURL(join(folder, 'hook.mjs'))}` };
  execFileSync(process.execPath, command, { cwd: folder, env, encoding: 'utf8' });
  const seconds = (performance.now() - began) / 1000;
  return { seconds, megabytes: Math.max(...readFileSync(join(folder, 'peaks'), 'utf8').split(' ').map(Number)) / 1024 };
}

const median = (numbers: readonly number[]): number => numbers.toSorted((a, b) => a - b)[numbers.length >> 1] as number;

const folder = mkdtempSync(join(tmpdir(), 'ordeal-ranges-'));
try {
  writeFileSync(join(folder, 'hook.mjs'), MEMORY_HOOK);
  for (const subject of SUBJECTS)
    writeFileSync(join(folder, `${subject.workload.name}.ndjson`), generateHistory(subject));
  const rounds = Array.from({ length: ROUNDS }, () => SUBJECTS.map(({ workload }) => measureCheck(workload, folder)));
  const medianOf = (row: number, field: 'seconds' | 'megabytes'): number =>
    median(rounds.map((round) => round[row]?.[field] ?? Number.NaN));
  for (const [row, { workload }] of SUBJECTS.entries()) {
    const seconds = medianOf(row, 'seconds');
    const megabytes = medianOf(row, 'megabytes');
    const ratios = [seconds / medianOf(0, 'seconds'), megabytes / medianOf(0, 'megabytes')];
    const [time, memory] = ratios.map((ratio) => ratio.toFixed(2));
    console.log(
      `${workload.name}: ${seconds.toFixed(2)} s (${time} times), ${megabytes.toFixed(0)} MB (${memory} times)`,
    );
    if (ratios.some((ratio) => ratio > RATIO_MAX)) process.exitCode = 1;
  }
} finally {
  rmSync(folder, { recursive: true });
}

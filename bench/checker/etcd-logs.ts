/**
 * Times the checker on a folder of Jepsen's etcd logs, and prints the medians of alternating rounds.
 *
 *   node bench/checker/etcd-logs.ts [FOLDER [PEER…]]
 *
 * The default folder holds the logs of the tests. PEER is the command of another checker to compare with: it gets the
 * logs as further arguments, and must exit with 0 or 1.
 */

import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { judge } from '../../checker/judge.ts';
import { translateOperations } from '../../checker/linearizability.ts';
import { findLinearizableModel } from '../../checker/models/registry.ts';
import { check } from '../../checker/porcupine-ts/src/check.ts';
import { casRegister } from '../../checker/porcupine-ts/src/models/register.ts';
import { readHistory } from '../../history/files/read-history.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';

const ROUNDS = 15;
/**
 * A warm time is the best of this many calls. Fewer can end before Node's background threads, whose time counts too,
 * fall idle.
 */
const CALLS = 30;

const measureWarmMs = async (run: () => unknown): Promise<number> => {
  let best = Number.POSITIVE_INFINITY;
  for (let call = 0; call < CALLS; call++) {
    const before = process.cpuUsage();
    await run();
    const { user, system } = process.cpuUsage(before);
    best = Math.min(best, (user + system) / 1000);
  }
  return best;
};

const measureColdMs = (program: string, ...args: string[]): number => {
  const began = performance.now();
  const { status, error } = spawnSync(program, args, { stdio: 'ignore' });
  if (status !== 0 && status !== 1) throw error ?? new Error(`${program} exited with ${status}`);
  return performance.now() - began;
};

const [folder = join(ordealDirectory(), 'test/checker/histories/porcupine-etcd'), peer, ...peerArguments] =
  process.argv.slice(2);
const files = readdirSync(folder)
  .map((name) => join(folder, name))
  .filter((file) => /\.log(?:\.gz)?$/.test(file) && statSync(file).size > 0);
if (files.length === 0) throw new Error(`${folder} has no .log files`);
const logs = await Promise.all(files.map(async (file) => (await readHistory(file)).operations));
const model = findLinearizableModel('cas-register');
const histories = logs.map((operations) => translateOperations(operations, model));

const checkWithExplanations = async (): Promise<void> => {
  for (const operations of logs) await judge(operations, { model: 'cas-register' });
};
const checkVerdictsOnly = (): void => {
  for (const operations of histories) check(casRegister(), operations as never, { explainMax: 0 });
};

const rows = Object.entries({
  'warm, verdicts': () => measureWarmMs(checkVerdictsOnly),
  'warm, with explanations': () => measureWarmMs(checkWithExplanations),
  ...(peer !== undefined && { 'cold, peer': () => measureColdMs(peer, ...peerArguments, ...files) }),
  'cold, ordeal check': () =>
    measureColdMs(process.execPath, join(ordealDirectory(), 'bin/ordeal.mjs'), 'check', ...files),
}).map(([name, measure]) => ({ name, measure, times: [] as number[] }));
for (let round = 0; round < ROUNDS; round++) for (const { measure, times } of rows) times.push(await measure());
console.log(`${files.length} logs`);
for (const { name, times } of rows) console.log(`${name}: ${times.sort((a, b) => a - b)[ROUNDS >> 1]?.toFixed(1)} ms`);

/**
 * Compares the speed of simulated servers in this checkout and in another:
 *
 *   node bench/world/speed/main.ts CHECKOUT [--rounds 3] [--budget 10m] [--only small,etcd,dqlite,aged] [--servers DIR]
 *
 * For each store, it prints the least processor time of each spec in trials.ts. For `aged`, it prints the branches of
 * one hunt of dqlite. That depends on real time, so the machine must be idle.
 *
 * `etcd` must be on PATH. dqlite is installed into the folder `--servers`, which can be used again.
 */

import { execFile, execFileSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { describeLoadAverage, scratchDirectory } from '../../command.ts';
import { store as dqlite } from '../../series/track-record/findings/stores/dqlite.ts';
import { ensureStore, type Installation } from '../../series/track-record/install.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '3' },
    budget: { type: 'string', default: '10m' },
    only: { type: 'string', default: 'small,etcd,dqlite,aged' },
    servers: { type: 'string', default: scratchDirectory },
  },
});
if (positionals[0] === undefined) throw new Error('name another checkout');
const CHECKOUTS = [resolve(positionals[0]), ordealDirectory()];
const SYSTEM_FILE = './system.mjs';
const HERE: Installation = { cwd: scratchDirectory, env: process.env };

function installSmallStore(): Installation {
  copyFileSync(join(import.meta.dirname, SYSTEM_FILE), join(scratchDirectory, SYSTEM_FILE));
  execFileSync('cc', ['-O2', '-o', 'store', join(import.meta.dirname, 'store.c')], HERE);
  return HERE;
}

const installDqlite = (): Installation => ensureStore(dqlite, resolve(values.servers));

/** A hunt that has found something exits with 1. */
const runNode = <Output>(args: readonly string[], installation: Installation): Promise<Output> =>
  new Promise((succeed, fail) =>
    execFile(process.execPath, args, installation, (_, stdout, stderr) =>
      stdout === '' ? fail(new Error(stderr)) : succeed(JSON.parse(stdout)),
    ),
  );

/** Both checkouts run at once, because the speed of a virtual machine varies from minute to minute. */
async function compareSpecs(name: string, system: string, installation: Installation): Promise<void> {
  const script = join(import.meta.dirname, 'trials.ts');
  const measure = (checkout: string) => runNode<Record<string, number>>([script, checkout, system], installation);
  const rounds: Record<string, number>[][] = [];
  while (rounds.length < Number(values.rounds)) rounds.push(await Promise.all(CHECKOUTS.map(measure)));
  for (const spec of Object.keys(rounds[0]?.[0] ?? {})) {
    const [other = 0, own = 0] = CHECKOUTS.map((_, at) => Math.min(...rounds.map((round) => round[at]?.[spec] ?? 0)));
    console.log(`${name}, ${spec}: ${other.toFixed(1)} s there, ${own.toFixed(1)} s here; ${(own / other).toFixed(2)}`);
  }
}

async function compareBranches(installation: Installation): Promise<void> {
  for (const [index, checkout] of CHECKOUTS.entries()) {
    const hunt = [join(checkout, 'bin/ordeal.mjs'), 'hunt', '--system', SYSTEM_FILE, '--world', 'simulator'];
    const search = ['--scenario', 'aged', '--seed', '1', '--budget', values.budget, '--threads', '1', '--keep-going'];
    const output = ['--no-shrink', '--json', '--store', join(scratchDirectory, `results-${index}`)];
    const { ageing } = await runNode<{ ageing?: object }>([...hunt, ...search, ...output], installation);
    console.log(`aged dqlite in ${checkout}: ${JSON.stringify(ageing)}`);
  }
}

const wanted = values.only.split(',');
if (wanted.includes('small')) await compareSpecs('small', SYSTEM_FILE, installSmallStore());
if (wanted.includes('etcd')) await compareSpecs('etcd', 'etcd', HERE);
if (wanted.includes('dqlite')) await compareSpecs('dqlite', SYSTEM_FILE, installDqlite());
if (wanted.includes('aged')) await compareBranches(installDqlite());
console.log(describeLoadAverage());

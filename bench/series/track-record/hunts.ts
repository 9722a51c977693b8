/**
 * Runs `ordeal hunt` on one released store for the track record (main.ts). The output is saved, so that a later run of
 * the benchmark can reuse it.
 */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { z } from 'zod';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { quoteForPosixShell } from '../../../runtime/shell-quoting.ts';
import { ensureCondaPackage, ensureDebianPackage, type Installation } from './install.ts';
import type { ServerUnderTest } from './rows.ts';

const ORDEAL = join(ordealDirectory(), 'bin/ordeal.mjs');
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

const trialSchema = z.object({ seed: z.number(), summary: z.string() });
const huntSchema = z.object({
  outcome: z.string(),
  from: z.number(),
  seeds: z.number(),
  interrupted: z.boolean(),
  /** The violations. `shape` is the kind of anomaly. A stored one has a `sentence`, which names its faults too. */
  finds: z.array(
    trialSchema.extend({
      shape: z.string().nullable(),
      scenario: z.string().nullish(),
      sentence: z.string().nullish(),
      trial: z.string().nullish(),
      report: z.string().nullish(),
    }),
  ),
  /** The trials that reached no verdict. */
  spoiled: z.array(trialSchema),
  /** For each scenario, how many seeds ended, and their wall time. */
  scenarios: z.record(z.string(), z.object({ seeds: z.number(), ms: z.number() })).default({}),
  /** The wall time of the whole command, with planning and reports. */
  seconds: z.number(),
});
export type HuntOutput = z.output<typeof huntSchema>;

const outputPath = (folder: string): string => join(folder, 'hunt.json');
const resultsPath = (folder: string): string => join(folder, 'store');

export function loadSavedHunt(folder: string): HuntOutput | null {
  return existsSync(outputPath(folder)) ? huntSchema.parse(JSON.parse(readFileSync(outputPath(folder), 'utf8'))) : null;
}

interface HuntOptions {
  readonly budget: string;
  readonly keepsGoing?: boolean | undefined;
  readonly from: number;
  /** Where other versions are installed. */
  readonly servers: string;
  /** Gets the hunt's output, trials and reports. */
  readonly folder: string;
}

/** The hunt of a published row, which names no workload or fault. */
export function huntServer(
  { system, nodes, set = [], conda, debian }: ServerUnderTest,
  { budget, keepsGoing, from, servers, folder }: HuntOptions,
): HuntOutput {
  const prefix = conda ? ensureCondaPackage(conda, servers) : debian && ensureDebianPackage(debian, servers);
  const PATH = [...(prefix ? [join(prefix, 'bin')] : []), process.env.PATH].join(delimiter);
  const args = [
    ...['hunt', '--world=processes', '--system', system, ...(nodes === undefined ? [] : ['--nodes', String(nodes)])],
    ...set.flatMap((setting) => ['--set', setting]),
    ...['--budget', budget, '--seed', String(from), '--no-shrink'],
    ...(keepsGoing ? ['--keep-going'] : []),
  ];
  return runHunt(args, { cwd: ordealDirectory(), env: { ...process.env, PATH } }, folder);
}

/** Throws if the hunt was refused or interrupted, and then keeps no result. */
export function runHunt(args: readonly string[], installation: Installation, folder: string): HuntOutput {
  const resultsDirectory = resultsPath(folder);
  rmSync(resultsDirectory, { recursive: true, force: true });
  mkdirSync(resultsDirectory, { recursive: true });
  const began = performance.now();
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [ORDEAL, ...args, '--json', '--quiet', '--store', resultsDirectory],
    { ...installation, encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX },
  );
  const output = {
    ...JSON.parse(stdout || '{}'),
    words: args,
    seconds: Math.round((performance.now() - began) / 1000),
  };
  const hunt = huntSchema.safeParse(output).data;
  if (hunt === undefined || hunt.interrupted)
    throw new Error(`ordeal ${args.join(' ')} did not finish: ${stderr}${stdout}`);
  writeFileSync(outputPath(folder), JSON.stringify(output));
  return hunt;
}

/** Writes a script that runs any command of Ordeal with a store installed, and its results in the folder. Returns its path. */
export function writeOrdealScript({ cwd, env }: Installation, folder: string): string {
  const quote = (...words: string[]): string => words.map((word) => quoteForPosixShell(word)).join(' ');
  const variables = Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
  const command = `env -i ${quote(...variables, process.execPath, ORDEAL)} "$@" --store ${quote(resultsPath(folder))}`;
  const path = join(folder, 'ordeal');
  writeFileSync(path, `#!/bin/sh\ncd ${quote(cwd)} && exec ${command}\n`, { mode: 0o755 });
  return path;
}

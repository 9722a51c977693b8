/** Runs one plain hunt of a server, and keeps its output. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { z } from 'zod';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import type { CondaPackage, Server } from './rows.ts';

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

const trial = z.object({ seed: z.number(), summary: z.string() });
const huntSchema = z.object({
  outcome: z.string(),
  from: z.number(),
  seeds: z.number(),
  interrupted: z.boolean(),
  finds: z.array(trial.extend({ shape: z.string().nullable() })),
  spoiled: z.array(trial),
  /** The whole command, with planning and reports. */
  seconds: z.number(),
});
export type Hunt = z.output<typeof huntSchema>;

const outputIn = (folder: string): string => join(folder, 'hunt.json');

export function keptHunt(folder: string): Hunt | null {
  return existsSync(outputIn(folder)) ? huntSchema.parse(JSON.parse(readFileSync(outputIn(folder), 'utf8'))) : null;
}

interface HuntOptions {
  readonly budget: string;
  readonly from: number;
  /** Where conda-forge's packages are installed. */
  readonly servers: string;
  /** Gets the hunt's output, trials and reports. */
  readonly folder: string;
}

/** Throws if the hunt was refused or interrupted, and then keeps no result. */
export function runHunt(
  { system, nodes, set = [], conda }: Server,
  { budget, from, servers, folder }: HuntOptions,
): Hunt {
  const PATH = [...(conda ? [installed(conda, servers)] : []), process.env.PATH].join(delimiter);
  const words = [
    ...['hunt', '--system', system, ...(nodes === undefined ? [] : ['--nodes', String(nodes)])],
    ...set.flatMap((setting) => ['--set', setting]),
    ...['--budget', budget, '--from', String(from), '--no-shrink'],
  ];
  const store = join(folder, 'store');
  rmSync(store, { recursive: true, force: true });
  mkdirSync(store, { recursive: true });
  const began = performance.now();
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ['bin/ordeal.mjs', ...words, '--json', '--quiet', '--store', store],
    {
      cwd: ordealDirectory(),
      env: { ...process.env, PATH },
      encoding: 'utf8',
      maxBuffer: OUTPUT_BYTES_MAX,
    },
  );
  const output = { ...JSON.parse(stdout || '{}'), words, seconds: Math.round((performance.now() - began) / 1000) };
  const hunt = huntSchema.safeParse(output).data;
  if (hunt === undefined || hunt.interrupted)
    throw new Error(`ordeal ${words.join(' ')} did not finish: ${stderr}${stdout}`);
  writeFileSync(outputIn(folder), JSON.stringify(output));
  return hunt;
}

/** The folder of a package's programs. Installs the package if it is missing. */
function installed({ name, version }: CondaPackage, servers: string): string {
  const prefix = join(servers, `${name}-${version}`);
  const create = ['create', '--yes', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge'];
  if (!existsSync(join(prefix, 'bin')))
    execFileSync('micromamba', [...create, `${name}==${version}`], { stdio: ['ignore', 2, 2] });
  return join(prefix, 'bin');
}

/**
 * Runs a hunt (simulated trials of a fixed number of seeds) on the built-in cluster, whose sources are edited while
 * they are bundled. mutants.ts uses the edit to apply a mutant, and coverage.ts to add counters.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { build, type PluginBuild } from 'esbuild';
import type { FileCoverageData } from 'istanbul-lib-coverage';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

export type EditedHuntResult =
  | { readonly end: 'violation' | 'broken' | 'hung'; readonly detail: string }
  | {
      readonly end: 'survived';
      /** A hash of all events of all seeds. */
      readonly traces: string;
      /** Empty unless the edit added Istanbul's counters. */
      readonly coverage: { readonly [file: string]: FileCoverageData };
    };

/** Returns the text to compile for a file of cluster/. */
type SourceEdit = (file: string, source: string) => string;

/** Several times what a hunt needs. The limit is on processor time, so a busy machine does not reach it sooner. */
const cpuSecondsMax = (seeds: number): number => Math.ceil(15 + seeds / 2);

export async function runEditedHunt(seeds: number, edit: SourceEdit): Promise<EditedHuntResult> {
  // The bundle finds its packages from here.
  const cache = join(ROOT, 'node_modules', '.cache');
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, 'edited-hunt-'));
  try {
    const program = join(folder, 'hunt.mjs');
    await bundle(program, edit);
    return await runBundle(program, seeds);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function bundle(outfile: string, edit: SourceEdit): Promise<void> {
  const setup = (plugin: PluginBuild): void =>
    plugin.onLoad({ filter: /\/cluster\/.*\.ts$/ }, ({ path }) =>
      path.startsWith(join(ROOT, 'cluster/'))
        ? {
            contents: edit(relative(ROOT, path), readFileSync(path, 'utf8')),
            loader: 'ts',
          }
        : undefined,
    );
  await build({
    entryPoints: [fileURLToPath(new URL('hunt-main.ts', import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'error',
    plugins: [{ name: 'edit', setup }],
  });
}

async function runBundle(program: string, seeds: number): Promise<EditedHuntResult> {
  const scriptWithLimits = `ulimit -c 0; ulimit -t ${cpuSecondsMax(seeds)}; exec "$@"`;
  const child = spawn('sh', [
    '-c',
    scriptWithLimits,
    'sh',
    process.execPath,
    '--max-old-space-size=512',
    program,
    `${seeds}`,
  ]);
  const [output, errors, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (code === null) return { end: 'hung', detail: 'out of processor time or memory' };
  return code === 0 ? JSON.parse(output) : { end: 'broken', detail: errors.match(/^\w*Error.*/m)?.[0] ?? errors };
}

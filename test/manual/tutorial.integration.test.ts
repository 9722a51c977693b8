/** Follows docs/start/tutorial.md block by block, in a project that has the packed package. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../history/scratch.ts';
import { lacksPtrace } from '../needs.ts';
import { CHECKOUT, edit, nightIn, read } from '../project/projects.ts';
import { seriesLength } from '../series-length.ts';
import { BLOCKS } from './tutorial-page.ts';

interface Step {
  readonly exitCode: number;
  /** Holds for the real output, and for the one on the page. */
  readonly says: RegExp;
  /** Flags that the page lacks. They pin seeds, save time, and leave the processors to the other tests. */
  readonly sparing?: string;
}

const STEPS: readonly Step[] = [
  { exitCode: 0, says: /ordeal\.yaml tests \.\/system\.mjs/ },
  { exitCode: 0, says: /PASS .* 1 fault that took effect.*gaps .*no node restarted/s, sparing: '--rate 100' },
  {
    exitCode: 1,
    says: /VIOLATION .*seed \d+: .* found nothing.*report +ordeal-data\/reports\//s,
    // This seed has few operations and short kills. The bug needs only n1, and the size of this trial decides the cost
    // of all later steps.
    sparing: `--threads 1 --seed 6 ${seriesLength({ suite: '--nodes 1 --time 3s', nightly: '' })}`,
  },
  {
    exitCode: 1,
    says: /VIOLATION .*shrunk +from .* to \d+ operations? and 1 fault.*a replay in the simulator was the same/s,
    sparing: '--threads 1',
  },
  { exitCode: 1, says: /VIOLATION +The same as before: Acknowledged write.*the same trial, event by event/s },
  { exitCode: 0, says: /test\/corpus\/lost-write\.json/, sparing: '--tries 1' },
  { exitCode: 0, says: /PASS +No violation any more.*why +it failed in (\d+ of \d+ replays|…) before/s },
  { exitCode: 0, says: /PASS +Nightly run of .* no inconsistency found/, sparing: '--seed-of 2026-12-31' },
];

/** Runs a script, checks its exit code, and returns all that it printed. */
async function shell(cwd: string, script: string, exitCode = 0): Promise<string> {
  const env = { ...process.env, npm_config_ignore_scripts: 'false', npm_config_offline: 'true' };
  const child = spawn('sh', ['-ec', script], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  const [code] = await once(child, 'close');
  expect(code, `${script}\n${output}`).toBe(exitCode);
  return output;
}

/** A copy, because packing writes dist/. */
function cloneInto(clone: string): void {
  const unneeded = /^(\.git|node_modules|dist|bench|ordeal-.*|test\/(?!corpus).*)$/;
  cpSync(CHECKOUT, clone, { recursive: true, filter: (file) => !unneeded.test(path.relative(CHECKOUT, file)) });
  symlinkSync(path.join(CHECKOUT, 'node_modules'), path.join(clone, 'node_modules'));
}

/**
 * In place of `npm install`, which needs a registry, unpacks the package and links what it
 * declares.
 */
async function install(script: string, project: string): Promise<void> {
  const unpack = 'mkdir -p node_modules/ordeal; tar -C node_modules/ordeal --strip-components=1 -xzf';
  expect(script).toContain('npm install --save-dev');
  await shell(path.dirname(project), script.replace('npm install --save-dev', unpack));
  const link = (name: string, target: string): void => {
    mkdirSync(path.dirname(path.join(project, 'node_modules', name)), { recursive: true });
    symlinkSync(target, path.join(project, 'node_modules', name));
  };
  const { bin, dependencies } = JSON.parse(read(project, 'node_modules/ordeal/package.json'));
  link('.bin/ordeal', `../ordeal/${bin.ordeal}`);
  for (const name of Object.keys(dependencies)) link(name, path.join(CHECKOUT, 'node_modules', name));
}

/** The lines of a diff on one side of the change. */
const sideOf = (diff: string, sign: '-' | '+'): string =>
  diff
    .split('\n')
    .filter((line) => line === '' || line[0] === ' ' || line[0] === sign)
    .map((line) => line.slice(1))
    .join('\n');

it.skipIf(await lacksPtrace())('the tutorial leads to a bug, its fix and a passing nightly run', async () => {
  const folder = scratchDirectory();
  const project = path.join(folder, 'my-store');
  const [installation, ...blocks] = BLOCKS;
  cloneInto(path.join(folder, 'ordeal'));
  await install(installation!.text, project);

  const steps = [...STEPS];
  for (const [at, { language, text, file }] of blocks.entries()) {
    if (file !== undefined) writeFileSync(path.join(project, file), text);
    if (language === 'diff') edit(project, 'store.mjs', sideOf(text, '-'), sideOf(text, '+'));
    if (language !== 'sh') continue;
    const { exitCode, says, sparing = '' } = steps.shift()!;
    expect(blocks[at + 1]?.text, `the page's output of ${text}`).toMatch(says);
    const output = await shell(project, `${text.trim()} ${sparing}`, exitCode);
    expect(output).toMatch(says);
    for (const [page] of output.matchAll(/\S+\.html/g)) expect(existsSync(path.join(project, page)), page).toBe(true);
  }
  expect(steps).toEqual([]);
  expect(nightIn(project).items).toMatchObject([
    { id: 'corpus/lost-write', outcome: 'pass' },
    { kind: 'trial', outcome: 'pass' },
  ]);
});

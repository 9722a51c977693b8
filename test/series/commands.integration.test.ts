/** Each command with real trials. commands.isolated.test.ts has the whole table of their outcomes. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, vi } from 'vitest';
import { trial } from '../../library/trial.ts';
import { createSingleTrialOptions, withRunner } from '../../series/runner.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { withFile } from '../../trial/spec/user-files.ts';
import { COMMAND } from '../cli/command.ts';
import { inProcessShellIn } from '../project/projects.ts';
import { until } from '../until.ts';
import { COMMAND_LINES, listTrialsIn, useFailingProject } from './failing-project.ts';

const copyProject = useFailingProject();

it.each(['hunt', 'repro', 'corpus', 'nightly'] as const)('%s passes once the store is mended', async (name) => {
  // With the failure in its results folder, a nightly run would first need a hundred clean replays.
  const store = name === 'nightly' ? ' --store own' : '';
  await inProcessShellIn(copyProject('fine'))(COMMAND_LINES[name] + store, 0);
});

it('compare, isolation and trial() take the system, its options and the promise from ordeal.yaml', async ({
  expect,
}) => {
  const folder = copyProject('fine');
  writeFileSync(
    join(folder, 'ordeal.yaml'),
    'system: ./store.mjs\nset: { colour: red }\nworkload: register\nexpect: sequential\n',
  );
  const ordeal = inProcessShellIn(folder);
  await ordeal('compare ./store.mjs ./store.mjs:colour=green --config ordeal.yaml --store own --time 1s --seed 1', 0);
  await ordeal('isolation --config ordeal.yaml --store own --time 1s', 0);
  vi.stubEnv('ORDEAL_PROJECT', folder);
  await trial({ time: '1s', seed: 1, store: join(folder, 'own') }).finally(() => vi.unstubAllEnvs());
  const specs = listTrialsIn(folder, 'own').map(({ spec }) => spec as unknown as CompleteSpec);
  expect(specs.map((spec) => [spec.system, spec.options?.colour, spec.workload, spec.expect].join()).sort()).toEqual([
    './store.mjs,green,register,sequential',
    './store.mjs,red,list-append,',
    './store.mjs,red,register,sequential',
    './store.mjs,red,register,sequential',
  ]);
});

describe.concurrent('while a system file loops,', () => {
  // Their trials run in the command's process, in a child with a scratch store, and in a child with the user's store.
  it.for(['run', 'shrink', 'nightly'] as const)('Ctrl-C ends %s', async (name, { expect, onTestFinished }) => {
    const cwd = copyProject('hanging');
    const command = spawn(process.execPath, [COMMAND, ...COMMAND_LINES[name].split(' ')], { cwd, stdio: 'ignore' });
    const exited = once(command, 'exit');
    onTestFinished(() => void command.kill());
    await until(() => existsSync(join(cwd, 'looping')), 'the system file to loop');
    command.kill('SIGINT');
    const [code] = await exited;
    expect(code).toBe(name === 'shrink' ? 1 : 130);
  });

  it('the runner ends its trial as broken at the deadline', async ({ expect }) => {
    const system = join(copyProject('hanging'), 'store.mjs');
    const spec = parseSpec({ seed: 1, system, definitions: await withFile(BUILT_IN_DEFINITIONS, 'system', system) });
    const ended = await withRunner({}, (runner) => runner.run(spec, { ...createSingleTrialOptions(), limitMs: 100 }));
    expect(ended).toMatchObject({ outcome: 'broken', reasons: [{ code: 'item-hung' }] });
  });
});

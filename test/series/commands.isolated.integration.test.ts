/** Every command that runs trials gives the same kind of trial the same meaning. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, it, vi } from 'vitest';
import { main } from '../../cli/main.ts';
import { openStore } from '../../history/store/store.ts';
import { trial } from '../../library/trial.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { COMMAND, ordealIn } from '../cli/command.ts';

const machine = vi.hoisted(() => ({ isOverloaded: false, limitMs: 600_000 }));

vi.mock('../../series/machine-load.ts', async (original) => ({
  ...(await original<object>()),
  watchLoad(take: (sample: object) => void) {
    const timer = setInterval(
      () => take({ ms: 1000, busy: 0.9, freeBytes: 8e9, isOverloaded: machine.isOverloaded }),
      20,
    );
    return () => clearInterval(timer);
  },
}));
vi.mock('../../trial/spec/time-limit.ts', async (original) => ({
  ...(await original<object>()),
  limitMs: () => machine.limitMs,
}));

const root = mkdtempSync(join(tmpdir(), 'ordeal-series-'));
const config = join(root, 'ordeal.yaml');
const listener = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
const TIME = ['--time', '1s'];
const TRIAL = [...TIME, '--seed', '1'];

/** Each gets the system file and the folder that holds it, with a failed trial in `store/` and a regression in `corpus/`. */
const COMMANDS: { readonly [name: string]: (system: string, folder: string) => string[] } = {
  run: (system) => ['run', '--system', system, ...TRIAL],
  hunt: (system) => ['hunt', '--system', system, '--workload', 'register', '--seeds', '2', '--from', '2', ...TIME],
  shrink: (system) => ['shrink', 'latest', '--system', system, '--budget', '6s'],
  repro: (system) => ['repro', 'latest', '--system', system, '--tries', '1'],
  corpus: (system, folder) => ['corpus', 'run', '--system', system, '--directory', join(folder, 'corpus')],
  compare: (system) => ['compare', system, system, '--workload', 'register', ...TRIAL],
  isolation: (system, folder) => ['isolation', system, '--out', join(folder, 'out'), ...TIME],
  nightly: (system, folder) => ['nightly', '--system', system, '--seed-of', '2026-11-20', '--out', join(folder, 'out')],
};

function caseOf(name: string, mood: string, title = mood) {
  const folder = join(root, `${name}-${title}`);
  const system = join(folder, 'store.mjs');
  mkdirSync(join(folder, 'corpus'), { recursive: true });
  copyFileSync(new URL('moody-store.mjs', import.meta.url), system);
  writeFileSync(join(folder, 'url'), `http://127.0.0.1:${(listener.address() as AddressInfo).port}`);
  writeFileSync(join(folder, 'mood'), mood);
  if (mood !== 'wrong') {
    cpSync(join(root, 'run-wrong', 'store'), join(folder, 'store'), { recursive: true });
    const entry = readFileSync(join(root, 'entry.json'), 'utf8').replaceAll('run-wrong', `${name}-${title}`);
    writeFileSync(join(folder, 'corpus', 'entry.json'), entry);
  }
  const words = [...(COMMANDS[name]?.(system, folder) ?? []), '--config', config, '--store', join(folder, 'store')];
  return { folder, words };
}

beforeAll(async () => {
  const night = 'budget: 5m\ncorpus: null\nhunt: { share: 0 }\nmatrices: [{ faults: [[]], time: 1s, seeds: 1 }]\n';
  writeFileSync(config, night);
  for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, 'write').mockReturnValue(true);
  const { folder, words } = caseOf('run', 'wrong');
  if ((await main(words)) !== 1) throw new Error('the wrong store was not caught');
  await main(['corpus', 'add', 'latest', '--name', 'entry', '--tries', '1', '--directory', root, ...words.slice(-4)]);
  rmSync(join(folder, 'store', 'nodes'), { recursive: true, force: true });
});

afterAll(() => {
  listener.close();
  rmSync(root, { recursive: true, force: true });
});

describe.each([
  { trials: 'pass', mood: 'fine', exitCode: 0 },
  { trials: 'are vacuous', mood: 'vacuous', exitCode: 3 },
  { trials: 'are broken', mood: 'broken', exitCode: 4 },
  { trials: 'miss a deadline once under overload', mood: 'late', exitCode: 2, isOverloaded: true },
  { trials: 'hang', mood: 'hanging', exitCode: 4, limitMs: 100 },
])('trials that $trials', ({ mood, exitCode, isOverloaded = false, limitMs = 600_000 }) => {
  beforeAll(() => void Object.assign(machine, { isOverloaded, limitMs }));
  // `run` keeps its trial in its own process, so only Ctrl-C ends a system file that loops.
  const names = Object.keys(COMMANDS).filter((name) => name !== 'run' || mood !== 'hanging');

  it.concurrent.for(names)('%s', async (name, { expect }) => {
    const { folder, words } = caseOf(name, mood);
    // The trial that `shrink` was given stays a violation. It must only not claim a smaller one.
    expect(await main(words)).toBe(name === 'shrink' ? 1 : exitCode);
    const store = openStore(join(folder, 'store'), 'read');
    const accusing = store
      .listTrials()
      .filter(({ outcome, provenance }) => outcome === 'violation' && !provenance.historyOf);
    store.close();
    expect(accusing).toHaveLength(1);
  });
});

it('compare, isolation and trial() take the system, its options and the promise from ordeal.yaml', async ({
  expect,
}) => {
  machine.limitMs = 600_000;
  const { folder } = caseOf('configured', 'fine');
  writeFileSync(
    join(folder, 'ordeal.yaml'),
    'system: ./store.mjs\nset: { colour: red }\nworkload: register\nexpect: sequential\n',
  );
  const ran = await Promise.all([
    ordealIn(
      folder,
      'compare',
      './store.mjs',
      './store.mjs:colour=green',
      '--config',
      'ordeal.yaml',
      '--store',
      'own',
      ...TRIAL,
    ),
    ordealIn(folder, 'isolation', '--config', 'ordeal.yaml', '--store', 'own', ...TIME),
  ]);
  expect(ran.map(({ code }) => code)).toEqual([0, 0]);
  vi.stubEnv('ORDEAL_PROJECT', folder);
  await trial({ time: '1s', seed: 1, store: join(folder, 'own') }).finally(() => vi.unstubAllEnvs());
  const store = openStore(join(folder, 'own'), 'read');
  const specs = store.listTrials().map(({ spec }) => spec as unknown as CompleteSpec);
  store.close();
  expect(specs.map((spec) => [spec.system, spec.options?.colour, spec.workload, spec.expect].join()).sort()).toEqual([
    './store.mjs,green,register,sequential',
    './store.mjs,red,list-append,',
    './store.mjs,red,register,sequential',
    './store.mjs,red,register,sequential',
  ]);
});

describe('Ctrl-C, even while a system file loops,', () => {
  it.concurrent.for(Object.keys(COMMANDS))('ends %s', async (name, { expect }) => {
    const { folder, words } = caseOf(name, 'hanging', 'interrupted');
    const command = spawn(process.execPath, [COMMAND, ...words], { stdio: 'ignore' });
    await expect.poll(() => existsSync(join(folder, 'trials')), { timeout: 120_000 }).toBe(true);
    command.kill('SIGINT');
    expect(await once(command, 'exit')).toEqual([name === 'shrink' ? 1 : 130, null]);
  });
});

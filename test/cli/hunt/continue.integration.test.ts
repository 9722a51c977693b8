import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import Database from 'better-sqlite3';
import { afterAll, expect, it } from 'vitest';
import { collectTypedArgs } from '../../../cli/flags/typed-args.ts';
import { createHuntCommand } from '../../../cli/hunt/command.ts';
import { because } from '../../../history/reasons/reason.ts';
import { raiseNextSeed, readNextSeed } from '../../../history/store/hunts.ts';
import { SEED_MAX } from '../../../runtime/draw.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import { findNextSeed, hashTarget, withoutDefaults } from '../../../series/hunt/next-seed.ts';
import { planHunt } from '../../../series/hunt/planning/plan.ts';
import type { SeedExecutor } from '../../../series/hunt/seed-executor.ts';
import { runSeeds } from '../../../series/hunt/seeds.ts';
import { summarizeWithoutVerdict } from '../../../series/summary.ts';
import { UNDO_VERSION_8 } from '../../history/scratch.ts';
import { sharedRunner } from '../../series/shared-runner.ts';
import { COMMAND } from '../command.ts';
import { ordealInProcess } from '../in-process.ts';

const { runner } = sharedRunner();
const folder = mkdtempSync(join(tmpdir(), 'ordeal-continue-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const QUICK = '--time 200ms --threads 1 --no-shrink';
const hunt = async (flags: string) =>
  JSON.parse((await ordealInProcess(folder, ...`hunt ${flags} --json`.split(' '))).out);

it('a hunt prints the command that goes on after it, and trying an old seed again does not rewind that', async () => {
  const { out } = await ordealInProcess(folder, ...`hunt --seed=2 --seeds 3 ${QUICK}`.split(' '));
  expect(out.split('\n').at(-2)).toBe(`  next    npx ordeal hunt --seeds 3 ${QUICK} --continue`);
  expect(await hunt(`--seeds 1 ${QUICK}`)).toMatchObject({ from: 1, continue: { seed: 5 } });
  expect(await hunt(`--continue --seeds 2 ${QUICK}`)).toMatchObject({
    from: 5,
    seeds: 2,
    continue: { seed: 7, command: `npx ordeal hunt --seeds 2 ${QUICK} --json --continue` },
  });
});

it('a hunt that Ctrl-C ends says where to continue', async () => {
  raiseNextSeed(join(folder, 'cut'), hashTarget({}, []), 50);
  const words = `hunt --system raft --continue --budget 1h --store cut --json ${QUICK} --threads 2`.split(' ');
  const child = spawn(process.execPath, [COMMAND, ...words], { cwd: folder });
  const out = text(child.stdout);
  const exit = once(child, 'exit');
  expect(String(await once(child.stderr, 'data'))).toContain('continuing from seed 50');
  child.kill('SIGINT');
  expect(await exit).toEqual([130, null]);
  const { seeds, interrupted, continue: next } = JSON.parse(await out);
  expect(interrupted).toBe(true);
  expect(next.seed).toBeGreaterThanOrEqual(50 + seeds);
  expect(readNextSeed(join(folder, 'cut'), hashTarget({}, []))).toBe(next.seed);
});

it('--continue is refused beside --seed and after the last seed', async () => {
  raiseNextSeed(join(folder, 'other'), hashTarget({}, []), SEED_MAX + 1);
  const refusals = {
    '--store other': 'give a lower --seed',
    '--seed 3': 'cannot be used with',
  };
  for (const [flags, message] of Object.entries(refusals)) {
    const ended = await ordealInProcess(folder, 'hunt', '--continue', ...flags.split(' '));
    expect(ended, flags).toEqual({ code: 64, out: '', err: expect.stringContaining(message) });
  }
});

it('--continue begins at seed 1, and says so, if the store has only hunts of other targets', async () => {
  raiseNextSeed(join(folder, 'first'), hashTarget({}, []), 50);
  const { out, err } = await ordealInProcess(
    folder,
    ...`hunt --continue --store first --workload kv --seeds 1 --json ${QUICK}`.split(' '),
  );
  expect({ from: JSON.parse(out).from, err }).toEqual({
    from: 1,
    err: expect.stringContaining('has no earlier hunt of raft'),
  });
});

it('a hunt on processes that took its seeds out of order is continued without repeating one', async () => {
  const plan = await planHunt({ workload: 'register' }, runner, { tally: new HuntTally() });
  const tried: number[] = [];
  const part = async (from: number): Promise<number> => {
    const interrupt = new AbortController();
    const hunters: SeedExecutor = {
      seedsPerJob: 1,
      capacity: () => 3,
      async run({ from: seed }) {
        if (tried.push(seed) % 6 === 0) interrupt.abort();
        return [summarizeWithoutVerdict({ seed, world: 'processes' }, 'vacuous', because('interrupted'))];
      },
    };
    const limits = { from, seedsMax: null, signal: interrupt.signal, tally: new HuntTally() };
    return findNextSeed(
      from,
      await runSeeds({ kind: 'processes', world: 'processes', target: {}, bugs: [], plan }, hunters, limits),
    );
  };
  const next = await part(1);
  expect(next).toBeGreaterThan(1 + tried.length);
  await part(await part(next));
  expect(new Set(tried).size).toBe(tried.length);
});

it('a seed that the budget cut short is not tried again', () => {
  const tally = new HuntTally();
  expect(findNextSeed(4, tally)).toBe(4);
  tally.stopped.push(9);
  expect(findNextSeed(4, tally)).toBe(10);
});

it('a stated default is the same target', () => {
  const keyOf = (more: object) => hashTarget(withoutDefaults({ system: 'redis', ...more }), []);
  const stated = { workload: 'register', model: 'cas-register', expect: 'linearizable', options: { wait: '0' } };
  expect(keyOf(stated)).toBe(hashTarget({ system: 'redis' }, []));
  expect([keyOf({ workload: 'set' }), keyOf({ options: { wait: '1' } })]).not.toContain(keyOf({}));
});

it('a target is its system, options, workload, model, promise and bugs, however they are written', () => {
  const key = hashTarget({ options: { a: 1, b: 'x' } }, ['p', 'q']);
  expect(hashTarget({ system: 'raft', options: { b: 'x', a: '1' }, faults: ['kill'], nodes: 3 }, ['q', 'p'])).toBe(key);
  const others = [{}, { system: 'x' }, { options: { x: 1 } }, { workload: 'x' }, { model: 'x' }, { expect: 'x' }];
  expect(new Set([...others.map((one) => hashTarget(one, [])), hashTarget({}, ['x'])]).size).toBe(others.length + 1);
});

it('a store of version 5 remembers no hunt, and is upgraded by the first', () => {
  const store = join(folder, 'older');
  raiseNextSeed(store, 'target', 8);
  new Database(join(store, 'ordeal.sqlite'))
    .exec(`${UNDO_VERSION_8}; DROP TABLE hunts; PRAGMA user_version = 5`)
    .close();
  expect(readNextSeed(store, 'target')).toBeNull();
  expect(raiseNextSeed(store, 'target', 3)).toBe(3);
  expect(readNextSeed(store, 'target')).toBe(3);
});

it("the command to continue leaves out a queue's password", () => {
  const command = createHuntCommand(() => {});
  const words = collectTypedArgs(command, () => true);
  command.parseOptions(['--queue', 'redis://:secret@127.0.0.1:6379', '--keep-going']);
  expect(words).toEqual(['--queue', 'URL', '--keep-going']);
});

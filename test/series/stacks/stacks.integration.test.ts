import { execSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { openResultsDatabase, type ResultsDatabase } from '../../../history/store/results-database.ts';
import { describeMissingStacks } from '../../../reports/log/stack-text.ts';
import { describeUnreadStacks } from '../../../reports/nightly/expected.ts';
import { runStored, withScratchDatabase } from '../../../series/executors/stored-run.ts';
import { simulateUnrecorded } from '../../../series/executors/unrecorded-run.ts';
import { fingerprintOfTrial } from '../../../series/failure/stored.ts';
import { addStacks } from '../../../series/stacks/add-stacks.ts';
import { buildReplayInput, type ReplayInput } from '../../../series/stacks/replay.ts';
import { loadSpec } from '../../../trial/project/recorded.ts';
import { runTrial } from '../../../trial/run.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { ordealIn } from '../../cli/command.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks, lacksPtrace } from '../../needs.ts';
import { until } from '../../until.ts';
import { buildItem, buildNightlyRun } from '../nightly/records.ts';

const cannotReplay = (await lacksPtrace()) || lacks('gdb');
const BUILD_HOST = "cc -O2 -g -fomit-frame-pointer -pthread -Wl,-rpath,'$ORIGIN' -o store host.c -ldl";

function buildStore(...commands: string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal é stacks-'));
  cpSync(new URL('store', import.meta.url), folder, { recursive: true });
  cpSync(new URL('../../cli/repro/debug/system.mjs', import.meta.url), join(folder, 'system.mjs'));
  execSync([BUILD_HOST, ...commands].join(' && '), { cwd: folder });
  return folder;
}

describe.skipIf(cannotReplay || lacks('c++'))('a violation of an optimized store in C and C++', () => {
  let folder: string;
  let page: string;
  let text: string;

  beforeAll(async () => {
    folder = buildStore(
      'c++ -O2 -g -shared -fPIC -o engine.so engine.cc',
      'objcopy --only-keep-debug store host.debug',
      'objcopy --strip-all --add-gnu-debuglink=host.debug store',
    );
    const flags = '--system ./system.mjs --world simulator --faults none --time 400ms --rate 100 --seed 1 --json';
    const { code, out } = await ordealIn(folder, 'run', ...flags.split(' '));
    expect(code, out).toBe(1);
    page = readFileSync(join(folder, 'ordeal-data/reports', `${JSON.parse(out).trial}.html`), 'utf8');
    text = page.replace(/<[^>]*>/g, '');
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it.each([
    [
      'a write in a library that a child has loaded',
      'Log::append engine.cc:5 ← engine_put engine.cc:10 ← serve host.c:30',
    ],
    ['the thread that decided an answer', 'woken by another thread in decide host.c:24 ← serve host.c:35'],
    ['an abort', 'died of SIGABRT in serve host.c:37'],
  ])('names the lines of %s', (_, frames) => {
    expect(text.includes(frames), frames).toBe(true);
  });

  it('quotes the source as text, without secrets', () => {
    expect(/24 +sem_post.*/.exec(page)?.[0]).toContain('(&amp;decided); /* &lt;b&gt;postgres://admin:');
    expect(page.includes('hunter2secret')).toBe(false);
  });

  it('keeps its stacks in a bundle', async () => {
    await ordealInProcess(folder, 'export', 'latest', '--bundle', 'a.ordeal');
    const { out } = await ordealInProcess(scratchDirectory(), 'logs', join(folder, 'a.ordeal'), '--stacks');
    expect(out).toMatch(/woken by another thread in:\n.*of the runtime\)\n.*decide {2}host\.c:24/);
    expect(out).toContain('a process dies of SIGABRT');
  });
});

it.skipIf(cannotReplay || lacks('c++'))(
  'repro gives a trial the lines of an exit and of a call with inlined arguments',
  async () => {
    const folder = buildStore('c++ -O2 -g -o unstripped failing.cc', 'strip -o store unstripped');
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const flags = '--system ./system.mjs --world simulator --faults none --time 400ms --rate 100 --seed 1';
    expect(await ordealIn(folder, 'run', ...flags.split(' '))).toMatchObject({ code: 1 });
    cpSync(join(folder, 'unstripped'), join(folder, 'store'));
    expect(await ordealIn(folder, 'repro', 'latest', '--tries', '1')).toMatchObject({ code: 1 });
    const { out } = await ordealInProcess(folder, 'logs', 'latest', '--stacks');
    expect(out).toMatch(/exits with code 3\n.*of the runtime\)\n.*Store::apply.* failing\.cc:8/);
    expect(out).toMatch(/Store::apply.* failing\.cc:9/);
  },
);

it.skipIf(cannotReplay || lacks('cc'))(
  'a segfault has the id of its place, whether or not it is optimized or stored, unless its stack is not read',
  async () => {
    const folder = buildStore();
    vi.stubEnv('ORDEAL_PROJECT', folder);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      rmSync(folder, { recursive: true, force: true });
    });
    const system = join(folder, 'system.mjs');
    const settings = { system, world: 'simulator', faults: [], timeMs: 400, ratePerSecond: 100, seed: 1 };
    const spec = parseSpec(await loadSpec(settings, { system }));
    async function identify(flags: string) {
      execSync(`cc -g ${flags} -o store segfaults.c`, { cwd: folder });
      return (await simulateUnrecorded(spec, { examines: true })).fingerprints?.[0]?.id;
    }
    const inCompaction = await identify('-O0 -DBROKEN=compact');
    expect(await identify('-O0 -DBROKEN=checkpoint')).not.toBe(inCompaction);
    execSync('cc -g -O2 -DBROKEN=compact -o store segfaults.c', { cwd: folder });
    await withScratchDatabase(async (store) => {
      // As in a child process, which is stopped at this event if its caller has given up on stacks.
      const stop = new AbortController();
      const { stored } = await runStored(
        spec,
        { store, report: false, examines: true, signal: stop.signal },
        (event) => {
          if ('judged' in event) stop.abort();
        },
      );
      expect(fingerprintOfTrial(store, store.getTrial(stored.id))).toMatchObject({
        id: inCompaction,
        identifiedBy: 'stack',
      });
    });
    vi.stubEnv('PATH', folder);
    writeFileSync(join(folder, 'gdb'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    const [unread] = (await simulateUnrecorded(spec, { examines: true })).fingerprints ?? [];
    expect(unread).toMatchObject({ identifiedBy: 'exit', isStackUnread: true });
    rmSync(join(folder, 'gdb'));
    const symptoms = [...((await simulateUnrecorded(spec, { examines: true })).fingerprints ?? [])];
    expect(symptoms).toMatchObject([{ identifiedBy: 'exit' }]);
    expect(describeUnreadStacks(buildNightlyRun(1, [buildItem({ symptoms })])).join()).toContain('install gdb');
  },
);

/** Compiles large-values.c as this test's project. Returns a function that builds its specs. */
function prepareLargeValueStore() {
  const folder = buildStore(`cc -g -o store large-values.c`);
  vi.stubEnv('ORDEAL_PROJECT', folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true, force: true });
  });
  const system = join(folder, 'system.mjs');
  const settings = { system, world: 'simulator', faults: [], seed: 1, valueBytes: 500, keys: 1, clients: 1 };
  return async (times: object) => parseSpec(await loadSpec({ ...settings, ...times }, { system }));
}

it.skipIf(cannotReplay || lacks('cc'))('a silent crash with large values has one id, stored or not', async () => {
  const spec = await prepareLargeValueStore()({ timeMs: 400, ratePerSecond: 100 });
  const { fingerprints } = await simulateUnrecorded(spec, { examines: true });
  const stored = await withScratchDatabase((store) => runStored(spec, { store, examines: true }, () => {}));
  expect(stored.fingerprints).toMatchObject([{ id: fingerprints?.[0]?.id, identifiedBy: 'stack' }]);
  expect(stored.summary).toContain(' in spill (large-values.c:11)');
});

describe.skipIf(cannotReplay || lacks('rustc'))('the replay for the stacks of a Rust library', () => {
  let folder: string;
  let store: ResultsDatabase;
  let id: string;
  let input: ReplayInput;

  beforeAll(async () => {
    folder = buildStore('strip store', 'rustc -O --crate-type cdylib -o engine.so engine.rs');
    vi.stubEnv('ORDEAL_PROJECT', folder);
    store = openResultsDatabase(join(folder, 'ordeal-data'), 'write');
    const system = join(folder, 'system.mjs');
    const settings = { system, world: 'simulator', faults: [], timeMs: 400, ratePerSecond: 100, seed: 1 };
    const spec = parseSpec(await loadSpec(settings, { system }));
    const trial = await runTrial(spec, { store });
    id = trial.id;
    input = buildReplayInput(spec, trial.simulated!)!;
    expect(store.getTrial(id).outcome).toBe('violation');
  });
  afterEach(() => vi.unstubAllEnvs());
  afterAll(() => {
    store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function replay(changes: Partial<ReplayInput> = {}, signal = new AbortController().signal) {
    vi.stubEnv('ORDEAL_PROJECT', folder);
    const before = store.readIoRecord(id)!;
    await addStacks(store, id, { ...input, ...changes }, signal);
    const io = store.readIoRecord(id)!;
    store.writeIoRecord(id, before);
    const functions = io.events.flatMap(({ stack = [] }) => stack.map((frame) => frame.function));
    return { functions, hint: describeMissingStacks(io) };
  }

  function replaceGdb(script: string): string {
    const bin = scratchDirectory();
    writeFileSync(join(bin, 'gdb'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    vi.stubEnv('PATH', `${bin}:${process.env.PATH}`);
    return bin;
  }

  const withoutStacks = (hint: string) => ({ functions: [], hint: expect.stringContaining(hint) });

  it('names functions without line tables, and says how to get lines', async () => {
    const { functions, hint } = await replay();
    expect(functions.join('\n')).toMatch(/engine::Log>?::append.*\nengine_put/);
    expect(functions.filter((name) => /\b(?:std|core)\[/.test(name))).toEqual([]);
    expect(hint).toContain('debug = true');
  });

  it('drops the stacks of another trace', async () => {
    expect(await replay({ traceHash: 'other' })).toEqual(withoutStacks('did not have the recorded trace'));
  });

  it('says that gdb is missing, or has failed', async () => {
    replaceGdb('exit 1');
    expect(await replay()).toEqual(withoutStacks('gdb or its replay failed'));
    vi.stubEnv('PATH', '');
    expect(await replay()).toEqual(withoutStacks('apt-get install gdb'));
  });

  it('can be stopped while gdb hangs', async () => {
    const bin = replaceGdb('touch "$0.started"; exec sleep 1000');
    const stop = new AbortController();
    const replayed = replay({}, stop.signal);
    await until(() => existsSync(join(bin, 'gdb.started')), 'the start of gdb');
    stop.abort();
    expect(await replayed).toEqual(withoutStacks('interrupted'));
  });

  it('is not tried without any symbols', async () => {
    execSync('strip engine.so', { cwd: folder });
    replaceGdb('exit 1');
    expect(await replay()).toEqual(withoutStacks('store has no symbols'));
  });
});

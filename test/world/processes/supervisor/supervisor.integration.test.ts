import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Json } from '../../../../history/operation.ts';
import { findProgram } from '../../../../systems/installed-server.ts';
import type { NodeCommands } from '../../../../world/processes/node-commands.ts';
import { findProcessesByEnv, hasEnded, processState } from '../../../../world/processes/supervisor/process-tree.ts';
import { findForeignPort } from '../../../../world/processes/supervisor/sockets.ts';
import type { ProcessesWorld } from '../../../../world/processes/world.ts';
import type { Evidence, WorldObserver } from '../../../../world/world.ts';
import { lacks } from '../../../needs.ts';
import { until } from '../../../until.ts';
import { SILENT_OBSERVER, startToys, TOY, toyProgram } from '../toy-cluster.ts';

let directory: string;
let world: ProcessesWorld | null = null;

beforeAll(() => {
  directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-commands-'));
});
afterAll(() => fs.rmSync(directory, { recursive: true, force: true }));
afterEach(async () => {
  const pids = world?.pids() ?? [];
  await world?.stop();
  world = null;
  expect(pids.filter((pid) => !hasEnded(pid))).toEqual([]);
});

let trials = 0;
async function start(
  observer: Partial<WorldObserver> = {},
  system: NodeCommands & { startMs?: number } = TOY,
): Promise<ProcessesWorld> {
  world = await startToys(
    path.join(directory, String(++trials)),
    { ...SILENT_OBSERVER, ...observer },
    system,
    system.startMs,
  );
  return world;
}

const act = (action: (done: (evidence: Evidence) => void) => void): Promise<Evidence> => new Promise(action);

async function ask(node: string, url = '/', text?: string): Promise<string> {
  const address = `http://127.0.0.1:${world?.place(node).port}${url}`;
  return (await fetch(address, text === undefined ? {} : { method: 'PUT', body: text })).text();
}

/** The toy store, with another program for n2. */
const instead = (...command: string[]): NodeCommands => ({
  ...TOY,
  start: (place) => (place.id === 'n2' ? [{ command }] : TOY.start(place)),
});

describe('a node that runs as an external program', () => {
  it('finds its files again after it was killed, unless they were wiped', async () => {
    const {
      crashes: { kill, restart },
      wipe,
      view,
    } = await start();
    await ask('n1', '/', 'kept');
    expect(await act((done) => wipe('n1', done))).toMatchObject({ wiped: false });
    expect(await act((done) => kill('n1', done))).toMatchObject({ signal: 'SIGKILL', gone: true, before: 'running' });
    expect(view('n1').state).toBe('killed');
    await expect(ask('n1')).rejects.toThrow();
    expect(await act((done) => restart('n1', done))).toMatchObject({ served: true, starts: 2 });
    expect(await ask('n1')).toBe('kept');
    await act((done) => kill('n1', done));
    expect(await act((done) => wipe('n1', done))).toEqual({ wiped: true, files: ['value'] });
    await act((done) => restart('n1', done));
    expect(await ask('n1')).toBe('');
  });

  it('is paused and killed together with the processes it started', async () => {
    const {
      crashes: { kill },
      pauses: { pause, resume },
      view,
    } = await start();
    const forked = Number(await ask('n1', '/fork'));
    expect(await act((done) => pause('n1', done))).toMatchObject({ processState: 'T', processes: 2 });
    expect(view('n1').state).toBe('paused');
    expect(processState(forked)).toBe('T');
    expect(await act((done) => resume('n1', done))).toMatchObject({ signal: 'SIGCONT' });
    expect(view('n1').state).toBe('running');
    expect(await ask('n1')).toBe('');
    await act((done) => kill('n1', done));
    expect(hasEnded(forked)).toBe(true);
  });

  it('is reported with its last lines if it exits unexpectedly, and can be started again', async () => {
    const failed = new Promise<{ reason: string; detail: Json }>((resolve) => {
      void start({ failure: (reason, detail) => resolve({ reason: reason.text, detail }) }).then(() =>
        ask('n2', '/crash').catch(() => {}),
      );
    });
    const { reason, detail } = await failed;
    expect(reason).toMatch(/^node n2 exited unexpectedly \(.*node: exit code 3\); its last lines: /);
    expect(reason).toContain('all is well');
    expect(reason).toContain('the disk is on fire');
    expect(detail).toMatchObject({ node: 'n2', code: 3 });
    const log = path.join(directory, String(trials), 'nodes', 'n2.log');
    await until(
      () => fs.existsSync(log) && fs.readFileSync(log, 'utf8').includes('on fire'),
      "the node's error in its log",
    );
    const {
      crashes: { restart },
      view,
    } = world as ProcessesWorld;
    expect(view('n2').state).toBe('exited');
    expect(await act((done) => restart('n2', done))).toMatchObject({ served: true });
  });

  it('is left running if it is not ready after a restart, and serves once it is', async () => {
    let status = 200;
    const failures: string[] = [];
    const system = {
      start: () => [{ command: ['sleep', '1000'] }],
      startMs: 300,
      ready: () => new Response('', { status }),
    };
    const {
      crashes: { kill, restart },
      view,
    } = await start({ failure: (reason) => failures.push(reason.text) }, system);
    status = 503;
    await act((done) => kill('n1', done));
    await act((done) => kill('n3', done));
    expect(await act((done) => restart('n3', done))).toEqual({
      served: false,
      reason: expect.stringContaining('HTTP 503'),
    });
    expect(view('n3').state).toBe('starting');
    status = 200;
    await until(() => view('n3').state === 'running', 'the node to run again');
    expect(failures).toEqual([]);
  });

  it.each([
    ['no such program', instead('./no-such-store'), 'node n2 could not be started: spawn ./no-such-store ENOENT'],
    [
      'one that ends at once',
      instead('sh', '-c', 'echo no licence; exit 7'),
      'node n2 exited unexpectedly (sh: exit code 7); its last lines: no licence',
    ],
    [
      'one that never serves',
      { ...TOY, start: () => [{ command: ['sleep', '1000'] }], startMs: 300 },
      /was not ready 0.3 s after its start .*: nothing accepts connections at 127.0.0.1:\d+; it has written nothing/,
    ],
    [
      'a system that throws',
      {
        ...TOY,
        start: () => {
          throw new Error('no idea');
        },
      },
      'node n1 could not be started: no idea',
    ],
  ])('that fails its first start gives a message and leaves nothing running: %s', async (_what, system, message) => {
    const failures: string[] = [];
    const marked: NodeCommands = {
      ...system,
      start: (place) => system.start(place).map((program) => ({ ...program, environment: { AT: place.directory } })),
    };
    await expect(start({ failure: (reason) => failures.push(reason.text) }, marked)).rejects.toThrow(message);
    expect(failures).toEqual([]);
    expect(findProcessesByEnv(`AT=${path.join(directory, String(trials))}`)).toEqual([]);
  });
});

describe('a server that leaves its command', () => {
  const FOREGROUND = 'the command must stay in the foreground';
  /** n2 is started by a shell script, in which "$@" is the store. The other nodes only sleep. */
  const launched = (script: string): NodeCommands => ({
    start: (place) => [
      { command: place.id === 'n2' ? ['sh', '-c', script, 'sh', ...toyProgram(place)] : ['sleep', '1000'] },
    ],
    ready: ({ id, port }) => id !== 'n2' || fetch(`http://127.0.0.1:${port}`),
  });

  it('is not suspected because of a port that closes a moment later', async () => {
    const closing = net.createServer((socket) => {
      socket.destroy();
      closing.close();
    });
    onTestFinished(() => void closing.close());
    const system: NodeCommands = {
      ...launched('exec sleep 1000'),
      ready: ({ id, port }) => id !== 'n2' || once(closing.listen(port, '127.0.0.1'), 'listening'),
    };
    expect((await start({}, system)).view('n2').state).toBe('running');
  });

  it('fails to start if the command exits', async () => {
    await expect(start({}, launched('"$@" >out 2>&1 &'))).rejects.toThrow(FOREGROUND);
  });

  it.skipIf(lacks('linux')).each([
    [0, `lives on after its command exited.*${FOREGROUND}`, null],
    [3, 'exited unexpectedly .sh: exit code 3', expect.objectContaining({ node: 'n2', code: 3 })],
  ])('is killed when the command exits later, which is a crash only with an error: %i', async (code, told, detail) => {
    const failures: unknown[] = [];
    const script = `(setsid "$@" >out 2>&1 &); until [ -e leave ]; do sleep 0.02; done; exit ${code}`;
    const running = await start({ failure: ({ text }, detail) => failures.push([text, detail]) }, launched(script));
    fs.writeFileSync(path.join(running.place('n2').directory, 'leave'), '');
    await until(() => failures.length > 0, 'the exit to be reported');
    expect(failures).toEqual([[expect.stringMatching(told), detail]]);
    await expect(ask('n2')).rejects.toThrow();
  });

  it.each([
    ['kill', 'was killed, but its port', { gone: false }],
    ['pause', 'was paused, but its port', { processState: 'unchanged' }],
  ] as const)('breaks the trial at a %s if the node did not start it', async (fault, told, evidence) => {
    const failures: unknown[] = [];
    const system = { ...launched('exec sleep 1000'), ready: () => true };
    const running = await start({ failure: ({ text }, detail) => failures.push([text, detail]) }, system);
    const outsider = net.createServer().listen(running.place('n2').port, '127.0.0.1');
    onTestFinished(() => void outsider.close());
    await once(outsider, 'listening');
    const action = { ...running.crashes, ...running.pauses }[fault];
    expect(await act((done) => action('n2', done))).toMatchObject(evidence);
    expect(failures).toEqual([[expect.stringMatching(`${told}.*${FOREGROUND}`), null]]);
  });

  it.skipIf(lacks('linux')).each(['linux', 'darwin'] as const)(
    'is told from one that a script waits for, as on %s',
    async (platform) => {
      const running = await start({}, launched('"$@"; true'));
      const [other, script] = running.pids() as [number, number];
      const { host, port } = running.place('n2');
      expect(await findForeignPort(host, [port], () => [script], platform)).toBeNull();
      if (platform === 'linux' || findProgram('lsof'))
        expect(await findForeignPort(host, [port], () => [other], platform)).toBe(port);
    },
  );
});

describe('a start', () => {
  it('waits for the node before it if asked to, and is a first start only on an empty disk', async () => {
    const steps: string[] = [];
    const {
      crashes: { kill, restart },
      wipe,
    } = await start(
      { nodeEvent: ({ kind }) => kind === 'serving' && steps.push('ready') },
      {
        async startAll(startOne) {
          for (const id of ['n1', 'n2', 'n3']) await startOne(id);
        },
        ready: () => true,
        start({ id, firstStart }) {
          steps.push(`${id} ${firstStart}`);
          return [{ command: ['sleep', '1000'] }];
        },
      },
    );
    for (const step of [kill, restart, kill, wipe, restart]) await act((done) => step('n1', done));
    expect(steps).toEqual(['n1 true', 'n2 true', 'n3 true', 'n1 false', 'n1 true'].flatMap((step) => [step, 'ready']));
  });

  it('that fails quotes its error first, even before a long usage text', async () => {
    const command = ['sh', '-c', 'echo reading error.log; printenv HOME || echo "FATAL: no home"; seq 100; exit 1'];
    await expect(start({}, { start: () => [{ command, environment: { HOME: undefined } }] })).rejects.toThrow(
      'exit code 1); it says: FATAL: no home; its last lines: 96 | ',
    );
  });
});

describe('a trial that is killed with SIGKILL', () => {
  it('leaves no process, not even a paused one or one that a node started', async () => {
    const program = fileURLToPath(new URL('doomed-trial.ts', import.meta.url));
    const trial = spawn(process.execPath, [program, path.join(directory, 'doomed')], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const pids = await new Promise<number[]>((resolve) => {
      let output = '';
      trial.stdout.on('data', (chunk: Buffer) => {
        output += chunk.toString();
        if (output.includes('\n')) resolve(JSON.parse(output) as number[]);
      });
    });
    expect(pids).toHaveLength(5);
    expect(pids.some(hasEnded)).toBe(false);
    trial.kill('SIGKILL');
    // A surviving process makes the test time out.
    await until(() => pids.every(hasEnded), 'all processes to end');
  });
});

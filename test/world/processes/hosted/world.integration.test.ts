import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { ClientRequest, ClientResponse } from '../../../../cluster/replica/client-protocol.ts';
import type { RaftProtocol } from '../../../../cluster/replica/host.ts';
import type { ReplicaRequestResult } from '../../../../cluster/replica-world.ts';
import type { Json } from '../../../../history/operation.ts';
import type { NodeEvent } from '../../../../history/trial-records.ts';
import { compiledPath } from '../../../../runtime/compiled.ts';
import { type HostedProcesses, startHostedProcesses } from '../../../../world/processes/hosted/world.ts';
import { processState } from '../../../../world/processes/supervisor/process-tree.ts';
import { CLEAR_LINK, type Evidence } from '../../../../world/world.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { until } from '../../../until.ts';
import { FIVE, SETTINGS, startFive } from './cluster-of-five.ts';

const SECOND = 1_000_000_000;

const QUIET = { nodeEvent: () => {}, logLine: () => {}, message: () => {}, failure: () => {} };

/** A world of one node. */
function startOne(directory: string, nodeProgram?: string, failure: (reason: string) => void = () => {}) {
  const options = {
    nodes: ['n1'],
    founders: ['n1'],
    program: compiledPath('node.cjs'),
    settings: SETTINGS,
    seed: 1,
    directory,
  };
  return startHostedProcesses<RaftProtocol>(
    nodeProgram === undefined ? options : { ...options, program: nodeProgram },
    { ...QUIET, failure: ({ text }) => failure(text) },
  );
}

/** Builds the program of a node. `replica` is the source of an object, which may use `host` and the node's `id`. */
function buildNodeProgram(directory: string, replica: string): string {
  const run = fileURLToPath(new URL('../../../../world/processes/hosted/node-run.ts', import.meta.url));
  const outfile = path.join(directory, 'node.cjs');
  const contents = `import { runNode } from ${JSON.stringify(run)};
    runNode(JSON.parse(process.argv[2]), (host, { id }) => (${replica}));`;
  buildSync({ stdin: { contents, resolveDir: directory }, outfile, bundle: true, platform: 'node' });
  return outfile;
}

/** The program of a node whose replica throws at its first request. */
function crashingNode(directory: string): string {
  const replica = `{ onFrame() {}, onRequest() { throw new Error('never seen before'); }, status: () => ({}) }`;
  return buildNodeProgram(directory, replica);
}

type Body = ClientRequest extends infer R ? (R extends { id: number } ? Omit<R, 'id'> : never) : never;

describe('a world of five processes', () => {
  let directory: string;
  let world: HostedProcesses<RaftProtocol>;
  let ids = 0;
  const events: NodeEvent[] = [];
  const failures: { reason: string; detail: Json }[] = [];

  beforeAll(async () => {
    directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-world-'));
    world = await startFive(directory, {
      nodeEvent: (event) => events.push(event),
      logLine: () => {},
      message: () => {},
      failure: (reason, detail) => failures.push({ reason: reason.text, detail }),
    });
  });
  afterAll(async () => {
    const pids = world.pids();
    await world.stop();
    expect(pids.filter((pid) => processState(pid) !== null)).toEqual([]);
    fs.rmSync(directory, { recursive: true, force: true });
  });

  /** Generous, because the machine may stall. */
  const ask = (node: string, body: Body, timeoutNs = 120 * SECOND): Promise<ReplicaRequestResult> =>
    new Promise((resolve) => world.request(node, { ...body, id: ++ids } as ClientRequest, timeoutNs, resolve));
  const act = (start: (done: (evidence: Evidence) => void) => void): Promise<Evidence> => new Promise(start);

  /** Asks node after node until one answers ok. */
  function served(body: Body): Promise<Extract<ClientResponse, { result: unknown }>> {
    let turn = 0;
    return until(async () => {
      const result = await ask(FIVE[turn++ % FIVE.length] as string, body, SECOND / 2);
      return result.kind === 'response' && result.response.ok && 'result' in result.response && result.response;
    }, 'a node to serve the request');
  }

  const isLeader = (node: string): boolean =>
    world.view(node).state === 'running' && world.status(node)?.role === 'leader';
  const leader = (): Promise<string> => until(() => FIVE.find(isLeader), 'a leader');

  /** Taken from its latest start event. */
  const pidOf = (node: string): number => {
    const started = events.findLast((event) => event.node === node && event.kind === 'started');
    return (started as NodeEvent & { detail: { pids: [number] } }).detail.pids[0];
  };

  const put = async (key: string, value: Json): Promise<void> => {
    const nonce = `${key}-${JSON.stringify(value)}`;
    const session = (await served({ kind: 'open-session', nonce })).result as number;
    await served({ kind: 'command', session, sequence: 1, command: { f: 'put', key, value } });
  };
  const get = async (key: string): Promise<Json> =>
    (await served({ kind: 'read', command: { f: 'get', key } })).result as Json;

  it('elects a leader and commits', async () => {
    await put('a', 1);
    expect(await get('a')).toBe(1);
    const counts = await new Promise<readonly { delivered: number }[]>((resolve) => world.links!.counts!(resolve));
    expect(counts).toHaveLength(20);
    expect(counts.filter(({ delivered }) => delivered > 0).length).toBeGreaterThanOrEqual(6);
    for (const node of FIVE) {
      const kinds = events.filter((event) => event.node === node).map(({ kind }) => kind);
      expect(kinds).toEqual(expect.arrayContaining(['started', 'serving', 'status']));
    }
  });

  it('keeps what was written when its leader is killed, and serves from the restarted node', async () => {
    const victim = await leader();
    await put('b', 2);
    const killed = await act((done) => world.crashes.kill(victim, done));
    expect(killed).toMatchObject({ signal: 'SIGKILL', gone: true, before: 'running' });
    expect(world.view(victim).state).toBe('killed');
    expect(await ask(victim, { kind: 'status' })).toMatchObject({ kind: 'not-sent' });
    const restarted = await act((done) => world.crashes.restart(victim, done));
    expect(restarted).toMatchObject({ served: true, starts: 2 });
    expect(await ask(victim, { kind: 'status' })).toMatchObject({ kind: 'response', response: { ok: true } });
    expect(await get('b')).toBe(2);
  });

  it('shows a paused node as stopped, gets no answer from it, and an answer after it is resumed', async () => {
    const evidence = await act((done) => world.pauses.pause('n2', done));
    expect(evidence).toMatchObject({ signal: 'SIGSTOP', processState: 'T' });
    expect(world.view('n2').state).toBe('paused');
    expect(await ask('n2', { kind: 'status' }, SECOND / 20)).toMatchObject({ kind: 'no-answer' });
    const resumed = await act((done) => world.pauses.resume('n2', done));
    expect(resumed.processState).not.toBe('T');
    expect(await ask('n2', { kind: 'status' })).toMatchObject({ kind: 'response' });
  });

  it('sets a clock, shows what the node then reads, and keeps it across a kill', async () => {
    const jumped = await act((done) => world.timerClocks.set('n3', { offsetNs: 5 * SECOND, ratePpm: 500_000 }, done));
    expect(jumped.ratePpm).toBe(500_000);
    expect(jumped.aheadNs).toBeGreaterThanOrEqual(5 * SECOND);
    await act((done) => world.crashes.kill('n3', done));
    await act((done) => world.crashes.restart('n3', done));
    const later = await act((done) => world.timerClocks.set('n3', { offsetNs: 0, ratePpm: 0 }, done));
    expect(later.aheadNs).toBeGreaterThan(jumped.aheadNs as number);
    const reset = await act((done) => world.timerClocks.reset('n3', done));
    expect(reset).toMatchObject({ aheadNs: 0, ratePpm: 0 });
  });

  it('reports a request too large for a frame as not sent', async () => {
    const body: Body = { kind: 'read', command: { f: 'get', key: 'x'.repeat(17 * 1024 * 1024) } };
    const answer = await ask('n1', body);
    expect(answer).toEqual({ kind: 'not-sent', reason: expect.stringContaining('larger than the limit') });
  });

  it('is unaffected when a second world shuts down', async () => {
    const beside = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-world-'));
    const other = await startOne(beside);
    const pids = other.pids();
    expect(pids.filter((pid) => world.pids().includes(pid))).toEqual([]);
    await other.stop();
    expect(pids.filter((pid) => processState(pid) !== null)).toEqual([]);
    // A pending fault may try to restart the node, which would leak the process.
    const [late] = other.nodes as [string];
    expect(await act((done) => other.crashes.restart(late, done))).toMatchObject({
      served: false,
      note: 'the trial is over',
    });
    expect(other.pids().filter((pid) => processState(pid) !== null)).toEqual([]);
    expect(world.pids()).toHaveLength(6);
    expect(await get('a')).toBe(1);
    fs.rmSync(beside, { recursive: true, force: true });
  });

  it('reports a replica that throws, with what it threw', async () => {
    const beside = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-world-'));
    const seen: string[] = [];
    const other = await startOne(beside, crashingNode(beside), (reason) => seen.push(reason));
    const answer = await new Promise<ReplicaRequestResult>((resolve) =>
      other.request('n1', { kind: 'status', id: 1 }, 120 * SECOND, resolve),
    );
    expect(answer.kind).toBe('no-answer');
    await until(() => seen.length > 0, 'the crash to be reported');
    expect(seen).toEqual(['node n1 exited unexpectedly (exit code 19): crashed: never seen before']);
    await other.stop();
    fs.rmSync(beside, { recursive: true, force: true });
  });

  it('separates nodes with a cut and joins them again', async () => {
    const alone = await leader();
    const others = FIVE.filter((node) => node !== alone);
    const links = others.flatMap((node) => [
      { from: alone, to: node },
      { from: node, to: alone },
    ]);
    const set = (rule: typeof CLEAR_LINK): Promise<void> =>
      new Promise((resolve) =>
        world.links!.set(
          links.map((link) => ({ ...link, rule })),
          resolve,
        ),
      );
    await set({ ...CLEAR_LINK, cut: true });
    await put('c', 3);
    const counts = await new Promise<readonly { from: string; dropped: number }[]>((resolve) =>
      world.links!.counts!(resolve),
    );
    expect(counts.some(({ from, dropped }) => from === alone && dropped > 0)).toBe(true);
    await set(CLEAR_LINK);
    await until(async () => {
      const answer = await ask(alone, { kind: 'read', command: { f: 'get', key: 'c' } }, SECOND / 10);
      return answer.kind === 'response' && answer.response.ok;
    }, 'the isolated node to serve reads again');
  });

  it('slows a disk and fills it: the node then halts, which is not a harness failure', async () => {
    const slow = await act((done) => world.hostDisks.set('n4', { disk: 'slow', delayNs: 20_000_000 }, done));
    expect((slow.probe as { syncNs: number }).syncNs).toBeGreaterThanOrEqual(19_000_000);
    const full = await act((done) => world.hostDisks.set('n4', { disk: 'full' }, done));
    expect(full.probe).toEqual({ error: 'ENOSPC' });
    await until(async () => {
      await put('d', ++ids);
      return world.view('n4').state === 'exited';
    }, 'a write to halt n4');
    const exited = (): NodeEvent | undefined => events.findLast(({ node, kind }) => node === 'n4' && kind === 'exited');
    await until(exited, 'the exit to be recorded');
    expect(exited()?.detail).toMatchObject({ asked: false, code: 21, expected: true, halt: { code: 'disk-full' } });
    await act((done) => world.hostDisks.set('n4', { disk: 'healthy' }, done));
    expect(await act((done) => world.crashes.restart('n4', done))).toMatchObject({ served: true });
  });

  it('does not let a node come back under its name when its disk was wiped', async () => {
    expect(await act((done) => world.wipe('n5', done))).toMatchObject({ wiped: false });
    await act((done) => world.crashes.kill('n5', done));
    expect(await act((done) => world.wipe('n5', done))).toMatchObject({ wiped: true });
    const answer = await act((done) => world.crashes.restart('n5', done));
    expect(answer).toMatchObject({ served: false, halt: { code: 'unsupported' } });
    expect(failures).toEqual([]);
  });

  it('reports a node that exits unexpectedly, with its exit code and last output', async () => {
    const pid = pidOf('n3');
    await act((done) => world.crashes.kill('n3', done));
    const nodeFiles = path.join(directory, 'nodes', 'n3');
    for (const file of fs.readdirSync(nodeFiles)) {
      const bytes = fs.readFileSync(path.join(nodeFiles, file));
      bytes.fill(0xff, 0, Math.floor(bytes.length / 2));
      fs.writeFileSync(path.join(nodeFiles, file), bytes);
    }
    expect(await act((done) => world.crashes.restart('n3', done))).toMatchObject({ served: false });
    expect(failures).toHaveLength(1);
    expect(failures[0]?.reason).toContain('node n3 exited unexpectedly (exit code 20)');
    expect(failures[0]?.detail).toMatchObject({ node: 'n3', code: 20, halt: { code: 'corrupt' } });
    expect(failures[0]?.detail).toMatchObject({ output: [expect.stringContaining('is damaged')] });
    expect(processState(pid)).toBeNull();
  });

  it('reports a node that is killed by someone else', async () => {
    failures.length = 0;
    process.kill(pidOf('n1'), 'SIGKILL');
    await until(() => failures.length > 0, 'the kill to be reported');
    expect(failures[0]?.reason).toContain('node n1 exited unexpectedly (signal SIGKILL)');
    expect(world.view('n1').state).toBe('exited');
  });
});

describe('a node that halts', () => {
  // The ping and its answer show that the link is connected before n1 sends its last message.
  const replica = `{
    status: () => ({}),
    onRequest: () => host.send('n2', { type: 'ping', term: 1 }),
    onFrame(from, { type }) {
      host.log('info', id + ' received ' + type);
      if (type === 'ping') host.send(from, { type: 'pong', term: 1 });
      if (type !== 'pong') return;
      host.send(from, { type: 'farewell', term: 1 });
      host.halt('removed', 'no longer a member');
    },
  }`;

  it('first sends its last message', async () => {
    const directory = scratchDirectory();
    const nodes = ['n1', 'n2'];
    const lines: string[] = [];
    const world = await startHostedProcesses<RaftProtocol>(
      { nodes, founders: nodes, settings: SETTINGS, seed: 1, directory, program: buildNodeProgram(directory, replica) },
      { ...QUIET, logLine: ({ text }) => void lines.push(text) },
    );
    onTestFinished(() => world.stop());
    await until(() => {
      world.request('n1', { kind: 'status', id: 1 }, SECOND, () => {});
      return world.view('n1').state === 'exited';
    }, 'n1 to halt');
    await until(() => lines.some((line) => line.includes('n2 received farewell')), 'the last message to arrive');
  });
});

describe('a world that can’t be started', () => {
  it('gives a one-line error if the directory is a file or in use, or the nodes are invalid', async () => {
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-world-'));
    const file = path.join(directory, 'file');
    fs.writeFileSync(file, '');
    const used = path.join(directory, 'used');
    fs.mkdirSync(path.join(used, 'nodes', 'n1'), { recursive: true });
    const start = (options: { directory: string; nodes?: string[]; founders?: string[] }): Promise<unknown> =>
      startHostedProcesses<RaftProtocol>(
        { nodes: ['n1'], founders: [], program: compiledPath('node.cjs'), settings: SETTINGS, seed: 1, ...options },
        QUIET,
      );
    await expect(start({ directory: file })).rejects.toThrow(/can't keep their files in .*ENOTDIR/);
    await expect(start({ directory: used })).rejects.toThrow(/files of another cluster/);
    await expect(start({ directory, nodes: [] })).rejects.toThrow('at least one node');
    await expect(start({ directory, nodes: ['n1', 'n1'] })).rejects.toThrow('named twice');
    await expect(start({ directory, nodes: ['../n1'] })).rejects.toThrow("can't be a node's name");
    await expect(start({ directory, founders: ['n2'] })).rejects.toThrow('not among the nodes');
    fs.rmSync(directory, { recursive: true, force: true });
  });

  it('leaves no process behind when a node’s program fails, and shows its last line', async () => {
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-world-'));
    const nodeProgram = path.join(directory, 'broken.cjs');
    fs.writeFileSync(nodeProgram, 'throw new Error("no luck today, pid " + process.pid);');
    const attempt = startHostedProcesses<RaftProtocol>(
      { nodes: ['n1', 'n2'], founders: ['n1', 'n2'], settings: SETTINGS, seed: 1, directory, program: nodeProgram },
      QUIET,
    );
    const error = await attempt.then(
      () => null,
      (reason: Error) => reason,
    );
    expect(error?.message).toMatch(/^node n\d exited unexpectedly/);
    expect(error?.message).toContain('no luck today');
    const pid = Number(/pid (\d+)/.exec(error?.message ?? '')?.[1]);
    expect(processState(pid)).toBeNull();
    fs.rmSync(directory, { recursive: true, force: true });
  });
});

import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import type { Reason } from '../../../history/reasons/reason.ts';
import type { AdminResult } from '../../../nemesis/admin.ts';
import type { NemesisContext } from '../../../nemesis/fault.ts';
import { changeVoters } from '../../../nemesis/targets/voters.ts';
import { NotDone } from '../../../systems/define/system.ts';
import { etcd } from '../../../systems/etcd/etcd.ts';
import { encodeValue, requestGateway, toBase64 } from '../../../systems/etcd/gateway.ts';
import { acquireLease } from '../../../systems/etcd/leases.ts';
import { Watcher } from '../../../systems/etcd/watch.ts';
import { requireInstalledServer } from '../../../systems/installed-server.ts';
import type { ClientAnswer, SystemRun } from '../../../systems/running-system.ts';
import { chooseDefaultFaults } from '../../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { startSystem } from '../../../trial/start-system.ts';
import type { ProcessesWorld } from '../../../world/processes/world.ts';
import { CLEAR_LINK, type DirectedLink } from '../../../world/world.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';
import { EXPECTED, runOperations } from '../operations.ts';

describe('a client of etcd', () => {
  let answer: { status: number; body: object };
  const server = http.createServer((_request, response) => {
    response.statusCode = answer.status;
    response.end(JSON.stringify(answer.body));
  });
  beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
  afterAll(() => server.close());

  const client = () => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const node = { id: 'n1', nodes: ['n1'], url, urls: [url], turnsTo() {}, options: { reads: 'linearizable' } };
    return etcd.client(node as never) as {
      [name: string]: (...given: Json[]) => Promise<Json>;
    };
  };

  it('treats fields that the gateway omits as empty, false or 0', async () => {
    answer = { status: 200, body: { header: {} } };
    expect(await client().read?.('x')).toBeNull();
    expect(await client().cas?.('x', 1, 2)).toBe(false);
    answer = { status: 200, body: { header: { revision: '7' }, succeeded: true } };
    expect(await client().cas?.('x', null, 2)).toBe(true);
  });

  it.each([
    ['etcdserver: request is too large', true],
    ['etcdserver: too many requests', true],
    ['etcdserver: unhealthy cluster', true],
    ['etcdserver: request timed out', false],
    ['etcdserver: request timed out, possibly due to previous leader failure', false],
    ['etcdserver: leader changed', false],
    ['context deadline exceeded', false],
    ['etcdserver: mvcc: database space exceeded', false],
    ['never heard of', false],
  ])('knows whether a write may have happened after "%s"', async (error, certain) => {
    answer = { status: 503, body: { message: error, code: 14 } };
    const thrown = await client()
      .write?.('x', 1)
      .catch((reason: unknown) => reason);
    expect(thrown).toMatchObject({ message: error });
    expect(thrown instanceof NotDone).toBe(certain);
  });
});

it('the error for a missing server includes the install command', () => {
  expect(() => requireInstalledServer('no-such-server', 'some-package', 'some-formula')).toThrow(
    'no-such-server is not installed on this machine; on Debian and Ubuntu: apt-get install some-package; on macOS: brew install some-formula',
  );
});

describe.skipIf(lacks('etcd'))('etcd', () => {
  let directory: string;
  let run: SystemRun;
  const failures: string[] = [];
  const start = (options: { readonly [name: string]: string }): Promise<SystemRun> => {
    const quiet = {
      nodeEvent() {},
      logLine() {},
      message() {},
      invariantBroken() {},
      failure: (reason: Reason) => failures.push(reason.text),
    };
    return startSystem(parseSpec({ seed: 1, system: 'etcd', options }), directory, quiet);
  };
  beforeAll(async () => {
    directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-etcd-'));
    // These are meant for the user's own cluster.
    vi.stubEnv('ETCD_DATA_DIR', directory).stubEnv('ETCDCTL_USER', 'someone:else');
    run = await start({ reads: 'serializable' });
    vi.unstubAllEnvs();
  });
  afterAll(async () => {
    await run?.stop();
    fs.rmSync(directory, { recursive: true, force: true });
  });

  const ask = (node: string, f: string, value: Json, { system } = run, timeoutNs = 60e9): Promise<ClientAnswer> =>
    new Promise((resolve) => {
      const connection = system.connect({ client: 0, process: 0, home: node });
      connection.invoke({ f, key: 'x', value }, timeoutNs, (answer) => {
        connection.close();
        resolve(answer);
      });
    });
  const untilAnswered = (node: string, f: string, value: Json): Promise<ClientAnswer> =>
    until(async () => {
      const answer = await ask(node, f, value, run, 2e9);
      return answer.outcome === 'ok' && answer;
    }, `a ${f} through ${node}`);
  const write = (node: string, value: Json) => untilAnswered(node, 'write', value);

  it('serves stale serializable reads from an isolated leader', async () => {
    const { world, operator, operations } = run.system;
    expect([...operations]).toEqual(expect.arrayContaining(['read', 'write', 'cas']));
    const leader = (): string | undefined => world.nodes.find((node) => operator.status(node)?.role === 'leader');
    const old = await until(leader, 'a leader');
    const others = world.nodes.filter((node) => node !== old);
    const links: DirectedLink[] = others.flatMap((node) => [
      { from: old, to: node },
      { from: node, to: old },
    ]);
    const setLinks = (drop: boolean): Promise<void> =>
      new Promise((resolve) =>
        world.links!.set(
          links.map((link) => ({ ...link, rule: { ...CLEAR_LINK, drop } })),
          resolve,
        ),
      );

    await write(old, 'before');
    await setLinks(true);
    await write(others[0] as string, 'after');
    expect(await ask(old, 'read', null)).toMatchObject({ outcome: 'ok', result: 'before' });
    await setLinks(false);
    await until(async () => (await ask(old, 'read', null)).result === 'after', 'the old leader to catch up');
  });

  it('supports the operations of the workloads', async () => {
    expect(await runOperations(run.system)).toEqual(EXPECTED);
  });

  it('keeps a watch open, and reports a compacted revision', async () => {
    const endpoint = { url: `http://127.0.0.1:${(run.system.world as ProcessesWorld).place('n1').port}`, options: {} };
    const change = async (route: string, body: object): Promise<number> =>
      Number((await requestGateway<{ header: { revision: string } }>(endpoint, route, body)).header.revision);
    const watcher = new Watcher(endpoint);
    const collect = (after: number) =>
      until(async () => {
        const answer = await watcher.watch('w-a', 'w-z', after);
        return JSON.stringify(answer) !== '[]' && answer;
      }, 'an event');
    const key = toBase64('w-b');
    const written = await change('kv/put', { key, value: encodeValue(7) });
    expect(await collect(written - 1)).toEqual([[written, 'w-b', 7]]);
    const deleted = await change('kv/deleterange', { key });
    expect(await collect(written)).toEqual([[deleted, 'w-b', null]]);
    await change('kv/compaction', { revision: deleted, physical: true });
    expect(await collect(written - 1)).toEqual({ compacted: deleted - 1 });
    watcher.close();
  });

  it('renews a lease through another member, until it has expired', async () => {
    const acquire = async (node: string, owner: string, key: string, seconds: number) => {
      const url = `http://127.0.0.1:${(run.system.world as ProcessesWorld).place(node).port}`;
      return acquireLease((route, body) => requestGateway({ url, options: {} }, route, body), key, owner, seconds);
    };
    const token = await acquire('n1', 'a', 'long', 600);
    expect(token).toBeGreaterThan(0);
    expect(await acquire('n2', 'a', 'long', 600)).toBe(token);
    expect(await acquire('n3', 'b', 'long', 600)).toBe(false);
    await acquire('n1', 'a', 'short', 1);
    await until(() => acquire('n2', 'b', 'short', 600), 'the lease to expire');
    expect(await acquire('n1', 'a', 'short', 1)).toBe(false);
  });

  it('fails over to another member if one is not listening, and reports which', async () => {
    const { world } = run.system;
    await new Promise((resolve) => world.crashes!.kill('n1', resolve));
    expect((await untilAnswered('n1', 'read', null)).node).not.toBe('n1');
    await new Promise((resolve) => world.crashes!.restart('n1', resolve));
  });

  it('removes a member and adds it back', async () => {
    const { world, operator } = run.system;
    const change = (voters: readonly string[]): Promise<AdminResult> =>
      new Promise((resolve) => changeVoters({ world, operator } as NemesisContext, voters, 120_000_000_000, resolve));
    expect(await change(['n1', 'n2'])).toMatchObject({ accepted: true });
    await until(() => world.view('n3').state === 'exited', 'the removed member to exit');
    expect(await change(world.nodes)).toMatchObject({ accepted: true });
    await write('n3', 'from a new member');
    expect(failures).toEqual([]);
  });

  it('can use an existing cluster, with its own keys and without faults', async () => {
    const world = run.system.world as ProcessesWorld;
    const url = world.nodes.map((node) => `http://127.0.0.1:${world.place(node).port}`).join();
    const spec = parseSpec({ seed: 1, system: 'etcd', options: { url } });
    expect({ faults: spec.faults, leftOut: chooseDefaultFaults(spec).leftOut }).toEqual({
      faults: [],
      leftOut: ['partition', 'kill', 'pause', 'clock'],
    });
    expect(() => parseSpec({ seed: 1, system: 'etcd', options: { url }, faults: ['kill'] })).toThrow(
      '"kill" needs kill',
    );

    const elsewhere = await start({ url });
    await write('n1', 'mine');
    expect(await ask('n1', 'read', null, elsewhere)).toMatchObject({ outcome: 'ok', result: null });
    expect(await ask('n1', 'write', 'theirs', elsewhere)).toMatchObject({ outcome: 'ok' });
    expect(await ask('n1', 'read', null)).toMatchObject({ result: 'mine' });
    await elsewhere.stop();
    expect(await ask('n1', 'read', null)).toMatchObject({ result: 'mine' });
  });
});

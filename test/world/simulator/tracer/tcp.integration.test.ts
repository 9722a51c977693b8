import dgram from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { MS, SECOND } from '../../../../history/time-units.ts';
import { below, draws, pick } from '../../../../runtime/draw.ts';
import { Tracer } from '../../../../world/simulator/programs/tracer.ts';
import { allLinks, CLEAR_LINK, type LinkCounts, type LinkRule } from '../../../../world/world.ts';
import { lacks, lacksPtrace, outerAddress } from '../../../needs.ts';
import { seriesLength } from '../../../series-length.ts';
import { compileCases, listCases, runNatively } from './run-cases.ts';
import { type BenchProgram, runAsServer, ServerBench } from './server-bench.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-tcp-'));
const CASES = path.join(folder, 'cases');
const SEQUENCES = Number(process.env.ORDEAL_CALL_SEQUENCES ?? seriesLength({ suite: 4, nightly: 50 }));
const RESET = 'Connection reset by peer';
let tracer: Tracer;
let bench: ServerBench;
/**
 * A real listener has this port too, so a connection that escaped would be seen. The kernel chooses it, and the
 * network's draws depend on it, so a test of a distribution needs a large sample.
 */
let port: number;

const seeds = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);
const launch = (words: string[], seed: number) => ({
  command: [CASES, ...words],
  environment: [],
  directory: folder,
  seed,
  run: 0,
});
const start = (node: string | null): BenchProgram => bench.start(node, launch(['obeys'], 1));

async function expectAsOnLinux(words: string[], seeds: readonly number[]): Promise<void> {
  const expected = await runNatively(CASES, words, folder);
  for (const seed of seeds) {
    const { outcome, detail, lines } = runAsServer(tracer, launch(words, seed));
    expect({ lines, outcome, detail }).toEqual({ lines: expected, outcome: 'exited', detail: 0 });
  }
}

/** The result of the program's latest call, if one ends within this time. */
function result(program: BenchProgram, withinNs = 200 * MS): string {
  program.output = '';
  bench.runFor(withinNs);
  return program.lines.at(-1)?.split(': ')[1] ?? 'waits';
}

function call(program: BenchProgram, order: string, withinNs?: number): string {
  program.sendLine(order);
  return result(program, withinNs);
}

function newBench(seed = 1): void {
  bench?.close();
  bench = new ServerBench(tracer, seed);
}

/** Connects to n2. */
function openConnection(seed = 1, from: string | null = 'n1') {
  newBench(seed);
  const client = start(from);
  const server = start('n2');
  expect(call(server, `listen ${port}`)).toBe('0');
  expect(call(client, `connect ${port}`)).toBe('0');
  expect(call(server, 'accept')).toBe('0');
  return { client, server };
}

function connectedOverUdp() {
  newBench();
  const client = start('n1');
  const server = start('n2');
  expect(call(server, `bind-udp ${port}`)).toBe('0');
  expect(call(client, `connect-udp ${port}`)).toBe('0');
  return { client, server };
}

/** Returns the numbers of the datagrams that have arrived, which the program also sends back. */
function echoNumbers(program: BenchProgram): number[] {
  call(program, 'echo-numbers');
  return program.lines.slice(0, -1).map(Number);
}

function setRule(rule: Partial<LinkRule>, links = allLinks(['n1', 'n2'])): void {
  const rules = links.map((link) => ({ ...link, rule: { ...CLEAR_LINK, ...rule } }));
  bench.network.links.set(rules, () => {});
}

/** From n1 to n2. */
function counts(): LinkCounts | undefined {
  let first: LinkCounts | undefined;
  bench.network.links.counts?.((all) => ([first] = all));
  bench.runFor(0);
  return first;
}

/** Connections are accepted in order, so one of our own shows that no other came before. */
async function realListener(host: string) {
  const callers: unknown[] = [];
  const server = net.createServer((socket) => callers.push(socket.end())).listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as net.AddressInfo;
  const expectUntouched = async (): Promise<void> => {
    await once(net.connect(port, host).resume(), 'close');
    server.close();
    expect(callers.length).toBe(1);
  };
  return { port, expectUntouched };
}

async function sendDatagramInVain(toPort: number): Promise<string> {
  const real = dgram.createSocket('udp4').bind(toPort, '127.0.0.77').unref();
  await once(real, 'listening');
  const { port, address } = real.address();
  newBench();
  const answer = call(start('n1'), `udp ${port} ${address}`);
  real.send('the first', port, address);
  expect(String((await once(real, 'message'))[0])).toBe('the first');
  real.close();
  return answer;
}

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(await lacksPtrace())('simulated TCP and UDP', () => {
  beforeAll(async () => {
    compileCases(folder, 'tcp');
    tracer = await Tracer.acquire();
    const real = await realListener('127.0.0.1');
    port = real.port;
    return () => {
      tracer.close();
      return real.expectUntouched();
    };
  });
  afterEach(() => bench?.close());

  it.each(listCases('CASE', 'tcp'))('agrees with Linux: %s', (name) => expectAsOnLinux([name], [1, 2]));

  it.each(seeds(SEQUENCES))('agrees with Linux on sequence %s', (seed) =>
    expectAsOnLinux(['sequence', `${seed}`], [seed]),
  );

  it.each(seeds(4))('delivers each byte in order through rules and pauses, and repeats, with seed %s', (seed) => {
    const draw = draws(seed, 'test');
    const rules = [{}, { drop: true }, { delayNs: 5 * MS, jitterNs: 20 * MS }, { bytesPerSecond: 1e6 }];
    const run = () => {
      const { client, server } = openConnection(seed);
      const lengths = seeds(40).map((at) => 1 + below(draw(at), pick(draw(at, 1), [10, 5000, 200_000])));
      server.sendLine('gather 8000000');
      for (const [at, length] of lengths.entries()) {
        setRule(pick(draw(at, 2), rules));
        server.setPaused(below(draw(at, 3), 3) === 0);
        call(client, `write ${length}`, below(draw(at, 4), 10 * MS));
      }
      setRule({});
      server.setPaused(false);
      client.sendLine('close');
      expect(result(server, SECOND)).toBe(`${lengths.reduce((sum, length) => sum + length)}`);
      expect(counts()?.delivered).toBe(counts()?.sent);
      return [...client.records, ...server.records].map(({ kind, atNs, values }) => [kind, atNs, values]);
    };
    expect(run()).toEqual(run());
  });

  it('splits a write only between packets', () => {
    const { client, server } = openConnection();
    const firstReads = (length: number): string[] =>
      seeds(500).map(() => {
        client.sendLine(`write ${length}`);
        const got = call(server, 'read 9999');
        if (Number(got) < length) call(server, 'read 9999');
        return got;
      });
    expect(new Set(firstReads(1448))).toEqual(new Set(['1448']));
    expect(new Set(firstReads(4000))).toEqual(new Set(['1448', '2896', '4000']));
  });

  it('cuts a large write short in some seeds', () => {
    const sent = seeds(30).map((seed) => call(openConnection(seed).client, 'offer 300000'));
    expect(new Set(sent)).toEqual(new Set(['87040', '300000']));
  });

  it('holds back data and its end in the direction of a partition, and counts the data', () => {
    const { client, server } = openConnection();
    setRule({ drop: true }, [{ from: 'n1', to: 'n2' }]);
    expect(call(server, 'write 2')).toBe(call(client, 'read 9'));
    call(client, 'write 5\nclose');
    expect(call(server, 'gather 9', 60 * SECOND)).toBe('waits');
    expect(counts()).toMatchObject({ sent: 1, dropped: 1, delivered: 0 });
    setRule({});
    expect(result(server)).toBe('5');
  });

  it('can deliver a backlog write by write', () => {
    const { client, server } = openConnection();
    setRule({ drop: true });
    call(client, 'write 2');
    expect(call(server, 'read 9', 60 * SECOND)).toBe('waits');
    call(client, 'write 3');
    setRule({ backlogNs: 60 * SECOND, backlogSpeedup: 10 });
    expect(result(server)).toBe('2');
    expect(call(server, 'read 9', 10 * SECOND)).toBe('3');
  });

  it('resets and refuses connections over a cut link', () => {
    const { client, server } = openConnection();
    setRule({ cut: true });
    expect(call(client, 'read 1')).toEqual(RESET);
    expect(call(server, 'read 1')).toEqual(RESET);
    expect(call(client, `connect ${port}`)).toBe('Connection refused');
    expect(counts()?.dropped).toBe(2);
  });

  it.each([{ delayNs: SECOND }, { bytesPerSecond: 100 }])('is as slow as the rule %o', (rule) => {
    const { client, server } = openConnection();
    setRule(rule);
    client.sendLine('write 100');
    expect(call(server, 'read 100', SECOND)).toBe('waits');
    expect(result(server)).toBe('100');
    expect(counts()?.delayed).toBe(1);
  });

  it('keeps rules from a client, unless it calls by way of a node', () => {
    const { client } = openConnection(1, null);
    setRule({ drop: true });
    expect(call(client, `connect ${port}`)).toBe('0');
    expect(call(client, `connect ${bench.network.portVia('n1', port)}`)).toBe('waits');
    setRule({});
    expect(result(client)).toBe('0');
  });

  it.each([
    ['connect PORT', 127],
    ['write 1\nread 1', 924],
    ['user-timeout 5\nwrite 1\nread 1', 5],
    ['keep-alive 10\nread 1', 19],
    ['keep-alive 10\nuser-timeout 12\nread 1', 12],
  ])('ends %j in a partition after %s s', (orders, seconds) => {
    const { client } = openConnection();
    setRule({ drop: true });
    call(client, orders.replace('PORT', `${port}`), (seconds - 1) * SECOND);
    expect(result(client, 2 * SECOND)).toBe('Connection timed out');
  });

  it('accepts and buffers for a paused node, until the window is full', () => {
    const { client, server } = openConnection();
    server.setPaused(true);
    expect(call(client, `connect ${port}\nkeep-alive 1\nwrite 100000`, 100 * SECOND)).toBe('100000');
    expect(call(client, 'write 3000000', 1000 * SECOND)).toBe('waits');
    server.setPaused(false);
    expect(call(server, 'accept\ngather 3100000', SECOND)).toBe('3100000');
  });

  it.each([
    [0, '0', 'Address already in use'],
    [1, RESET, '0'],
  ])('closes the sockets of a killed node with %s unread bytes', (unread, end, listening) => {
    const { client, server } = openConnection();
    call(client, `write ${unread}`);
    call(server, 'write 3', 0);
    server.kill();
    expect(call(client, 'read 9')).toBe('3');
    expect(call(client, 'read 9')).toEqual(end);
    expect(call(client, `connect ${port}`)).toBe('Connection refused');
    expect(call(start('n2'), `listen ${port}`)).toBe(listening);
  });

  it('resets a connection whose node is killed with data that arrived during a pause', () => {
    const { client, server } = openConnection();
    server.setPaused(true);
    call(client, 'write 1');
    server.kill();
    expect(call(client, 'read 9')).toBe(RESET);
  });

  it('is silent without power, and resets afterwards', () => {
    const { client, server } = openConnection();
    call(server, 'write 3', 0);
    bench.network.setPower('n2', false);
    server.kill();
    expect(call(client, 'read 9')).toBe('3');
    expect(call(client, 'write 1')).toBe('1');
    expect(call(client, 'read 9')).toBe('waits');
    expect(call(start(null), `connect ${port}`)).toBe('waits');
    bench.network.setPower('n2', true);
    expect(result(client)).toBe(RESET);
    expect(call(start('n2'), `listen ${port}`)).toBe('0');
  });

  it('names IPv6 and a port outside the trial, until they explain nothing', () => {
    newBench();
    const named = (): string[] => bench.network.listUnsimulatedCalls().map(({ name }) => name);
    expect(call(start('n1'), 'ipv6')).toBe('Address family not supported by protocol');
    expect(named()).toEqual(['ipv6']);
    expect(call(start('n1'), `connect ${port}`)).toBe('Connection refused');
    expect(named()).toEqual(['port']);
    expect(call(start('n2'), `listen ${port}`)).toBe('0');
    expect(named()).toEqual([]);
    expect(bench.unfit).toEqual([]);
  });

  it.skipIf(lacks('outer-address'))("does not reach this machine's own outer address, and names it", async () => {
    const real = await realListener(outerAddress());
    newBench();
    expect(call(start('n1'), `connect ${real.port} ${outerAddress()}`)).toBe('Network is unreachable');
    expect(bench.network.listUnsimulatedCalls()[0]?.how).toContain(`${outerAddress()}:${real.port}`);
    await real.expectUntouched();
  });

  it.each<[Partial<LinkRule>, (keyof LinkCounts)[]]>([
    [{}, []],
    [{ drop: true }, ['dropped']],
    [{ cut: true }, ['dropped']],
    [{ lossPpm: 300_000 }, ['dropped', 'lost']],
    [{ duplicatePpm: 300_000 }, ['duplicated', 'reordered']],
    [{ delayNs: 20 * MS, jitterNs: 20 * MS }, ['delayed']],
    [{ reorderPpm: 300_000 }, ['reordered']],
  ])('counts what the rule %j does to datagrams, as their receiver sees it', (rule, effects) => {
    const { client, server } = connectedOverUdp();
    setRule(rule);
    // A copy may be up to two seconds late.
    call(client, 'send-numbers 100', 3 * SECOND);
    const numbers = echoNumbers(server);
    const distinct = new Set(numbers).size;
    expect(counts()).toMatchObject({
      sent: 100,
      dropped: 100 - distinct,
      duplicated: numbers.length - distinct,
      reordered: numbers.filter((number, at) => number < Math.max(...numbers.slice(0, at))).length,
    });
    const counters = ['dropped', 'lost', 'duplicated', 'delayed', 'reordered'] as const;
    expect(counters.filter((name) => counts()?.[name])).toEqual(effects);
    setRule({});
    call(client, 'send-numbers 2');
    expect(echoNumbers(server)).toEqual([0, 1]);
  });

  it("carries a client's datagrams and their replies over the links of a node", () => {
    const { server } = connectedOverUdp();
    const client = start(null);
    call(client, `connect-udp ${bench.network.portVia('n1', port)}`);
    call(client, 'send-numbers 2');
    expect([server, client].map(echoNumbers)).toEqual([
      [0, 1],
      [0, 1],
    ]);
    setRule({ drop: true }, [{ from: 'n2', to: 'n1' }]);
    expect([server, client].map(echoNumbers)).toEqual([[0, 1], []]);
  });

  it.each([
    [true, 'Connection refused'],
    [false, 'waits'],
  ])('answers a datagram to a killed node only if it has power: %s', (hasPower, expected) => {
    const { client, server } = connectedOverUdp();
    bench.network.setPower('n2', hasPower);
    server.kill();
    call(client, 'send-numbers 1');
    expect(call(client, 'read 9')).toBe(expected);
  });

  it('drops and counts a datagram to a real socket', async () => {
    expect(await sendDatagramInVain(0)).toBe('21');
    expect(bench.network.countDatagrams()).toMatchObject({ betweenNodes: 0, toOutside: 1 });
    expect(bench.network.listUnsimulatedCalls()).toMatchObject([{ node: 'n1', name: 'udp' }]);
    expect(bench.unfit).toEqual([]);
  });

  it.skipIf(lacks('dns-port'))('sends no DNS query, and names the host', async () => {
    expect(await sendDatagramInVain(53)).toBe('Network is unreachable');
    expect({ how: bench.network.listUnsimulatedCalls()[0]?.how, unfit: bench.unfit }).toEqual({
      how: expect.stringContaining('"db.test"'),
      unfit: [],
    });
  });
});

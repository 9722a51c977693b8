import { describe, expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import { parseExactly, stringifyExactly } from '../../../history/large-integers.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { parseMessage } from '../../../systems/maelstrom/message.ts';
import { buildPollRequest, buildRequest, interpretReply } from '../../../systems/maelstrom/requests.ts';
import { createServices } from '../../../systems/maelstrom/services.ts';
import { buildTopology } from '../../../systems/maelstrom/topology.ts';
import { BUILT_IN_DEFINITIONS, withProgram } from '../../../trial/spec/definitions.ts';
import { nodeNames, nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { conclude } from '../../../trial/verdict/conclude.ts';
import { computeStableLatency } from '../../../trial/verdict/figures.ts';

describe("Maelstrom's protocol", () => {
  it.each([
    ['echo', 'x', { type: 'echo', echo: 'x' }, '"type": expected "echo_ok"'],
    ['echo', 'x', { type: 'echo_ok' }, '"echo": '],
    ['read', null, { type: 'read_ok', value: [] }, '"messages": '],
    ['send', 1, { type: 'send_ok', offset: '1' }, '"offset": '],
    ['txn', [['r', 'k1', null]], { type: 'txn_ok', txn: [['r', 2, null]] }, 'must repeat the steps'],
  ])('names what is wrong with a reply to %s', (f, value, reply, problem) => {
    expect(interpretReply(buildRequest({ f, key: null, value }, 'broadcast'), reply)).toContain(problem);
  });

  it('checks the envelope of a message, but not its body', () => {
    expect(parseMessage('{"src":"n0","dest":"n1","body":{"msg_id":null}}')).toMatchObject({ dest: 'n1' });
    expect(parseMessage('{"src":"n0","body":{}}')).toContain('"dest": ');
  });

  it('names two messages on one line, and shows where they meet', () => {
    const one = JSON.stringify({ src: 'n0', dest: 'c1', body: { note: `}{${'x'.repeat(200)}` } });
    expect(parseMessage(one + one)).toMatch(/^wrote two messages on one line: …x+"}}{"src"/);
    expect(parseMessage(`${one} done`)).toMatch(/^wrote a line that is not JSON .*"}} done$/);
    expect(parseMessage(one.slice(0, -1))).toMatch(/^wrote a line that is not JSON/);
  });

  it('takes a missing key for an empty log only if the poll asked for no other', () => {
    const poll = { f: 'poll', key: 'k1', value: 0 };
    const missing = { type: 'error', code: 20 };
    expect(interpretReply(buildPollRequest(poll, {}), missing)).toMatchObject({ outcome: 'ok', result: [] });
    expect(interpretReply(buildPollRequest(poll, { 2: 0 }), missing)).toMatchObject({ outcome: 'fail' });
  });

  it('keeps large integers exact, and leaves texts and fractions alone', () => {
    const text = '[9007199254740993,-9007199254740993,"a \\" 9007199254740993",0.12345678901234568,9007199254740991]';
    expect(stringifyExactly(parseExactly(text) as object)).toBe(text);
  });

  it('never sends a compare-and-set from null, and draws no conclusion from its stand-in', () => {
    const request = buildRequest({ f: 'cas', key: 'k1', value: [null, 1] }, 'register');
    expect(request.body.from).toBe(0);
    expect(interpretReply(request, { type: 'error', code: 22 })).toMatchObject({ outcome: 'fail', error: 'error 22' });
  });

  it.each([
    ['grid', 'n1,n3 n0,n2,n4 n1 n0,n4 n1,n3'],
    ['line', 'n1 n0,n2 n1,n3 n2,n4 n3'],
    ['tree3', 'n1,n2,n3 n0,n4 n0 n0 n1'],
  ] as const)('suggests the topology %s', (name, neighbours) => {
    expect(Object.values(buildTopology(name, nodeNames(5, 0))).join(' ')).toBe(neighbours);
  });

  it('lets seq-kv confirm an old value with a compare-and-set that changes nothing', () => {
    const ask = createServices(1).get('seq-kv');
    for (const value of [1, 2]) ask?.('writer', { type: 'write', key: 'a', value });
    expect(nodeNames(20).map((node) => ask?.(node, { type: 'cas', key: 'a', from: 1, to: 1 }).type)).toContain(
      'cas_ok',
    );
    expect(nodeNames(20).map((node) => ask?.(node, { type: 'cas', key: 'a', from: 1, to: 3 }).type)).not.toContain(
      'cas_ok',
    );
    expect(ask?.('writer', { type: 'read', key: 'a' }).value).toBe(2);
  });

  it('names nodes from n0, unless a stored schedule counts from n1, and has no sets with keys', () => {
    const definitions = withProgram(BUILT_IN_DEFINITIONS, 'some', ['some']);
    const spec = { seed: 1, system: 'maelstrom', options: { node: 'some' }, nodes: 2, definitions };
    const { schedule } = parseSpec({ seed: 1, nodes: 2, faults: ['partition'] });
    expect(nodesOf(parseSpec(spec))).toEqual(['n0', 'n1']);
    expect(nodesOf(parseSpec({ ...spec, schedule, version: 1 }))).toEqual(['n1', 'n2']);
    expect(() => parseSpec({ ...spec, workload: 'set' })).toThrow('use g-set');
  });
});

it.each([
  [0, 'violation'],
  [0.9, 'broken'],
])('with messages stalled for a share of %s, no recovery is: %s', async (stalledShare, outcome) => {
  const times = { mainBeganAt: 0, mainEndedAt: 1, healedAt: 1, recoveredAfterNs: null };
  const drive = { ...times, operations: 0, ok: 0, performed: [], neverServed: false, abandoned: false, stalledShare };
  const seen = {
    operations: [],
    faults: [],
    failures: [],
    anomalies: [],
    judged: await judge([], { model: 'broadcast' }),
  };
  expect(conclude({ spec: parseSpec({ seed: 1 }), ...seen, drive, interrupted: false }).outcome).toBe(outcome);
});

it('measures stable latency from when an element is known to the last read that lacks it', () => {
  const at = (ms: number, f: string, value: Json, result: Json = null) =>
    ({ f, value, result, outcome: 'ok', invokedAt: ms * 1e6, completedAt: (ms + 1) * 1e6 }) as Operation;
  const history = [
    ...[1, 2, 3].map((value) => at(0, 'add', value)),
    at(10, 'read', null, [1, 2, 3]),
    at(41, 'read', null, [1]),
    at(90, 'read', null, [1, 2]),
    at(95, 'add', 4),
  ];
  expect(computeStableLatency(history)).toMatchObject({
    stable: 2,
    stale: 1,
    lost: 1,
    neverRead: 1,
    quantilesMs: { 0: 0, 1: 40 },
  });
});

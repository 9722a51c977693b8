import { describe, expect, it } from 'vitest';
import { type CommandOutcome, KvClient } from '../../cluster/client.ts';
import type { ClientRequest, ErrorCode } from '../../cluster/replica/client-protocol.ts';
import type { ReplicaRequestResult, ReplicaWorld } from '../../cluster/replica-world.ts';
import type { Clock } from '../../world/world.ts';

/** A world of two nodes that answer from a script, on a clock that jumps from event to event. */
function createScriptedClient(answers: (node: string, request: ClientRequest, call: number) => ReplicaRequestResult) {
  const queue: { at: number; fire: () => void }[] = [];
  let now = 0;
  let calls = 0;
  const asked: { node: string; request: ClientRequest; at: number }[] = [];
  const clock: Clock = {
    now: () => now,
    after(delayNs, fire) {
      const event = { at: now + delayNs, fire };
      queue.push(event);
      return () => void queue.splice(queue.indexOf(event), 1);
    },
  };
  const request: ReplicaWorld['request'] = (node, asking, _timeoutNs, done) => {
    asked.push({ node, request: asking, at: now });
    const result = answers(node, asking, calls++);
    clock.after(1_000_000, () => done(result));
  };
  const world = { clock, nodes: ['n1', 'n2'], request } as unknown as ReplicaWorld;
  const run = (): void => {
    for (let event = queue.shift(); event !== undefined; event = queue.shift()) {
      now = Math.max(now, event.at);
      event.fire();
      queue.sort((a, b) => a.at - b.at);
    }
  };
  let id = 0;
  const client = new KvClient({
    world,
    home: 'n1',
    keepsLeader: true,
    nonce: 'test',
    nextRequestId: () => ++id,
    jitter: () => 0,
    attemptTimeoutNs: 50_000_000,
  });
  return { client, run, asked };
}

const ok = (result: number | boolean | null): ReplicaRequestResult => ({
  kind: 'response',
  response: { id: 0, ok: true, result },
});
const error = (code: ErrorCode, definite: boolean, leader: string | null = null): ReplicaRequestResult => ({
  kind: 'response',
  response: { id: 0, ok: false, error: code, definite, message: 'no', leader },
});
const silence: ReplicaRequestResult = { kind: 'no-answer', reason: 'timeout' };
const put = { f: 'put', key: 'k', value: 1 } as const;

function outcomeOf(
  answers: Parameters<typeof createScriptedClient>[0],
  command: Parameters<KvClient['execute']>[0] = put,
) {
  const { client, run, asked } = createScriptedClient(answers);
  const outcomes: CommandOutcome[] = [];
  client.execute(command, 200_000_000, (outcome) => outcomes.push(outcome));
  run();
  expect(outcomes).toHaveLength(1);
  return { outcome: outcomes[0] as CommandOutcome, asked };
}

describe('a client of the cluster', () => {
  it('opens a session before its first write and follows the hint to the leader', () => {
    const { outcome, asked } = outcomeOf((node, request) =>
      node === 'n1' ? error('not-leader', true, 'n2') : ok(request.kind === 'open-session' ? 9 : null),
    );
    expect(outcome.outcome).toBe('ok');
    const last = asked.at(-1);
    expect(last).toMatchObject({ node: 'n2', request: { kind: 'command', session: 9, sequence: 1 } });
  });

  it('reads at its own node, and writes at the last leader until that one refuses', () => {
    let leader = 'n2';
    const { client, run, asked } = createScriptedClient((node, request) =>
      request.kind === 'read' || node === leader ? ok(9) : error('not-leader', true, leader),
    );
    const nodesAsked = (command: Parameters<KvClient['execute']>[0]): string[] => {
      client.execute(command, 200_000_000, () => {});
      run();
      return asked.splice(0).map(({ node }) => node);
    };
    const get = { f: 'get', key: 'k' } as const;
    nodesAsked(put);
    expect([get, put].map(nodesAsked)).toEqual([['n1'], ['n2']]);
    leader = 'n1';
    expect([get, put, put].map(nodesAsked)).toEqual([['n1'], ['n2', 'n1'], ['n1']]);
  });

  it('retries with the same session and sequence, so that the command applies once', () => {
    const { outcome, asked } = outcomeOf((_node, request, call) =>
      request.kind === 'open-session' ? ok(4) : call < 3 ? silence : ok(null),
    );
    expect(outcome.outcome).toBe('ok');
    const commands = asked.flatMap(({ request }) => (request.kind === 'command' ? [request] : []));
    expect(commands.length).toBeGreaterThan(1);
    expect(new Set(commands.map(({ session, sequence }) => `${session}:${sequence}`)).size).toBe(1);
  });

  it('reports a write as unknown as soon as one attempt may have arrived, even if later ones are refused', () => {
    const { outcome } = outcomeOf((_node, request, call) =>
      request.kind === 'open-session' ? ok(4) : call === 1 ? silence : error('not-leader', true),
    );
    expect(outcome.outcome).toBe('info');
  });

  it('reports a write as failed only if every attempt was definitely rejected', () => {
    const { outcome } = outcomeOf((_node, request) =>
      request.kind === 'open-session' ? ok(4) : error('not-leader', true),
    );
    expect(outcome.outcome).toBe('fail');
  });

  it('reports a write as failed when no session could be opened: it was never sent', () => {
    expect(outcomeOf(() => silence).outcome.outcome).toBe('fail');
  });

  it('does not trust a closed session to tell whether an earlier attempt was applied', () => {
    const { outcome } = outcomeOf((_node, request, call) =>
      request.kind === 'open-session' ? ok(4) : call === 1 ? silence : error('bad-session', true),
    );
    expect(outcome.outcome).toBe('info');
  });

  it('backs off while no node is serving', () => {
    const { asked } = outcomeOf(() => error('unavailable', true), { f: 'get', key: 'k' });
    const pauses = asked.slice(1).map(({ at }, before) => at - asked[before]!.at);
    expect(pauses.slice(0, 5).map((ns) => ns / 1_000_000)).toEqual([11, 11, 21, 21, 31]);
  });

  it('reads without a session, trying its home node first', () => {
    const { outcome, asked } = outcomeOf(() => ok(5), { f: 'get', key: 'k' });
    expect(outcome).toMatchObject({ outcome: 'ok', result: 5, node: 'n1' });
    expect(asked.map(({ request }) => request.kind)).toEqual(['read']);
  });
});

/** Pending requests: reads that wait for the state machine, and commands whose entry was overwritten. */

import { expect, test } from 'vitest';
import { KvMachine } from '../../../cluster/kv/machine.ts';
import type { Raft } from '../../../cluster/raft/raft.ts';
import type { ClientResponse } from '../../../cluster/replica/client-protocol.ts';
import type { ReplicaHost } from '../../../cluster/replica/host.ts';
import { PendingCommands } from '../../../cluster/replica/pending-commands.ts';
import { ReadRounds } from '../../../cluster/replica/read-rounds.ts';
import { Responder } from '../../../cluster/replica/responder.ts';
import { CORRECT_REPLICA_RULES } from '../../../cluster/replica/rules.ts';

const GET = { f: 'get', key: 'k' } as const;

/** Reads and commands over a core that accepts every proposal and confirms nothing by itself. */
function bench() {
  const responses = new Map<number, ClientResponse>();
  const host = { respond: (connection: number, response: ClientResponse) => responses.set(connection, response) };
  const answers = new Responder(host as unknown as ReplicaHost, () => 'n2');
  const machine = new KvMachine();
  const contexts: number[] = [];
  let lastIndex = 0;
  const raft = {
    readIndex: (context: number) => contexts.push(context),
    propose: () => ({ accepted: true, index: ++lastIndex, term: 3 }),
  } as unknown as Raft;
  const reads = new ReadRounds(answers, machine, CORRECT_REPLICA_RULES, 10);
  const commands = new PendingCommands(answers, machine, CORRECT_REPLICA_RULES);
  return { responses, machine, raft, contexts, reads, commands };
}

test('a read that was confirmed at an index is answered when the machine has applied it, not before', () => {
  const { responses, machine, raft, contexts, reads } = bench();
  machine.apply(1, { op: 'open', nonce: 's', sessionsMax: 1 });
  reads.add({ connection: 1, id: 11 }, GET);
  reads.begin(raft);
  reads.onConfirmed(contexts[0] as number, 2, 1);
  reads.onApplied(1);
  expect(responses.size).toBe(0);
  machine.apply(2, { op: 'run', session: 1, sequence: 1, command: { f: 'put', key: 'k', value: 5 } });
  reads.onApplied(2);
  expect(responses.get(1)).toEqual({ id: 11, ok: true, result: 5 });
  expect(reads.pending).toBe(0);
});

test('reads that arrive during a round share the next one: the round before may have begun too early for them', () => {
  const { responses, raft, contexts, reads } = bench();
  reads.add({ connection: 1, id: 1 }, GET);
  reads.begin(raft);
  reads.add({ connection: 2, id: 2 }, GET);
  reads.add({ connection: 3, id: 3 }, GET);
  reads.begin(raft);
  expect(contexts.length).toBe(1);
  reads.onConfirmed(contexts[0] as number, 0, 0);
  expect([...responses.keys()]).toEqual([1]);
  reads.begin(raft);
  reads.onConfirmed(contexts[1] as number, 0, 0);
  expect([...responses.keys()]).toEqual([1, 2, 3]);
});

test('reads that wait too long, for a confirmation or for the machine, time out, and a late confirmation is ignored', () => {
  const { responses, raft, contexts, reads } = bench();
  reads.add({ connection: 1, id: 1 }, GET);
  reads.begin(raft);
  reads.tick(11);
  expect(responses.get(1)).toMatchObject({ ok: false, error: 'unavailable', definite: true });
  reads.add({ connection: 2, id: 2 }, GET);
  reads.begin(raft);
  reads.onConfirmed(contexts[0] as number, 0, 0);
  expect(responses.has(2)).toBe(false);
  reads.onConfirmed(contexts[1] as number, 9, 0);
  reads.tick(10);
  expect(responses.has(2)).toBe(false);
  reads.tick(1);
  expect(responses.get(2)).toMatchObject({ ok: false, error: 'unavailable', definite: true });
  expect(reads.pending).toBe(0);
});

test('a command definitely fails if another entry commits at its index', () => {
  const { responses, raft, commands } = bench();
  for (const connection of [1, 2, 3]) {
    commands.queue({ connection, id: connection }, { op: 'open', nonce: `${connection}`, sessionsMax: 9 });
  }
  commands.propose(raft);
  commands.onApplied(1, 3, { done: true, result: 1 });
  commands.onApplied(2, 4, { done: true, result: 2 });
  commands.onLeadershipLost();
  expect(responses.get(1)).toEqual({ id: 1, ok: true, result: 1 });
  expect(responses.get(2)).toMatchObject({ error: 'lost-leadership', definite: true, leader: 'n2' });
  expect(responses.get(3)).toMatchObject({ error: 'lost-leadership', definite: false, leader: 'n2' });
  expect(commands.pending).toBe(0);
});

test('the next timeout is that of the oldest read, and it spares a younger one', () => {
  const { responses, raft, reads } = bench();
  for (const id of [1, 2]) {
    reads.add({ connection: id, id }, GET);
    reads.begin(raft);
    reads.onConfirmed(id, 9, 0);
    reads.tick(1);
  }
  reads.tick(reads.ticksUntilDue());
  reads.onApplied(9);
  expect([...responses.values()]).toMatchObject([
    { id: 1, ok: false },
    { id: 2, ok: true },
  ]);
});

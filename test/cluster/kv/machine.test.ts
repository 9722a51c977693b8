import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { KvCommand } from '../../../cluster/kv/command.ts';
import { KvMachine, type LoggedCommand, type MachineOutcome } from '../../../cluster/kv/machine.ts';
import { commands, loggedCommands, logs } from './commands.ts';
import { type NaiveAnswer, NaiveMachine } from './naive-machine.ts';

function answerOf(outcome: MachineOutcome): NaiveAnswer {
  return outcome.done ? { result: outcome.result } : { error: outcome.error };
}

function applyLog(log: readonly LoggedCommand[], from = 1, machine = new KvMachine()): KvMachine {
  for (const [at, command] of log.entries()) machine.apply(from + at, command);
  return machine;
}

function run(session: number, sequence: number, command: KvCommand): LoggedCommand {
  return { op: 'run', session, sequence, command };
}

test('returns the same results and holds the same values as the naive machine', async () => {
  await fc.assert(
    fc.property(logs, (log) => {
      const machine = new KvMachine();
      const naive = new NaiveMachine();
      for (const [at, command] of log.entries()) {
        expect(answerOf(machine.apply(at + 1, command))).toEqual(naive.apply(at + 1, command));
        for (const [key, value] of naive.pairs) expect(machine.read({ f: 'get', key })).toEqual(value);
        expect(machine.keyCount).toBe(naive.pairs.length);
        expect(machine.sessionCount).toBe(naive.sessions.length);
      }
    }),
    { numRuns: 300 },
  );
});

test('a machine restored from a snapshot has the same serialization, hash and later behaviour', async () => {
  await fc.assert(
    fc.property(logs, fc.array(loggedCommands, { maxLength: 20 }), (log, more) => {
      const machine = applyLog(log);
      const restored = new KvMachine();
      restored.apply(1, { op: 'open', nonce: 'of an earlier life', sessionsMax: 3 });
      restored.restore(machine.serialize());
      expect(restored.serialize()).toBe(machine.serialize());
      expect(restored.hash()).toBe(machine.hash());
      for (const [at, command] of more.entries()) {
        const index = log.length + 1 + at;
        // Compare as text, because JSON does not distinguish -0 from 0.
        expect(JSON.stringify(restored.apply(index, command))).toBe(JSON.stringify(machine.apply(index, command)));
        expect(restored.hash()).toBe(machine.hash());
      }
    }),
  );
});

test('a command retried in the same session applies once and gets the original response', async () => {
  await fc.assert(
    fc.property(fc.array(commands, { minLength: 1, maxLength: 20 }), fc.array(fc.nat(3)), (list, repeats) => {
      const open: LoggedCommand = { op: 'open', nonce: 'n', sessionsMax: 2 };
      const once = applyLog([open]);
      const often = applyLog([open]);
      let index = 2;
      for (const [at, command] of list.entries()) {
        const logged = run(1, at + 1, command);
        const first = once.apply(index, logged);
        for (let again = 0; again <= (repeats[at] ?? 0); again++) {
          expect(often.apply(index++, logged)).toEqual(first);
          expect(often.findCachedOutcome(1, at + 1)).toEqual(first);
        }
        for (const key of ['a', 'b', '__proto__']) {
          expect(often.read({ f: 'get', key })).toEqual(once.read({ f: 'get', key }));
        }
      }
    }),
  );
});

test('the hash depends on the state, not on how it came about', () => {
  const start: LoggedCommand[] = [{ op: 'open', nonce: 'n', sessionsMax: 2 }];
  const one = applyLog([
    ...start,
    run(1, 1, { f: 'put', key: 'a', value: { x: 1, y: 2 } }),
    run(1, 2, { f: 'put', key: 'b', value: 3 }),
    run(1, 9, { f: 'put', key: 'c', value: null }),
  ]);
  const other = applyLog([
    ...start,
    run(1, 1, { f: 'put', key: 'b', value: 3 }),
    run(1, 3, {
      f: 'txn',
      steps: [
        { f: 'put', key: 'a', value: { y: 2, x: 1 } },
        { f: 'put', key: 'd', value: 0 },
      ],
    }),
    run(1, 9, { f: 'delete', key: 'd' }),
  ]);
  expect(other.hash()).toBe(one.hash());
  const differs = applyLog([run(1, 10, { f: 'put', key: 'a', value: { x: 1, y: 3 } })], 5, one);
  expect(differs.hash()).not.toBe(other.hash());
});

test('different states have different hashes', async () => {
  await fc.assert(
    fc.property(logs, logs, (one, other) => {
      const a = applyLog(one);
      const b = applyLog(other);
      // Equal hashes imply equal states, up to the order of object keys. The converse is tested above.
      if (a.hash() === b.hash()) expect(JSON.parse(a.serialize())).toEqual(JSON.parse(b.serialize()));
    }),
  );
});

test("a preview returns the command's result without changing the state", async () => {
  await fc.assert(
    fc.property(logs, commands, (log, command) => {
      const machine = applyLog([...log, { op: 'open', nonce: 'last', sessionsMax: 3 }]);
      const before = machine.serialize();
      const hash = machine.hash();
      const preview = machine.preview(command);
      expect(machine.hash()).toBe(hash);
      expect(machine.serialize()).toBe(before);
      expect(machine.apply(log.length + 2, run(log.length + 1, 1, command))).toEqual(preview);
    }),
  );
});

test('a cas mismatch rolls back the whole transaction, including earlier steps', () => {
  const machine = applyLog([{ op: 'open', nonce: 'n', sessionsMax: 2 }, run(1, 1, { f: 'put', key: 'a', value: 1 })]);
  const hash = machine.read({
    f: 'txn',
    steps: [
      { f: 'get', key: 'a' },
      { f: 'get', key: 'b' },
    ],
  });
  const outcome = machine.apply(
    3,
    run(1, 2, {
      f: 'txn',
      steps: [
        { f: 'put', key: 'a', value: 2 },
        { f: 'put', key: 'b', value: 2 },
        { f: 'cas', key: 'a', expected: 1, value: 3 },
      ],
    }),
  );
  expect(outcome).toEqual({ done: true, result: 'aborted' });
  expect(
    machine.read({
      f: 'txn',
      steps: [
        { f: 'get', key: 'a' },
        { f: 'get', key: 'b' },
      ],
    }),
  ).toEqual(hash);
});

test('the least recently used session is closed when there are too many, and its commands are then refused', () => {
  const machine = applyLog([
    { op: 'open', nonce: 'one', sessionsMax: 2 },
    { op: 'open', nonce: 'two', sessionsMax: 2 },
    run(1, 1, { f: 'put', key: 'a', value: 1 }),
    { op: 'open', nonce: 'three', sessionsMax: 2 },
  ]);
  expect(machine.apply(5, run(2, 1, { f: 'put', key: 'a', value: 2 }))).toMatchObject({
    done: false,
    error: 'bad-session',
  });
  expect(machine.apply(6, run(1, 1, { f: 'put', key: 'a', value: 9 }))).toEqual({ done: true, result: null });
  expect(machine.read({ f: 'get', key: 'a' })).toBe(1);
  expect(machine.findCachedOutcome(2, 1)).toBeNull();
});

test('a small state makes a small snapshot', () => {
  const machine = applyLog([{ op: 'open', nonce: 'n', sessionsMax: 2 }, run(1, 1, { f: 'put', key: 'a', value: 1 })]);
  expect(machine.serialize().length).toBeLessThan(500);
});

test('an invalid snapshot is rejected and leaves the state unchanged', () => {
  const machine = applyLog([{ op: 'open', nonce: 'n', sessionsMax: 2 }, run(1, 1, { f: 'put', key: 'a', value: 1 })]);
  const hash = machine.hash();
  for (const text of ['', 'null', '{}', '[]', '{"format":"ordeal-kv-2","values":[],"sessions":[]}']) {
    expect(() => machine.restore(text)).toThrow(SyntaxError);
    expect(machine.hash()).toBe(hash);
  }
});

test('an append beyond the size limit is rejected, in a transaction too', () => {
  const half = 'x'.repeat(1 << 19);
  const machine = applyLog([
    { op: 'open', nonce: 'n', sessionsMax: 2 },
    run(1, 1, { f: 'append', key: 'a', value: half }),
    run(1, 2, { f: 'append', key: 'a', value: half }),
  ]);
  expect(machine.apply(4, run(1, 3, { f: 'append', key: 'a', value: 'y' }))).toMatchObject({ error: 'too-large' });
  const txn: KvCommand = {
    f: 'txn',
    steps: [
      { f: 'put', key: 'b', value: 1 },
      { f: 'append', key: 'a', value: 'y' },
    ],
  };
  expect(machine.apply(5, run(1, 4, txn))).toMatchObject({ error: 'too-large' });
  expect(machine.read({ f: 'get', key: 'b' })).toBeNull();
});

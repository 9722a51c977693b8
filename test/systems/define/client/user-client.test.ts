import { describe, expect, it } from 'vitest';
import type { Invocation, Json } from '../../../../history/operation.ts';
import { outcomeOfCall } from '../../../../systems/define/client/call-outcome.ts';
import { listOperations, UserConnection } from '../../../../systems/define/client/user-client.ts';
import { type Client, NotDone } from '../../../../systems/define/system.ts';
import type { ClientAnswer } from '../../../../systems/running-system.ts';
import { createTrialClock } from '../../../../world/processes/trial-clock.ts';

const SECOND = 1_000_000_000;

/** Runs an operation on the given client and returns its outcome. */
async function answer(client: Client, operation: Partial<Invocation>, timeoutNs = 100 * SECOND) {
  const nonsense: string[] = [];
  const connect = async (): Promise<Client> => client;
  const connection = new UserConnection(createTrialClock(process.hrtime()), 'n1', connect, ({ text }) =>
    nonsense.push(text),
  );
  const given = await new Promise<ClientAnswer>((resolve) =>
    connection.invoke({ f: 'write', key: 'k', value: 5, ...operation }, timeoutNs, resolve),
  );
  return { ...given, nonsense };
}

const write = (act: () => unknown) => answer({ write: act }, {});

it.each([
  { f: 'read', body: '', outcome: 'info' },
  { f: 'read', body: '[1, 2', outcome: 'info' },
  { f: 'read', body: '7', outcome: 'ok' },
  { f: 'read', body: '', headers: { 'content-length': '0' }, outcome: 'ok' },
  { f: 'read', body: '', isDown: false, outcome: 'ok' },
  { f: 'write', body: '', outcome: 'ok' },
])(
  'a body that a crash may have cut off is no answer: %o',
  async ({ f, body, headers = {}, isDown = true, outcome }) => {
    expect(await outcomeOfCall(f, new Response(body, { headers }), () => isDown)).toMatchObject({ outcome });
  },
);

describe("the return value of a user's client", () => {
  it('is recorded as the result', async () => {
    expect(await answer({ read: (key) => `${key}!` }, { f: 'read', value: null })).toMatchObject({
      outcome: 'ok',
      result: 'k!',
      node: 'n1',
    });
    expect(await write(() => {})).toMatchObject({ outcome: 'ok', result: null });
  });

  it('is a mistake if it is a false that the model would take for success', async () => {
    expect(await answer({ write: () => false }, { isUnconditional: true })).toMatchObject({
      outcome: 'info',
      error: expect.stringContaining('client.write returned false'),
      nonsense: [expect.anything()],
    });
    expect(await write(() => false)).toMatchObject({ outcome: 'ok', result: false });
  });

  it('is unwrapped if it is a fetch response, and becomes an error if that is not ok', async () => {
    expect(await write(() => new Response('{"a":[1]}'))).toMatchObject({ outcome: 'ok', result: { a: [1] } });
    expect(await write(() => new Response('plain text'))).toMatchObject({ outcome: 'ok', result: 'plain text' });
    expect(await write(() => new Response(null, { status: 204 }))).toMatchObject({ outcome: 'ok', result: null });
    const refused = await write(async () => new Response('no leader', { status: 503 }));
    expect(refused).toMatchObject({ outcome: 'info', error: 'HTTP 503: no leader' });
  });

  it.each([
    ['a Map', new Map()],
    ['NaN', Number.NaN],
    ['a bigint', 5n],
    ['something of it inside a list', [new Date(0)]],
  ])('is refused by name if it is %s', async (_what, value) => {
    const { outcome, nonsense } = await write(() => value);
    expect(outcome).toBe('info');
    expect(nonsense.length).toBe(1);
    expect(nonsense[0]).toMatch(/^client\.write answered .*, which is not a JSON value$/);
  });

  it('has to be true or false for a compare-and-set, which gets both values', async () => {
    const given: Json[][] = [];
    const cas = (answered: unknown) => (key: string, expected: Json, value: Json) => {
      given.push([key, expected, value]);
      return answered;
    };
    const operation = { f: 'cas', value: [1, 2] };
    expect(await answer({ cas: cas(false) }, operation)).toMatchObject({ outcome: 'ok', result: false });
    expect((await answer({ cas: cas('OK') }, operation)).nonsense[0]).toMatch(/must return true, or false/);
    expect(given[0]).toEqual(['k', 1, 2]);
  });
});

describe("an error in a user's client", () => {
  it('gives an unknown outcome, unless it is NotDone', async () => {
    const thrown = (error: Error) =>
      write(() => {
        throw error;
      });
    expect(await thrown(new Error('reset'))).toMatchObject({ outcome: 'info', error: 'reset' });
    expect(await thrown(new NotDone('refused'))).toMatchObject({ outcome: 'fail', error: 'refused' });
    // A system file may import NotDone from another copy of Ordeal.
    const other = Object.assign(new Error('refused'), { name: 'NotDone' });
    expect(await thrown(other)).toMatchObject({ outcome: 'fail' });
  });

  it('says why fetch failed', async () => {
    const error = new TypeError('fetch failed', { cause: new Error('connect ECONNREFUSED') });
    expect(await write(() => Promise.reject(error))).toMatchObject({ error: 'fetch failed: connect ECONNREFUSED' });
  });

  it('gives an unknown outcome if it is a timeout', async () => {
    const forever = new Promise(() => {});
    expect(await answer({ write: () => forever }, {}, 1_000_000)).toMatchObject({
      outcome: 'info',
      error: 'timeout: no answer',
    });
  });

  it('gives a definite failure if the client could not connect', async () => {
    const clock = createTrialClock(process.hrtime());
    const connection = new UserConnection(
      clock,
      'n1',
      () => Promise.reject(new Error('no route')),
      () => {},
    );
    const given = await new Promise<ClientAnswer>((resolve) =>
      connection.invoke({ f: 'write', key: 'k', value: 5 }, SECOND, resolve),
    );
    expect(given).toMatchObject({ outcome: 'fail', error: 'no route' });
  });
});

describe('the operations of a client', () => {
  it('are its methods, inherited ones too', () => {
    class Base {
      read(): void {}
    }
    class Mine extends Base {
      write(): void {}
      close(): void {}
      readonly name = 'no operation';
    }
    expect([...listOperations(new Mine() as unknown as Client)].sort()).toEqual(['read', 'write']);
  });
});

import { describe, expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { NotDone } from '../../../systems/define/system.ts';
import { createSqlClient, type SqlConnection } from '../../../systems/sql/client.ts';

/** Rows in memory; each statement in `broken` fails. */
function database(broken: Partial<SqlConnection> = {}) {
  const rows = new Map<string, Json>();
  const said: string[] = [];
  const connect = async (): Promise<SqlConnection> => {
    said.push('connect');
    return {
      begin: async () => said.push('begin'),
      commit: async () => said.push('commit'),
      rollback: async () => said.push('rollback'),
      read: async (key) => rows.get(key) ?? null,
      write: async (key, value) => rows.set(key, value),
      delete: async (key) => rows.delete(key),
      scan: async (from, to) => [...rows].filter(([key]) => key >= from && key < to),
      append: async (key, value) => rows.set(key, [...((rows.get(key) as Json[]) ?? []), value]),
      close: () => said.push('close'),
      ...broken,
    };
  };
  return { said, client: createSqlClient(connect) as Required<ReturnType<typeof createSqlClient>> };
}

const lost = (): Promise<never> => Promise.reject(new Error('connection lost'));
const failureOf = async (operation: unknown): Promise<unknown> => (operation as Promise<unknown>).catch((why) => why);

describe('a client of a database', () => {
  it("returns a transaction's steps with the result of each read", async () => {
    const { client, said } = database();
    const steps = [
      ['r', 'x', null],
      ['append', 'x', 1],
      ['append', 'x', 2],
      ['r', 'x', null],
    ] as const;
    expect(await client.txn(steps)).toEqual([...steps.slice(0, 3), ['r', 'x', [1, 2]]]);
    expect(said).toEqual(['connect', 'begin', 'commit']);
  });

  it('reports a definite failure and reconnects if the connection breaks before COMMIT', async () => {
    const { client, said } = database({ write: lost, rollback: lost });
    expect(await failureOf(client.write('x', 1))).toBeInstanceOf(NotDone);
    expect(await client.read('x')).toBeNull();
    expect(said).toEqual(['connect', 'begin', 'close', 'connect', 'begin', 'commit']);
  });

  it('reports an unknown outcome if the connection breaks during COMMIT', async () => {
    const { client } = database({ commit: lost, rollback: lost });
    const failure = await failureOf(client.write('x', 1));
    expect(failure).toMatchObject({ message: 'connection lost' });
    expect(failure).not.toBeInstanceOf(NotDone);
  });

  it('transfers money, but never overdraws', async () => {
    const { client } = database();
    await client.transfer({ from: 'ann', to: 'bob', amount: 4 });
    expect(await client.read(['ann', 'bob'] as never)).toEqual({ ann: 6, bob: 14 });
    expect(await failureOf(client.transfer({ from: 'ann', to: 'bob', amount: 7 }))).toBeInstanceOf(NotDone);
    expect(await client.read(['ann', 'bob'] as never)).toEqual({ ann: 6, bob: 14 });
  });
});

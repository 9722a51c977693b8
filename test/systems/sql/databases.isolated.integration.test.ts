import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import type { ClientAnswer, Connection, SystemRun } from '../../../systems/running-system.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { startSystem } from '../../../trial/start-system.ts';
import type { ProcessesWorld } from '../../../world/processes/world.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';

/** Lets a test hold transactions back, so that they are certain to overlap. */
const beforeAppend = vi.hoisted(() => vi.fn<() => unknown>());
vi.mock(import('../../../systems/sql/client.ts'), async (importOriginal) => {
  const original = await importOriginal();
  const createSqlClient: typeof original.createSqlClient = (connect) =>
    original.createSqlClient(async () => {
      const connection = await connect();
      return {
        ...connection,
        async append(key, value) {
          await beforeAppend();
          return connection.append(key, value);
        },
      };
    });
  return { ...original, createSqlClient };
});

const quiet = { nodeEvent() {}, logLine() {}, message() {}, invariantBroken() {}, failure() {} };

/** Each database, with its error for a transaction aborted by a conflict. */
const DATABASES = [
  { system: 'postgres', scheme: 'postgres://ordeal@', schema: 'postgres', server: 'postgres', said: /serialize/ },
  {
    system: 'mariadb',
    scheme: 'mysql://root@',
    schema: 'mysql',
    server: 'mariadbd',
    said: /[Dd]eadlock/,
  },
] as const;

for (const { system, scheme, schema, server, said } of DATABASES)
  describe.skipIf(lacks(server))(system, () => {
    let directory: string;
    let run: SystemRun;
    const start = (options: { readonly [name: string]: string }): Promise<SystemRun> => {
      return startSystem(parseSpec({ seed: 1, system, options }), directory, quiet);
    };
    beforeAll(async () => {
      directory = fs.mkdtempSync(path.join(os.tmpdir(), `ordeal's "database" [ü] ${'long '.repeat(30)}`));
      // These are meant for the user's own servers.
      vi.stubEnv('PGSSLMODE', 'require').stubEnv('PGOPTIONS', '-c nonsense=1').stubEnv('MYSQL_PWD', 'not for this one');
      run = await start({ isolation: 'serializable' });
      vi.unstubAllEnvs();
    });
    afterAll(async () => {
      await run?.stop();
      fs.rmSync(directory, { recursive: true, force: true });
    });

    const connect = ({ system } = run): Connection => system.connect({ client: 0, process: 0, home: 'n1' });
    const txn = (connection: Connection, ...value: Json[]): Promise<ClientAnswer> =>
      new Promise((resolve) => connection.invoke({ f: 'txn', key: null, value }, 20_000_000_000, resolve));

    it('keeps keys apart that differ in case, accents or trailing spaces', async () => {
      const keys = ['user-a', 'user-A', 'user-ä', 'user-a '];
      const connection = connect();
      await txn(connection, ...keys.map((key, value) => ['w', key, value]));
      expect(await txn(connection, ...keys.map((key) => ['r', key, null]))).toMatchObject({
        result: keys.map((key, value) => ['r', key, value]),
      });
    });

    if (system === 'mariadb')
      it('refuses a key that is too long, even on a server that is not strict', async () => {
        const { port } = (run.system.world as ProcessesWorld).place('n1');
        const admin = await createConnection({ host: '127.0.0.1', port, user: 'root' });
        await admin.query("set global sql_mode = ''").finally(() => admin.destroy());
        const connection = connect();
        expect(await txn(connection, ['w', 'k'.repeat(512), 1])).toMatchObject({
          error: expect.stringContaining('too long'),
        });
        connection.close();
      });

    it('aborts one of two conflicting transactions, and reports a definite failure', async () => {
      const ann = connect();
      const bob = connect();
      beforeAppend.mockClear().mockImplementation(() => until(() => beforeAppend.mock.calls.length >= 2, 'both reads'));
      // Each reads the key that the other appends to.
      const answers = await Promise.all([
        txn(ann, ['r', 'x', null], ['append', 'y', 1]),
        txn(bob, ['r', 'y', null], ['append', 'x', 1]),
      ]);
      const failed = answers.filter(({ outcome }) => outcome !== 'ok');
      expect(failed).toMatchObject([{ outcome: 'fail', error: expect.stringMatching(said) }]);
      expect(await txn(ann, ['append', 'z', 'a'], ['append', 'z', 2], ['r', 'z', null])).toMatchObject({
        result: [
          ['append', 'z', 'a'],
          ['append', 'z', 2],
          ['r', 'z', ['a', 2]],
        ],
      });
      ann.close();
      bob.close();
    });

    it('can use an existing server, where it creates its own table and drops it afterwards', async () => {
      const { port } = (run.system.world as ProcessesWorld).place('n1');
      const url = `${scheme}127.0.0.1:${port}/${schema}`;
      // This server has no TLS.
      const tls = system === 'postgres' ? 'sslmode=require' : 'ssl-mode=REQUIRED';
      await expect(start({ url: `${url}?${tls}` })).rejects.toThrow('does not support');
      const mine = connect();
      await txn(mine, ['w', 'q', 'mine']);
      const elsewhere = await start({ url });
      const theirs = connect(elsewhere);
      expect(await txn(theirs, ['r', 'q', null], ['w', 'q', 1])).toMatchObject({
        result: [
          ['r', 'q', null],
          ['w', 'q', 1],
        ],
      });
      await elsewhere.stop();
      expect(await txn(theirs, ['r', 'q', null])).toMatchObject({
        outcome: 'fail',
        error: expect.stringMatching(/exist/),
      });
      expect(await txn(mine, ['r', 'q', null])).toMatchObject({ result: [['r', 'q', 'mine']] });
      mine.close();
      theirs.close();
    });
  });

it.skipIf(lacks('mariadbd'))('MariaDB leaves the temporary tables of other servers alone', async () => {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-mariadb-'));
  const table = path.join(directory, '#sql-of-another-server');
  fs.writeFileSync(table, '');
  vi.stubEnv('TMPDIR', directory);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    fs.rmSync(directory, { recursive: true, force: true });
  });
  await (await startSystem(parseSpec({ seed: 1, system: 'mariadb' }), path.join(directory, 'trial'), quiet)).stop();
  expect(fs.existsSync(table)).toBe(true);
});

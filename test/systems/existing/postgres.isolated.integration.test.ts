import { chownSync, statSync, writeFileSync } from 'node:fs';
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { connectToPostgres } from '../../../systems/sql/postgres-connection.ts';
import { buildPostgresCommand } from '../../../systems/sql/postgres-server.ts';
import { lacks } from '../../needs.ts';
import {
  attachToServer,
  createServerFolder,
  expectWritable,
  findFreePort,
  PASSWORD,
  retryUntilServed,
  write,
} from './servers.ts';

describe.skipIf(lacks('postgres', 'openssl'))('an existing PostgreSQL that demands TLS', async () => {
  const { folder, cert, key, serve } = createServerFolder();
  const port = await findFreePort();
  const url = `postgres://ann@127.0.0.1:${port}/postgres`;
  const query = async (sql: string) => {
    const client = await connectToPostgres({ host: '127.0.0.1', port, url: '', options: { url: '' } });
    return (await client.query(sql).finally(() => client.end())).rows;
  };
  beforeAll(async () => {
    writeFileSync(`${folder}/hba`, 'host all ordeal all trust\nhostssl all ann all scram-sha-256\n');
    const files = [`--hba_file=${folder}/hba`, `--ssl_cert_file=${cert}`, `--ssl_key_file=${key}`];
    const command = buildPostgresCommand(folder, ['-h', '127.0.0.1', '-p', port, '-k', '', '-l', '-F', ...files]);
    if (process.getuid?.() === 0) chownSync(key, statSync(`${folder}/data`).uid, 0);
    serve(command, 'SIGINT');
    await retryUntilServed(() => query(`create user ann superuser password '${PASSWORD}'`), 'PostgreSQL');
  });
  beforeEach(() => void vi.stubEnv('PGPASSWORD', PASSWORD));

  it('is reached or refused as by psql', async () => {
    for (const tls of ['', '?sslmode=require', `?sslmode=verify-full&sslrootcert=${cert}`])
      await expectWritable('postgres', url + tls);
    await expect(attachToServer('postgres', `${url}?sslmode=disable`)).rejects.toThrow('pg_hba.conf');
    vi.stubEnv('PGSSLMODE', 'verify-full');
    await expect(attachToServer('postgres', url)).rejects.toThrow(/self.signed.*sslrootcert/);
  });

  it('has a missing password explained', async () => {
    vi.stubEnv('PGPASSWORD', undefined);
    await expect(attachToServer('postgres', url)).rejects.toThrow(
      'asks for a password; put the password into PGPASSWORD',
    );
  });

  it('commits with the synchronous-commit that was asked for', async () => {
    const run = await attachToServer('postgres', url, { 'synchronous-commit': 'off' });
    const [table] = await query("select tablename as name from pg_tables where tablename like 'ordeal%'");
    await query(`alter table ${table?.name} add seen text default current_setting('synchronous_commit')`);
    await write(run);
    expect(await query(`select seen from ${table?.name}`)).toEqual([{ seen: 'off' }]);
    await run.stop();
  });
});

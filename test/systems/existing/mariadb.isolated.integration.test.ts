import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Program } from '../../../systems/define/system.ts';
import { mariadb } from '../../../systems/sql/mariadb.ts';
import { connectToMariadb } from '../../../systems/sql/mariadb-connection.ts';
import { lacks } from '../../needs.ts';
import {
  attachToServer,
  createServerFolder,
  expectWritable,
  findFreePort,
  PASSWORD,
  retryUntilServed,
} from './servers.ts';

describe.skipIf(lacks('mariadbd', 'openssl'))('an existing MariaDB that demands TLS', async () => {
  const { folder, cert, key, serve } = createServerFolder();
  const options = { url: '', isolation: 'serializable', 'flush-log-at-commit': 'auto' };
  const node = { nodes: ['n1'], directory: folder, host: '127.0.0.1', port: await findFreePort(), url: '', options };
  const url = `mysql://ann@localhost:${node.port}/mysql`;
  beforeAll(async () => {
    const program = mariadb.command?.(node as never) as Program;
    serve([...program.command, `--ssl-cert=${cert}`, `--ssl-key=${key}`]);
    const root = await retryUntilServed(() => connectToMariadb(node), 'MariaDB');
    await root.query(`grant all on *.* to ann@localhost identified by '${PASSWORD}' require ssl`);
    root.destroy();
  });
  beforeEach(() => void vi.stubEnv('MYSQL_PWD', PASSWORD));

  it('is reached or refused as by the mysql client', async () => {
    for (const tls of ['', '?ssl-mode=REQUIRED', `?ssl-mode=VERIFY_IDENTITY&ssl-ca=${cert}`])
      await expectWritable('mariadb', url + tls);
    await expect(attachToServer('mariadb', `${url}?ssl-mode=DISABLED`)).rejects.toThrow('Access denied');
    await expect(attachToServer('mariadb', `${url}?ssl-mode=VERIFY_IDENTITY`)).rejects.toThrow(/self.signed.*ssl-ca/);
  });

  it.each(['on', 'off'])('names its version, with snapshot isolation %s', async (value) => {
    const version = await (mariadb.version as (node: never) => Promise<string>)({
      ...node,
      options: { ...options, 'snapshot-isolation': value },
    } as never);
    expect(version).toMatch(new RegExp(`^MariaDB [\\d.]+, innodb_snapshot_isolation=${value.toUpperCase()}$`));
  });
});

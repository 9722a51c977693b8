/**
 * Tests a single MariaDB server. Starts a local one, or uses a running one with `--set url=mysql://user@host/database`
 * and the password in MYSQL_PWD. Its isolation levels have the same names as PostgreSQL's, but not always the same
 * meaning.
 */

import type { Connection } from 'mysql2/promise';
import type { Json } from '../../history/operation.ts';
import { requirePlatformFeature } from '../../runtime/platform.ts';
import { requireUnsetWithUrl } from '../address.ts';
import { defineSystem, type Node, NotDone } from '../define/system.ts';
import { requireInstalledServer, unsetVariables } from '../installed-server.ts';
import { CONNECTIONS_MAX, createSqlClient, type SqlConnection } from './client.ts';
import { connectToMariadb, parseMariadbUrl } from './mariadb-connection.ts';

const options = {
  isolation: ['repeatable-read', 'read-uncommitted', 'read-committed', 'serializable'],
  /**
   * Sets innodb_snapshot_isolation, without which repeatable read loses updates. Its default depends on the version.
   */
  'snapshot-isolation': ['default', 'on', 'off'],
  /**
   * Sets innodb_flush_log_at_trx_commit. Auto: 1 if the trial has disk faults; otherwise 2, which survives a killed
   * process.
   */
  'flush-log-at-commit': ['auto', '0', '1', '2'],
  /**
   * A binary log that is synced at each commit. Without one, InnoDB lets others read a commit before it is durable.
   * Auto: on if commits are flushed.
   */
  binlog: ['auto', 'on', 'off'],
  url: '',
} as const;
/** Each level's name in the literature. At every level, a transaction sees all previously acknowledged writes. */
const ISOLATION_LEVELS = {
  'read-uncommitted': 'strong-read-uncommitted',
  'read-committed': 'strong-read-committed',
  'repeatable-read': 'strong-snapshot-isolation',
  serializable: 'strict-serializable',
} as const;

type Server = Pick<Node<typeof options>, 'host' | 'port' | 'url' | 'trial' | 'options'>;

/**
 * In this script, `$0` is the data folder. The remaining arguments are the two programs and the server's settings.
 * The installer gets a relative path, because it splits paths at spaces.
 * Each server has a temporary folder of its own, because at its start it deletes all temporary tables that it finds.
 */
const START_SCRIPT =
  'own=../$(basename "$PWD").tmp; mkdir -p "$own"; tmp=--tmpdir=../$own; ' +
  '[ -d "$0/mysql" ] || "$1" --no-defaults --datadir=./data "$tmp" --auth-root-authentication-method=normal --skip-test-db; ' +
  'shift; server=$1; shift; exec "$server" --no-defaults --datadir="$0" "$tmp" "$@"';

export const mariadb = defineSystem({
  name: 'mariadb',
  summary: 'MariaDB, one server: transactions at its isolation levels',
  nodes: 1,
  options,
  urlsGiven: ({ url, 'flush-log-at-commit': flush = 'auto', binlog = 'auto' }) => {
    if (url === '') return undefined;
    requireUnsetWithUrl('flush-log-at-commit', flush !== 'auto');
    requireUnsetWithUrl('binlog', binlog !== 'auto');
    return [parseMariadbUrl(url)];
  },
  command: ({
    nodes,
    directory,
    host,
    port,
    options: { 'flush-log-at-commit': flush, binlog },
    syncsMatter: hasDiskFaults,
  }) => {
    requirePlatformFeature('shell', 'MariaDB without --set url=…');
    if (nodes.length > 1) throw new Error('MariaDB is tested as one server: leave out --nodes');
    const programs = ['mariadb-install-db', 'mariadbd'].map((name) =>
      requireInstalledServer(name, 'mariadb-server', 'mariadb'),
    );
    const flushMode = flush === 'auto' ? (hasDiskFaults ? '1' : '2') : flush;
    const hasBinlog = binlog === 'auto' ? flushMode === '1' : binlog === 'on';
    const settings = [
      ...[`--bind-address=${host}`, `--port=${port}`, `--max-connections=${CONNECTIONS_MAX}`],
      // Relative to the data folder, because the path of a socket may have only about 100 bytes.
      ...['--socket=socket', '--pid-file=pid'],
      // MariaDB refuses to run as root without this flag.
      ...(process.getuid?.() === 0 ? ['--user=root'] : []),
      // In a private network, clients have addresses of their own, which no account names.
      ...(host.startsWith('127.') ? [] : ['--skip-grant-tables', '--skip-name-resolve']),
      `--innodb-flush-log-at-trx-commit=${flushMode}`,
      ...(hasBinlog ? ['--log-bin=binlog', '--sync-binlog=1'] : []),
    ];
    return {
      command: ['sh', '-c', START_SCRIPT, `${directory}/data`, ...programs, ...settings],
      environment: unsetVariables(/^(?:MYSQL|MARIADB)/),
    };
  },
  ready: (server) => connectToMariadb(server).then((connection) => connection.destroy()),
  // A varchar would ignore case, accents and trailing spaces.
  prepare: ({ nodes: [server] }) =>
    server &&
    queryOnce(server, `create table ${server.trial} (k varbinary(400) primary key, v json not null) engine=innodb`),
  cleanUp: ({ nodes: [server] }) => server && queryOnce(server, `drop table if exists ${server.trial}`),
  syncsWithFsync: true,
  // In an existing database, the key's column must also hold the trial's name.
  limits: { keyBytes: 350 },
  version: async (server) => {
    const rows = await queryOnce(
      server,
      "show variables where variable_name in ('version', 'innodb_snapshot_isolation')",
    );
    const variables = (rows as readonly { Variable_name: string; Value: string }[]).map(
      (row) => [row.Variable_name, row.Value] as const,
    );
    const { version = '', innodb_snapshot_isolation: snapshotIsolation } = Object.fromEntries(variables);
    const product = version.includes('MariaDB') ? `MariaDB ${version.split('-')[0]}` : `MySQL ${version}`;
    return snapshotIsolation === undefined ? product : `${product}, innodb_snapshot_isolation=${snapshotIsolation}`;
  },
  isolation: ({ isolation }) => ISOLATION_LEVELS[isolation],
  // Only these levels read from a snapshot. A serializable read locks one row after the other.
  rangeSnapshots: ({ isolation }) => isolation === 'read-committed' || isolation === 'repeatable-read',
  client: (server) => createSqlClient(() => connect(server)),
});

/** Errors that mean the database aborted the transaction: a deadlock, a lock wait timeout, or a conflict. */
const ROLLBACK_CODES = ['ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT', 'ER_CHECKREAD'];

async function connect(server: Server): Promise<SqlConnection> {
  const connection = await openSession(server);
  const { trial: table } = server;
  return {
    begin: () => connection.query('start transaction'),
    commit: () =>
      connection.query('commit').catch((error: Error & { readonly code?: string }) => {
        throw ROLLBACK_CODES.includes(error.code ?? '') ? new NotDone(error.message) : error;
      }),
    rollback: () => connection.query('rollback'),
    read: async (key) => {
      const [rows] = await connection.query(`select v from ${table} where k = ?`, [key]);
      const [row] = rows as readonly { readonly v: string }[];
      return row === undefined ? null : (JSON.parse(row.v) as Json);
    },
    write: (key, value) =>
      connection.query(`insert into ${table} values (?, ?) on duplicate key update v = values(v)`, [
        key,
        JSON.stringify(value),
      ]),
    delete: (key) => connection.query(`delete from ${table} where k = ?`, [key]),
    scan: async (from, to) => {
      const statement = `select k, v from ${table} where k >= ? and k < ? order by k`;
      const [rows] = await connection.query(statement, [from, to]);
      return (rows as readonly { readonly k: string; readonly v: string }[]).map(
        ({ k, v }) => [String(k), JSON.parse(v) as Json] as const,
      );
    },
    append: (key, value) =>
      connection.query(
        `insert into ${table} values (?, json_array(?)) on duplicate key update v = json_array_append(v, '$', ?)`,
        [key, value, value],
      ),
    close: () => connection.destroy(),
  };
}

/** A connection with the trial's settings. */
async function openSession(server: Server): Promise<Connection> {
  const connection = await connectToMariadb(server);
  const { isolation, 'snapshot-isolation': snapshotIsolation } = server.options;
  try {
    // A lenient server would cut a long key off at the column's width, and only warn.
    await connection.query("set session sql_mode = 'STRICT_ALL_TABLES'");
    await connection.query(`set session transaction isolation level ${isolation.replace('-', ' ')}`);
    if (snapshotIsolation !== 'default')
      await connection.query(`set session innodb_snapshot_isolation = ${snapshotIsolation}`);
  } catch (error) {
    connection.destroy();
    throw error;
  }
  return connection;
}

async function queryOnce(server: Server, statement: string): Promise<unknown> {
  const connection = await openSession(server);
  try {
    return (await connection.query(statement))[0];
  } finally {
    connection.destroy();
  }
}

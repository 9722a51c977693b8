// MariaDB Galera Cluster, for the workloads register, set, list-append and rw-register. Its nodes tell each other their real addresses,
// so it needs network namespaces.
//   apt-get install mariadb-server galera-4 rsync iproute2 nftables
//   npm install --save-dev mariadb
//   npx ordeal run --system ./galera.mjs --faults none --rate 3000 --clients 30
import { setTimeout as sleep } from 'node:timers/promises';
import mariadb from 'mariadb';
import { defineSystem, NotDone } from 'ordeal';

const DEADLOCK = 1213;

// In these scripts, "$@" is the server's command.
const FOUND = `mariadb-install-db --no-defaults --datadir=./data --innodb-log-file-size=8M >/dev/null
  exec "$@" --wsrep-new-cluster`;
const JOIN = 'mkdir data; exec "$@"';
const RECOVER = `position=$("$@" --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: *//p')
  exec "$@" \${position:+--wsrep-start-position=$position}`;

const WRITE = {
  append: "INSERT INTO test.data VALUES (?, JSON_ARRAY(?)) ON DUPLICATE KEY UPDATE v = JSON_ARRAY_APPEND(v, '$', ?)",
  w: 'INSERT INTO test.data VALUES (?, ?) ON DUPLICATE KEY UPDATE v = ?',
};

export default defineSystem({
  name: 'galera',
  ports: ['sql', 'group', 'ist', 'sst'],
  network: 'namespaces',
  options: { 'sync-wait': 0, 'flush-log-at-commit': 1, 'snapshot-isolation': ['on', 'off'] },
  isolation: () => 'strong-snapshot-isolation',
  startOrder: 'one-by-one',
  startMs: 90_000,
  recoveryMs: 90_000,
  // The sizes of the table's columns, less the quotes of a text in JSON.
  limits: { keyBytes: 255, valueBytes: 65_533 },

  command({ id, nodes, host, ports, directory, addressOf, firstStart, options }) {
    const provider = [
      `gmcast.listen_addr=tcp://${host}:${ports.group};ist.recv_addr=${host}:${ports.ist};gcache.size=16M`,
      'evs.keepalive_period=PT0.3S;evs.suspect_timeout=PT1.5S;evs.inactive_timeout=PT3S;evs.install_timeout=PT3S',
      'pc.wait_prim_timeout=PT1H',
    ];
    const others = nodes.filter((other) => other !== id).map((other) => addressOf(other, 'group'));
    const command = [
      // Started by root, the rsync daemon would turn into nobody, and fail to write the state that it receives.
      ...['unshare', '--map-user=1', '--map-group=1'],
      ...['sh', '-ec', firstStart ? (id === nodes[0] ? FOUND : JOIN) : RECOVER, 'start'],
      ...['mariadbd', '--no-defaults', '--skip-grant-tables', '--skip-name-resolve', `--datadir=${directory}/data`],
      ...['--socket=socket', `--bind-address=${host}`, `--port=${ports.sql}`, '--binlog-format=ROW'],
      ...['--innodb-log-file-size=8M', '--innodb-buffer-pool-size=32M', '--innodb-autoinc-lock-mode=2'],
      `--innodb-flush-log-at-trx-commit=${options['flush-log-at-commit']}`,
      `--innodb-snapshot-isolation=${options['snapshot-isolation']}`,
      ...['--wsrep-on=ON', '--wsrep-provider=/usr/lib/galera/libgalera_smm.so', `--wsrep-node-name=${id}`],
      ...[`--wsrep-provider-options=${provider.join(';')}`, `--wsrep-cluster-address=gcomm://${others.join()}`],
      ...[`--wsrep-node-address=${host}:${ports.group}`, `--wsrep-sst-receive-address=${host}:${ports.sst}`],
      ...['--wsrep-sst-method=rsync', `--wsrep-sync-wait=${options['sync-wait']}`, '--wsrep-retry-autocommit=0'],
    ];
    return { command, environment: { PATH: `${process.env.PATH}:/usr/sbin` } };
  },
  ready: async (node) => (await statusOf(node, 'wsrep_local_state_comment')) === 'Synced',
  prepare: ({ nodes }) => sql(nodes[0], 'CREATE TABLE test.data (k VARBINARY(255) PRIMARY KEY, v TEXT)'),
  version: async (node) => `MariaDB ${(await sql(node, 'SELECT VERSION() v'))[0].v} with Galera`,

  // A cluster that has lost its quorum waits for an operator to name the most advanced node.
  async afterHealing({ nodes }) {
    const ask = (name) => Promise.all(nodes.map((node) => statusOf(node, name).catch(() => -1)));
    for (let seconds = 0; seconds < 15; seconds++, await sleep(1000))
      if ((await ask('wsrep_cluster_status')).includes('Primary')) return;
    const committed = (await ask('wsrep_last_committed')).map(Number);
    const most = Math.max(...committed);
    if (most >= 0) await sql(nodes[committed.indexOf(most)], "SET GLOBAL wsrep_provider_options='pc.bootstrap=YES'");
  },

  async client(node) {
    let connection = await open(node);
    const read = async (key) =>
      JSON.parse((await connection.query('SELECT v FROM test.data WHERE k = ?', [key]))[0]?.v ?? 'null');

    async function txn(steps) {
      const done = [];
      try {
        if (!connection.isValid()) connection = await open(node);
        await connection.query('BEGIN');
        for (const [f, key, value] of steps) {
          const stored = f === 'w' ? JSON.stringify(value) : value;
          if (f !== 'r') await connection.query(WRITE[f], [key, stored, stored]);
          done.push([f, key, f === 'r' ? await read(key) : value]);
        }
      } catch (error) {
        // The next BEGIN would commit whatever is still open.
        await connection.query('ROLLBACK').catch(() => connection.destroy());
        throw new NotDone(error.code);
      }
      await connection.query('COMMIT').catch((error) => {
        throw error.errno === DEADLOCK ? new NotDone(`commit: ${error.code}`) : error;
      });
      return done;
    }

    return {
      txn,
      read,
      write: async (key, value) => void (await txn([['w', key, value]])),
      add: async (key, value) => void (await txn([['append', key, value]])),
      close: () => connection.end(),
    };
  },
});

async function open({ host, port }) {
  return (await mariadb.createConnection({ host, port, user: 'root', connectTimeout: 3000 })).on('error', () => {});
}

async function sql(node, text) {
  const connection = await open(node);
  try {
    return await connection.query(text);
  } finally {
    await connection.end();
  }
}

async function statusOf(node, name) {
  return (await sql(node, `SHOW STATUS LIKE '${name}'`))[0].Value;
}

/**
 * The published rows of the track record (main.ts). Each is an anomaly that others have reported in a released server,
 * with a `flawed` configuration in which `ordeal hunt` should find it and a `fixed` one that should pass.
 */

import type { AnomalyKindName } from '../../../checker/explain/kinds.ts';

export interface CondaPackage {
  readonly name: string;
  readonly version: string;
}

export interface DebianPackage {
  readonly name: string;
  readonly version: string;
  readonly release: string;
}

/** A server and its setting. There is no field for a workload, fault or rate: the hunt must choose them. */
export interface ServerUnderTest {
  /** A built-in system, or a file of this repository. */
  readonly system: string;
  readonly nodes?: number;
  /** The values of `--set`. */
  readonly set?: readonly string[];
  /** Without either, the server is the one that Debian installed. */
  readonly conda?: CondaPackage;
  readonly debian?: DebianPackage;
}

export const SIDES = ['flawed', 'fixed'] as const;
export type RowSide = (typeof SIDES)[number];

export interface TrackRecordRow extends Readonly<Record<RowSide, ServerUnderTest>> {
  readonly name: string;
  readonly store: string;
  readonly finding: string;
  /** `setting`: the store's manual warns of it. */
  readonly cause: 'bug' | 'setting';
  /** A hunt that reports only other anomalies has missed the finding. */
  readonly anomalies: readonly AnomalyKindName[];
  readonly remedy: string;
  readonly credit: string;
  readonly budget: string;
  /** The flawed server has other bugs too, so its hunt does not stop at the first find. */
  readonly keepsGoing?: true;
}

/** How a read from an old state shows, in each workload. */
const STALE_READ_ANOMALIES: readonly AnomalyKindName[] = [
  'stale-read',
  'nil-after-write',
  'newer-then-older',
  'lost-element',
  'seen-then-gone',
  'lost-increment',
  'wrongly-empty',
];

/** After a lost write, later writes build on the old state too. */
export const LOST_WRITE_ANOMALIES: readonly AnomalyKindName[] = [
  ...STALE_READ_ANOMALIES,
  'lost-update',
  'double-cas',
  'refused-cas',
  'contradicting-reads',
  'never-taken',
  'taken-twice',
  'id-given-twice',
  'token-not-higher',
  'token-given-twice',
];

const contrastSettings = (
  server: ServerUnderTest,
  flawed: string,
  fixed: string,
): Pick<TrackRecordRow, RowSide | 'remedy'> => ({
  flawed: { ...server, set: [...(server.set ?? []), flawed] },
  fixed: { ...server, set: [...(server.set ?? []), fixed] },
  remedy: `\`${fixed}\``,
});

const serializablePostgres = (version: string): ServerUnderTest => ({
  system: 'postgres',
  set: ['isolation=serializable'],
  conda: { name: 'postgresql', version },
});

/** A hunt finds watch bugs in every etcd that Debian 12 or conda-forge has. */
const FIXED_ETCD: ServerUnderTest = {
  system: 'etcd',
  debian: { name: 'etcd-server', version: '3.5.30-2', release: 'sid' },
};

const etcdWatchBug = (issue: number) =>
  ({
    store: 'etcd 3.4.23',
    cause: 'bug',
    flawed: { system: 'etcd' },
    fixed: FIXED_ETCD,
    remedy: 'version 3.5.30',
    credit: `[etcd](https://github.com/etcd-io/etcd/issues/${issue})`,
    budget: '10m',
    keepsGoing: true,
  }) as const;

export const ROWS: readonly TrackRecordRow[] = [
  {
    name: 'postgres-skew',
    store: 'PostgreSQL 12.3',
    finding: 'write skew under serializable',
    cause: 'bug',
    anomalies: ['write-skew', 'circular-dependencies'],
    flawed: serializablePostgres('12.3'),
    fixed: serializablePostgres('13.2'),
    remedy: 'version 13.2',
    credit: 'Kyle Kingsbury, [Jepsen](https://jepsen.io/analyses/postgresql-12.3)',
    budget: '2m',
  },
  {
    name: 'etcd-single',
    store: 'etcd 3.4.16',
    finding: 'a single node loses an acknowledged write',
    cause: 'bug',
    anomalies: LOST_WRITE_ANOMALIES,
    flawed: { system: 'etcd', nodes: 1, conda: { name: 'etcd', version: '3.4.16' } },
    fixed: { ...FIXED_ETCD, nodes: 1 },
    remedy: 'version 3.4.21 or later',
    credit: 'hasethuraman, [etcd](https://github.com/etcd-io/etcd/issues/14370)',
    budget: '2m',
  },
  {
    name: 'etcd-watch-delete',
    finding: 'a watch that starts at the compacted revision drops a delete',
    anomalies: ['skipped-event', 'missing-event'],
    ...etcdWatchBug(18089),
  },
  {
    name: 'etcd-watch-progress',
    finding: 'a progress notification overtakes events',
    anomalies: ['early-progress'],
    ...etcdWatchBug(15220),
  },
  {
    name: 'mariadb-snapshots',
    store: 'MariaDB',
    finding: 'repeatable read loses updates and mixes snapshots',
    cause: 'bug',
    anomalies: ['lost-update', 'read-skew', 'fractured-read', 'internal-inconsistency'],
    ...contrastSettings({ system: 'mariadb' }, 'snapshot-isolation=off', 'snapshot-isolation=on'),
    credit: 'Peter Alvaro and Kyle Kingsbury, [Jepsen](https://jepsen.io/analyses/mysql-8.0.34)',
    budget: '2m',
  },
  {
    name: 'patroni',
    store: 'Patroni',
    finding: 'an asynchronous failover loses writes',
    cause: 'setting',
    anomalies: LOST_WRITE_ANOMALIES,
    ...contrastSettings({ system: 'examples/patroni/patroni.yaml' }, 'synchronous=false', 'synchronous=true'),
    credit: '[its manual](https://patroni.readthedocs.io/en/latest/replication_modes.html)',
    budget: '5m',
  },
  {
    name: 'mongodb',
    store: 'MongoDB 8.3.7',
    finding: 'a failover rolls back writes with `w=1`',
    cause: 'setting',
    anomalies: LOST_WRITE_ANOMALIES,
    ...contrastSettings(
      { system: 'examples/stores/mongodb.mjs', conda: { name: 'mongodb', version: '8.3.7' } },
      'w=1',
      'w=majority',
    ),
    credit: 'Kyle Kingsbury, [Jepsen](https://aphyr.com/posts/284-jepsen-mongodb)',
    budget: '2m',
  },
  {
    name: 'etcd-reads',
    store: 'etcd',
    finding: 'serializable reads are stale',
    cause: 'setting',
    anomalies: STALE_READ_ANOMALIES,
    ...contrastSettings(FIXED_ETCD, 'reads=serializable', 'reads=linearizable'),
    credit: 'its manual',
    budget: '2m',
  },
  {
    name: 'postgres-commit',
    store: 'PostgreSQL',
    finding: 'a crash loses asynchronous commits',
    cause: 'setting',
    anomalies: LOST_WRITE_ANOMALIES,
    ...contrastSettings({ system: 'postgres' }, 'synchronous-commit=off', 'synchronous-commit=on'),
    credit: 'its manual',
    budget: '2m',
  },
  {
    name: 'redis',
    store: 'Redis',
    finding: 'a power cut loses the last second of writes',
    cause: 'setting',
    anomalies: LOST_WRITE_ANOMALIES,
    ...contrastSettings({ system: 'redis', nodes: 1 }, 'appendfsync=everysec', 'appendfsync=always'),
    credit: 'its manual',
    budget: '2m',
  },
  {
    name: 'mariadb-flush',
    store: 'MariaDB',
    finding: 'a power cut loses commits that were not flushed',
    cause: 'setting',
    anomalies: LOST_WRITE_ANOMALIES,
    // Without snapshot isolation, the hunt would find the anomalies of mariadb-snapshots first.
    ...contrastSettings(
      { system: 'mariadb', set: ['snapshot-isolation=on'] },
      'flush-log-at-commit=2',
      'flush-log-at-commit=1',
    ),
    credit: 'its manual',
    budget: '2m',
  },
];

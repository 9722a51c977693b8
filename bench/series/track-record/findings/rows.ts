/** The track record's rows for our own findings. docs/findings.md lists each bug. */

import type { FindingRow } from './row.ts';
import { ANTIETCD_FINDINGS } from './stores/antietcd.ts';
import { BEANSTALKD_FINDINGS } from './stores/beanstalkd.ts';
import { COWSQL_FINDINGS } from './stores/cowsql.ts';
import { DQLITE_FINDINGS } from './stores/dqlite.ts';
import { DUCKDB_FINDINGS } from './stores/duckdb.ts';
import { ETCD_FINDINGS } from './stores/etcd.ts';
import { GARAGE_FINDINGS } from './stores/garage.ts';
import { GRAFEO_FINDINGS } from './stores/grafeo.ts';
import { HASHICORP_RAFT_FINDINGS } from './stores/hashicorp-raft.ts';
import { LADYBUG_FINDINGS } from './stores/ladybug.ts';
import { NATS_FINDINGS } from './stores/nats.ts';
import { OVSDB_FINDINGS } from './stores/ovsdb.ts';
import { PERSIST_QUEUE_FINDINGS } from './stores/persist-queue.ts';
import { PYSYNCOBJ_FINDINGS } from './stores/pysyncobj.ts';
import { STOOLAP_FINDINGS } from './stores/stoolap.ts';
import { SURREALKV_FINDINGS } from './stores/surrealkv.ts';
import { TKRZW_FINDINGS } from './stores/tkrzw.ts';
import { TURSO_FINDINGS } from './stores/turso.ts';
import { ZMQ_RAFT_FINDINGS } from './stores/zmq-raft.ts';
import { ZOOKEEPER_FINDINGS } from './stores/zookeeper.ts';
import { ZVEC_FINDINGS } from './stores/zvec.ts';

export const FINDINGS: readonly FindingRow[] = [
  ...ANTIETCD_FINDINGS,
  ...BEANSTALKD_FINDINGS,
  ...COWSQL_FINDINGS,
  ...DQLITE_FINDINGS,
  ...DUCKDB_FINDINGS,
  ...ETCD_FINDINGS,
  ...GARAGE_FINDINGS,
  ...GRAFEO_FINDINGS,
  ...HASHICORP_RAFT_FINDINGS,
  ...LADYBUG_FINDINGS,
  ...OVSDB_FINDINGS,
  ...NATS_FINDINGS,
  ...PERSIST_QUEUE_FINDINGS,
  ...PYSYNCOBJ_FINDINGS,
  ...STOOLAP_FINDINGS,
  ...SURREALKV_FINDINGS,
  ...TKRZW_FINDINGS,
  ...TURSO_FINDINGS,
  ...ZMQ_RAFT_FINDINGS,
  ...ZOOKEEPER_FINDINGS,
  ...ZVEC_FINDINGS,
];

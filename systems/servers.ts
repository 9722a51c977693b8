/**
 * Lists the third-party stores that Ordeal has built in. Each is defined like a user's system file. `driver` is the npm
 * package that its client imports, which is bundled for simulated trials.
 */

import type { System } from './define/system.ts';
import { etcd } from './etcd/etcd.ts';
import { detectSnapshotOptions } from './etcd/snapshots.ts';
import { redis } from './redis/redis.ts';
import type { SystemSettings, TrialSystem } from './running-system.ts';
import { mariadb } from './sql/mariadb.ts';
import { postgres } from './sql/postgres.ts';

export interface BuiltInServer extends Pick<TrialSystem, 'leaseOptions'> {
  readonly system: System;
  readonly driver: string;
  /**
   * Further options, which depend on the installed server. The system's own functions cannot ask it, because they may
   * run in the simulator, where one more process changes the trace.
   */
  readonly detectOptions?: (options: SystemSettings['options']) => SystemSettings['options'];
}

export const SERVERS: readonly BuiltInServer[] = [
  { system: etcd, driver: 'undici', leaseOptions: { 'lease-seconds': 3 }, detectOptions: detectSnapshotOptions },
  { system: redis, driver: 'ioredis' },
  { system: postgres, driver: 'pg' },
  { system: mariadb, driver: 'mysql2/promise' },
];

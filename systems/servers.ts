/**
 * Lists the third-party stores that Ordeal has built in. Each is defined like a user's system file. `driver` is the npm
 * package that its client imports, which is bundled for simulated trials.
 */

import type { System } from './define/system.ts';
import { etcd } from './etcd/etcd.ts';
import { redis } from './redis/redis.ts';
import { mariadb } from './sql/mariadb.ts';
import { postgres } from './sql/postgres.ts';

export const SERVERS: readonly { readonly system: System; readonly driver: string }[] = [
  { system: etcd, driver: 'undici' },
  { system: redis, driver: 'ioredis' },
  { system: postgres, driver: 'pg' },
  { system: mariadb, driver: 'mysql2/promise' },
];

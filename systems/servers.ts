/** The built-in systems that are written like a user's, each with the package that its client imports. */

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

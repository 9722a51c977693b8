/** All systems by name. A user's system is added under its file name. */

import { etcd } from './etcd.ts';
import { maelstrom } from './maelstrom/system.ts';
import { mariadb } from './mariadb.ts';
import { postgres } from './postgres.ts';
import { raft } from './raft.ts';
import { redis } from './redis.ts';
import type { TrialSystem } from './running-system.ts';
import { builtInSystem } from './user-system.ts';

const BUILT_IN: readonly TrialSystem[] = [raft, ...[etcd, redis, postgres, mariadb].map(builtInSystem), maelstrom];

export const SYSTEMS = new Map(BUILT_IN.map((system) => [system.name, system]));

export const DEFAULT_SYSTEM = raft.name;

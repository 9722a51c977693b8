/** The built-in systems by name. */

import { hidingSecrets } from './define/hiding-secrets.ts';
import type { System } from './define/system.ts';
import { builtInSystem } from './define/user-system.ts';
import { etcd } from './etcd/etcd.ts';
import { maelstromWith } from './maelstrom/system.ts';
import { raft } from './raft/raft.ts';
import { redis } from './redis/redis.ts';
import type { TrialSystem } from './running-system.ts';
import { mariadb } from './sql/mariadb.ts';
import { postgres } from './sql/postgres.ts';

const SERVERS = [etcd, redis, postgres, mariadb].map((server: System) => hidingSecrets(builtInSystem(server), server));
const BUILT_IN: readonly TrialSystem[] = [raft, ...SERVERS, maelstromWith(new Map())];

export const SYSTEMS: ReadonlyMap<string, TrialSystem> = new Map(BUILT_IN.map((system) => [system.name, system]));

export const DEFAULT_SYSTEM = raft.name;

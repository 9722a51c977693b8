/** The connection to the queue's Redis. No message quotes the address, because it may hold a password. */

import { unescape as percentDecoded } from 'node:querystring';
import { Redis } from 'ioredis';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import { addressOf, checkedUrl, hostAndPort } from '../../systems/address.ts';
import { tlsOptions } from '../../systems/redis/connection.ts';
import { InputError } from '../../trial/input-error.ts';
import { PREFIX } from './board.ts';

export const LIMITS = {
  /** Redis counts as unavailable once it has been silent for this long. */
  silenceMs: 8000,
  /** Jobs run in other threads and processes, so their locks are renewed on time and can be short. */
  lockMs: 10_000,
  /** The longest that a trial outlasts the last renewal of its lease: `silenceMs`, 7 s to stop, and a margin. */
  leaseMs: 18_000,
  /** A sender gives up after this long without a worker. */
  aloneMs: 15 * 60_000,
};

export interface QueueOptions {
  readonly url: string;
  /** For what the user must know at once, such as an outage or a refusal. */
  readonly tell: (text: string) => void;
  readonly limits?: typeof LIMITS;
}

export interface Connection {
  /** During an outage its commands wait, and are sent again. */
  readonly redis: Redis;
  /** Why Redis is unavailable at present. */
  outage: string | null;
}

const FORM = {
  example: 'redis://host:6379 or rediss://user@host:6380/0?cacert=ca.pem',
  schemes: ['redis', 'rediss'],
  path: /^\d*$/,
  parameters: ['cacert', 'cert', 'key'],
};
/** The codes of errors that pass. Before Redis 7, a script's error has its code in the middle, after a hyphen. */
const OUTAGE = /(?<=^| -)(?:READONLY|OOM|MISCONF|BUSY|LOADING|MASTERDOWN|NOREPLICAS) [^.]*/;
/** By the error code of Redis or of Node. */
const REMEDIES = [
  [/^(?:NOAUTH|WRONGPASS)$/, 'put the password in ORDEAL_QUEUE_PASSWORD'],
  [/^NOPERM$/, `give its user the rights +@all -@dangerous +info ~${PREFIX}:*`],
  [/^ERR$/, 'name a standalone server that has this database, and allows INFO and scripts'],
  [/^(?:READONLY|MASTERDOWN)$/, 'name the primary'],
  [/^OOM$/, 'raise its maxmemory'],
  [/^(?:MISCONF|BUSY|LOADING|NOREPLICAS)$/, 'look at its log, and try again once it takes writes'],
  [/CERT|SIGNATURE/, 'name the certificate of its authority with ?cacert=FILE'],
] as const;

/** Throws InputError if the first connection fails, or if the server cannot hold a queue. */
export async function connectQueue({ url, tell, limits: { silenceMs } = LIMITS }: QueueOptions): Promise<Connection> {
  const options = optionsOf(url);
  const redis = new Redis({
    ...options,
    maxRetriesPerRequest: null,
    retryStrategy: () => 500,
    socketTimeout: silenceMs,
    // If the driver's check meets a busy server, it rejects every waiting command.
    enableReadyCheck: false,
    // After a failover, only a new connection leads to the new primary. The answer 2 also sends the command again.
    reconnectOnError({ message }) {
      const [why] = OUTAGE.exec(message) ?? [];
      if (why !== undefined) lost(why);
      return why !== undefined && 2;
    },
  });
  const connection: Connection = { redis, outage: null };
  const write = () => redis.eval("redis.call('SET', KEYS[1], '', 'PX', 1)", 1, `${PREFIX}:probe`);
  let lost = (why: string): unknown => (connection.outage = why);
  const failed = new Promise<never>((_, reject) => redis.on('error', reject));
  const check = async () => unfitness(await redis.info()) ?? write().then(() => null);
  const problem = await withTimeout(Promise.race([failed, check()]), silenceMs, 'no answer').catch((error) => {
    const why = connection.outage ?? messageOf(error);
    const [, remedy] = REMEDIES.find(([code]) => code.test(error.code ?? why.split(' ')[0])) ?? [];
    return [why, remedy ?? 'check the address, and whether it speaks redis:// or rediss://'];
  });
  if (problem !== null) {
    redis.disconnect();
    throw new InputError(`--queue: cannot use Redis at ${hostAndPort(options)} (${problem[0]}): ${problem[1]}`);
  }
  connection.outage = null;
  // A server can take connections and still refuse writes, so only a write ends an outage.
  lost = async (why) => {
    if (connection.outage !== null) return;
    connection.outage = why;
    tell(`Redis is unavailable (${why}); waiting for it`);
    if ((await write().catch(() => false)) !== false) tell('Redis is back');
    connection.outage = null;
  };
  redis.on('reconnecting', () => lost('the connection was closed'));
  redis.on('error', (error) => {
    lost(messageOf(error));
    // The driver would carry on in database 0 if a busy server had refused SELECT.
    redis.stream.destroy();
  });
  return connection;
}

/** Why the server that gave this INFO cannot hold a queue, and the remedy. */
function unfitness(info: string): readonly [why: string, remedy: string] | null {
  const field = (name: string) => new RegExp(`^${name}:(\\S+)`, 'm').exec(info)?.[1];
  const [mode = 'standalone', version = '', policy = 'noeviction'] = [
    '(?:redis|server)_mode',
    'redis_version',
    'maxmemory_policy',
  ].map(field);
  if (mode !== 'standalone') return [`it runs in ${mode} mode`, 'name a standalone server'];
  if (Number.parseInt(version, 10) < 5) return [`it has version ${version}`, 'use Redis 5 or later'];
  return policy === 'noeviction' ? null : [`its policy ${policy} can evict jobs`, 'set maxmemory-policy noeviction'];
}

function optionsOf(url: string) {
  const [, start, given, rest] = /^(\w+:\/\/[^:/@]*):(.*)(@[^@]*)$/s.exec(url.trim()) ?? [];
  try {
    const { scheme, host, port, user, path, parameters } = addressOf(checkedUrl(start ? start + rest : url, FORM));
    if (scheme === 'redis' && Object.keys(parameters).length > 0) throw new Error('certificates need rediss://');
    const tls = tlsOptions(host, parameters);
    const password = given ? percentDecoded(given) : (process.env.ORDEAL_QUEUE_PASSWORD ?? '');
    return { host, port, db: Number(path), username: user, password, ...(scheme === 'rediss' && { tls }) };
  } catch (error) {
    throw new InputError(`--queue: ${messageOf(error).replace(/^url: /, '')}`);
  }
}

/**
 * Connects to the Redis server through which work is distributed to other machines. The first connection must succeed,
 * or the user gets advice. Later outages are reported and waited out. No message quotes the URL, because it may hold a
 * password.
 */

import { unescape as percentDecoded } from 'node:querystring';
import { Redis } from 'ioredis';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import { formatHostAndPort, parseAddress, requireValidUrl } from '../../systems/address.ts';
import { buildTlsOptions } from '../../systems/redis/connection.ts';
import { InputError } from '../../trial/input-error.ts';
import { KEY_PREFIX } from './board.ts';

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
  readonly notify: (text: string) => void;
  readonly limits?: typeof LIMITS;
}

export interface QueueConnection {
  /** During an outage its commands wait, and are sent again. */
  readonly redis: Redis;
  /** Why Redis is unavailable at present. */
  outage: string | null;
}

const URL_FORM = {
  example: 'redis://host:6379 or rediss://user@host:6380/0?cacert=ca.pem',
  schemes: ['redis', 'rediss'],
  path: /^\d*$/,
  parameters: ['cacert', 'cert', 'key'],
};
/** Matches transient errors. Before Redis 7, a script's error has its code in the middle, after a hyphen. */
const TRANSIENT_ERROR = /(?<=^| -)(?:READONLY|OOM|MISCONF|BUSY|LOADING|MASTERDOWN|NOREPLICAS) [^.]*/;
/** By the error code of Redis or of Node. */
const REMEDIES = [
  { code: /^(?:NOAUTH|WRONGPASS)$/, remedy: 'put the password in ORDEAL_QUEUE_PASSWORD' },
  { code: /^NOPERM$/, remedy: `give its user the rights +@all -@dangerous +info ~${KEY_PREFIX}:*` },
  { code: /^ERR$/, remedy: 'name a standalone server that has this database, and allows INFO and scripts' },
  { code: /^(?:READONLY|MASTERDOWN)$/, remedy: 'name the primary' },
  { code: /^OOM$/, remedy: 'raise its maxmemory' },
  { code: /^(?:MISCONF|BUSY|LOADING|NOREPLICAS)$/, remedy: 'look at its log, and try again once it takes writes' },
  { code: /CERT|SIGNATURE/, remedy: 'name the certificate of its authority with ?cacert=FILE' },
] as const;

/** Throws InputError if the first connection fails, or if the server cannot hold a queue. */
export async function connectQueue({
  url,
  notify,
  limits: { silenceMs } = LIMITS,
}: QueueOptions): Promise<QueueConnection> {
  const options = parseRedisUrl(url);
  const redis = new Redis({
    ...options,
    maxRetriesPerRequest: null,
    retryStrategy: () => 500,
    socketTimeout: silenceMs,
    // If the driver's check meets a busy server, it rejects every waiting command.
    enableReadyCheck: false,
    // After a failover, only a new connection leads to the new primary. The answer 2 also sends the command again.
    reconnectOnError({ message }) {
      const [why] = TRANSIENT_ERROR.exec(message) ?? [];
      if (why !== undefined) onOutage(why);
      return why !== undefined && 2;
    },
  });
  const connection: QueueConnection = { redis, outage: null };
  const testWrite = () => redis.eval("redis.call('SET', KEYS[1], '', 'PX', 1)", 1, `${KEY_PREFIX}:probe`);
  // Until the first connection is checked, an outage is only noted. The full handler is installed below.
  let onOutage = (why: string): unknown => (connection.outage = why);
  const failed = new Promise<never>((_, reject) => redis.on('error', reject));
  const check = async () => whyUnsuitable(await redis.info()) ?? testWrite().then(() => null);
  const problem = await withTimeout(Promise.race([failed, check()]), silenceMs, 'no answer').catch((error) => {
    const why = connection.outage ?? messageOf(error);
    const remedy = REMEDIES.find(({ code }) => code.test(error.code ?? why.split(' ')[0]))?.remedy;
    return { why, remedy: remedy ?? 'check the address, and whether it speaks redis:// or rediss://' };
  });
  if (problem !== null) {
    redis.disconnect();
    throw new InputError(
      `--queue: cannot use Redis at ${formatHostAndPort(options)} (${problem.why}): ${problem.remedy}`,
    );
  }
  connection.outage = null;
  // A server can take connections and still refuse writes, so only a write ends an outage.
  onOutage = async (why) => {
    if (connection.outage !== null) return;
    connection.outage = why;
    notify(`Redis is unavailable (${why}); waiting for it`);
    if ((await testWrite().catch(() => false)) !== false) notify('Redis is back');
    connection.outage = null;
  };
  redis.on('reconnecting', () => onOutage('the connection was closed'));
  redis.on('error', (error) => {
    onOutage(messageOf(error));
    // The driver would carry on in database 0 if a busy server had refused SELECT.
    redis.stream.destroy();
  });
  return connection;
}

/** Why the server that gave this INFO cannot hold a queue, and the remedy. */
function whyUnsuitable(info: string): { readonly why: string; readonly remedy: string } | null {
  const field = (name: string) => new RegExp(`^${name}:(\\S+)`, 'm').exec(info)?.[1];
  const mode = field('(?:redis|server)_mode') ?? 'standalone';
  const version = field('redis_version') ?? '';
  const policy = field('maxmemory_policy') ?? 'noeviction';
  if (mode !== 'standalone') return { why: `it runs in ${mode} mode`, remedy: 'name a standalone server' };
  if (Number.parseInt(version, 10) < 5) return { why: `it has version ${version}`, remedy: 'use Redis 5 or later' };
  if (policy === 'noeviction') return null;
  return { why: `its policy ${policy} can evict jobs`, remedy: 'set maxmemory-policy noeviction' };
}

function parseRedisUrl(url: string) {
  // Splits "scheme://user", "password" and "@host…". The rest is validated without the password, so no error can quote
  // it.
  const [, beforePassword, urlPassword, afterPassword] = /^(\w+:\/\/[^:/@]*):(.*)(@[^@]*)$/s.exec(url.trim()) ?? [];
  try {
    const { scheme, host, port, user, path, parameters } = parseAddress(
      requireValidUrl(beforePassword ? beforePassword + afterPassword : url, URL_FORM),
    );
    if (scheme === 'redis' && Object.keys(parameters).length > 0) throw new Error('certificates need rediss://');
    const tls = buildTlsOptions(host, parameters);
    const password = urlPassword ? percentDecoded(urlPassword) : (process.env.ORDEAL_QUEUE_PASSWORD ?? '');
    return { host, port, db: Number(path), username: user, password, ...(scheme === 'rediss' && { tls }) };
  } catch (error) {
    throw new InputError(`--queue: ${messageOf(error).replace(/^url: /, '')}`);
  }
}

/** The connection to the queue's Redis. No message quotes the address, because it may hold a password. */

import { isIP } from 'node:net';
import { unescape as percentDecoded } from 'node:querystring';
import { Redis } from 'ioredis';
import { inTime } from '../../runtime/in-time.ts';
import { messageOf } from '../../runtime/user-answers.ts';
import { addressOf, checkedUrl, hostAndPort, readCertificates } from '../../systems/address.ts';
import { InputError } from '../../trial/input-error.ts';

const FORM = {
  example: 'redis://host:6379 or rediss://user@host:6380/0?cacert=ca.pem',
  schemes: ['redis', 'rediss'],
  path: /^\d*$/,
  parameters: ['cacert', 'cert', 'key'],
};
const CONNECT_MS = 10_000;

/** Throws InputError if the first connection fails. Later, commands wait until Redis is back. */
export async function connectQueue(url: string): Promise<Redis> {
  const options = optionsOf(url);
  const redis = new Redis({ ...options, lazyConnect: true, maxRetriesPerRequest: null, retryStrategy: () => 500 });
  const failed = new Promise<never>((_, reject) => redis.on('error', reject));
  try {
    await inTime(Promise.race([failed, redis.connect().then(() => redis.ping())]), CONNECT_MS, 'no answer in 10 s');
    return redis;
  } catch (error) {
    redis.disconnect();
    const why = messageOf(error);
    const advice = /NOAUTH|WRONGPASS/.test(why)
      ? 'put the password in ORDEAL_QUEUE_PASSWORD'
      : /certificate/.test(why)
        ? 'name the certificate of its authority with ?cacert=FILE'
        : 'check the address, and whether it speaks redis:// or rediss://';
    throw new InputError(`--queue: cannot use Redis at ${hostAndPort(options)} (${why}): ${advice}`);
  }
}

function optionsOf(url: string) {
  const [, start, given, rest] = /^(\w+:\/\/[^:/@]*):(.*)(@[^@]*)$/s.exec(url.trim()) ?? [];
  try {
    const { scheme, host, port, user, path, parameters } = addressOf(checkedUrl(start ? start + rest : url, FORM));
    const { cacert: ca, cert, key } = parameters;
    if (scheme === 'redis' && (ca ?? cert ?? key) !== undefined) throw new Error('certificates need rediss://');
    const tls = { ...(isIP(host) === 0 && { servername: host }), ...readCertificates({ ca, cert, key }) };
    const password = given ? percentDecoded(given) : (process.env.ORDEAL_QUEUE_PASSWORD ?? '');
    return { host, port, db: Number(path), username: user, password, ...(scheme === 'rediss' && { tls }) };
  } catch (error) {
    throw new InputError(`--queue: ${messageOf(error).replace(/^url: /, '')}`);
  }
}

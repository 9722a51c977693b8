/** Client operations on Redis. */

import type { Json } from '../../history/operation.ts';
import type { Client } from '../define/system.ts';
import { answered, type Reply } from './connection.ts';
import type { MasterConnection } from './master.ts';

/**
 * Each script makes at most one write that clients can see, and makes it last, so a refusal means that it had no
 * effect.
 */
const SCRIPTS = {
  cas: `
    if (redis.call('GET', KEYS[1]) or 'null') ~= ARGV[1] then return 0 end
    redis.call('SET', KEYS[1], ARGV[2])
    return 1`,
  append: `
    local text = (redis.call('GET', KEYS[1]) or '"') .. ARGV[1]
    redis.call('SET', KEYS[1], text)
    return text`,
  acquire: `
    local lock = redis.call('HMGET', KEYS[1], 'owner', 'token')
    if lock[1] and lock[1] ~= '' then return 0 end
    local token = (lock[2] or 0) + 1
    redis.call('HSET', KEYS[1], 'owner', ARGV[1], 'token', token)
    return token`,
  release: `
    if redis.call('HGET', KEYS[1], 'owner') ~= ARGV[1] then return 0 end
    redis.call('HSET', KEYS[1], 'owner', '')
    return 1`,
  acquireExpiring: `
    local token = redis.call('INCR', KEYS[1] .. '-token')
    return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and token or 0`,
  releaseExpiring: `
    if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
    return redis.call('DEL', KEYS[1])`,
};

export function redisClient(master: MasterConnection, trial: string, lockExpiryMs: number): Client {
  const run = (script: keyof typeof SCRIPTS, key: string, ...values: string[]): Promise<Reply> =>
    master.write(['EVAL', SCRIPTS[script], 1, key, ...values]);
  const lock = lockExpiryMs > 0 ? 'Expiring' : '';
  const read = async (key: string): Promise<Json> => {
    const [value, members] = await master.ask(['GET', key], ['SMEMBERS', key]);
    // Redis rejects whichever of the two commands does not match the key's type.
    return Array.isArray(members) && members.length > 0 ? members.map(decoded) : decoded(answered(value));
  };
  const write = async (key: string, value: Json): Promise<null> => {
    await master.write(['SET', key, encoded(value)]);
    return null;
  };
  return {
    read,
    write,
    get: read,
    put: write,
    delete: (key: string) => master.write(['DEL', key]),
    cas: async (key, expected, value) => (await run('cas', key, encoded(expected), encoded(value))) === 1,
    append: async (key, text) => decoded(await run('append', key, text)),
    add: async (key: string, value: Json) => {
      await master.write(['SADD', key, encoded(value)]);
    },
    inc: (key: string, by: number | undefined) => master.write(['INCRBY', key, by ?? 1]),
    enqueue: async (key: string, value: Json) => {
      await master.write(['RPUSH', key, encoded(value)]);
    },
    dequeue: async (key: string) => decoded(await master.write(['LPOP', key])),
    acquire: async (key: string, owner: string) =>
      (await run(`acquire${lock}`, key, owner, String(lockExpiryMs))) || false,
    release: async (key: string, owner: string) => (await run(`release${lock}`, key, owner)) === 1,
    generate: () => master.write(['INCR', `${trial}-ids`]),
    close: () => master.close(),
  };
}

/** Strings are stored with only an opening quotation mark, so that they can be appended to. */
function encoded(value: Json): string {
  return typeof value === 'string' ? `"${value}` : JSON.stringify(value);
}

function decoded(reply: Reply): Json {
  if (typeof reply !== 'string') return reply as Json;
  return reply.startsWith('"') ? reply.slice(1) : (JSON.parse(reply) as Json);
}

/** Maps the workloads' operations to Redis commands and Lua scripts, which are all sent to the current master. */

import type { Json } from '../../history/operation.ts';
import type { Client } from '../define/system.ts';
import { type RedisReply, unwrapReply } from './connection.ts';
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

export function createRedisClient(master: MasterConnection, trial: string, lockExpiryMs: number): Client {
  const runScript = (script: keyof typeof SCRIPTS, key: string, ...values: string[]): Promise<RedisReply> =>
    master.write(['EVAL', SCRIPTS[script], 1, key, ...values]);
  const lockScriptSuffix = lockExpiryMs > 0 ? 'Expiring' : '';
  const read = async (key: string): Promise<Json> => {
    const [value, members] = await master.pipeline(['GET', key], ['SMEMBERS', key]);
    // Redis rejects whichever of the two commands does not match the key's type.
    return Array.isArray(members) && members.length > 0 ? members.map(decodeValue) : decodeValue(unwrapReply(value));
  };
  const write = async (key: string, value: Json): Promise<null> => {
    await master.write(['SET', key, encodeValue(value)]);
    return null;
  };
  return {
    read,
    write,
    get: read,
    put: write,
    delete: (key: string) => master.write(['DEL', key]),
    cas: async (key, expected, value) => (await runScript('cas', key, encodeValue(expected), encodeValue(value))) === 1,
    append: async (key, text) => decodeValue(await runScript('append', key, text)),
    add: async (key: string, value: Json) => {
      await master.write(['SADD', key, encodeValue(value)]);
    },
    inc: (key: string, delta: number | undefined) => master.write(['INCRBY', key, delta ?? 1]),
    enqueue: async (key: string, value: Json) => {
      await master.write(['RPUSH', key, encodeValue(value)]);
    },
    dequeue: async (key: string) => decodeValue(await master.write(['LPOP', key])),
    acquire: async (key: string, owner: string) =>
      (await runScript(`acquire${lockScriptSuffix}`, key, owner, String(lockExpiryMs))) || false,
    release: async (key: string, owner: string) => (await runScript(`release${lockScriptSuffix}`, key, owner)) === 1,
    generate: () => master.write(['INCR', `${trial}-ids`]),
    close: () => master.close(),
  };
}

/** Strings are stored with only an opening quotation mark, so that they can be appended to. */
function encodeValue(value: Json): string {
  return typeof value === 'string' ? `"${value}` : JSON.stringify(value);
}

function decodeValue(reply: RedisReply): Json {
  if (typeof reply !== 'string') return reply as Json;
  return reply.startsWith('"') ? reply.slice(1) : (JSON.parse(reply) as Json);
}

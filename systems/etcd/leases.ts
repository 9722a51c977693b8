/**
 * Locks that expire: each is a key that is attached to an etcd lease of its own, and its revision is the fencing token.
 * A renewal finds the lease through the key, so it works through any member and connection.
 */

import { encodeValue, toBase64 } from './gateway.ts';

type Request = <Answer>(path: string, body: object) => Promise<Answer>;

interface Lock {
  readonly value: string;
  readonly lease: string;
  readonly create_revision: string;
}

interface TxnAnswer {
  readonly succeeded?: true;
  readonly header: { readonly revision: string };
}

/** A keep-alive is a stream, so its errors come with the status 200. */
interface KeepAliveAnswer {
  readonly result?: { readonly TTL?: string };
  readonly error?: { readonly message?: string };
}

/** Returns the token, or false if another owner has the key or this owner's lease has expired. */
export async function acquireLease(
  request: Request,
  name: string,
  owner: string,
  ttlSeconds: number,
): Promise<number | false> {
  const key = toBase64(name);
  const value = encodeValue(owner);
  const readLock = async () => (await request<{ readonly kvs?: readonly Lock[] }>('kv/range', { key })).kvs?.[0];
  const lock = await readLock();
  if (lock === undefined) {
    const { ID: lease } = await request<{ readonly ID: string }>('lease/grant', { TTL: ttlSeconds });
    const claim = {
      compare: [{ target: 'VERSION', key, version: '0' }],
      success: [{ requestPut: { key, value, lease } }],
    };
    const { succeeded, header } = await request<TxnAnswer>('kv/txn', claim);
    return succeeded === true && Number(header.revision);
  }
  if (lock.value !== value) return false;
  const { result, error } = await request<KeepAliveAnswer>('lease/keepalive', { ID: lock.lease });
  if (result === undefined) throw new Error(error?.message ?? 'the keep-alive got no answer');
  // A keep-alive does not go through Raft. Only a linearizable read shows that the key has not been deleted meanwhile.
  return Number(result.TTL) > 0 && (await readLock())?.lease === lock.lease && Number(lock.create_revision);
}

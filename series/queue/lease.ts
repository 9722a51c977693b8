/**
 * Keeps trials on existing clusters apart. BullMQ's limits count jobs in Redis, not running code, so they cannot. A
 * worker holds this lease while its trial runs, and stops the trial when it cannot renew it. All runs share one lease,
 * because two addresses may lead to one cluster.
 *
 * A missing lease proves nothing: Redis may have lost it while its holder is still running. So a worker starts at once
 * only if the last holder gave the lease back to this very primary. Otherwise it first waits until any earlier trial
 * must have ended.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { KEY_PREFIX } from './board.ts';
import { LIMITS, type QueueOptions } from './connection.ts';

/**
 * Takes, renews or frees the lease atomically. The key holds the holder's id, or "free" and the primary's replication
 * id. That id changes with each restart and failover, either of which can bring back an old value. Returns 'refused',
 * 'handed over' if the lease was freed on this primary, and otherwise 'held'.
 */
const LEASE_SCRIPT = `
  local step, holder, was = ARGV[1], ARGV[2], redis.call('GET', KEYS[1])
  local free = 'free ' .. redis.call('INFO', 'replication'):match('master_replid:(%x+)')
  if was ~= holder and (step ~= 'take' or was and not was:find('^free')) then return 'refused' end
  redis.call('SET', KEYS[1], step == 'free' and free or holder, 'PX', ARGV[3])
  return was == free and 'handed over' or 'held'`;

/**
 * Calls `run` while no other trial runs. Resolves to null if the lease was lost. May reject once `stop` is aborted. A
 * holder stops its trial after `silenceMs` without a renewal, so `leaseMs` must exceed that plus the time to stop.
 */
export async function withLease<T>(
  redis: Redis,
  { notify, limits: { silenceMs, leaseMs } = LIMITS }: QueueOptions,
  stop: AbortSignal,
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T | null> {
  const holder = randomUUID();
  const send = (step: 'take' | 'renew' | 'free') =>
    redis.eval(LEASE_SCRIPT, 1, `${KEY_PREFIX}:lease`, step, holder, leaseMs);
  const pollMs = silenceMs / 16;
  let takeResult = await send('take');
  for (; takeResult === 'refused'; takeResult = await send('take')) await sleep(pollMs, null, { signal: stop });
  const lost = new AbortController();
  const signal = AbortSignal.any([stop, lost.signal]);
  // A renewal counts from when it was sent, because its answer may have been held up.
  let renewedAt = performance.now();
  const renew = async (): Promise<void> => {
    const sentAt = performance.now();
    if (sentAt - renewedAt > silenceMs || (await send('renew').catch(() => 'refused')) === 'refused') lost.abort();
    else renewedAt = Math.max(renewedAt, sentAt);
  };
  const timer = setInterval(renew, pollMs);
  try {
    if (takeResult !== 'handed over') {
      notify(`waiting ${leaseMs / 1000} s, in case an earlier trial is still running on the cluster`);
      await sleep(leaseMs, null, { signal });
    }
    await renew();
    signal.throwIfAborted();
    const running = run(signal);
    await running.catch(() => {});
    clearInterval(timer);
    return (await send('free')) === 'refused' || lost.signal.aborted ? null : await running;
  } catch (error) {
    if (lost.signal.aborted) return null;
    throw error;
  } finally {
    clearInterval(timer);
  }
}

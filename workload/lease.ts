/** Clients acquire leases, each time as a new owner, and release them if the client has a `release` method. */

import { isKeptKey } from './kept-leases.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

export const lease = {
  name: 'lease',
  summary: 'locks that may expire or be refused; one owner within the hold time, and rising fencing tokens',
  model: 'lease',
  needs: ['acquire'],
  // A key that was used may stay locked, so only a new key can show that the store still serves.
  mayRefuse: true,
  traits: { ...DEFAULT_TRAITS, expiry: 'allowed' },
  next({ client, count, key, previous, supports }) {
    const { operation, answer } = previous ?? {};
    // An acquire that timed out may have succeeded. The result `false` is a refusal.
    const mayHold = operation?.f === 'acquire' && answer?.outcome !== 'fail' && answer?.result !== false;
    // Leases on a few special keys are never released, so that they span faults and expire.
    const keepsUntilExpiry = mayHold && answer?.outcome === 'ok' && isKeptKey(operation.key);
    if (mayHold && !keepsUntilExpiry && supports('release'))
      return { f: 'release', key: operation.key as string, value: operation.value };
    return { f: 'acquire', key: key(), value: `owner-${client}-${count}` };
  },
  // If the last fault made the store forget its fencing token, only one more grant can show that.
  last: (keys) => keys.map((key) => ({ f: 'acquire', key, value: 'last-owner' })),
} satisfies BuiltInWorkload;

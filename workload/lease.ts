/** Clients take leases, each time as a new owner, and give them back if the client can. */

import { isKept } from './kept-leases.ts';
import { type BuiltInWorkload, PLAIN } from './traits.ts';

export const lease = {
  name: 'lease',
  summary: 'locks that may expire or be refused; one owner within the hold time, and rising fencing tokens',
  model: 'lease',
  needs: ['acquire'],
  mayRefuse: true,
  traits: { ...PLAIN, expiry: 'allowed' },
  next({ client, count, key, previous, supports }) {
    const { operation, answer } = previous ?? {};
    const mayHold = operation?.f === 'acquire' && answer?.outcome !== 'fail' && answer?.result !== false;
    const keeps = mayHold && answer?.outcome === 'ok' && isKept(operation.key);
    if (mayHold && !keeps && supports('release'))
      return { f: 'release', key: operation.key as string, value: operation.value };
    return { f: 'acquire', key: key(), value: `owner-${client}-${count}` };
  },
  // A token that was forgotten in the last fault shows only in one more grant.
  last: (keys) => keys.map((key) => ({ f: 'acquire', key, value: 'last-owner' })),
} satisfies BuiltInWorkload;

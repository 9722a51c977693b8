/**
 * A client's `txn` may know only appends or only writes, and ignore the other kind of step. Its reads then find
 * nothing, like those of a store that loses everything. Only the kind that works tells the two apart.
 */

import type { Invocation } from '../../history/operation.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import type { Coroutine } from './coroutine.ts';

/** Whether a transaction reads back an append or a write. Nothing is recorded. */
export function* readsBackAnyStep({ clients, workload }: TrialContext): Coroutine<boolean> {
  const client = clients.all[0] as TrialClient;
  const buildCall = (...step: [string, string, number | null]): Invocation => ({ f: 'txn', key: null, value: [step] });
  for (const node of clients.nodes)
    for (const f of ['append', 'w']) {
      const key = workload.allocateKey();
      clients.moveTo(client, node);
      yield* clients.runAside(client, buildCall(f, key, 1));
      const { outcome, result } = (yield* clients.runAside(client, buildCall('r', key, null))).answer;
      if (outcome === 'ok' && [result].flat(3).includes(1)) return true;
    }
  return false;
}

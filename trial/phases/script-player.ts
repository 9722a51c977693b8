/** Sends the calls of a spec's script during the main phase, each at its time or as soon as its client is free. */

import { isDelete, isRelease } from '../../history/declarations/questions.ts';
import { MS } from '../../history/time-units.ts';
import { isRenewedKey } from '../../workload/kept-leases.ts';
import { buildDelete } from '../../workload/operation-kinds.ts';
import type { ScriptCall } from '../../workload/script/script.ts';
import type { NodeId } from '../../world/world.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { awaitCallback, type Coroutine, runConcurrently, sleep } from './coroutine.ts';
import { renewalTimeoutMs } from './renewals/keep-renewing.ts';

interface ScriptHooks {
  /** The node that stands for one of the script's, if another node leads than when the script was made. */
  readonly resolveNode: (node: NodeId) => NodeId;
  readonly isOver: () => boolean;
  readonly onCall: (client: TrialClient) => void;
}

/** Ends when each call has been answered or has timed out. */
export function playScript(trial: TrialContext, script: readonly ScriptCall[], hooks: ScriptHooks): Coroutine {
  const { spec, system, clients, workload } = trial;
  const { clock } = system.world;
  const beganAt = clock.now();
  return runConcurrently(
    clients.all.map(function* (client) {
      for (const { at, node, f, key, value } of script.filter((call) => call.client === client.number)) {
        yield* sleep(clock, Math.max(0, beganAt + at - clock.now()));
        if (hooks.isOver()) return;
        const isRenewed = workload.traits.expiry === 'allowed' && isRenewedKey(key);
        const timeoutMs = isRenewed ? renewalTimeoutMs(spec) : spec.operationTimeoutMs;
        const home = hooks.resolveNode(node);
        // A store may free the locks of a connection that closes.
        if (!isRelease({ f })) clients.moveTo(client, clients.nodes.includes(home) ? home : node);
        hooks.onCall(client);
        const invocation =
          isDelete({ f }) && workload.deletes ? buildDelete(String(key)) : workload.toInvocation({ f, key, value });
        yield* awaitCallback<unknown>((done) => clients.runOperation(client, invocation, timeoutMs * MS, done));
      }
    }),
  );
}

/**
 * Sends a workload's example, whose calls meet the edge cases that a brief trial may miss. A hunt does this once for a
 * workload that nobody named. The checker judges the answers like any others.
 */

import { isDeepStrictEqual } from 'node:util';
import type { TrialClient, TrialContext } from './clients.ts';
import { type Coroutine, sleep } from './coroutine.ts';
import { PROBE_PAUSE_NS } from './probe.ts';

const ROUNDS = 3;

/** Goes from node to node until the example gives its result, since followers may refuse it or lag. */
export function* tryExample({ clients, workload, system }: TrialContext): Coroutine {
  const client = clients.all[0] as TrialClient;
  for (let round = 0; round < ROUNDS; round++) {
    for (const node of clients.nodes) {
      const example = workload.drawExample();
      if (example === null) return;
      clients.moveTo(client, node);
      for (const invocation of example.calls) {
        const { outcome, result } = yield* clients.runFaultFree(client, invocation, round);
        if (outcome !== 'ok') break;
        if (invocation === example.calls.at(-1) && isDeepStrictEqual(result, example.result)) return;
      }
    }
    yield* sleep(system.world.clock, PROBE_PAUSE_NS);
  }
}

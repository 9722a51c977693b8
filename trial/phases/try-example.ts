/**
 * Finds out whether a client's method means what a workload takes it to mean. A hunt goes by the names of methods, and
 * the user may have written one for something else. If the user names the workload, the checker judges its answers.
 */

import { isDeepStrictEqual } from 'node:util';
import { shortJson } from '../../checker/models/history-model.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { type Coroutine, sleep } from './coroutine.ts';
import { type AnsweredCall, PROBE_PAUSE_NS } from './probe.ts';

const ROUNDS = 3;

/** Null if the workload's example gives its result through some node. */
export function* tryExample(trial: TrialContext): Coroutine<(AnsweredCall & { readonly expected: string }) | null> {
  const { clients, workload, system } = trial;
  const client = clients.all[0] as TrialClient;
  let problem: (AnsweredCall & { readonly expected: string }) | null = null;
  for (let round = 0; round < ROUNDS; round++) {
    for (const node of clients.nodes) {
      const example = workload.drawExample();
      if (example === null) return null;
      clients.moveTo(client, node);
      for (const invocation of example.calls) {
        const answer = yield* clients.runFaultFree(client, invocation, round);
        const isLast = invocation === example.calls.at(-1);
        if (isLast && answer.outcome === 'ok' && isDeepStrictEqual(answer.result, example.result)) return null;
        if (isLast) problem = { invocation, answer, expected: shortJson(example.result) };
        if (answer.outcome === 'ok') continue;
        problem ??= { invocation, answer, expected: 'it to succeed' };
        break;
      }
    }
    yield* sleep(system.world.clock, PROBE_PAUSE_NS);
  }
  return problem;
}

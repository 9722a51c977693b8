/**
 * Probes find out which nodes serve which kinds of operations. The preflight and the recovery send the same ones, and
 * compare.
 */

import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { Answer } from '../../systems/running-system.ts';
import { kindOf } from '../../workload/operation-kinds.ts';
import type { NodeId } from '../../world/world.ts';
import type { Client, Trial } from './clients.ts';
import type { Steps } from './steps.ts';

export const PROBE_PAUSE_NS = 100 * MS;
/** A workload may insist on other operations first, such as the release of a lock. */
const DETOURS_MAX = 3;
const TRIES_MIN = 3;
const REFUSED = { outcome: 'fail', error: 'refused, although nobody had used the key' } as const;

export interface Exchange {
  readonly invocation: Invocation;
  readonly answer: Answer;
}

/** For each kind of operation, the latest exchange through each node. */
export type Survey = Map<string, Map<NodeId, Exchange>>;

/**
 * Runs one operation of a kind. Returns null if the workload gives this client none. `observe` also sees the operations
 * run on the way.
 */
export function* probe(
  trial: Trial,
  client: Client,
  kind: string,
  failures: number,
  observe?: (exchange: Exchange) => void,
): Steps<Exchange | null> {
  for (let detours = 0; detours <= DETOURS_MAX; detours++) {
    const { workload, clients } = trial;
    if (workload.mayRefuse) workload.useNewProbeKey();
    const invocation = workload.probe(client.number, client.count++, kind);
    const answer = yield* clients.ask(client, invocation, failures);
    const isRefused = workload.mayRefuse && answer.outcome === 'ok' && answer.result === false;
    const exchange = { invocation, answer: isRefused ? { ...answer, ...REFUSED } : answer };
    observe?.(exchange);
    if (kindOf(invocation) === kind) return exchange;
  }
  return null;
}

/** Tries each kind through each node, unless `survey` already has a success, and adds the results to it. */
export function probeNodes(
  trial: Trial,
  nodes: readonly NodeId[],
  kinds: readonly string[],
  survey: Survey,
  failures = 0,
): Steps {
  return trial.clients.visit(nodes, function* (client) {
    for (const kind of kinds) {
      const results = survey.get(kind) ?? new Map<NodeId, Exchange>();
      survey.set(kind, results);
      if (results.get(client.home)?.answer.outcome === 'ok') continue;
      // Refusals are retried at once: probes may conflict, and a client may try another node after each.
      for (let tries = Math.max(TRIES_MIN, nodes.length); tries > 0; tries--) {
        const exchange = yield* probe(trial, client, kind, failures);
        if (exchange !== null) results.set(client.home, exchange);
        if (exchange?.answer.outcome !== 'fail') break;
      }
    }
  });
}

export function nodesServing(survey: Survey, kind: string): NodeId[] {
  return [...(survey.get(kind) ?? [])].flatMap(([node, { answer }]) => (answer.outcome === 'ok' ? [node] : []));
}

/**
 * A probe is one operation that tests whether a node serves that kind of operation. The same probes are sent before the
 * faults (the preflight) and after healing (the recovery), and the results are compared.
 */

import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import { operationKindOf } from '../../workload/operation-kinds.ts';
import type { NodeId } from '../../world/world.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import type { Coroutine } from './coroutine.ts';

export const PROBE_PAUSE_NS = 100 * MS;
/** A workload may insist on other operations first, such as the release of a lock. */
const DETOURS_MAX = 3;
const TRIES_MIN = 3;
const REFUSED = { outcome: 'fail', error: 'refused, although nobody had used the key' } as const;

export interface AnsweredCall {
  readonly invocation: Invocation;
  readonly answer: ClientAnswer;
}

/** Whether the client itself has said `NotDone`. That is the only excuse which the system file need not state. */
export const isRefusal = ({ outcome, noClient }: ClientAnswer): boolean => outcome === 'fail' && noClient === undefined;

/**
 * How many nodes must serve each kind of operation: all but those that are excused. It holds numbers and not names,
 * because the leader may be another node after the faults.
 */
export type ServingNodeCounts = ReadonlyMap<string, number>;

/** For each kind of operation, the latest exchange through each node. */
export type ProbeSurvey = Map<string, Map<NodeId, AnsweredCall>>;

/**
 * Runs one operation of a kind. Returns null if the workload gives this client none. `observe` also sees the operations
 * run on the way.
 */
export function* runProbe(
  trial: TrialContext,
  client: TrialClient,
  kind: string,
  earlierFailures: number,
  observe?: (exchange: AnsweredCall) => void,
): Coroutine<AnsweredCall | null> {
  for (let detours = 0; detours <= DETOURS_MAX; detours++) {
    const { workload, clients } = trial;
    // Such a workload's store may answer false for a key in use, as for a taken lock. On a new key, false is a failure.
    if (workload.mayRefuse) workload.useNewProbeKey();
    const invocation = workload.drawProbe(client.number, client.count++, kind);
    const answer = yield* clients.runFaultFree(client, invocation, earlierFailures);
    const isRefused = workload.mayRefuse && answer.outcome === 'ok' && answer.result === false;
    const exchange = { invocation, answer: isRefused ? { ...answer, ...REFUSED } : answer };
    observe?.(exchange);
    if (operationKindOf(invocation) === kind) return exchange;
  }
  return null;
}

/** Tries each kind through each node, unless `survey` already has a success, and adds the results to it. */
export function probeNodes(
  trial: TrialContext,
  nodes: readonly NodeId[],
  kinds: readonly string[],
  survey: ProbeSurvey,
  earlierFailures = 0,
): Coroutine {
  return trial.clients.visitNodes(nodes, function* (client) {
    for (const kind of kinds) {
      const results = survey.get(kind) ?? new Map<NodeId, AnsweredCall>();
      survey.set(kind, results);
      if (results.get(client.home)?.answer.outcome === 'ok') continue;
      // Refusals are retried at once: probes may conflict, and a client may try another node after each.
      for (let tries = Math.max(TRIES_MIN, nodes.length); tries > 0; tries--) {
        const exchange = yield* runProbe(trial, client, kind, earlierFailures);
        if (exchange !== null) results.set(client.home, exchange);
        if (exchange?.answer.outcome !== 'fail') break;
      }
    }
  });
}

/** The first call of a survey that has neither succeeded nor been refused. */
export const findUnexcusedCall = (survey: ProbeSurvey): AnsweredCall | null =>
  [...survey.values()]
    .flatMap((results) => [...results.values()])
    .find(({ answer }) => answer.outcome !== 'ok' && !isRefusal(answer)) ?? null;

export function findServingNodes(survey: ProbeSurvey, kind: string): NodeId[] {
  return [...(survey.get(kind) ?? [])].flatMap(([node, { answer }]) => (answer.outcome === 'ok' ? [node] : []));
}

/**
 * The last part of the preflight: every node that has clients must serve. A node is excused if its client answers
 * `NotDone`, or if the system states `leaderOnly`. The others are counted, and as many must serve after the faults.
 */

import type { PreflightMismatch } from '../../checker/verdict.ts';
import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import { feedItemsOf, isFeedEvent, isWatchAnswer } from '../../history/declarations/watches.ts';
import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import { operationKindOf } from '../../workload/operation-kinds.ts';
import { systemOf } from '../spec/definitions.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { type Coroutine, sleep } from './coroutine.ts';
import { followWatch, writeThroughAnyNode } from './final-watches.ts';
import { buildMismatch } from './mismatch.ts';
import type { PreflightPause } from './preflight-retries.ts';
import { type AnsweredCall, findServingNodes, findUnexcusedCall, type ProbeSurvey, probeNodes } from './probe.ts';

export const EVERY_NODE_SERVES = 'every node to serve, or its client to say NotDone';

/** A follower may need a moment to learn of its leader. */
const SURVEY_PAUSE_NS = 250 * MS;
/** One node serves already, so the others get only this share of the recovery time: by default, a failover or more. */
const WAIT_SHARE = 1 / 3;
/** Probes that are repeated wait as if they had failed this much more often, so that a slow node is not excused. */
const EXTRA_FAILURES = 2;

export function* countServingNodes(
  trial: TrialContext,
  pause: PreflightPause,
): Coroutine<Map<string, number> | PreflightMismatch> {
  const { spec, system, workload, clients, deadlines } = trial;
  const { guarantees: { leaderOnly = false } = {}, hasTrustedClient } = systemOf(spec);
  const { reads, changes, canOnlyRead } = workload.kinds();
  const isDemanded = (kind: string): boolean =>
    !leaderOnly || (leaderOnly === 'writes' && canOnlyRead && reads.includes(kind));
  const counted = workload.unconditionalKinds();
  // The workload draws these only after other calls, so they are not among its kinds.
  const followUps = [
    ...(workload.deletes ? ['delete'] : []),
    ...(workload.traits.expiry !== null && system.operations.has('release') ? ['release'] : []),
  ];
  const others = hasTrustedClient || clients.nodes.length === 1 ? [] : [...changes, ...followUps];
  const demanded = [...new Set([...counted, ...others])].filter(isDemanded);
  const [watchKind] = workload.traits.followsFeed ? reads : [];
  function* takeSurvey(nodes: readonly string[], kinds: readonly string[], round: number, survey: ProbeSurvey) {
    yield* probeNodes(
      trial,
      nodes,
      kinds.filter((kind) => kind !== watchKind),
      survey,
      round && round + EXTRA_FAILURES,
    );
    if (watchKind !== undefined && kinds.includes(watchKind)) yield* surveyWatches(trial, nodes, survey);
    return survey;
  }

  // The recovery will read an unwritten key, which a store without a tested client may refuse.
  if (hasTrustedClient) workload.useNewProbeKey();
  const first: ProbeSurvey = new Map();
  function* findFailure(round: number): Coroutine<PreflightMismatch | null> {
    const failed = findUnexcusedCall(yield* takeSurvey(clients.nodes, demanded, round, first));
    return failed && explainFailure(trial, failed, first);
  }
  // Maelstrom's protocol lets a node stay silent, and its programs have no system file.
  const limitMs = hasTrustedClient ? 0 : WAIT_SHARE * spec.recoveryMs;
  const mismatch = yield* deadlines.retry(findFailure, { limitMs, pauseNs: pause });
  if (mismatch !== null && !hasTrustedClient) return mismatch;

  const counts = new Map(counted.map((kind) => [kind, isDemanded(kind) ? findServingNodes(first, kind).length : 1]));
  const undecided = counted.filter((kind) => isDemanded(kind) && counts.get(kind) !== clients.nodes.length);
  if (undecided.length === 0) return counts;
  // Each probe of a silent node takes a whole timeout.
  const nodes = clients.nodes.filter((node) =>
    [...first.values()].some((all) => all.get(node)?.answer.outcome !== 'info'),
  );
  const surveys: ProbeSurvey[] = [];
  for (const round of [0, 1]) {
    yield* sleep(system.world.clock, SURVEY_PAUSE_NS);
    if (hasTrustedClient) workload.useNewProbeKey();
    surveys.push(yield* takeSurvey(nodes, undecided, round, new Map()));
  }
  for (const kind of undecided) {
    const [before = 0, after = 0] = surveys.map((survey) => findServingNodes(survey, kind).length);
    const hasWorked = !hasTrustedClient || Math.max(before, after, counts.get(kind) ?? 0) > 0;
    // An election during one survey can make two nodes take writes, so both must agree.
    counts.set(kind, Math.max(Number(hasWorked), after === nodes.length ? after : Math.min(before, after)));
  }
  return counts;
}

/**
 * A watch counts once it delivers an event, even a wrong one, which the checker then judges. An empty answer proves
 * nothing: the stream may yet be refused.
 */
function* surveyWatches(trial: TrialContext, nodes: readonly string[], survey: ProbeSurvey): Coroutine {
  const { workload, clients } = trial;
  const [watch] = workload.finalOperations([workload.allocateKey()]) as [Invocation];
  const results = survey.getOrInsert(operationKindOf(watch), new Map());
  const write = yield* writeThroughAnyNode(trial, clients.all[0] as TrialClient, clients.nodes, watch.key as string);
  yield* clients.visitNodes(nodes, function* (client) {
    const { home } = client;
    let hasEvent = false;
    const { last } = yield* followWatch(trial, client, watch, write.invocation, ({ answer: { result } }) => {
      hasEvent ||= isWatchAnswer(result) && feedItemsOf(result).some(isFeedEvent);
      return false;
    });
    const isSilent = !hasEvent && last.answer.outcome === 'ok';
    results.set(home, isSilent ? { ...last, answer: { ...last.answer, ...NO_EVENT } } : last);
  });
}

const NO_EVENT = { outcome: 'info', error: 'the event of a write did not arrive' } as const;

function explainFailure(trial: TrialContext, failed: AnsweredCall, survey: ProbeSurvey): PreflightMismatch {
  const calls = [...survey.values()].flatMap((results) => [...results.values()]);
  const reads = calls.filter(({ invocation }) => isReadOnlyOperation(invocation));
  const [what, value] =
    reads.length > 0 && reads.every(({ answer }) => answer.outcome === 'ok')
      ? ['takes writes', '"writes"']
      : ['serves', 'true'];
  // If two nodes take this call, no leader explains why a third does not.
  const isOnlyOne = findServingNodes(survey, operationKindOf(failed.invocation)).length <= 1;
  const hint = `if only the leader ${what}, add this to the system: leaderOnly: ${value}`;
  return buildMismatch(trial, failed, EVERY_NODE_SERVES, isOnlyOne ? hint : undefined);
}

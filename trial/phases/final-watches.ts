/**
 * The final reads of a change feed. A watch has no end, so each range gets one more write, and every watcher must
 * receive that within the recovery time: first a new one on each node, from the oldest revision that the store has, and
 * then the clients whose streams have stayed open since the faults.
 */

import { touchesKey } from '../../history/declarations/keys-and-values.ts';
import {
  compactedRevisionOf,
  continueWatch,
  type FeedEvent,
  feedItemsOf,
  isFeedEvent,
  isWatchAnswer,
  startRevisionOf,
} from '../../history/declarations/watches.ts';
import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { NodeId } from '../../world/world.ts';
import { buildJudgeOptions } from '../verdict/judging.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { type Coroutine, runConcurrently } from './coroutine.ts';
import type { FinalReads } from './final-reads.ts';
import { type AnsweredCall, runProbe, type ServingNodeCounts } from './probe.ts';
import { countRequiredNodes } from './replica-reads.ts';

const PAUSE_NS = { first: 10 * MS, max: 1000 * MS };
/** A node that fails this many watches, and has sent nothing, does not serve them. */
const FAILURES_MAX = 3;

export interface FollowedWatch {
  /** `unserved`: no watch succeeded. `late`: the time ran out. */
  readonly end: 'arrived' | 'malformed' | 'unserved' | 'late';
  readonly last: AnsweredCall;
  /** The revision of the write's event, if that has arrived. */
  readonly revision?: number;
}

/** Repeats a watch until the write's event arrives. `observe` sees each answer, and returns true to give up. */
export function* followWatch(
  { system, clients, deadlines }: TrialContext,
  client: TrialClient,
  first: Invocation,
  write: Invocation,
  observe = (_: AnsweredCall): boolean => false,
): Coroutine<FollowedWatch> {
  const { clock } = system.world;
  const isWanted = ([, key, value]: FeedEvent): boolean => key === write.key && value === write.value;
  // A watcher that is catching up gets its full time again. A store that sends events without end does not.
  let eventsLeft = clients.invoked;
  let progressAt = clock.now();
  let invocation = first;
  let hasAnswered = false;
  let idleTries = 0;
  let failures = 0;
  let followed: FollowedWatch | undefined;
  function* follow(): Coroutine<FollowedWatch> {
    for (;;) {
      const last = { invocation, answer: yield* clients.runFaultFree(client, invocation, failures) };
      const { outcome, result } = last.answer;
      if (observe(last) || (outcome === 'ok' && !isWatchAnswer(result))) return { end: 'malformed', last };
      // A client may return nothing while it opens a stream that the node then refuses.
      hasAnswered ||= outcome === 'ok' && (feedItemsOf(result).length > 0 || compactedRevisionOf(result) !== null);
      if (outcome !== 'ok') failures++;
      else if (hasAnswered) failures = 0;
      if (failures >= FAILURES_MAX && !hasAnswered) return { end: 'unserved', last };
      const events = feedItemsOf(result).filter(isFeedEvent);
      const [revision] = events.find(isWanted) ?? [];
      if (revision !== undefined) return { end: 'arrived', last, revision };
      if (outcome === 'ok') invocation = continueWatch(invocation, result);
      eventsLeft -= events.length;
      if (events.length === 0 || eventsLeft < 0) return { end: 'late', last };
      progressAt = clock.now();
      idleTries = 0;
    }
  }
  function* attempt(): Coroutine<'late' | null> {
    followed = yield* follow();
    return followed.end === 'late' ? 'late' : null;
  }
  const pauseNs = (): number => Math.min(PAUSE_NS.first * 2 ** idleTries++, PAUSE_NS.max);
  yield* deadlines.retry(attempt, { since: () => progressAt, pauseNs });
  return followed as FollowedWatch;
}

/** Writes a new value into the range of `key`, through any of the nodes. Returns the last try. */
export function* writeThroughAnyNode(
  trial: TrialContext,
  client: TrialClient,
  nodes: readonly NodeId[],
  key: string,
): Coroutine<AnsweredCall> {
  const { workload, clients, deadlines } = trial;
  let exchange: AnsweredCall | undefined;
  yield* deadlines.retry(function* (round) {
    for (const node of new Set([client.home, ...nodes])) {
      clients.moveTo(client, node);
      workload.useProbeKey(key);
      exchange = (yield* runProbe(trial, client, workload.kinds().changes[0] ?? '', round)) as AnsweredCall;
      if (exchange.answer.outcome === 'ok') return null;
    }
    return exchange;
  });
  return exchange as AnsweredCall;
}

export function* runFinalWatches(
  trial: TrialContext,
  nodes: readonly NodeId[],
  servingBeforeFaults: ServingNodeCounts | undefined,
): Coroutine<FinalReads> {
  const { spec, workload, clients } = trial;
  const lastRoundStart = clients.invoked;
  const judgeOptions = buildJudgeOptions(spec);
  const changedKeys = [...clients.changedKeys];
  const watches = workload.finalOperations().filter((watch) => changedKeys.some((key) => touchesKey(watch, key)));
  const result = { lastRoundStart, keysRead: watches.length, unreadable: null, judgeOptions };
  for (const watch of watches) {
    const write = yield* writeThroughAnyNode(trial, clients.all[0] as TrialClient, nodes, watch.key as string);
    if (write.answer.outcome !== 'ok') return { ...result, unreadable: write, judgeOptions: null };
    const required = countRequiredNodes(servingBeforeFaults, watch, nodes);
    const followed = yield* catchUp(trial, nodes, required, watch, write.invocation);
    // The checker accuses only a watch that follows the last change of the history, so nothing more is written.
    if (followed.some(({ end, last }) => end === 'late' && last.answer.outcome === 'ok'))
      return { ...result, judgeOptions: { ...judgeOptions, waitedMs: spec.recoveryMs } };
    const failed = followed.filter(({ end }) => end === 'late' || end === 'unserved').map(({ last }) => last);
    const failingNodes = [...new Set(failed.map(({ answer }) => answer.node))];
    if (failed[0] !== undefined) return { ...result, unreadable: { ...failed[0], failingNodes }, judgeOptions: null };
  }
  return result;
}

/** Returns how each watcher ended, without those on nodes that need not serve watches. */
function* catchUp(
  trial: TrialContext,
  nodes: readonly NodeId[],
  required: number,
  watch: Invocation,
  write: Invocation,
): Coroutine<FollowedWatch[]> {
  const { clients } = trial;
  const byNode = new Map<NodeId, FollowedWatch>();
  const listUnserved = (): NodeId[] => nodes.filter((node) => (byNode.get(node)?.end ?? 'unserved') === 'unserved');
  const hasEnough = (): boolean => nodes.length - listUnserved().length >= required;
  yield* retryUntil(trial, hasEnough, () =>
    clients.visitNodes(listUnserved(), function* (client) {
      byNode.set(client.home, yield* followWatch(trial, client, watch, write));
    }),
  );
  const fresh = [...byNode.values()].filter(({ end }) => end !== 'unserved' || !hasEnough());
  const revision = Math.min(...fresh.flatMap((one) => one.revision ?? []));
  if (fresh.some(({ end }) => end === 'late' || end === 'unserved') || revision === Infinity) return fresh;

  const resumed = new Map<TrialClient, FollowedWatch>();
  const isBehind = (open: Invocation): boolean => open.key === watch.key && startRevisionOf(open) < revision;
  // A node that serves a new watcher must also serve one that resumes.
  const mustServe = ({ home }: TrialClient): boolean => byNode.get(home)?.end === 'arrived';
  const isDone = (client: TrialClient): boolean => !mustServe(client) || resumed.get(client)?.end !== 'unserved';
  yield* runConcurrently(
    clients.all.flatMap((client) => {
      const { openWatch, home } = client;
      if (openWatch === undefined || !isBehind(openWatch) || !nodes.includes(home)) return [];
      function* resume(): Coroutine {
        resumed.set(client, yield* followWatch(trial, client, openWatch as Invocation, write));
      }
      return [retryUntil(trial, () => isDone(client), resume)];
    }),
  );
  const counted = [...resumed].filter(([client, { end }]) => end !== 'unserved' || mustServe(client));
  return [...fresh, ...counted.map(([, followed]) => followed)];
}

function retryUntil(trial: TrialContext, isDone: () => boolean, attempt: () => Coroutine): Coroutine<unknown> {
  return trial.deadlines.retry(function* () {
    yield* attempt();
    return isDone() ? null : 'not yet';
  });
}

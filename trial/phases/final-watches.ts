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
import { type Coroutine, runConcurrently, sleep } from './coroutine.ts';
import type { FinalReads } from './final-reads.ts';
import { type AnsweredCall, PROBE_PAUSE_NS, runProbe, type ServingNodeCounts } from './probe.ts';
import { countRequiredNodes } from './replica-reads.ts';

const PAUSE_NS = { first: 10 * MS, max: 1000 * MS };
/** A node that fails this many watches, and has sent nothing, does not serve them. */
const FAILURES_MAX = 3;
/** How long the preflight waits for a further node's watcher. One that takes longer need not serve after the faults. */
const SURVEY_NS = 2000 * MS;

export interface FollowedWatch {
  /** `unserved`: no watch succeeded. `late`: the time ran out. */
  readonly end: 'arrived' | 'malformed' | 'unserved' | 'late';
  readonly last: AnsweredCall;
  /** The revision of the write's event, if that has arrived. */
  readonly revision?: number;
}

/** Repeats a watch until the write's event arrives. `observe` sees each answer, and returns true to give up. */
export function* followWatch(
  { spec, system, clients }: TrialContext,
  client: TrialClient,
  first: Invocation,
  write: Invocation,
  observe = (_: AnsweredCall): boolean => false,
): Coroutine<FollowedWatch> {
  const { clock } = system.world;
  const isWanted = ([, key, value]: FeedEvent): boolean => key === write.key && value === write.value;
  // A watcher that is catching up gets its full time again. A store that sends events without end does not.
  let eventsLeft = clients.invoked;
  let deadline = clock.now() + spec.recoveryMs * MS;
  let invocation = first;
  let hasAnswered = false;
  for (let idleTries = 0, failures = 0; ;) {
    const isLast = clock.now() > deadline;
    const last = { invocation, answer: yield* clients.runFaultFree(client, invocation, failures) };
    const { outcome, result } = last.answer;
    if (observe(last) || (outcome === 'ok' && !isWatchAnswer(result))) return { end: 'malformed', last };
    // A client may return nothing while it opens a stream that the node then refuses.
    const hasContent = outcome === 'ok' && (feedItemsOf(result).length > 0 || compactedRevisionOf(result) !== null);
    hasAnswered ||= hasContent;
    if (outcome !== 'ok') failures++;
    else if (hasAnswered) failures = 0;
    if (failures >= FAILURES_MAX && !hasAnswered) return { end: 'unserved', last };
    const events = feedItemsOf(result).filter(isFeedEvent);
    const [revision] = events.find(isWanted) ?? [];
    if (revision !== undefined) return { end: 'arrived', last, revision };
    if (outcome === 'ok') invocation = continueWatch(invocation, result);
    eventsLeft -= events.length;
    if (events.length > 0 && eventsLeft >= 0) {
      deadline = clock.now() + spec.recoveryMs * MS;
      idleTries = 0;
    } else if (isLast) return { end: 'late', last };
    else yield* sleep(clock, Math.min(PAUSE_NS.first * 2 ** idleTries++, PAUSE_NS.max));
  }
}

/** Writes a new value into the range of `key`, through any of the nodes. Returns the last try. */
export function* writeThroughAnyNode(
  trial: TrialContext,
  client: TrialClient,
  nodes: readonly NodeId[],
  key: string,
): Coroutine<AnsweredCall> {
  const { spec, system, workload, clients } = trial;
  const { clock } = system.world;
  const deadline = clock.now() + spec.recoveryMs * MS;
  for (let tries = 0; ; tries++) {
    workload.useProbeKey(key);
    const round = Math.floor(tries / nodes.length);
    const exchange = (yield* runProbe(trial, client, workload.kinds().changes[0] ?? '', round)) as AnsweredCall;
    if (exchange.answer.outcome === 'ok' || (round > 0 && clock.now() > deadline)) return exchange;
    if (round > 0) yield* sleep(clock, PROBE_PAUSE_NS);
    clients.moveTo(client, nodes[tries % nodes.length]);
  }
}

/** Counts the nodes whose watchers get an event. An empty answer proves nothing: the stream may yet be refused. */
export function* countWatchingNodes(trial: TrialContext): Coroutine<number> {
  const { system, workload, clients } = trial;
  const { clock } = system.world;
  if (clients.nodes.length === 1) return 1;
  const [watch] = workload.finalOperations([workload.allocateKey()]) as [Invocation];
  const write = yield* writeThroughAnyNode(trial, clients.all[0] as TrialClient, clients.nodes, watch.key as string);
  let count = 0;
  yield* clients.visitNodes(clients.nodes, function* (client) {
    const deadline = clock.now() + SURVEY_NS;
    const isOver = ({ answer }: AnsweredCall): boolean =>
      clock.now() > deadline && !feedItemsOf(answer.result).some(isFeedEvent);
    if ((yield* followWatch(trial, client, watch, write.invocation, isOver)).end === 'arrived') count++;
  });
  return Math.max(1, count);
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

/** The last attempt begins after the recovery time. */
function* retryUntil({ spec, system }: TrialContext, isDone: () => boolean, attempt: () => Coroutine): Coroutine {
  const { clock } = system.world;
  const deadline = clock.now() + spec.recoveryMs * MS;
  for (let round = 0; ; round++) {
    const isLast = clock.now() > deadline;
    yield* attempt();
    if (isDone() || isLast) return;
    yield* sleep(clock, Math.min(PROBE_PAUSE_NS * (1 + round), PAUSE_NS.max));
  }
}

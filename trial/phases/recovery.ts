/**
 * The recovery phase of a trial: after all faults are healed, the store must take reads and writes again, through as
 * many nodes as before the faults. The driver calls these generators; those that check return null on success.
 */

import { isCompareAndSet, isDelete } from '../../history/declarations/questions.ts';
import { MS } from '../../history/time-units.ts';
import type { NodeId } from '../../world/world.ts';
import { systemOf } from '../spec/definitions.ts';
import { hasServers } from '../spec/world-kind.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { awaitCallback, type Coroutine } from './coroutine.ts';
import type { Majority } from './outages/majority.ts';
import type { Outage } from './outages/outage-clock.ts';
import { type AnsweredCall, findServingNodes, type ProbeSurvey, probeNodes, type ServingNodeCounts } from './probe.ts';

/** The nodes that did not serve again within the recovery time. */
export interface RecoveryOutage {
  readonly nodes: readonly NodeId[];
  /** One of the last probes that failed. Null if the nodes are not ready, or if no client could connect. */
  readonly exchange: AnsweredCall | null;
  /** When the recovery time began. */
  readonly since: number;
  /** Set if faults were in force, but left a majority that had to serve. */
  readonly majority?: Majority & { readonly until: number };
}

/** About how long a round of probes takes if they time out. */
const ROUND_NS = 4000 * MS;
const CATCH_UP_PAUSE_NS = 20 * MS;

/** How many of the latest keys are written again. */
const USED_KEYS_MAX = 4;
/** Fewer failures in a row may be those of the last fault. */
const FAILURES_MIN = 3;

type Members = () => readonly NodeId[];

/** Probes the members with each kind of operation in `kinds`, and then moves all clients to nodes that serve. */
export function* awaitRecovery(
  trial: TrialContext,
  members: Members,
  kinds: readonly string[],
  servingBeforeFaults: ServingNodeCounts | null,
  isSharded: boolean,
  since: number,
): Coroutine<RecoveryOutage | null> {
  const { system, workload, clients } = trial;
  const beganAt = system.world.clock.now();
  const survey: ProbeSurvey = new Map();
  // A write to a key of the main phase would hide the loss of its value.
  workload.useNewProbeKey();
  const outage = yield* awaitService(trial, members, kinds, servingBeforeFaults, since, survey);
  if (outage !== null) return outage;
  if (!isSharded) yield* awaitSingleLeader(trial, beganAt);
  // Spare the final reads the search for a node that serves.
  const serving = findServingNodes(survey, kinds[0] ?? '');
  for (const client of clients.all)
    if (!serving.includes(client.home)) clients.moveTo(client, serving[client.number % serving.length]);
  return null;
}

/** No probe reaches the nodes that take no clients, but they must be ready again, too. */
export function awaitOtherRoles(
  { spec, system, clients, deadlines }: TrialContext,
  nodes: readonly NodeId[],
  since: number,
): Coroutine<RecoveryOutage | null> {
  const { world } = system;
  const others = systemOf(spec).roles === undefined ? [] : nodes.filter((node) => !clients.nodes.includes(node));
  const findStarting = () => others.filter((node) => world.view(node).state === 'starting');
  return deadlines.poll(() => toOutage(findStarting(), since), { since });
}

const toOutage = (nodes: readonly NodeId[], since: number): RecoveryOutage | null =>
  nodes.length === 0 ? null : { nodes, exchange: null, since };

/**
 * A node that was started again after a fault on its dependency must keep running. If it goes on exiting, the world
 * reports a crash.
 */
export function* awaitSteadyNodes(
  { system, deadlines }: TrialContext,
  nodes: readonly NodeId[],
): Coroutine<RecoveryOutage | null> {
  const { clock, restarts } = system.world;
  if (restarts === undefined) return null;
  const since = clock.now();
  const findUnsteady = () => restarts.unstableNodes().filter((node) => nodes.includes(node));
  return yield* deadlines.poll(() => toOutage(findUnsteady(), since), { limitMs: restarts.limitNs / MS });
}

/** Gives the nodes time to answer requests that have already timed out. */
export function* awaitLateReplies({ spec, system: { traffic }, deadlines }: TrialContext): Coroutine {
  if (spec.lateRepliesMs) yield* deadlines.poll(() => traffic?.unanswered || null, { limitMs: spec.lateRepliesMs });
}

/**
 * Once they have been read, the keys that were in use must take writes again, too. A crash may have left them locked.
 */
export function* writeUsedKeys(
  trial: TrialContext,
  members: Members,
  keys: readonly (string | null)[],
): Coroutine<RecoveryOutage | null> {
  const { workload } = trial;
  const kinds = workload.unconditionalKinds().filter((kind) => workload.kinds().changes.includes(kind));
  for (const key of keys.filter((used) => used !== null).slice(-USED_KEYS_MAX)) {
    workload.useProbeKey(key);
    const outage = yield* awaitService(trial, members, kinds, null);
    if (outage !== null) return outage;
  }
  return null;
}

/** The recovery sends no compare-and-set and no delete. If the last calls of either all failed, it must work again. */
export function* retryFailingMethods(
  trial: TrialContext,
  members: Members,
  usedKeys: readonly (string | null)[],
): Coroutine<RecoveryOutage | null> {
  const { workload, clients } = trial;
  const key = usedKeys.findLast((used) => used !== null);
  const failing = [...clients.failuresInARow].flatMap(([f, failures]) =>
    failures >= FAILURES_MIN && (isCompareAndSet({ f }) || (isDelete({ f }) && workload.deletes)) ? [f] : [],
  );
  if (key === undefined || failing.length === 0) return null;
  workload.useProbeKey(key);
  // The read gives a compare-and-set the value to expect.
  return yield* awaitService(trial, members, [...workload.kinds().reads.slice(0, 1), ...failing], null);
}

/** Probes until the nodes serve, or until the recovery time since the start of the outage is over. */
export function awaitService(
  trial: TrialContext,
  members: Members,
  kinds: readonly string[],
  servingBeforeFaults: ServingNodeCounts | null,
  since = trial.system.world.clock.now(),
  survey: ProbeSurvey = new Map(),
): Coroutine<RecoveryOutage | null> {
  const { world } = trial.system;
  // The probes' timeouts grow as if they had been sent all along.
  const skipped = Math.floor((world.clock.now() - since) / ROUND_NS);
  function* attempt(round: number): Coroutine<RecoveryOutage | null> {
    const nodes = members();
    yield* probeNodes(trial, nodes, kinds, survey, skipped + round);
    const starting = nodes.filter((node) => world.view(node).state === 'starting');
    const outage = toOutage(starting, since) ?? findOutage(survey, nodes, servingBeforeFaults);
    return outage && { ...outage, since };
  }
  return trial.deadlines.retry(attempt, { since });
}

/** Probes the nodes that the clients could not use for the whole recovery time. The faults must stay as they are. */
export function* confirmOutage(
  trial: TrialContext,
  members: Members,
  servingBeforeFaults: ServingNodeCounts | null,
  { since, majority }: Outage,
): Coroutine<RecoveryOutage | null> {
  const { clients, workload, system } = trial;
  yield* clients.awaitIdle();
  for (const client of clients.all) clients.reconnect(client);
  workload.useNewProbeKey();
  const kinds = workload.unconditionalKinds();
  if (majority === null) return yield* awaitService(trial, members, kinds, servingBeforeFaults, since);
  const outage = yield* awaitService(trial, () => majority.nodes, kinds, null, since);
  return outage && { ...outage, majority: { ...majority, until: system.world.clock.now() } };
}

function findOutage(
  survey: ProbeSurvey,
  nodes: readonly NodeId[],
  servingBeforeFaults: ServingNodeCounts | null,
): Pick<RecoveryOutage, 'nodes' | 'exchange'> | null {
  for (const [kind, results] of survey) {
    const serving = findServingNodes(survey, kind);
    const failing = nodes.filter((node) => results.has(node) && !serving.includes(node));
    const exchange = results.get(failing[0] ?? '');
    if (exchange !== undefined && serving.length < (servingBeforeFaults?.get(kind) ?? 1))
      return { nodes: failing, exchange };
  }
  return null;
}

/** Recovery of a system in which a new connection is itself a replicated write. */
export function recoverByConnecting({ system, clients, deadlines }: TrialContext): Coroutine<RecoveryOutage | null> {
  const since = system.world.clock.now();
  const client = clients.all[0] as TrialClient;
  return deadlines.retry(function* () {
    clients.reconnect(client);
    const isOpen = yield* awaitCallback<boolean>((done) => client.connection.open(clients.faultFreeTimeoutNs(), done));
    return isOpen ? null : { nodes: [], exchange: null, since };
  });
}

/**
 * Waits until at most one node claims leadership, since a stale leader's data is not the final state. In the simulator,
 * also waits for the voters to catch up, so that the invariants can detect one that never does. At the deadline, the
 * final reads run anyway.
 */
function* awaitSingleLeader({ spec, system, deadlines }: TrialContext, since: number): Coroutine {
  const { world, operator } = system;
  let committed = 0;
  const isBehind = (node: NodeId): boolean =>
    world.view(node).state === 'running' && (operator.status(node)?.commitIndex ?? 0) < committed;
  const isUnsettled = (): boolean | undefined => {
    const [leader] = leadersOf(system);
    committed ||= leader?.commitIndex ?? 0;
    return hasRivalLeaders(system) || (!hasServers(spec) && leader?.voters.some(isBehind));
  };
  yield* deadlines.poll(() => isUnsettled() || null, { since, pauseNs: () => CATCH_UP_PAUSE_NS });
}

const leadersOf = ({ world, operator }: TrialContext['system']) =>
  world.nodes.map((node) => operator.status(node)).filter((status) => status?.role === 'leader');

/**
 * Whether two nodes of one role and shard say that they lead. A store in which they do before any fault is taken to be
 * sharded.
 */
export function hasRivalLeaders({ world, operator }: TrialContext['system']): boolean {
  const leaders = world.nodes.filter((node) => operator.status(node)?.role === 'leader');
  return new Set(leaders.map((node) => operator.groupOf?.(node))).size < leaders.length;
}

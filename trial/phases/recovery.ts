/**
 * The recovery phase of a trial: after all faults are healed, the store must take reads and writes again, through as
 * many nodes as before the faults. The driver calls these generators; those that check return null on success.
 */

import { MS } from '../../history/time-units.ts';
import type { NodeId } from '../../world/world.ts';
import { systemOf } from '../spec/definitions.ts';
import { trialTraits } from '../spec/traits.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { awaitCallback, type Coroutine, sleep } from './coroutine.ts';
import type { ServingNodeCounts } from './preflight.ts';
import { type AnsweredCall, findServingNodes, PROBE_PAUSE_NS, type ProbeSurvey, probeNodes } from './probe.ts';

/** The nodes that did not serve again within the recovery time. */
export interface RecoveryOutage {
  readonly nodes: readonly NodeId[];
  /** One of the last probes that failed. Null if the nodes are not ready, or if no client could connect. */
  readonly exchange: AnsweredCall | null;
}

const PAUSE_MAX_NS = 1000 * MS;
const CATCH_UP_PAUSE_NS = 20 * MS;

/** How many of the latest keys are written again. */
const USED_KEYS_MAX = 4;

type Members = () => readonly NodeId[];

/** Probes the members with each kind of operation in `kinds`, and then moves all clients to nodes that serve. */
export function* awaitRecovery(
  trial: TrialContext,
  members: Members,
  kinds: readonly string[],
  servingBeforeFaults: ServingNodeCounts | null,
  isSharded: boolean,
  outageBeganAt: number,
): Coroutine<RecoveryOutage | null> {
  const { spec, system, workload, clients } = trial;
  const deadline = system.world.clock.now() + spec.recoveryMs * MS;
  const survey: ProbeSurvey = new Map();
  // A write to a key of the main phase would hide the loss of its value.
  workload.useNewProbeKey();
  const outage = yield* awaitService(trial, members, kinds, servingBeforeFaults, survey, outageBeganAt);
  if (outage !== null) return outage;
  if (!isSharded) yield* awaitSingleLeader(trial, deadline);
  // Spare the final reads the search for a node that serves.
  const serving = findServingNodes(survey, kinds[0] ?? '');
  for (const client of clients.all)
    if (!serving.includes(client.home)) clients.moveTo(client, serving[client.number % serving.length]);
  return null;
}

/** No probe reaches the nodes that take no clients, but they must be ready again, too. */
export function* awaitOtherRoles(
  { spec, system, clients }: TrialContext,
  nodes: readonly NodeId[],
): Coroutine<RecoveryOutage | null> {
  const { world } = system;
  const others = systemOf(spec).roles === undefined ? [] : nodes.filter((node) => !clients.nodes.includes(node));
  for (const deadline = world.clock.now() + spec.recoveryMs * MS; ; yield* sleep(world.clock, PROBE_PAUSE_NS)) {
    const starting = others.filter((node) => world.view(node).state === 'starting');
    if (starting.length === 0) return null;
    if (world.clock.now() > deadline) return { nodes: starting, exchange: null };
  }
}

/**
 * A node that was started again after a fault on its dependency must keep running. If it goes on exiting, the world
 * reports a crash.
 */
export function* awaitSteadyNodes(
  { system }: TrialContext,
  nodes: readonly NodeId[],
): Coroutine<RecoveryOutage | null> {
  const { clock, restarts } = system.world;
  if (restarts === undefined) return null;
  for (const deadline = clock.now() + restarts.limitNs; ; yield* sleep(clock, PROBE_PAUSE_NS)) {
    const unsteady = restarts.unstableNodes().filter((node) => nodes.includes(node));
    if (unsteady.length === 0) return null;
    if (clock.now() > deadline) return { nodes: unsteady, exchange: null };
  }
}

/** Gives the nodes time to answer requests that have already timed out. */
export function* awaitLateReplies({ spec, system: { world, traffic } }: TrialContext): Coroutine {
  const deadline = world.clock.now() + (spec.lateRepliesMs ?? 0) * MS;
  while (traffic?.unanswered && world.clock.now() < deadline) yield* sleep(world.clock, PROBE_PAUSE_NS);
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
    const outage = yield* awaitService(trial, members, kinds, null, new Map());
    if (outage !== null) return outage;
  }
  return null;
}

/**
 * The time limit starts with the first probe, or with an outage that the main phase has seen. Only a round that began
 * after the limit can fail, so a stall of Ordeal itself cannot. The probes go on for their full time even then, so that
 * stored trials keep their traces.
 */
function* awaitService(
  trial: TrialContext,
  members: Members,
  kinds: readonly string[],
  servingBeforeFaults: ServingNodeCounts | null,
  survey: ProbeSurvey,
  outageBeganAt = Infinity,
): Coroutine<RecoveryOutage | null> {
  const { world } = trial.system;
  const deadline = world.clock.now() + trial.spec.recoveryMs * MS;
  let overdue: RecoveryOutage | null = null;
  for (let round = 0; ; round++) {
    const isLast = world.clock.now() > deadline;
    const isOverdue = world.clock.now() > outageBeganAt + trial.spec.recoveryMs * MS;
    const nodes = members();
    yield* probeNodes(trial, nodes, kinds, survey, round);
    const starting = nodes.filter((node) => world.view(node).state === 'starting');
    const outage =
      starting.length > 0 ? { nodes: starting, exchange: null } : findOutage(survey, nodes, servingBeforeFaults);
    if (outage === null || isLast) return outage ?? overdue;
    if (isOverdue) overdue = outage;
    yield* sleep(world.clock, Math.min(PROBE_PAUSE_NS * (1 + round), PAUSE_MAX_NS));
  }
}

function findOutage(
  survey: ProbeSurvey,
  nodes: readonly NodeId[],
  servingBeforeFaults: ServingNodeCounts | null,
): RecoveryOutage | null {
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
export function* recoverByConnecting({ spec, system, clients }: TrialContext): Coroutine<RecoveryOutage | null> {
  const { clock } = system.world;
  const deadline = clock.now() + spec.recoveryMs * MS;
  const client = clients.all[0] as TrialClient;
  while (clock.now() <= deadline) {
    clients.reconnect(client);
    if (yield* awaitCallback<boolean>((done) => client.connection.open(clients.faultFreeTimeoutNs(), done)))
      return null;
  }
  return { nodes: [], exchange: null };
}

/**
 * Waits until at most one node claims leadership, since a stale leader's data is not the final state. In the simulator,
 * also waits for the voters to catch up, so that the invariants can detect one that never does. At the deadline, the
 * final reads run anyway.
 */
function* awaitSingleLeader({ spec, system }: TrialContext, deadline: number): Coroutine {
  const { world, operator } = system;
  let committed = 0;
  while (world.clock.now() <= deadline) {
    const leaders = leadersOf(system);
    committed ||= leaders[0]?.commitIndex ?? 0;
    const isBehind = (node: NodeId): boolean =>
      world.view(node).state === 'running' && (operator.status(node)?.commitIndex ?? 0) < committed;
    const areRivals = hasRivalLeaders(system);
    if (!areRivals && !(trialTraits(spec).showsNodeState && leaders[0]?.voters.some(isBehind))) return;
    yield* sleep(world.clock, areRivals ? PROBE_PAUSE_NS : CATCH_UP_PAUSE_NS);
  }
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

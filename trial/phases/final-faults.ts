/**
 * The faults that a spec's `examineReplicas` adds after the final reads, which are then repeated. Damage on a disk may
 * show only after a restart, and a follower that serves no reads shows its state only once it leads.
 *
 * They are not in the schedule, because a restart before the recovery would also cure a node that is stuck.
 */

import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { ActiveFault, Fault, FaultEffect } from '../../nemesis/fault.ts';
import { LinkTable } from '../../nemesis/links.ts';
import { crashesOnly, findBuiltInFault } from '../../nemesis/lookup.ts';
import type { LostNodes } from '../../nemesis/lost-nodes.ts';
import { addEffect, buildFaultRecord } from '../../nemesis/records.ts';
import { currentLeaders } from '../../nemesis/rerun/targeting.ts';
import { currentLeader, type FaultTarget } from '../../nemesis/targets/targets.ts';
import { draws, pick } from '../../runtime/draw.ts';
import type { NodeId } from '../../world/world.ts';
import { systemOf } from '../spec/definitions.ts';
import { isWorthFinalFaults, testsPromisedFailover } from '../spec/final-faults.ts';
import { faultsOf, whyNotOnSystem } from '../spec/system-faults.ts';
import { hasServers } from '../spec/world-kind.ts';
import type { TrialContext } from './clients.ts';
import { awaitCallback, type Coroutine, sleep } from './coroutine.ts';
import type { OutageClock } from './outages/outage-clock.ts';
import { findServingNodes, type ProbeSurvey, probeNodes } from './probe.ts';
import { confirmOutage, type RecoveryOutage } from './recovery.ts';
import { examinesReplicas } from './replica-reads.ts';

const DOWNTIME_NS = 100 * MS;
const GUESSED_FAILOVER_MS = 1000;
/** The wait for another leader looks twice per failover time, for this many of them. */
const FAILOVER_TIMES_MAX = 4;

interface EarlierFaults {
  readonly lostNodes: LostNodes;
  /** The index of the next fault's record. */
  readonly nextFaultIndex: number;
  readonly healTimes: Map<number, number>;
}

/** What happens while the nodes are down. It may find that the others did not serve. */
type Downtime = (kill: FaultRecord) => Coroutine<RecoveryOutage | null>;

export class FinalFaults {
  readonly #trial: TrialContext;
  readonly #earlier: EarlierFaults;
  readonly #outageClock: OutageClock;
  /** Undefined if the trial gets no final faults. */
  readonly #kill: Fault | undefined;
  #nextIndex: number;

  constructor(trial: TrialContext, earlier: EarlierFaults, outageClock: OutageClock) {
    this.#outageClock = outageClock;
    this.#trial = trial;
    this.#earlier = earlier;
    this.#nextIndex = earlier.nextFaultIndex;
    const isWorthwhile = isWorthFinalFaults(trial.spec, trial.clients.shaped?.bulk !== undefined);
    // A cluster that has lost a node may be unable to spare another, and a lost node is never restarted.
    const isWanted = examinesReplicas(trial) && isWorthwhile && earlier.lostNodes.lost.size === 0;
    this.#kill = isWanted ? findSupportedKill(trial) : undefined;
  }

  get restarts(): boolean {
    return this.#kill !== undefined && this.#trial.spec.examineReplicas?.restart === true;
  }

  /** Followers that serve have shown their state already. Whether they can do without their leader, rounds show. */
  chooseLeaderToReplace(servingNodes: readonly NodeId[]): NodeId | null {
    const { spec, system } = this.#trial;
    const { failoverMs } = systemOf(spec);
    if (this.#kill === undefined || !spec.examineReplicas?.failover) return null;
    if (servingNodes.length === 1 && failoverMs !== 0) return servingNodes[0] ?? null;
    if (!this.#provesMajority()) return null;
    // A store that names no leader must do without any one node.
    return currentLeader(system) ?? pick(draws(spec.seed, 'trial.final failover')(0), this.#trial.clients.nodes);
  }

  restartAll(): Coroutine<RecoveryOutage | null> {
    const { nodes, clock } = this.#trial.system.world;
    return this.#killDuring({ target: 'all', order: [...nodes] }, function* () {
      yield* sleep(clock, DOWNTIME_NS);
      return null;
    });
  }

  /** Keeps the leader down until one of the others serves reads. They must, if the store promises that. */
  replaceLeader(leader: NodeId, others: readonly NodeId[]): Coroutine<RecoveryOutage | null> {
    return this.#killDuring({ target: 'one', order: [leader, ...others] }, (kill) => this.#awaitReads(others, kill));
  }

  *#awaitReads(nodes: readonly NodeId[], kill: FaultRecord): Coroutine<RecoveryOutage | null> {
    const trial = this.#trial;
    const { spec, system, workload, deadlines } = trial;
    const since = system.world.clock.now();
    const { failoverMs = GUESSED_FAILOVER_MS } = systemOf(spec);
    const [kind = ''] = workload.kinds().reads;
    function* probe(): Coroutine<'unserved' | null> {
      const survey: ProbeSurvey = new Map();
      yield* sleep(system.world.clock, (failoverMs / 2) * MS);
      yield* probeNodes(trial, nodes, [kind], survey);
      return findServingNodes(survey, kind).length === 0 ? 'unserved' : null;
    }
    const limitMs = Math.min(FAILOVER_TIMES_MAX * failoverMs, spec.recoveryMs);
    if ((yield* deadlines.retry(probe, { limitMs, pauseNs: () => 0 })) === null && !this.#provesMajority()) return null;
    const majority = this.#outageClock.findMajority([kill]);
    return majority && (yield* confirmOutage(this.#trial, () => nodes, null, { since, majority }));
  }

  /** Without rounds, only this failover can show that a majority serves, writes too. */
  #provesMajority(): boolean {
    const { spec } = this.#trial;
    return testsPromisedFailover(spec) && !hasServers(spec);
  }

  *#killDuring(params: FaultTarget, downtime: Downtime): Coroutine<RecoveryOutage | null> {
    const { spec, system, recorder } = this.#trial;
    const { world, operator, ownFaults } = system;
    const { lostNodes, healTimes } = this.#earlier;
    const kill = this.#kill as Fault;
    const initialMembers = world.nodes.slice(0, spec.nodes);
    const context = { world, operator, ownFaults, initialMembers, lostNodes, links: new LinkTable(world) };
    const start = { kind: kill.name, startedAt: world.clock.now(), params };
    const leaders = currentLeaders(context);
    const fault = yield* awaitCallback<ActiveFault | null>((done) => kill.begin(context, params, done));
    if (fault === null) return null;
    const index = this.#nextIndex++;
    const record = buildFaultRecord(
      { ...start, index },
      { ...fault, facts: { ...fault.facts, leaders, isFinal: true } },
    );
    recorder.fault(record);
    const outage = yield* downtime(record);
    healTimes.set(index, world.clock.now());
    this.#outageClock.onHealing();
    const effect = yield* awaitCallback<FaultEffect>((done) => fault.heal(done));
    const ended = { ...addEffect(record, fault, effect), endedAt: world.clock.now() };
    recorder.fault(ended);
    this.#outageClock.onFault(ended);
    return outage;
  }
}

/** An existing cluster gets only the faults of the schedule, which are healed even if the trial is interrupted. */
function findSupportedKill({ spec }: TrialContext): Fault | undefined {
  const system = systemOf(spec);
  const kill = faultsOf(system, spec.world).get(findBuiltInFault(crashesOnly).name);
  if (kill === undefined || system.existingCluster !== undefined) return undefined;
  return whyNotOnSystem(kill, system, spec.world, spec.nodes) === null ? kill : undefined;
}

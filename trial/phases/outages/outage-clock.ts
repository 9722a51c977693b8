/**
 * The one clock for a trial's outages. It runs while the clients' calls keep failing although the store must serve:
 * while no fault is in force, or while a healthy majority is left and the store promises that one serves.
 *
 * The nemesis holds its next step while the clock runs, because that step could cure the store. Once the recovery time
 * is over, the main phase ends, and probes decide (../recovery.ts). The clock sets no timer, so it leaves the trace of
 * a trial without outages as it is.
 */

import { isReadOnlyOperation } from '../../../history/declarations/questions.ts';
import type { Invocation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import type { LostNodes } from '../../../nemesis/lost-nodes.ts';
import type { ClientAnswer } from '../../../systems/running-system.ts';
import type { NodeId } from '../../../world/world.ts';
import { systemOf } from '../../spec/definitions.ts';
import { hasPickedOperations } from '../../spec/script.ts';
import { hasBackgroundFaults } from '../../spec/world-kind.ts';
import type { TrialClient, TrialContext } from '../clients.ts';
import type { ServingNodeCounts } from '../probe.ts';
import { findHealthyMajority, type Majority } from './majority.ts';

export interface Outage {
  readonly since: number;
  /** Who must serve. Null if no fault is in force, so that the whole store must. */
  readonly majority: Majority | null;
  /** Each call surely had no effect. None timed out, or ended in an error of unknown effect. */
  readonly hasOnlyRefusals?: boolean;
}

/** What the clock needs to know of its trial. */
export interface OutageClockContext {
  readonly lostNodes: LostNodes;
  /** Null while a fault begins or heals. */
  faultsInForce(): readonly FaultRecord[] | null;
  members(): readonly NodeId[];
  servingBeforeFaults(): ServingNodeCounts | undefined;
  onOverdue(outage: Outage): void;
}

/** Reads, or changes, through one node that have all failed. */
interface FailureStreak {
  readonly since: number;
  lastAt: number;
  hasOnlyRefusals: boolean;
  readonly countsByClient: Map<number, number>;
}

const CATEGORIES = ['reads', 'changes'] as const;
type Category = (typeof CATEGORIES)[number];

/** After a restart, each client may fail once or twice on its old connection, however long ago that was. */
const FAILURES_OF_A_CLIENT_MIN = 3;
/** A node that nobody has asked for this long, or for half of the recovery time, may have served in between. */
const UNASKED_MIN_MS = 5000;

export class OutageClock {
  /** How often a fault has begun or ended. */
  faultChanges = 0;
  readonly #trial: TrialContext;
  readonly #context: OutageClockContext;
  readonly #streaks = { reads: new Map<NodeId, FailureStreak>(), changes: new Map<NodeId, FailureStreak>() };
  /** The nodes through which a call has succeeded since the faults last changed. */
  readonly #served = { reads: new Set<NodeId>(), changes: new Set<NodeId>() };
  /** Those through which a call has ended in any way since then. */
  readonly #answered = new Set<NodeId>();
  readonly #unaskedNs: number;
  /** Calls that began earlier met other faults. */
  #watchedSince = 0;
  /** A system with `afterHealing` may need that step after any fault, unless it has served since. */
  #mayNeedOperator = false;
  /** The last fault has ended, but a node that it restarted did not become ready in time. */
  #hasStartTimedOut = false;

  constructor(trial: TrialContext, context: OutageClockContext) {
    const { operationTimeoutMs, recoveryMs } = trial.spec;
    this.#trial = trial;
    this.#context = context;
    this.#unaskedNs = (operationTimeoutMs + Math.max(UNASKED_MIN_MS, recoveryMs / 2)) * MS;
  }

  /** A fault is about to heal. */
  onHealing(): void {
    this.#reset();
    this.#mayNeedOperator = systemOf(this.#trial.spec).hasAfterHealing === true;
  }

  /** A fault has begun or ended. A restart takes no time from the recovery, unless it overruns the start time. */
  onFault({ facts, evidence }: FaultRecord): void {
    if (facts.summary === undefined) return;
    this.faultChanges++;
    this.#hasStartTimedOut = evidence.restarted?.some(({ served }) => served === false) === true && this.#isStarting();
    if (!this.#hasStartTimedOut) this.#reset();
  }

  onAnswer(client: TrialClient, invocation: Invocation, invokedAt: number, answer: ClientAnswer): void {
    const category = isReadOnlyOperation(invocation) ? 'reads' : 'changes';
    // Even a replica that takes no changes may answer that a compare-and-set does not match.
    const isMismatch = category === 'changes' && answer.outcome === 'ok' && answer.result === false;
    if (invokedAt >= this.#watchedSince) this.#answered.add(client.home);
    if (invokedAt < this.#watchedSince || isMismatch || answer.isMistake) return;
    const streaks = this.#streaks[category];
    if (answer.outcome === 'ok') {
      // The client may have turned to another node, and was served all the same.
      for (const node of [client.home, answer.node]) streaks.delete(node);
      this.#served[category].add(client.home);
      if (category === 'changes' && this.#mayNeedOperator)
        this.#mayNeedOperator = this.#context.faultsInForce()?.length !== 0;
      return;
    }
    const streak = this.#findStreak(category, client.home) ?? {
      since: invokedAt,
      lastAt: 0,
      hasOnlyRefusals: true,
      countsByClient: new Map(),
    };
    const failures = 1 + (streak.countsByClient.get(client.number) ?? 0);
    streak.countsByClient.set(client.number, failures);
    streak.lastAt = this.#trial.system.world.clock.now();
    streak.hasOnlyRefusals &&= answer.outcome === 'fail';
    streaks.set(client.home, streak);
    const isOverdue = ({ since }: Pick<Outage, 'since'>): boolean => invokedAt > this.#trial.deadlines.after(since);
    if (failures < FAILURES_OF_A_CLIENT_MIN || !isOverdue(streak)) return;
    const outage = this.findOutage();
    if (outage !== null && isOverdue(outage))
      this.#context.onOverdue({ ...outage, hasOnlyRefusals: streak.hasOnlyRefusals });
  }

  /** The outage that is under way, as far as the clients' calls show. */
  findOutage(): Outage | null {
    const duty = this.#findDuty();
    if (duty === null) return null;
    const { nodes, majority } = duty;
    const starts = CATEGORIES.map((category) => {
      const needed = Math.min(majority === null ? nodes.length : 1, this.#countServingBeforeFaults(category));
      const failingSince = nodes.flatMap((node) => this.#findStreak(category, node)?.since ?? []);
      return failingSince.sort((a, b) => a - b)[nodes.length - needed] ?? Infinity;
    });
    const since = Math.min(...starts);
    return since === Infinity ? null : { since, majority };
  }

  /** Whether the next step of the faults must wait. Those who must serve have first to do so, or have time to fail. */
  mustHold(): boolean {
    if (this.findOutage() !== null) return true;
    const { spec, system, workload } = this.#trial;
    const isEarly = system.world.clock.now() < this.#watchedSince + this.#unaskedNs;
    const duty = isEarly && this.faultChanges > 0 && !hasPickedOperations(spec) ? this.#findDuty() : null;
    if (duty === null) return false;
    const { nodes, majority } = duty;
    if (majority === null) return this.#mayHang(nodes);
    const { canOnlyRead, changes } = workload.kinds();
    const lacks = (category: Category): boolean => !majority.nodes.some((node) => this.#served[category].has(node));
    return (canOnlyRead && lacks('reads')) || (changes.length > 0 && lacks('changes'));
  }

  /** When the last fault began to heal, if a node has failed to become ready since. */
  findUnfinishedRestart(): number | undefined {
    const { hasAfterHealing } = systemOf(this.#trial.spec);
    return this.#hasStartTimedOut && this.#isStarting() && !hasAfterHealing ? this.#watchedSince : undefined;
  }

  /** The majority that must serve under these faults. Null if they leave none, or if the store promises nothing. */
  findMajority(faults: readonly FaultRecord[]): Majority | null {
    const { spec, system, clients } = this.#trial;
    const { world, operator } = system;
    const { guarantees, roles } = systemOf(spec);
    if (!guarantees?.majorityServes) return null;
    const nodes = { initialMembers: roles ? world.nodes : clients.nodes, entryNodes: roles && clients.nodes };
    return findHealthyMajority({ world, operator, lostNodes: this.#context.lostNodes, ...nodes }, faults);
  }

  /** The nodes that must serve now. Null if the faults excuse the store. */
  #findDuty(): { readonly nodes: readonly NodeId[]; readonly majority: Majority | null } | null {
    const { spec, system } = this.#trial;
    const { world } = system;
    const faults = this.#context.faultsInForce();
    // Simulated clients may begin before their nodes do.
    const isFirstStart = this.faultChanges === 0 && this.#isStarting();
    if (faults === null || hasBackgroundFaults(spec) || isFirstStart || this.#mayNeedOperator) return null;
    const members = this.#context.members();
    const needed = systemOf(spec).roles ? this.#context.lostNodes.excludeLost(world.nodes) : members;
    // A node that was allowed to exit stays down until the faults end.
    const isUp = (node: NodeId): boolean => ['running', 'starting'].includes(world.view(node).state);
    if (faults.length === 0 && needed.every(isUp)) return { nodes: members, majority: null };
    const majority = this.findMajority(faults);
    return majority && { nodes: majority.nodes, majority };
  }

  /** A node that answers nothing has no failed calls until they time out. */
  #mayHang(nodes: readonly NodeId[]): boolean {
    const hasClients = (node: NodeId): boolean => this.#trial.clients.all.some(({ home }) => home === node);
    const silent = nodes.filter((node) => hasClients(node) && !this.#answered.has(node));
    const needed = Math.max(...CATEGORIES.map((category) => this.#countServingBeforeFaults(category)));
    return silent.length > Math.max(0, nodes.length - needed);
  }

  #countServingBeforeFaults(category: Category): number {
    const serving = this.#context.servingBeforeFaults();
    const counts = this.#trial.workload.kinds()[category].flatMap((kind) => serving?.get(kind) ?? []);
    return counts.length === 0 ? 1 : Math.min(...counts);
  }

  #findStreak(category: Category, node: NodeId): FailureStreak | undefined {
    const streak = this.#streaks[category].get(node);
    return streak && this.#trial.system.world.clock.now() <= streak.lastAt + this.#unaskedNs ? streak : undefined;
  }

  #isStarting(): boolean {
    const { world } = this.#trial.system;
    return world.nodes.some((node) => world.view(node).state === 'starting');
  }

  #reset(): void {
    this.#watchedSince = this.#trial.system.world.clock.now();
    this.#hasStartTimedOut = false;
    this.#answered.clear();
    for (const category of CATEGORIES) {
      this.#streaks[category].clear();
      this.#served[category].clear();
    }
  }
}

/**
 * Takes a started system through the phases of a trial: start, preflight, faults, recovery and final reads. The phases
 * use only the system and the world's clock, so the same code runs in real and in virtual time.
 */

import type { PreflightMismatch } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { DamagedNode } from '../../nemesis/lost-nodes.ts';
import { currentLeader, votersNow } from '../../nemesis/targets/targets.ts';
import type { Elections, RunningSystem } from '../../systems/running-system.ts';
import { WorkloadRun } from '../../workload/run.ts';
import type { Workload } from '../../workload/workload.ts';
import type { FaultHook, NodeId } from '../../world/world.ts';
import { systemOf } from '../spec/definitions.ts';
import { mayDelete } from '../spec/deletes.ts';
import { holdMsOf } from '../spec/hold-time.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { trialTraits } from '../spec/traits.ts';
import { Clients, type DriverRecorder, type Trial } from './clients.ts';
import { FaultsPhase } from './faults.ts';
import { type FinalReads, finalReads } from './final-reads.ts';
import { misunderstandingOf, type Preflight, preflight, type Service } from './preflight.ts';
import {
  awaitLateReplies,
  awaitOtherRoles,
  awaitSteadyNodes,
  hasRivalLeaders,
  type Outage,
  recover,
  recoverByConnecting,
  writeUsedKeys,
} from './recovery.ts';
import { connectClients } from './start.ts';
import { runSteps, type Steps, until } from './steps.ts';

/** The names in progress reports: 'ordeal' is the phase with faults, and 'healing' includes the recovery. */
export const PHASES = ['starting', 'preflight', 'ordeal', 'healing', 'final reads', 'done'] as const;
export type Phase = (typeof PHASES)[number];

export interface Progress {
  readonly phase: Phase;
  /** Time since the trial began. */
  readonly elapsedNs: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly leader: NodeId | null;
  readonly faults: readonly string[];
  /** The role that each node last reported. A node that is not running shows its state instead, such as "paused". */
  readonly roles: { readonly [node: NodeId]: string };
}

/** What the phases proved. An optional field is missing if its phase did not run, or found nothing of the kind. */
export interface DriveResult {
  readonly operations: number;
  readonly ok: number;
  /** Not every client could connect, so the main phase never began. */
  readonly neverServed: boolean;
  readonly misunderstanding?: PreflightMismatch;
  readonly service?: Service;
  /** Why the preflight turned deletes off. */
  readonly unusableDelete?: PreflightMismatch;
  /** The trial ended in the preflight, so its client may yet have turned out to be mistaken. */
  readonly isClientUnproven?: boolean;
  /** When the clients began and when they were told to stop. */
  readonly ordealBeganAt: number;
  readonly ordealEndedAt: number;
  /** The main phase's operations in invocation order. Each is a pair of client and sequence number. */
  readonly performed: readonly (readonly [client: number, count: number])[];
  /** The workload's operations that the client has no method for. */
  readonly skipped?: readonly string[];
  /** The index of the main phase's first operation. */
  readonly mainFrom?: number;
  /** When the last heal had taken effect. */
  readonly healedAt: number;
  /** How long after healing the system served again. Null if it did not. */
  readonly recoveredAfterNs: number | null;
  readonly outage?: Outage;
  /** What the nodes that did not serve showed when they were asked in other ways. */
  readonly examined?: readonly string[];
  /** The store did not recover, but nothing shows that the faults of this hook were ever undone. */
  readonly neverUndone?: FaultHook | null;
  /** The store did not recover, but the user's hooks had left this membership change unfinished. */
  readonly unfinishedChange?: string | null;
  /** The nodes whose files the fault `flip` damaged. */
  readonly damaged?: readonly DamagedNode[];
  readonly finalReads?: FinalReads;
  /** The operations that a late reply has completed, by index, as they were when their clients gave up. */
  readonly timedOut?: ReadonlyMap<number, Operation>;
  /** The probes after the final reads, which are not in the history. */
  readonly lastProbes?: readonly Operation[];
  /** The messages sent during the main phase, or from its start until the nodes had converged and were read. */
  readonly traffic?: { readonly sent: number; readonly withFinalReads: boolean };
  /** The share of the trial in which Ordeal was too busy to pass messages on. */
  readonly stalledShare?: number;
  /** No node ever sent a message to another. */
  readonly peersSilent?: boolean;
  readonly clientRestarts?: number | undefined;
  readonly elections?: Elections | undefined;
  /** The trial was aborted, so missing results prove nothing. */
  readonly abandoned: boolean;
}

export class Driver {
  readonly #trial: Trial;
  readonly #faults: FaultsPhase;
  readonly #finished: (result: DriveResult) => void;
  /** Stops the world's background faults. */
  readonly #calm: () => void;
  readonly #result: { -readonly [field in keyof DriveResult]: DriveResult[field] };
  #sentBefore = 0;
  #isSharded = false;
  #phase: Phase = 'starting';

  constructor(
    system: RunningSystem,
    spec: CompleteSpec,
    workload: Omit<Workload, 'model'>,
    recorder: DriverRecorder,
    finished: (result: DriveResult) => void,
    calm: () => void = () => {},
  ) {
    const shape = { ...spec, deletes: mayDelete(spec), holdMs: holdMsOf(spec) };
    const parts = { spec, system, recorder, workload: new WorkloadRun(workload, shape, system.operations) };
    this.#trial = { ...parts, clients: new Clients(parts) };
    this.#faults = new FaultsPhase(this.#trial);
    this.#finished = finished;
    this.#calm = calm;
    const times = { ordealBeganAt: 0, ordealEndedAt: 0, healedAt: 0, recoveredAfterNs: null };
    const { performed } = this.#faults;
    this.#result = { ...times, performed, operations: 0, ok: 0, neverServed: false, abandoned: false };
  }

  /**
   * Starts the trial. `finished` is called once. A trial that does not start calm passes the result of an earlier
   * preflight.
   */
  start(earlier?: Preflight): void {
    Object.assign(this.#result, earlier);
    this.#run(this.#phases());
  }

  startPreflightOnly(): void {
    this.#result.abandoned = true;
    this.#run(this.#preflight());
  }

  /** Ends the main phase now. The other phases follow. */
  stop(): void {
    this.#faults.stop();
  }

  /** Ends the trial as soon as the active faults are healed. */
  endEarly(): void {
    this.#result.abandoned = true;
    if (this.#phase === 'ordeal') this.stop();
    else if (this.#phase !== 'healing') this.abandon();
  }

  /** Aborts the trial in any phase. Open operations keep an unknown outcome. */
  abandon(): void {
    this.#result.abandoned = true;
    this.#finish();
  }

  progress(): Progress {
    const { system, clients } = this.#trial;
    const { world, operator } = system;
    return {
      phase: this.#phase,
      elapsedNs: world.clock.now(),
      ...clients.counts,
      leader: currentLeader(system),
      faults: this.#faults.nemesis?.active() ?? [],
      roles: Object.fromEntries(
        world.nodes.map((node) => {
          const { state } = world.view(node);
          return [node, state === 'running' ? (operator.status(node)?.role ?? state) : state];
        }),
      ),
    };
  }

  /** Index of a client's operation in flight, or null. */
  operationOf(client: number): number | null {
    return this.#trial.clients.all[client]?.open ?? null;
  }

  *#phases(): Steps {
    const { spec, system, clients } = this.#trial;
    const { clock } = system.world;
    const result = this.#result;
    const { startsCalm } = trialTraits(spec);
    if (spec.clientsAfterMs === null && !spec.idle) {
      // Unless connecting proves service, a node that refuses clients may just be a follower. The preflight decides.
      result.neverServed = !(yield* connectClients(this.#trial)) && system.provesService;
      if (startsCalm && result.neverServed) return;
      if (startsCalm) yield* this.#preflight();
    }
    if (result.misunderstanding !== undefined) return;
    const { traffic } = system;
    if (traffic !== undefined) yield* until((done) => traffic.settle(done));
    this.#sentBefore = traffic?.sent ?? 0;
    if (startsCalm) this.#countLeadersBeforeFaults();

    this.#phase = 'ordeal';
    result.mainFrom = clients.invoked;
    result.ordealBeganAt = clock.now();
    // If simulated background faults were too harsh for the start, go on to see whether the system serves without them.
    if (!result.neverServed) yield* this.#faults.run();
    result.ordealEndedAt = clock.now();

    this.#phase = 'healing';
    this.#calm();
    if (this.#faults.nemesis !== null) yield* until(this.#faults.nemesis.healAll);
    if (system.afterHealing !== undefined && !result.abandoned) yield* until(system.afterHealing);
    result.healedAt = clock.now();
    yield* clients.idle();
    this.#countTraffic(false);
    if (!result.abandoned && !spec.idle) yield* this.#recoverAndRead();
    const silent = result.outage?.nodes ?? (result.finalReads?.unreadable && this.#members());
    if (silent && system.examine) result.examined = yield* until((done) => system.examine?.(silent, done));
    if (silent) result.unfinishedChange = system.operator.unfinishedChange?.() ?? null;
    const { witness } = system.world;
    if (silent && witness) result.neverUndone = yield* until((done) => witness.findUnrecoveredHook(done));
  }

  /** As late as possible, because the nodes may not have reported their roles yet. */
  #countLeadersBeforeFaults(): void {
    const { spec, system } = this.#trial;
    const calmNs = spec.schedule.reduce((first, { at }) => Math.min(first, at), spec.timeMs * MS);
    system.world.clock.after(calmNs, () => {
      this.#isSharded = hasRivalLeaders(system);
    });
  }

  #countTraffic(withFinalReads: boolean): void {
    const { traffic } = this.#trial.system;
    if (traffic === undefined) return;
    this.#result.traffic = { sent: traffic.sent - this.#sentBefore, withFinalReads };
    this.#result.peersSilent = traffic.sentBetweenNodes === 0;
  }

  *#preflight(): Steps {
    this.#phase = 'preflight';
    this.#result.isClientUnproven = !systemOf(this.#trial.spec).hasTrustedClient;
    Object.assign(this.#result, yield* preflight(this.#trial), { isClientUnproven: false });
  }

  *#recoverAndRead(): Steps {
    const { spec, system, workload, clients } = this.#trial;
    const result = this.#result;
    const converges = workload.agreesInMs !== null;
    // Where the system's invariants watch each node, one new connection is proof enough.
    const connects = system.provesService && trialTraits(spec).showsNodeState;
    // A workload's own rules may forbid writing a key again.
    const usedKeys = workload.traits.hasOwnRules || workload.mayRefuse ? [] : [...clients.changedKeys];
    const probeWith = (kinds: readonly string[]) =>
      recover(this.#trial, () => this.#members(), kinds, result.service ?? null, this.#isSharded);

    const sound = this.#faults.lostNodes.sound(system.world.nodes);
    const unready = (yield* awaitSteadyNodes(this.#trial, sound)) ?? (yield* awaitOtherRoles(this.#trial, sound));
    if (unready !== null) return this.#didNotRecover(unready);
    const outage = yield* connects
      ? recoverByConnecting(this.#trial)
      : probeWith(converges ? workload.kinds().reads : workload.unconditionalKinds());
    if (outage !== null) return this.#didNotRecover(outage);
    result.recoveredAfterNs = system.world.clock.now() - result.healedAt;
    yield* awaitLateReplies(this.#trial);

    this.#phase = 'final reads';
    clients.beginFinalReads();
    result.finalReads = yield* finalReads(this.#trial, this.#members());
    if (connects || result.finalReads.unreadable !== null) return;
    if (!workload.readsInPieces) this.#countTraffic(true);

    // These writes could hide a lost value, or spread what the nodes failed to spread. So they come last, outside the
    // history.
    clients.recording = false;
    result.lastProbes = clients.unrecorded;
    const late = yield* converges
      ? probeWith(workload.unconditionalKinds())
      : writeUsedKeys(this.#trial, () => this.#members(), usedKeys);
    // A node may have noticed the last fault only now.
    const last = late ?? (yield* awaitSteadyNodes(this.#trial, sound));
    if (last !== null) this.#didNotRecover(last);
  }

  #didNotRecover(outage: Outage): void {
    const { exchange } = outage;
    const result = this.#result;
    result.recoveredAfterNs = null;
    // Without a preflight, nothing shows that the client ever worked.
    const neverWorked = result.service === undefined && this.#trial.clients.changedKeys.size === 0;
    const { hasTrustedClient } = systemOf(this.#trial.spec);
    if (exchange !== null && !hasTrustedClient && (neverWorked || exchange.answer.isMistake))
      result.misunderstanding = misunderstandingOf(this.#trial, exchange);
    else result.outage = outage;
  }

  /** The initial members that take clients, and that no fault has removed or destroyed. */
  #members(): readonly NodeId[] {
    const { clients, system } = this.#trial;
    const { abilities, managesOwnMembers } = system.operator;
    const voters = abilities.includes('membership') || managesOwnMembers ? votersNow(system) : [];
    const founders = this.#faults.lostNodes.sound(clients.nodes);
    const kept = founders.filter((node) => voters.includes(node));
    return [kept, voters, founders].find((nodes) => nodes.length > 0) ?? system.world.nodes;
  }

  #run(steps: Steps): void {
    runSteps(
      steps,
      () => this.#finish(),
      () => this.#phase === 'done',
    );
  }

  #finish(): void {
    if (this.#phase === 'done') return;
    this.#phase = 'done';
    const { clients, system, workload } = this.#trial;
    this.#result.skipped = [...workload.skipped].sort();
    if (system.traffic !== undefined) this.#result.stalledShare = system.traffic.stalledNs / system.world.clock.now();
    this.#result.damaged = this.#faults.lostNodes.damagedNodes(system.world);
    if (system.clientRestarts !== undefined) this.#result.clientRestarts = system.clientRestarts();
    if (system.elections !== undefined) this.#result.elections = system.elections();
    if (clients.timedOut.size > 0) this.#result.timedOut = clients.timedOut;
    clients.stop();
    this.#faults.stop();
    this.#finished({ ...this.#result, operations: clients.invoked, ok: clients.counts.ok });
  }
}

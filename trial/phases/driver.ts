/**
 * Takes a started system through the phases of a trial:
 * 1. start: all clients connect. Any crashes of the node's first start come before that (first-start.ts).
 * 2. preflight: without faults, all that the system promises must work. Then any bulk keys are loaded (../shapes/).
 * 3. main phase: the workload runs while the nemesis injects faults.
 * 4. recovery: after healing, the system must serve again.
 * 5. final reads: acknowledged data must still be readable. A restart or a failover may follow (final-faults.ts), and
 *    then 4 and 5 again.
 *
 * The phases are generators (see coroutine.ts). They use only the system and the clock of its world (real processes or
 * the simulator), so the same code runs in real and in virtual time. trial/verdict/ turns the result into an outcome.
 */

import type { Operation } from '../../history/operation.ts';
import type { SeenSites } from '../../history/schemas/seen-sites.ts';
import { MS } from '../../history/time-units.ts';
import type { CrashSiteResult } from '../../nemesis/crash-sites/chooser.ts';
import type { DamagedNode } from '../../nemesis/lost-nodes.ts';
import type { SeenChange } from '../../nemesis/scheduling/moments.ts';
import { currentLeader, currentVoters } from '../../nemesis/targets/targets.ts';
import type { ClientRestarts, ElectionTiming, RunningSystem } from '../../systems/running-system.ts';
import { WorkloadRun } from '../../workload/run.ts';
import type { Workload } from '../../workload/workload.ts';
import type { FaultHook, NodeId } from '../../world/world.ts';
import { BulkKeys } from '../shapes/bulk.ts';
import { checkLengths, suggestPlainData } from '../shapes/check-lengths.ts';
import type { ShapeFindings } from '../shapes/findings.ts';
import type { ShapeFailure } from '../shapes/insist.ts';
import { fitShapes, keysMaxOf } from '../shapes/limits.ts';
import { systemOf } from '../spec/definitions.ts';
import { mayDelete } from '../spec/deletes.ts';
import { holdMsOf } from '../spec/hold-time.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { hasServers } from '../spec/world-kind.ts';
import { Clients, type DriverRecorder, type TrialContext } from './clients.ts';
import { awaitCallback, type Coroutine, runCoroutine } from './coroutine.ts';
import { Deadlines } from './deadlines.ts';
import { FinalFaults } from './final-faults.ts';
import { type FinalReads, foundEverything, runFinalReads } from './final-reads.ts';
import { runFinalWatches } from './final-watches.ts';
import { crashFirstStarts } from './first-start.ts';
import { MainPhase } from './main-phase.ts';
import { buildMismatch } from './mismatch.ts';
import { type Outage, OutageClock } from './outages/outage-clock.ts';
import { type PreflightResult, runPreflight, type SeparatePreflight } from './preflight.ts';
import {
  awaitLateReplies,
  awaitOtherRoles,
  awaitRecovery,
  awaitSteadyNodes,
  confirmOutage,
  hasRivalLeaders,
  type RecoveryOutage,
  recoverByConnecting,
  retryFailingMethods,
  writeUsedKeys,
} from './recovery.ts';
import { findRenewalObstacle } from './renewals/obstacle.ts';
import { examinesReplicas } from './replica-reads.ts';
import { watchSeenSites } from './seen-sites.ts';
import { connectClients } from './start.ts';

/** The names in progress reports: 'ordeal' is the phase with faults, and 'healing' includes the recovery. */
export const PHASES = ['starting', 'preflight', 'ordeal', 'healing', 'final reads', 'done'] as const;
export type Phase = (typeof PHASES)[number];

export interface TrialProgress {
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
export interface DriveResult extends PreflightResult {
  readonly operations: number;
  readonly ok: number;
  /** Not every client could connect, so the main phase never began. */
  readonly neverServed: boolean;
  /** The trial ended in the preflight, so its client may yet have turned out to be mistaken. */
  readonly isClientUnproven?: boolean;
  /** When the clients began and when they were told to stop. */
  readonly mainBeganAt: number;
  readonly mainEndedAt: number;
  /** The first call of the main phase that met a bug in the client's own code. */
  readonly firstMistake?: Clients['firstMistake'];
  /** The main phase's operations in invocation order. Each is a pair of client and sequence number. */
  readonly performed: readonly (readonly [client: number, count: number])[];
  /** The workload's operations that the client has no method for. */
  readonly skipped?: readonly string[];
  /** The index of the main phase's first operation. */
  readonly firstMainIndex?: number;
  /** When each scheduled fault began to heal, by its index. */
  readonly healTimes?: ReadonlyMap<number, number>;
  readonly crashSites?: CrashSiteResult;
  readonly seenSites?: SeenSites;
  /** In a trial with images: the distinct changes of files, at which its branches can crash. */
  readonly changes?: readonly SeenChange[];
  /** In such a trial: how many writes the store has acknowledged. */
  readonly writes?: number;
  /** When the last heal had taken effect. */
  readonly healedAt: number;
  /** When the last fault of `examineReplicas` had healed. The system had recovered from all earlier ones. */
  readonly finalFaultEndedAt?: number;
  /** How long after healing the system served again. Null if it did not. */
  readonly recoveredAfterNs: number | null;
  readonly outage?: RecoveryOutage;
  /** Diagnostics from the nodes that did not recover, as sentences for the report. */
  readonly nodeDiagnostics?: readonly string[];
  /** The store did not recover, but nothing shows that the faults of this hook were ever undone. */
  readonly unhealedHook?: FaultHook | null;
  /** The store did not recover, but the user's hooks had left this membership change unfinished. */
  readonly unfinishedChange?: string | null;
  /** The nodes whose files the fault `flip` damaged. */
  readonly damaged?: readonly DamagedNode[];
  readonly finalReads?: FinalReads;
  /** The operations that a late reply has completed, by index, as they were when their clients gave up. */
  readonly timedOut?: ReadonlyMap<number, Operation>;
  /** For each operation that was redirected, by index, the node that its client had asked. */
  readonly redirectedFrom?: ReadonlyMap<number, NodeId>;
  /** The probes after the final reads, which are not in the history. */
  readonly lastProbes?: readonly Operation[];
  /** The messages sent during the main phase, or from its start until the nodes had converged and were read. */
  readonly traffic?: { readonly sent: number; readonly withFinalReads: boolean };
  /** The share of the trial in which Ordeal was too busy to pass messages on. */
  readonly stalledShare?: number;
  /** No node ever sent a message to another. */
  readonly peersSilent?: boolean;
  readonly clientRestarts?: ClientRestarts | undefined;
  readonly elections?: ElectionTiming | undefined;
  /**
   * Why the main phase ended before its time. With 'outage', the clients' calls had failed for the whole recovery time.
   * Unless probes failed too, the later phases ran as usual.
   */
  readonly stoppedEarly?: 'contradiction' | 'outage';
  readonly isOutageConfirmed?: boolean;
  /** The probes of that outage were served, and the clients' calls had only been refused, as their workload allows. */
  readonly wereRefusalsLawful?: boolean;
  readonly shaped?: ShapeFindings;
  /** The trial was aborted, so missing results prove nothing. */
  readonly abandoned: boolean;
}

export class Driver {
  onPreflightError: ((error: string) => void) | undefined;
  readonly outageClock: OutageClock;
  readonly #trial: TrialContext;
  readonly #mainPhase: MainPhase;
  readonly #onFinished: (result: DriveResult) => void;
  /** Stops the world's background faults. */
  readonly #stopBackgroundFaults: () => void;
  readonly #result: { -readonly [field in keyof DriveResult]: DriveResult[field] };
  readonly #bulk: BulkKeys;
  #sentBefore = 0;
  #isSharded = false;
  /** The outage that ended the main phase, or was under way at its end. */
  #lastOutage: Outage | null = null;
  #phase: Phase = 'starting';
  #isDraining = false;

  constructor(
    system: RunningSystem,
    spec: CompleteSpec,
    workload: Omit<Workload, 'model'>,
    recorder: DriverRecorder,
    onFinished: (result: DriveResult) => void,
    stopBackgroundFaults: () => void = () => {},
  ) {
    const parameters = { ...spec, deletes: mayDelete(spec), holdMs: holdMsOf(spec), keysMax: keysMaxOf(spec) };
    const parts = { spec, system, recorder, workload: new WorkloadRun(workload, parameters, system.operations) };
    const deadlines = new Deadlines(system.world.clock, spec.recoveryMs);
    this.#trial = { ...parts, clients: new Clients(parts), deadlines };
    this.#bulk = new BulkKeys(this.#trial);
    this.#mainPhase = new MainPhase(this.#trial);
    this.outageClock = new OutageClock(this.#trial, {
      lostNodes: this.#mainPhase.lostNodes,
      faultsInForce: () => this.#mainPhase.nemesis?.faultsInForce() ?? null,
      members: () => this.#currentMembers(),
      servingBeforeFaults: () => this.#result.servingNodeCounts,
      onOverdue: (outage) => {
        this.#lastOutage = outage;
        this.#mainPhase.nemesis?.freeze();
        this.stop('outage');
      },
    });
    this.#onFinished = onFinished;
    this.#stopBackgroundFaults = stopBackgroundFaults;
    const times = { mainBeganAt: 0, mainEndedAt: 0, healedAt: 0, recoveredAfterNs: null };
    const { performed, healTimes } = this.#mainPhase;
    this.#result = { ...times, performed, healTimes, operations: 0, ok: 0, neverServed: false, abandoned: false };
  }

  /**
   * Starts the trial. `onFinished` is called once. If the world has faults from its first event on, the caller runs the
   * preflight separately, and passes its result.
   */
  start({ servingNodes, ...found }: SeparatePreflight = {}): void {
    Object.assign(this.#result, found, servingNodes && { servingNodeCounts: new Map(servingNodes) });
    this.#run(this.#runPhases());
  }

  /** Ends the main phase now. The other phases follow. */
  stop(cause?: DriveResult['stoppedEarly']): void {
    if (cause !== undefined) this.#result.stoppedEarly = cause;
    this.#mainPhase.stop();
  }

  /** From now on, each client waits this long after each of its turns in the main phase. */
  pauseClients(pauseNs: number): void {
    this.#mainPhase.pauseNs = pauseNs;
  }

  /** Ends the trial as soon as the active faults are healed. */
  endEarly(): void {
    this.#result.abandoned = true;
    if (this.#phase === 'ordeal') this.stop();
    else if (this.#phase !== 'healing') this.abandon();
  }

  /** Ends the trial once the open calls have ended. Meanwhile no call begins, and the faults stay as they are. */
  drain(): void {
    if (this.#isDraining) return;
    this.#isDraining = true;
    this.#mainPhase.nemesis?.freeze();
    this.#mainPhase.stop();
    this.#trial.clients.drain(() => this.abandon());
  }

  /** Aborts the trial in any phase. Open operations keep an unknown outcome. */
  abandon(): void {
    this.#result.abandoned = true;
    this.#finish();
  }

  progress(): TrialProgress {
    const { system, clients } = this.#trial;
    const { world, operator } = system;
    return {
      phase: this.#phase,
      elapsedNs: world.clock.now(),
      ...clients.counts,
      leader: currentLeader(system),
      faults: this.#mainPhase.nemesis?.active() ?? [],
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
    return this.#trial.clients.all[client]?.inFlightIndex ?? null;
  }

  *#runPhases(): Coroutine {
    const { spec, system, clients } = this.#trial;
    const { clock } = system.world;
    const result = this.#result;
    const outage = yield* crashFirstStarts(this.#trial);
    if (outage !== null) return this.#recordOutage(outage);
    if (spec.clientsAfterMs === null && !spec.idle) {
      // In most systems a node that refuses clients may just be a follower, so the preflight decides.
      result.neverServed = !(yield* connectClients(this.#trial)) && system.connectingProvesService;
      if (hasServers(spec) && result.neverServed) return;
      if (hasServers(spec) || spec.onlyPreflight) yield* this.#runPreflight();
    }
    if (this.#hasFailed()) return;
    if (!spec.idle && !result.neverServed) yield* this.#applyShapes();
    if (this.#hasFailed()) return;
    if (spec.onlyPreflight) return yield* this.#endPreflight();
    this.#trial.workload.renews = findRenewalObstacle(spec) === null;
    const { traffic } = system;
    if (traffic !== undefined) yield* awaitCallback((done) => traffic.settle(done));
    this.#sentBefore = traffic?.sent ?? 0;
    if (hasServers(spec)) this.#scheduleShardingCheck();

    this.#phase = 'ordeal';
    result.firstMainIndex = clients.invoked;
    result.mainBeganAt = clock.now();
    // The preflight has judged its own calls.
    clients.firstMistake = undefined;
    // If simulated background faults were too harsh for the start, go on to see whether the system serves without them.
    if (!result.neverServed) yield* this.#mainPhase.run(this.outageClock);
    result.mainEndedAt = clock.now();
    result.firstMistake = clients.firstMistake;

    this.#phase = 'healing';
    if (result.stoppedEarly === 'outage') yield* this.#confirmOutage();
    else this.#lastOutage = this.outageClock.findOutage();
    this.#stopBackgroundFaults();
    if (this.#mainPhase.nemesis !== null) yield* awaitCallback(this.#mainPhase.nemesis.healAll);
    if (system.afterHealing !== undefined && !result.abandoned) yield* awaitCallback(system.afterHealing);
    result.healedAt = clock.now();
    yield* clients.awaitIdle();
    this.#countTraffic(false);
    if (!result.abandoned && !spec.idle && !this.#hasFailed()) yield* this.#recoverAndRead();
    const unavailableNodes = result.outage?.nodes ?? (result.finalReads?.unreadable && this.#currentMembers());
    if (unavailableNodes) yield* this.#examine(unavailableNodes);
    if (unavailableNodes) result.unfinishedChange = system.operator.unfinishedChange?.() ?? null;
    // An existing cluster gets its faults from the user's hooks. The witness observes whether they really worked.
    const { witness } = system.world;
    if (unavailableNodes && witness && !result.outage?.majority)
      result.unhealedHook = yield* awaitCallback((done) => witness.findUnrecoveredHook(done));
  }

  /**
   * Several leaders before any fault mean that the store is sharded. Checks just before the first fault, because
   * earlier the nodes may not have reported their roles yet.
   */
  #scheduleShardingCheck(): void {
    const { spec, system } = this.#trial;
    const firstFaultNs = spec.schedule.reduce((first, { at }) => Math.min(first, at), spec.timeMs * MS);
    system.world.clock.after(firstFaultNs, () => {
      this.#isSharded = hasRivalLeaders(system);
    });
  }

  /** Probes before anything is healed. A crash that was waiting for its site may strike meanwhile, and spoil that. */
  *#confirmOutage(): Coroutine {
    const { faultChanges } = this.outageClock;
    const { servingNodeCounts = null } = this.#result;
    const members = () => this.#currentMembers();
    const outage = yield* confirmOutage(this.#trial, members, servingNodeCounts, this.#lastOutage as Outage);
    const { mayRefuse, traits } = this.#trial.workload;
    if (outage === null && (mayRefuse || traits.hasOwnRules))
      this.#result.wereRefusalsLawful = this.#lastOutage?.hasOnlyRefusals === true;
    this.#lastOutage = null;
    if (outage === null || faultChanges !== this.outageClock.faultChanges) return;
    this.#result.isOutageConfirmed = true;
    this.#recordOutage(outage);
    if (this.#result.outage !== undefined) yield* this.#examine(outage.nodes);
  }

  /** Asks once whether a mistake in the system file explains why these nodes do not serve. */
  *#examine(nodes: readonly NodeId[]): Coroutine {
    const { examine } = this.#trial.system;
    if (examine !== undefined) this.#result.nodeDiagnostics ??= yield* awaitCallback((done) => examine(nodes, done));
  }

  #countTraffic(withFinalReads: boolean): void {
    const { traffic } = this.#trial.system;
    if (traffic === undefined) return;
    this.#result.traffic = { sent: traffic.sent - this.#sentBefore, withFinalReads };
    this.#result.peersSilent = traffic.sentBetweenNodes === 0;
  }

  #hasFailed(): boolean {
    const { outage, clientMismatch, finalReads } = this.#result;
    return Boolean(outage ?? clientMismatch ?? finalReads?.unreadable);
  }

  /** A built-in workload is first tried with plain data, so that a mistake in the client is not taken for a limit. */
  *#runPreflight(): Coroutine {
    const trial = this.#trial;
    const result = this.#result;
    const encoding = trial.clients.shaped?.encoding;
    const beginsPlain = !trial.workload.traits.hasOwnRules;
    this.#phase = 'preflight';
    result.isClientUnproven = !systemOf(trial.spec).hasTrustedClient;
    if (encoding) encoding.pinsPlainKeys = beginsPlain;
    Object.assign(result, yield* runPreflight(trial, this.onPreflightError), { isClientUnproven: false });
    if (encoding === undefined) return;
    encoding.pinsPlainKeys = false;
    if (result.clientMismatch === undefined) this.#recordShapes(yield* checkLengths(trial, encoding, this.#bulk));
    else if (!beginsPlain)
      result.clientMismatch = { ...result.clientMismatch, hint: suggestPlainData(trial, encoding.shapes) };
  }

  /** Leaves out the lengths that the client refuses, and loads the bulk keys. */
  *#applyShapes(): Coroutine {
    const { clients, workload } = this.#trial;
    const { shaped } = clients;
    // The values that a user's workload has written in the preflight must keep their lengths.
    if (shaped === undefined || workload.traits.hasOwnRules) return;
    const { encoding } = shaped;
    encoding.shapes = fitShapes(encoding.shapes, this.#result.refusedLengths ?? {});
    const { bulkKeys } = encoding.shapes;
    if (bulkKeys === undefined) return;
    shaped.bulk = this.#bulk.result;
    this.#recordShapes(yield* this.#bulk.load(bulkKeys));
  }

  #recordShapes(found: ShapeFailure | null): void {
    Object.assign(this.#result, found);
    this.#result.healedAt = this.#result.mainEndedAt = this.#trial.system.world.clock.now();
  }

  /** Ends a trial that is only a preflight. Long keys and values are read once more. */
  *#endPreflight(): Coroutine {
    if (this.#trial.clients.shaped === undefined) this.#result.abandoned = true;
    else yield* this.#recoverAndRead();
  }

  *#checkBulkKeys(): Coroutine {
    const { finalReads, recoveredAfterNs, servingNodeCounts } = this.#result;
    if (this.#trial.clients.shaped === undefined || finalReads?.unreadable !== null || recoveredAfterNs === null)
      return;
    const unreadable = yield* this.#bulk.check(this.#currentMembers(), servingNodeCounts);
    this.#result.finalReads = { ...finalReads, unreadable };
  }

  *#recoverAndRead(): Coroutine {
    const { workload, clients } = this.#trial;
    // A workload's own rules may forbid writing a key again.
    const mayWriteAgain = !workload.traits.hasOwnRules && !workload.mayRefuse;
    const usedKeys = mayWriteAgain ? [...clients.changedKeys].filter((key) => !workload.writeOnceKeys.has(key)) : [];
    const since = this.#lastOutage?.majority === null ? this.#lastOutage.since : undefined;
    if (!(yield* this.#recover(since))) return;
    yield* awaitLateReplies(this.#trial);

    this.#phase = 'final reads';
    clients.beginFinalReads();
    yield* this.#readReplicas();
    yield* this.#checkBulkKeys();
    if (this.#provesByConnecting() || this.#result.finalReads?.unreadable || this.#result.recoveredAfterNs === null)
      return;
    if (!workload.readsInPieces) this.#countTraffic(true);

    // Finally, check that writes work. They could hide a lost value, or replicate what the nodes failed to replicate,
    // so they come last and stay out of the history.
    clients.recording = false;
    this.#result.lastProbes = clients.unrecorded;
    const writeOutage = yield* workload.agreesInMs !== null
      ? this.#probeWith(workload.unconditionalKinds())
      : writeUsedKeys(this.#trial, () => this.#currentMembers(), usedKeys);
    const finalOutage =
      writeOutage ??
      (yield* retryFailingMethods(this.#trial, () => this.#currentMembers(), usedKeys)) ??
      // A node may have noticed the last fault only now.
      (yield* awaitSteadyNodes(this.#trial, this.#intactNodes()));
    if (finalOutage !== null) this.#recordOutage(finalOutage);
  }

  /** Waits until the system serves again. False if it does not. An outage that began earlier gets no new time. */
  *#recover(outageSince?: number): Coroutine<boolean> {
    const { system, workload } = this.#trial;
    const since = outageSince ?? this.outageClock.findUnfinishedRestart() ?? system.world.clock.now();
    const outage =
      (yield* awaitSteadyNodes(this.#trial, this.#intactNodes())) ??
      (yield* awaitOtherRoles(this.#trial, this.#intactNodes(), since)) ??
      (yield* this.#provesByConnecting()
        ? recoverByConnecting(this.#trial)
        : this.#probeWith(
            workload.agreesInMs === null ? workload.unconditionalKinds() : workload.kinds().reads,
            since,
          ));
    if (outage === null) this.#result.recoveredAfterNs ??= system.world.clock.now() - this.#result.healedAt;
    else this.#recordOutage(outage);
    return outage === null;
  }

  /** Runs the final reads, and repeats them after each final fault. */
  *#readReplicas(): Coroutine {
    const result = this.#result;
    const faults = new FinalFaults(this.#trial, this.#mainPhase, this.outageClock);
    const asksEachNode = examinesReplicas(this.#trial) && !faults.restarts;
    result.finalReads = yield* this.#runFinalReads(asksEachNode);
    if (faults.restarts) yield* this.#readAgainAfter(faults.restartAll());
    const leader = faults.chooseLeaderToReplace(result.finalReads.servingNodes ?? []);
    if (leader === null || result.recoveredAfterNs === null) return;
    const others = this.#currentMembers().filter((node) => node !== leader);
    if (others.length > 0) yield* this.#readAgainAfter(faults.replaceLeader(leader, others));
  }

  /** Does nothing if the trial has already failed: a restart could bring back the data that it found missing. */
  *#readAgainAfter(fault: Coroutine<RecoveryOutage | null>): Coroutine {
    const { system, clients } = this.#trial;
    const result = this.#result;
    if (result.stoppedEarly || result.finalReads === undefined || !foundEverything(result.finalReads)) return;
    const outage = yield* fault;
    if (outage !== null) return this.#recordOutage(outage);
    if (system.afterHealing !== undefined) yield* awaitCallback(system.afterHealing);
    result.finalFaultEndedAt = system.world.clock.now();
    for (const client of clients.all) clients.reconnect(client);
    if (yield* this.#recover()) result.finalReads = yield* this.#runFinalReads(true);
  }

  #runFinalReads(asksEachNode: boolean): Coroutine<FinalReads> {
    const nodes = this.#currentMembers();
    const { servingNodeCounts } = this.#result;
    if (this.#trial.workload.traits.followsFeed) return runFinalWatches(this.#trial, nodes, servingNodeCounts);
    return runFinalReads(this.#trial, nodes, asksEachNode, servingNodeCounts);
  }

  #probeWith(kinds: readonly string[], since = this.#trial.system.world.clock.now()): Coroutine<RecoveryOutage | null> {
    const { servingNodeCounts = null } = this.#result;
    return awaitRecovery(this.#trial, () => this.#currentMembers(), kinds, servingNodeCounts, this.#isSharded, since);
  }

  /** Where the system's invariants watch each node, one new connection is proof enough. */
  #provesByConnecting(): boolean {
    return this.#trial.system.connectingProvesService && !hasServers(this.#trial.spec);
  }

  #intactNodes(): NodeId[] {
    return this.#mainPhase.lostNodes.excludeLost(this.#trial.system.world.nodes);
  }

  /** Blames the outage on the client if that never worked or is known to be at fault, and otherwise on the store. */
  #recordOutage(outage: RecoveryOutage): void {
    const { exchange } = outage;
    const result = this.#result;
    result.recoveredAfterNs = null;
    // Without a preflight, nothing shows that the client ever worked.
    const neverWorked = result.servingNodeCounts === undefined && this.#trial.clients.changedKeys.size === 0;
    const { hasTrustedClient } = systemOf(this.#trial.spec);
    if (exchange !== null && !hasTrustedClient && (neverWorked || exchange.answer.isMistake))
      result.clientMismatch = buildMismatch(this.#trial, exchange);
    else result.outage = outage;
  }

  /** The initial members that take clients, and that no fault has removed or destroyed. */
  #currentMembers(): readonly NodeId[] {
    const { clients, system } = this.#trial;
    const { abilities, managesOwnMembers } = system.operator;
    const voters = abilities.includes('membership') || managesOwnMembers ? currentVoters(system) : [];
    const initialMembers = this.#mainPhase.lostNodes.excludeLost(clients.nodes);
    const kept = initialMembers.filter((node) => voters.includes(node));
    return [kept, voters, initialMembers].find((nodes) => nodes.length > 0) ?? system.world.nodes;
  }

  #run(steps: Coroutine): void {
    const { system, clients } = this.#trial;
    if (system.world.crashPoints)
      this.#result.seenSites = watchSeenSites(system.world.crashPoints, {
        isInPreflight: () => ['starting', 'preflight'].includes(this.#phase),
        hasWritten: () => clients.changedKeys.size > 0,
      });
    runCoroutine(
      steps,
      () => this.#finish(),
      () => this.#isDraining || this.#phase === 'done',
    );
  }

  #finish(): void {
    if (this.#phase === 'done') return;
    this.#phase = 'done';
    const { clients, system, workload } = this.#trial;
    this.#result.skipped = [...workload.skipped].sort();
    if (system.traffic !== undefined) this.#result.stalledShare = system.traffic.stalledNs / system.world.clock.now();
    this.#result.damaged = this.#mainPhase.lostNodes.damagedNodes(system.world);
    if (system.clientRestarts !== undefined) this.#result.clientRestarts = system.clientRestarts();
    if (this.#mainPhase.crashSites) this.#result.crashSites = this.#mainPhase.crashSites.result;
    if (system.world.images !== undefined)
      Object.assign(this.#result, { changes: this.#mainPhase.changes, writes: clients.changeCount });
    if (system.elections !== undefined) this.#result.elections = system.elections();
    if (clients.shaped !== undefined) this.#result.shaped = clients.shaped;
    if (clients.timedOut.size > 0) this.#result.timedOut = clients.timedOut;
    if (clients.redirectedFrom.size > 0) this.#result.redirectedFrom = clients.redirectedFrom;
    clients.stop();
    this.#mainPhase.stop();
    this.#onFinished({ ...this.#result, operations: clients.invoked, ok: clients.counts.ok });
  }
}

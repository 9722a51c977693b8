/**
 * The nemesis runs a fault schedule (scheduling/schedule.ts): it begins each fault at its time, heals it after its
 * duration, and reports both to the trial for recording. A fault that finds no target is retried for a while.
 *
 * Two kinds of entries delay all later ones. One with `until: 'failover'` holds the schedule until another node leads.
 * One with `awaitServiceNs` is postponed until the store acknowledges writes again. Timers are therefore set only up to
 * the next such entry. A schedule with rounds has a player of its own (scheduling/round-player.ts).
 */

import type { Json } from '../history/operation.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { allLinks, CLEAR_LINK, type DistinctChange, type Moment, type NodeId, type NodeState } from '../world/world.ts';
import { crashesFirstStart, crashPointOf } from './crash-point.ts';
import type { ActiveFault, Fault, NemesisContext } from './fault.ts';
import { createClockRateReset } from './faults/clock.ts';
import { blocksLinks, stopsNodes } from './lookup.ts';
import { addEffect, buildFaultRecord, buildTargetlessRecord } from './records.ts';
import { FAULTS } from './registry.ts';
import { mustReproduce } from './rerun/differences.ts';
import { currentLeaders, RerunTargeting } from './rerun/targeting.ts';
import { type LastWriteTimes, waitForFailover } from './scheduling/failover.ts';
import { MomentWatch } from './scheduling/moments.ts';
import { RoundPlayer } from './scheduling/round-player.ts';
import { isRoundStep, type ScheduledFault } from './scheduling/schedule.ts';
import { ServiceWait } from './scheduling/service-wait.ts';
import { aimPairedFault } from './targets/paired.ts';
import { RoundTargeting } from './targets/round-targeting.ts';
import { currentLeader, mapConcurrently } from './targets/targets.ts';
import { beginOnUsedLinks, canRetarget } from './targets/used-links.ts';
import { wrapWithWitness } from './witnessed.ts';

export interface NemesisObserver {
  /** Called when a fault has begun, and again with the same index when it has ended. */
  fault(record: FaultRecord): void;
  /** Called in between, when the fault has done more. */
  faultActed?(record: FaultRecord): void;
  /** Called when a fault begins to heal. Its record ends later, for example once its nodes have restarted. */
  healing?(index: number): void;
  /** Asks clients for a burst of operations. Called `rushNs` before a fault whose schedule entry sets that field. */
  rush?(index: number, rushNs: number): void;
  /** Returns the entry of the schedule as it should begin now, with its crash sites named. */
  aim?(index: number): ScheduledFault | undefined;
  /** How many changes the system has acknowledged. */
  countWrites?(): number;
  /** Asks clients to write as cheaply as they can, until `countWrites` has come to this. */
  writeUntil?(count: number): void;
  /** Called for each distinct change of a node's files, in a trial with images. */
  changed?(change: DistinctChange, moment: Moment): void;
  /** The clients have crashed with the nodes. */
  clientsCrashed?(): void;
  /** Whether the store fails to serve although it must. Waits for service or a failover then go on. */
  isInOutage?(): boolean;
}

export interface Nemesis {
  /** Maps the nodes of a recorded trial to those of this one. */
  readonly rerunTargeting: RerunTargeting;
  /** Descriptions of the active faults, for the progress line. */
  active(): readonly string[];
  /** How long the schedule has stood still, waiting for failovers. */
  heldNs(): number;
  /** How far waits for service, and those of lingering faults for a failover, have moved the end of the trial. */
  postponedNs(): number;
  /** Whether a fault has yet to finish that a rerun must reproduce, or for which the trial waits. */
  hasRequiredFaultsLeft(): boolean;
  /** Null while a fault begins or heals. One that waits for its crash point has not begun. */
  faultsInForce(): readonly FaultRecord[] | null;
  /** Leaves all faults as they are, until `healAll`. */
  freeze(): void;
  /** Stops starting faults, heals the active ones, restores every node and link, then calls `done`. */
  healAll(done: () => void): void;
}

const RETRY_NS = 100_000_000;
/** A fault without a target retries for this long, or for its planned duration if that is longer. */
const TARGET_WAIT_NS = 4_000_000_000;
/** A late start does not shorten a fault to less than this. */
const DURATION_MIN_NS = 200_000_000;

/**
 * After a wait for a failover has timed out, the next gets only this long, and the one after that its full time again.
 */
const BRIEF_FAILOVER_WAIT_NS = 3_000_000_000;

/** Starts running the schedule. Its times are relative to now. */
export function startNemesis(
  context: NemesisContext,
  schedule: readonly ScheduledFault[],
  observer: NemesisObserver,
  lastWriteTimes: LastWriteTimes = new Map(),
  faults = FAULTS,
): Nemesis {
  const { world } = context;
  const activeFaults = new Map<number, { record: FaultRecord; fault: ActiveFault }>();
  /** The number of fault starts and heals still in progress. */
  let pendingSteps = 0;
  /** Those of them that only wait for a crash point. */
  let armedSteps = 0;
  let isFrozen = false;
  let hasEnded = false;
  let isHeldByOutage = false;
  /** Set by `healAll`, and called once no step is pending. */
  let onStopped: (() => void) | null = null;
  const cancels: (() => void)[] = [];
  const failoverWait = { totalNs: 0, since: null as number | null, isBrief: false };
  const heldNs = (): number =>
    failoverWait.totalNs + (failoverWait.since === null ? 0 : world.clock.now() - failoverWait.since);

  const serviceWait = new ServiceWait(world.clock, lastWriteTimes);
  const postponed = { totalNs: 0, since: Infinity };
  const postponedNs = (): number => postponed.totalNs + Math.max(0, world.clock.now() - postponed.since);
  const stopPostponing = (): void => {
    postponed.totalNs = postponedNs();
    postponed.since = Infinity;
  };
  /** How many faults have healed, or found no target. */
  let finishedCount = 0;
  /** The entry that holds the schedule until a failover. */
  let holdingIndex: number | null = null;
  /** The first node that each fault hit, by its index. */
  const firstTargets = new Map<number, NodeId | undefined>();

  const rerunTargeting = new RerunTargeting(context);
  const listAwayNodes = (): NodeId[] =>
    [...activeFaults.values()].flatMap(({ record }) =>
      stopsNodes(record) || blocksLinks(record) ? record.targets : [],
    );
  const roundTargeting = new RoundTargeting(context, listAwayNodes);
  const requiredFaults = new Set(
    schedule.filter((planned) => mustReproduce(planned) || (planned.awaitServiceNs !== undefined && !planned.optional)),
  );

  const mayLead = (node: NodeId): boolean => context.operator.mayLead?.(node) ?? true;

  const stepDone = (): void => {
    pendingSteps--;
    if (onStopped !== null && pendingSteps === 0) {
      const finish = onStopped;
      onStopped = null;
      finish();
    }
  };

  const isInOutage = (): boolean => observer.isInOutage?.() ?? false;

  /** The next step may cure a store that is stuck, and so hide that. */
  const afterOutage = (step: () => void): void => {
    isHeldByOutage = isInOutage();
    if (isHeldByOutage) cancels.push(world.clock.after(RETRY_NS, () => afterOutage(step)));
    else step();
  };

  const healFault = (index: number): void => {
    const running = activeFaults.get(index);
    if (running === undefined || isFrozen) return;
    activeFaults.delete(index);
    observer.healing?.(index);
    pendingSteps++;
    running.fault.heal((effect) => {
      observer.fault({ ...addEffect(running.record, running.fault, effect), endedAt: world.clock.now() });
      finishEntry(index);
      stepDone();
    });
  };

  /** A fault without a target retries for a while, then is recorded as having had no effect. */
  const beginFault = (planned: ScheduledFault, index: number, firstTriedAt = world.clock.now()): void => {
    const definition = faults.get(planned.kind);
    if (onStopped !== null || isFrozen || definition === undefined) return;
    if (crashesFirstStart(planned, world)) return void finishEntry(index);
    if (planned.until !== undefined) {
      const lingers = planned.lingerNs !== undefined;
      holdingIndex = index;
      (lingers ? postponed : failoverWait).since = firstTriedAt;
      const isOverdue = world.clock.now() - firstTriedAt >= Math.min(TARGET_WAIT_NS, planned.durationNs / 2);
      // Without a leader there is nothing to fail over from. A lingering fault still begins, as the next builds on it.
      if (currentLeader(context) === null && world.nodes.some(mayLead) && !(isOverdue && lingers)) {
        if (isOverdue) finishEntry(index);
        else cancels.push(world.clock.after(RETRY_NS, () => beginFault(planned, index, firstTriedAt)));
        return;
      }
    }
    pendingSteps++;
    const startedAt = world.clock.now();
    const leaders = currentLeaders(context);
    const withSites = observer.aim?.(index) ?? planned;
    const isArmed = world.crashPoints !== undefined && crashPointOf(withSites) !== undefined;
    if (isArmed) armedSteps++;
    const onBegun = (fault: ActiveFault | null, params: Json): void => {
      if (isArmed) armedSteps--;
      const base = { index, kind: definition.kind ?? planned.kind, startedAt, params };
      const triedNs = world.clock.now() - firstTriedAt;
      if (fault === null && triedNs < Math.max(TARGET_WAIT_NS, planned.durationNs) && onStopped === null) {
        cancels.push(world.clock.after(RETRY_NS, () => beginFault(planned, index, firstTriedAt)));
      } else if (fault === null) {
        observer.fault(buildTargetlessRecord({ ...base, startedAt: firstTriedAt }, world.clock.now()));
        finishEntry(index);
      } else {
        const record = buildFaultRecord(base, { ...fault, facts: { ...fault.facts, leaders } });
        observer.fault(record);
        fault.watch?.((soFar) => observer.faultActed?.(addEffect(record, fault, soFar)));
        activeFaults.set(index, { record, fault });
        firstTargets.set(index, fault.targets[0]);
        if (onStopped !== null) healFault(index);
        else if (rounds !== null) rounds.onBegun(index);
        else if (planned.until !== undefined) healAfterFailover(index, fault, planned.durationNs - triedNs);
        else
          world.clock.after(Math.max(Math.min(DURATION_MIN_NS, planned.durationNs), planned.durationNs - triedNs), () =>
            healFault(index),
          );
      }
      stepDone();
    };
    const { asked, pinned } = isRoundStep(planned)
      ? roundTargeting.aim(withSites, index)
      : aimPairedFault(context, withSites, firstTargets.get(index - 1));
    const begin: Fault['begin'] = (cluster, params, done) =>
      wrapWithWitness(definition, world.witness)(
        { ...cluster, ...(pinned && { pinned }), reachedChange: rounds?.reachedChange },
        params,
        done,
      );
    if (canRetarget(context, definition, planned)) beginOnUsedLinks(context, definition, planned, onBegun);
    else rerunTargeting.begin(begin, { ...planned, asked }, startedAt - firstTriedAt, onBegun);
  };

  const beginAfterBurst = (planned: ScheduledFault, index: number): void => {
    if (planned.rushNs === undefined) beginFault(planned, index);
    else {
      observer.rush?.(index, planned.rushNs);
      cancels.push(world.clock.after(planned.rushNs, () => beginFault(planned, index)));
    }
  };

  const healAfterFailover = (index: number, { targets }: ActiveFault, limitNs: number): void => {
    const { withoutStatusNs = BRIEF_FAILOVER_WAIT_NS, lingerNs } = schedule[index] as ScheduledFault;
    const endWait = (): void =>
      afterOutage(() => {
        if (lingerNs === undefined) return healFault(index);
        cancels.push(world.clock.after(lingerNs, () => healFault(index)));
        releaseSchedule(index);
      });
    const ended = (failedOver: boolean): void => {
      failoverWait.isBrief = !failedOver && !failoverWait.isBrief;
      endWait();
    };
    // Nodes that report no leader cannot show a failover, so the fault lasts a fixed time.
    if (!targets.some(mayLead)) cancels.push(world.clock.after(Math.min(withoutStatusNs, limitNs), endWait));
    else
      cancels.push(
        waitForFailover(
          context,
          targets,
          lastWriteTimes,
          failoverWait.isBrief ? BRIEF_FAILOVER_WAIT_NS : limitNs,
          ended,
        ),
      );
  };

  /** Sets the timers from one entry of the schedule up to the next that waits for a failover or for service. */
  const scheduleFrom = (first: number, elapsedNs: number): void => {
    for (let index = first; index < schedule.length; index++) {
      const planned = schedule[index] as ScheduledFault;
      const delayNs = Math.max(0, planned.at - elapsedNs);
      if (planned.awaitServiceNs === undefined)
        cancels.push(world.clock.after(delayNs, () => beginAfterBurst(planned, index)));
      else beginAfterService(planned, index, world.clock.now() + delayNs);
      if (planned.until !== undefined || planned.awaitServiceNs !== undefined) return;
    }
  };

  const beginAfterService = (planned: ScheduledFault, index: number, dueAt: number): void => {
    if (!planned.optional) postponed.since = dueAt;
    const onServing = (): void => {
      stopPostponing();
      beginAfterBurst(planned, index);
      if (planned.until === undefined) scheduleFrom(index + 1, planned.at);
    };
    const isHealed = (): boolean => finishedCount === index;
    cancels.push(serviceWait.wait(dueAt, planned.awaitServiceNs ?? 0, isHealed, () => afterOutage(onServing)));
  };

  const finishEntry = (index: number): void => {
    requiredFaults.delete(schedule[index] as ScheduledFault);
    finishedCount++;
    rounds?.onFinished(index);
    releaseSchedule(index);
  };

  /** Lets the schedule go on, if this entry holds it. */
  const releaseSchedule = (index: number): void => {
    if (holdingIndex !== index || onStopped !== null) return;
    holdingIndex = null;
    stopPostponing();
    failoverWait.totalNs = heldNs();
    failoverWait.since = null;
    scheduleFrom(index + 1, (schedule[index] as ScheduledFault).at);
  };

  const rounds = schedule.some(isRoundStep)
    ? new RoundPlayer(world.clock, schedule, {
        moments: world.images && new MomentWatch(world, world.images, observer),
        begin: beginFault,
        heal: healFault,
        rush: (index, rushNs) => observer.rush?.(index, rushNs),
        countWrites: () => observer.countWrites?.() ?? 0,
        writeUntil: (count) => observer.writeUntil?.(count),
        isInOutage,
        listAwayNodes,
        lastWriteTimes,
      })
    : null;
  if (rounds === null) scheduleFrom(0, 0);
  else cancels.push(rounds.play());

  return {
    rerunTargeting,
    heldNs,
    postponedNs: () => rounds?.postponedNs() ?? postponedNs(),
    hasRequiredFaultsLeft: () => requiredFaults.size > 0 || isHeldByOutage,
    active: () => [...activeFaults.values()].map(({ fault }) => fault.summary),
    faultsInForce: () =>
      hasEnded || pendingSteps > armedSteps ? null : [...activeFaults.values()].map(({ record }) => record),
    freeze() {
      for (const cancel of cancels.splice(0)) cancel();
      isFrozen = true;
    },
    healAll(done) {
      for (const cancel of cancels) cancel();
      isFrozen = false;
      hasEnded = true;
      pendingSteps++;
      onStopped = () => restoreCluster(context, done);
      // A wait for a crash site may have minutes left.
      world.crashPoints?.disarm();
      for (const index of [...activeFaults.keys()]) healFault(index);
      stepDone();
    },
  };
}

/**
 * Cleans up after the faults: clears all links, resumes and restarts nodes (except lost ones), and restores clock rates
 * and disks.
 */
function restoreCluster({ world, lostNodes }: NemesisContext, done: () => void): void {
  const { nodes, links, pauses, hostDisks, crashes, timerClocks } = world;
  const inState = (state: NodeState): NodeId[] => nodes.filter((node) => world.view(node).state === state);
  const clear = allLinks(nodes).map((link) => ({ ...link, rule: CLEAR_LINK }));
  const steps: ((next: () => void) => void)[] = [];
  if (links) steps.push((next) => links.set(clear, next));
  if (pauses) steps.push((next) => mapConcurrently(inState('paused'), pauses.resume, next));
  if (hostDisks)
    steps.push((next) => mapConcurrently(nodes, (node, set) => hostDisks.set(node, { disk: 'healthy' }, set), next));
  if (crashes) steps.push((next) => lostNodes.restart(world, nodes, next));
  if (timerClocks) steps.push((next) => mapConcurrently(inState('running'), createClockRateReset(world), next));
  const runStep = (index: number): void => {
    const step = steps[index];
    if (step === undefined) done();
    else step(() => runStep(index + 1));
  };
  runStep(0);
}

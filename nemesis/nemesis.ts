import type { Json } from '../history/operation.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { allLinks, CLEAR_LINK, type NodeId, type NodeState } from '../world/world.ts';
import { mustRepeat } from './differences.ts';
import type { ActiveFault, NemesisContext } from './fault.ts';
import { setSteady } from './faults/clock.ts';
import { currentLeaders, RerunAim } from './recorded.ts';
import { begunRecord, withEffect } from './records.ts';
import { FAULTS } from './registry.ts';
import { afterFailover, type ChangedAt } from './scheduling/failover.ts';
import type { ScheduledFault } from './scheduling/schedule.ts';
import { ServiceWait } from './scheduling/service-wait.ts';
import { currentLeader, forEachOf } from './targets/targets.ts';
import { beginOnUsedLinks, mayMove } from './targets/used-links.ts';
import { witnessed } from './witnessed.ts';

export interface NemesisObserver {
  /** Called when a fault has begun, and again with the same index when it has ended. */
  fault(record: FaultRecord): void;
  /** Called in between, when the fault has done more. */
  faultActed?(record: FaultRecord): void;
  /** Called `rushNs` before a fault that has it. */
  rush?(index: number, rushNs: number): void;
}

export interface Nemesis {
  /** Descriptions of the active faults, for the progress line. */
  active(): readonly string[];
  /** How long the schedule has stood still, waiting for failovers. */
  heldNs(): number;
  /** How far waits for service have moved the end of the trial. */
  postponedNs(): number;
  /** Whether a fault is unfinished that a rerun must repeat, or for which the trial waits. */
  isBehind(): boolean;
  /** Stops starting faults, heals the active ones, restores every node and link, then calls `done`. */
  healAll(done: () => void): void;
}

const RETRY_NS = 100_000_000;
/** A fault without a target retries for this long, or for its planned duration if that is longer. */
const PATIENCE_NS = 4_000_000_000;
/** A late start does not shorten a fault to less than this. */
const LASTS_MIN_NS = 200_000_000;

/** Once a wait for a failover was in vain, the next gets this long, and the one after that its full time again. */
const BRIEF_HOLD_NS = 3_000_000_000;

/** Starts running the schedule. Its times are relative to now. */
export function startNemesis(
  context: NemesisContext,
  schedule: readonly ScheduledFault[],
  observer: NemesisObserver,
  changedAt: ChangedAt = new Map(),
  faults = FAULTS,
): Nemesis {
  const { world } = context;
  const inForce = new Map<number, { record: FaultRecord; fault: ActiveFault }>();
  /** The number of fault starts and heals still in progress. */
  let underWay = 0;
  let stopping: (() => void) | null = null;
  const cancels: (() => void)[] = [];
  const hold = { totalNs: 0, since: null as number | null, isBrief: false };
  const heldNs = (): number => hold.totalNs + (hold.since === null ? 0 : world.clock.now() - hold.since);

  const service = new ServiceWait(world.clock, changedAt);
  const postponed = { totalNs: 0, since: Infinity };
  const postponedNs = (): number => postponed.totalNs + Math.max(0, world.clock.now() - postponed.since);
  /** How many faults have healed, or found no target. */
  let finished = 0;

  const aim = new RerunAim(context);
  const owed = new Set(
    schedule.filter((one) => mustRepeat(one) || (one.awaitServiceNs !== undefined && !one.optional)),
  );

  const mayLead = (node: NodeId): boolean => context.operator.mayLead?.(node) ?? true;

  const stepDone = (): void => {
    underWay--;
    if (stopping !== null && underWay === 0) {
      const finish = stopping;
      stopping = null;
      finish();
    }
  };

  const end = (index: number): void => {
    const running = inForce.get(index);
    if (running === undefined) return;
    inForce.delete(index);
    underWay++;
    running.fault.heal((effect) => {
      observer.fault({ ...withEffect(running.record, running.fault, effect), endedAt: world.clock.now() });
      resumeAfter(index);
      stepDone();
    });
  };

  /** A fault without a target retries for a while, then is recorded as having had no effect. */
  const begin = (planned: ScheduledFault, index: number, firstTriedAt = world.clock.now()): void => {
    const kind = faults.get(planned.kind);
    if (stopping !== null || kind === undefined) return;
    if (planned.until !== undefined) {
      hold.since = firstTriedAt;
      if (currentLeader(context) === null && world.nodes.some(mayLead)) {
        // Without a leader there is nothing to fail over from.
        if (world.clock.now() - firstTriedAt >= Math.min(PATIENCE_NS, planned.durationNs / 2)) resumeAfter(index);
        else cancels.push(world.clock.after(RETRY_NS, () => begin(planned, index, firstTriedAt)));
        return;
      }
    }
    underWay++;
    const startedAt = world.clock.now();
    const leaders = currentLeaders(context);
    const began = (fault: ActiveFault | null, asked: Json): void => {
      const base = { index, kind: kind.kind ?? planned.kind, startedAt, asked };
      const triedNs = world.clock.now() - firstTriedAt;
      if (fault === null && triedNs < Math.max(PATIENCE_NS, planned.durationNs) && stopping === null) {
        cancels.push(world.clock.after(RETRY_NS, () => begin(planned, index, firstTriedAt)));
      } else if (fault === null) {
        const effect = { atBegin: 'no suitable target node' };
        observer.fault({
          ...base,
          startedAt: firstTriedAt,
          targets: [],
          endedAt: world.clock.now(),
          effect,
          bit: false,
        });
        resumeAfter(index);
      } else {
        const record = begunRecord(base, { ...fault, facts: { ...fault.facts, leaders } });
        observer.fault(record);
        fault.watch?.((soFar) => observer.faultActed?.(withEffect(record, fault, soFar)));
        inForce.set(index, { record, fault });
        if (stopping !== null) end(index);
        else if (planned.until !== undefined) endAfterFailover(index, fault, planned.durationNs - triedNs);
        else
          world.clock.after(Math.max(Math.min(LASTS_MIN_NS, planned.durationNs), planned.durationNs - triedNs), () =>
            end(index),
          );
      }
      stepDone();
    };
    if (mayMove(context, kind, planned)) beginOnUsedLinks(context, kind, planned, began);
    else aim.begin(witnessed(kind, world.witness), planned, startedAt - firstTriedAt, began);
  };

  const announce = (planned: ScheduledFault, index: number): void => {
    if (planned.rushNs === undefined) begin(planned, index);
    else {
      observer.rush?.(index, planned.rushNs);
      cancels.push(world.clock.after(planned.rushNs, () => begin(planned, index)));
    }
  };

  const endAfterFailover = (index: number, { targets }: ActiveFault, limitNs: number): void => {
    const ended = (failedOver: boolean): void => {
      hold.isBrief = !failedOver && !hold.isBrief;
      end(index);
    };
    const { withoutStatusNs = BRIEF_HOLD_NS } = schedule[index] as ScheduledFault;
    if (!targets.some(mayLead)) cancels.push(world.clock.after(Math.min(withoutStatusNs, limitNs), () => end(index)));
    else cancels.push(afterFailover(context, targets, changedAt, hold.isBrief ? BRIEF_HOLD_NS : limitNs, ended));
  };

  /** Sets the timers from one entry of the schedule up to the next that waits for a failover or for service. */
  const planFrom = (first: number, elapsedNs: number): void => {
    for (let index = first; index < schedule.length; index++) {
      const planned = schedule[index] as ScheduledFault;
      const inNs = Math.max(0, planned.at - elapsedNs);
      if (planned.awaitServiceNs === undefined) cancels.push(world.clock.after(inNs, () => announce(planned, index)));
      else beginAfterService(planned, index, world.clock.now() + inNs);
      if (planned.until !== undefined || planned.awaitServiceNs !== undefined) return;
    }
  };

  const beginAfterService = (planned: ScheduledFault, index: number, dueAt: number): void => {
    if (!planned.optional) postponed.since = dueAt;
    const served = (): void => {
      postponed.totalNs = postponedNs();
      postponed.since = Infinity;
      announce(planned, index);
      if (planned.until === undefined) planFrom(index + 1, planned.at);
    };
    cancels.push(service.wait(dueAt, planned.awaitServiceNs ?? 0, () => finished === index, served));
  };

  const resumeAfter = (index: number): void => {
    const planned = schedule[index] as ScheduledFault;
    owed.delete(planned);
    finished++;
    if (planned.until === undefined || stopping !== null) return;
    hold.totalNs = heldNs();
    hold.since = null;
    planFrom(index + 1, planned.at);
  };

  planFrom(0, 0);

  return {
    heldNs,
    postponedNs,
    isBehind: () => owed.size > 0,
    active: () => [...inForce.values()].map(({ fault }) => fault.summary),
    healAll(done) {
      for (const cancel of cancels) cancel();
      underWay++;
      stopping = () => putRight(context, done);
      for (const index of [...inForce.keys()]) end(index);
      stepDone();
    },
  };
}

/**
 * Cleans up after the faults: clears all links, resumes and restarts nodes (except lost ones), and restores clock rates
 * and disks.
 */
function putRight({ world, lostNodes }: NemesisContext, done: () => void): void {
  const { nodes, links, pauses, hostDisks, crashes, timerClocks } = world;
  const inState = (state: NodeState): NodeId[] => nodes.filter((node) => world.view(node).state === state);
  const clear = allLinks(nodes).map((link) => ({ ...link, rule: CLEAR_LINK }));
  const steps: ((next: () => void) => void)[] = [];
  if (links) steps.push((next) => links.set(clear, next));
  if (pauses) steps.push((next) => forEachOf(inState('paused'), pauses.resume, next));
  if (hostDisks)
    steps.push((next) => forEachOf(nodes, (node, set) => hostDisks.set(node, { disk: 'healthy' }, set), next));
  if (crashes) steps.push((next) => lostNodes.restart(world, nodes, next));
  if (timerClocks) steps.push((next) => forEachOf(inState('running'), setSteady(world), next));
  const go = (at: number): void => {
    const step = steps[at];
    if (step === undefined) done();
    else step(() => go(at + 1));
  };
  go(0);
}

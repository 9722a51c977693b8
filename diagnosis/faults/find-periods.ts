/**
 * Works out what each fault really did, to which nodes, from when to when. Reports use these periods instead of the
 * fault records, for two reasons. A record spans the nemesis's whole work, including the waits before a kill and for
 * the restart, so the real times come from the node events. And a chase, a fault that attacks each new leader, has one
 * record for many attacks (strikes). If a fault stalls syncs before it stops the nodes, the stall is a period too.
 * So is each further restart that Ordeal made.
 */

import { cutsLink, type Strike, strikesOf } from '../../history/strikes.ts';
import type { FaultRecord, NodeEvent } from '../../history/trial-records.ts';
import { NO_FAULT_DETAILS } from '../../history/trial-records.ts';
import {
  crashesNodes,
  crashesOnly,
  faultOfStrike,
  faultTraits,
  stopsCleanly,
  stopsNodes,
} from '../../nemesis/lookup.ts';
import { UNFINISHED_STOP_TRAITS } from '../../nemesis/traits.ts';
import { isSimulated } from '../../world/name.ts';
import type { TrialRecord } from '../record.ts';
import { findFaultsDuring, showsNoEffect } from './nearby.ts';
import { type FaultPeriod, isDownAt } from './periods.ts';
import { endAtRestart, findRestarts } from './restarts.ts';

type RecordedTrial = Pick<TrialRecord, 'faults' | 'nodeEvents'> & {
  readonly trial: Pick<TrialRecord['trial'], 'nodes' | 'world'> & Partial<Pick<TrialRecord['trial'], 'provenance'>>;
};
type EventsByNode = ReadonlyMap<string, readonly NodeEvent[]>;

/** For each way to stop a node, the kinds of node event that begin and end the stop. */
const STOP_EVENTS = {
  crashed: { begins: 'exited', ends: ['started'] },
  frozen: { begins: 'paused', ends: ['resumed', 'exited'] },
};
/**
 * Real processes stop and start one after another. Those within this time share a period, in which all of them were
 * stopped.
 */
const SIMULTANEOUS_NS = 100e6;

/** How long the fault stalled the syncs of its nodes before it stopped them. */
export function stallNsOf(fault: FaultRecord): number {
  const { facts, params } = fault;
  // The nemesis draws a time even if it cannot stall the system's disks, or waits for a crash point instead.
  const stalls = facts.disksHung ?? true;
  return stalls && facts.struckAt === undefined ? (params.holdNs ?? 0) : 0;
}

export const toPeriod = (fault: FaultRecord): FaultPeriod => ({ ...fault, traits: faultTraits(fault) });

/** In order of their start. They need no verdict, so an unfinished trial has them too. */
export function findFaultPeriods({ faults, nodeEvents, trial }: RecordedTrial): FaultPeriod[] {
  const changes = nodeEvents.filter(({ kind }) => kind !== 'status' && kind !== 'clock');
  const events = Map.groupBy(
    changes.toSorted((a, b) => a.at - b.at),
    ({ node }) => node,
  );
  const nodesAreProcesses = !isSimulated(trial) || trial.provenance?.simulated === 'servers';
  const toleranceNs = nodesAreProcesses ? SIMULTANEOUS_NS : 0;
  const isNear = (a: number, b: number): boolean => Math.abs(a - b) <= toleranceNs;
  const crashes = faults.filter(crashesNodes).map((fault) => ({ fault, stops: findStops(fault, events) }));
  const periods = faults.flatMap((recorded): FaultPeriod[] => {
    const fault = crashesOnly(recorded) ? omitStoppedTargets(recorded, crashes) : recorded;
    const strikes = strikesOf(fault);
    if (strikes.length > 0 && strikes.every(({ endedAt }) => endedAt !== undefined))
      return strikes.map((strike) => buildStrikePeriod(fault, strike, trial.nodes, events));
    const stops = stopsCleanly(fault)
      ? findClosings(fault, events, isNear)
      : mergeStops(findStops(fault, events), isNear);
    return (stops.length > 0 ? [...findStall(fault, stops), ...stops] : [startAtFirstMessage(fault)]).map(toPeriod);
  });
  const explained = [...crashes.flatMap(({ stops }) => stops), ...periods.filter(crashesNodes)];
  const restarts = mergeStops(findRestarts(faults, explained, events, toleranceNs), isNear).map(toPeriod);
  return [...periods.map((period) => endAtRestart(period, restarts)), ...restarts].sort(
    (a, b) => a.startedAt - b.startedAt,
  );
}

const dueTimeOf = (fault: FaultRecord): number => fault.facts.struckAt ?? fault.startedAt + stallNsOf(fault);

/** While a kill waits for its moment, another fault may stop its nodes. The kill then does nothing to them. */
function omitStoppedTargets(
  kill: FaultRecord,
  crashes: readonly { readonly fault: FaultRecord; readonly stops: readonly FaultRecord[] }[],
): FaultRecord {
  const dueAt = dueTimeOf(kill);
  const own = crashes.find(({ fault }) => fault === kill)?.stops ?? [];
  const earlier = crashes
    .filter(({ fault }) => (dueTimeOf(fault) - dueAt || fault.index - kill.index) < 0)
    .flatMap(({ stops }) => stops);
  const targets = kill.targets.filter((node) => {
    const at = own.find((stop) => stop.targets.includes(node))?.startedAt ?? dueAt;
    return !earlier.some((stop) => isDownAt(stop, node, at));
  });
  if (targets.length > 0 || kill.targets.length === 0) return { ...kill, targets };
  const evidence = { noEffect: 'its nodes were already down' };
  return { ...kill, ...NO_FAULT_DETAILS, evidence, targets, tookEffect: false, endedAt: kill.endedAt ?? dueAt };
}

/** The periods to draw in a picture of from..to. Stops of one fault that differ only outside it share a band. */
export function findBandsDuring(allPeriods: readonly FaultPeriod[], from: number, to: number): readonly FaultPeriod[] {
  const periods = findFaultsDuring(allPeriods, from, to);
  const isStop = (period: FaultPeriod): boolean => stopsNodes(period) && period.strike === undefined;
  const clamp = (at: number): number => Math.min(to, Math.max(from, at));
  const stops = mergeStops(periods.filter(isStop), (a, b) => clamp(a) === clamp(b)).map(toPeriod);
  const all = [...stops, ...periods.filter((period) => !isStop(period))].sort((a, b) => a.startedAt - b.startedAt);
  return findFaultsDuring(all, from, to);
}

/** A fault on one type of message does nothing until the first message of that type arrives. */
function startAtFirstMessage(fault: FaultRecord): FaultRecord {
  return { ...fault, startedAt: fault.evidence.firstMessageAt ?? fault.startedAt };
}

function findStall(fault: FaultRecord, stops: readonly FaultRecord[]): FaultRecord[] {
  const endedAt = Math.max(...stops.map(({ startedAt }) => startedAt));
  if (stallNsOf(fault) === 0 || endedAt <= fault.startedAt) return [];
  return [{ ...fault, kind: 'stall', endedAt, ...NO_FAULT_DETAILS, tookEffect: !showsNoEffect(fault) }];
}

/** One record for each node that was seen to stop. */
function findStops(fault: FaultRecord, events: EventsByNode): FaultRecord[] {
  const { startedAt, endedAt } = fault;
  const { processes } = faultTraits(fault);
  if (processes === null) return [];
  const { begins, ends } = STOP_EVENTS[processes];
  // Another fault may stop the same node during a stall, so look first for a stop after it.
  const dueAt = dueTimeOf(fault);
  return fault.targets.flatMap((node) => {
    const nodeEvents = events.get(node) ?? [];
    const first = [dueAt, startedAt]
      .map((from) =>
        nodeEvents.findIndex((event) => event.kind === begins && event.at >= from && event.at <= (endedAt ?? Infinity)),
      )
      .find((found) => found >= 0);
    // A fault that the trial's end cut short has no final evidence, but this stop was seen.
    const tookEffect = fault.tookEffect || endedAt === null;
    // A kill may end a node before it has closed.
    return first === undefined || (stopsCleanly(fault) && !nodeEvents[first]?.detail?.closed)
      ? []
      : [{ ...fault, tookEffect, targets: [node], ...findStopInterval(nodeEvents, first, ends) }];
  });
}

/**
 * A clean stop begins with its signal. If a node was killed before it had closed, the stop ends with that kill, which
 * is a period of its own. The signal may still matter then, unless the node has sat out the whole wait.
 */
function findClosings(fault: FaultRecord, events: EventsByNode, isNear: (a: number, b: number) => boolean) {
  const { startedAt, endedAt, evidence } = fault;
  const closed = findStops(fault, events).map((stop) => ({ ...stop, startedAt }));
  const unfinished = fault.targets
    .filter((node) => !closed.some(({ targets }) => targets.includes(node)))
    .map((node): FaultPeriod => {
      const exit = events.get(node)?.find(({ kind, at }) => kind === 'exited' && at >= startedAt);
      const { outcome, note } = evidence.closings?.find((closing) => closing.node === node) ?? {};
      return {
        ...fault,
        traits: UNFINISHED_STOP_TRAITS,
        targets: [node],
        endedAt: exit?.at ?? endedAt,
        tookEffect: outcome === 'interrupted',
        evidence: note === undefined ? evidence : { ...evidence, noEffect: `${node} ${note}` },
      };
    });
  return [...mergeStops(closed, isNear), ...unfinished];
}

function findStopInterval(
  nodeEvents: readonly NodeEvent[],
  first: number,
  ends: readonly string[],
): Pick<FaultRecord, 'startedAt' | 'endedAt'> {
  const end = nodeEvents.slice(first + 1).find((event) => ends.includes(event.kind));
  return { startedAt: (nodeEvents[first] as NodeEvent).at, endedAt: end?.at ?? null };
}

/** Joins the stops of one fault that look alike. The result is the time in which all of their nodes were stopped. */
function mergeStops(stops: readonly FaultRecord[], isNear: (a: number, b: number) => boolean): FaultRecord[] {
  const endOf = ({ endedAt }: FaultRecord): number => endedAt ?? Number.MAX_VALUE;
  const isAlike = (a: FaultRecord, b: FaultRecord): boolean =>
    a.index === b.index &&
    isNear(a.startedAt, b.startedAt) &&
    isNear(endOf(a), endOf(b)) &&
    Math.max(a.startedAt, b.startedAt) <= Math.min(endOf(a), endOf(b));
  const groups: FaultRecord[] = [];
  for (const stop of stops) {
    const position = groups.findIndex((candidate) => isAlike(candidate, stop));
    const group = groups[position];
    if (group === undefined) groups.push(stop);
    else {
      const startedAt = Math.max(group.startedAt, stop.startedAt);
      const { endedAt } = endOf(group) < endOf(stop) ? group : stop;
      groups[position] = { ...group, targets: [...group.targets, ...stop.targets], startedAt, endedAt };
    }
  }
  return groups;
}

function buildStrikePeriod(
  chase: FaultRecord,
  strike: Strike,
  nodes: readonly string[],
  events: EventsByNode,
): FaultPeriod {
  const { node, strike: action, at, endedAt = null, side = [node] } = strike;
  // Use the strike's own evidence of an effect if it has any, or else that of the whole chase.
  const tookEffect = strike.proved ?? chase.tookEffect;
  const { name: kind, traits } = faultOfStrike(action);
  const period = {
    ...chase,
    ...NO_FAULT_DETAILS,
    kind,
    traits,
    targets: [node],
    startedAt: at,
    endedAt,
    tookEffect,
    strike,
  };
  if (traits.processes !== null) {
    const { begins, ends } = STOP_EVENTS[traits.processes];
    const nodeEvents = events.get(node) ?? [];
    const first = nodeEvents.findLastIndex((event) => event.kind === begins && event.at <= at);
    return { ...period, ...(first >= 0 && findStopInterval(nodeEvents, first, ends)) };
  }
  // All other strikes cut links. `side` holds the leader and the nodes that stay with it.
  const blockedLinks = nodes.flatMap((from) =>
    nodes.filter((to) => cutsLink(action, side, from, to)).map((to) => `${from}>${to}`),
  );
  const otherSide = nodes.filter((other) => !side.includes(other));
  return { ...period, targets: action === 'narrow' ? [node] : side, evidence: { blockedLinks }, otherSide };
}

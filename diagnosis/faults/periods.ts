/**
 * Works out what each fault really did, to which nodes, from when to when. Reports use these periods instead of the
 * fault records, for two reasons. A record spans the nemesis's whole work, including the waits before a kill and for
 * the restart, so the real times come from the node events. And a chase, a fault that attacks each new leader, has one
 * record for many attacks (strikes). If a fault stalls syncs before it stops the nodes, the stall is a period too.
 */

import { groupBy } from '../../history/lists.ts';
import { didDisksHang } from '../../history/reasons/legacy-sentences.ts';
import { cutsLink, type Strike, strikesOf } from '../../history/strikes.ts';
import type { FaultRecord, NodeEvent } from '../../history/trial-records.ts';
import { NO_FAULT_DETAILS } from '../../history/trial-records.ts';
import { fieldOf, numberFieldOf } from '../../reports/json-field.ts';
import { describeFaultRecord } from '../../reports/trial/faults/describe.ts';
import { sortNodeNames } from '../../reports/trial/nodes/describe.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { joinWithAnd } from '../../runtime/text.ts';
import { traitsOf } from '../../world/traits.ts';
import { findFaultsDuring, showsNoEffect } from './nearby.ts';

/** A period keeps the `index` of its fault. For a strike, `kind` is what the strike did, such as "kill". */
export interface FaultPeriod extends FaultRecord {
  /** The period's name, as a noun phrase that can follow "the": "kill of n1". */
  readonly words: string;
  readonly strike?: Strike;
}

type RecordedTrial = Pick<TrialData, 'faults' | 'nodeEvents'> & {
  readonly trial: Pick<TrialData['trial'], 'nodes' | 'world'> & Partial<Pick<TrialData['trial'], 'provenance'>>;
};
type EventsByNode = ReadonlyMap<string, readonly NodeEvent[]>;

/** For each fault that stops a node, the kinds of node event that begin and end the stop. */
const STOP_EVENTS: { readonly [kind: string]: { readonly begins: string; readonly ends: readonly string[] } } = {
  kill: { begins: 'exited', ends: ['started'] },
  power: { begins: 'exited', ends: ['started'] },
  pause: { begins: 'paused', ends: ['resumed', 'exited'] },
};
/**
 * Real processes stop and start one after another. Those within this time share a period, in which all of them were
 * stopped.
 */
const SIMULTANEOUS_NS = 100e6;

export const isStall = ({ kind }: FaultRecord): boolean => kind === 'stall';

/** When a fault that waited for a crash point struck, whether or not the point was reached. Null for other faults. */
export const strikeTimeOf = ({ raw: { asked } }: FaultRecord): number | null => numberFieldOf(asked, 'struckAt');

/** How long the fault stalled the syncs of its nodes before it stopped them. */
export function stallNsOf(fault: FaultRecord): number {
  const {
    kind,
    raw: { asked },
  } = fault;
  // The nemesis draws a time even if it cannot stall the system's disks, or waits for a crash point instead.
  const stalls = fieldOf(asked, 'disksHung') ?? (kind === 'power' || didDisksHang(fieldOf(asked, 'summary')));
  return stalls && strikeTimeOf(fault) === null ? (numberFieldOf(fieldOf(asked, 'drawn') ?? asked, 'holdNs') ?? 0) : 0;
}

const periodCache = new WeakMap<RecordedTrial, readonly FaultPeriod[]>();

/** In order of their start. */
export function faultPeriodsOf(data: RecordedTrial): readonly FaultPeriod[] {
  const periods = periodCache.get(data) ?? findPeriods(data);
  periodCache.set(data, periods);
  return periods;
}

function findPeriods({ faults, nodeEvents, trial }: RecordedTrial): FaultPeriod[] {
  const changes = nodeEvents.filter(({ kind }) => kind !== 'status' && kind !== 'clock');
  const events = groupBy(
    changes.toSorted((a, b) => a.at - b.at),
    ({ node }) => node,
  );
  const nodesAreProcesses = traitsOf(trial).hasRealTime || trial.provenance?.simulated === 'servers';
  const toleranceNs = nodesAreProcesses ? SIMULTANEOUS_NS : 0;
  const periods = faults.flatMap((fault): FaultPeriod[] => {
    const strikes = strikesOf(fault);
    // Earlier versions did not record when a strike ended.
    if (strikes.length > 0 && strikes.every(({ endedAt }) => endedAt !== undefined))
      return strikes.map((strike) => buildStrikePeriod(fault, strike, trial.nodes, events));
    const stops = mergeStops(findStops(fault, events), (a, b) => Math.abs(a - b) <= toleranceNs);
    return (stops.length > 0 ? [...findStall(fault, stops), ...stops] : [startAtFirstMessage(fault)]).map(
      addDescription,
    );
  });
  return periods.sort((a, b) => a.startedAt - b.startedAt);
}

/** The periods to draw in a picture of from..to. Stops of one fault that differ only outside it share a band. */
export function findBandsDuring(data: RecordedTrial, from: number, to: number): readonly FaultPeriod[] {
  const periods = findFaultsDuring(faultPeriodsOf(data), from, to);
  const isStop = ({ kind, strike }: FaultPeriod): boolean => kind in STOP_EVENTS && strike === undefined;
  const clamp = (at: number): number => Math.min(to, Math.max(from, at));
  const stops = mergeStops(periods.filter(isStop), (a, b) => clamp(a) === clamp(b)).map(addDescription);
  const all = [...stops, ...periods.filter((period) => !isStop(period))].sort((a, b) => a.startedAt - b.startedAt);
  return findFaultsDuring(all, from, to);
}

const addDescription = (period: FaultRecord): FaultPeriod => ({ ...period, words: describeFaultRecord(period) });

/** A fault on one type of message does nothing until the first message of that type arrives. */
function startAtFirstMessage(fault: FaultRecord): FaultRecord {
  const startedAt = numberFieldOf(fieldOf(fault.raw.effect, 'whileItLasted'), 'firstMessageAt');
  return startedAt === null ? fault : { ...fault, startedAt };
}

function findStall(fault: FaultRecord, stops: readonly FaultRecord[]): FaultRecord[] {
  const endedAt = Math.max(...stops.map(({ startedAt }) => startedAt));
  if (stallNsOf(fault) === 0 || endedAt <= fault.startedAt) return [];
  return [{ ...fault, kind: 'stall', endedAt, ...NO_FAULT_DETAILS, tookEffect: !showsNoEffect(fault) }];
}

/** One record for each node that was seen to stop. */
function findStops(fault: FaultRecord, events: EventsByNode): FaultRecord[] {
  const { kind, startedAt, endedAt } = fault;
  const begins = STOP_EVENTS[kind]?.begins;
  // Another fault may stop the same node during a stall, so look first for a stop after it.
  const dueAt = strikeTimeOf(fault) ?? startedAt + stallNsOf(fault);
  return fault.targets.flatMap((node) => {
    const nodeEvents = events.get(node) ?? [];
    const first = [dueAt, startedAt]
      .map((from) =>
        nodeEvents.findIndex((event) => event.kind === begins && event.at >= from && event.at <= (endedAt ?? Infinity)),
      )
      .find((found) => found >= 0);
    // A fault that the trial's end cut short has no final evidence, but this stop was seen.
    const tookEffect = fault.tookEffect || endedAt === null;
    return first === undefined
      ? []
      : [{ ...fault, tookEffect, targets: [node], ...findStopInterval(nodeEvents, first, kind) }];
  });
}

function findStopInterval(
  nodeEvents: readonly NodeEvent[],
  first: number,
  kind: string,
): Pick<FaultRecord, 'startedAt' | 'endedAt'> {
  const ends = STOP_EVENTS[kind]?.ends ?? [];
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
  const period = {
    index: chase.index,
    targets: [node],
    startedAt: at,
    endedAt,
    ...NO_FAULT_DETAILS,
    tookEffect,
    strike,
  };
  const begins = STOP_EVENTS[action]?.begins;
  if (begins !== undefined) {
    const nodeEvents = events.get(node) ?? [];
    const first = nodeEvents.findLastIndex((event) => event.kind === begins && event.at <= at);
    return addDescription({ ...period, kind: action, ...(first >= 0 && findStopInterval(nodeEvents, first, action)) });
  }
  // All other strikes cut links. `side` holds the leader and the nodes that stay with it.
  const blockedLinks = nodes.flatMap((from) =>
    nodes.filter((to) => cutsLink(action, side, from, to)).map((to) => `${from}>${to}`),
  );
  const others = sortNodeNames(nodes.filter((other) => !side.includes(other)));
  const words =
    {
      deafen: `cut of all links to ${node}`,
      mute: `cut of all links from ${node}`,
      narrow: `cut of ${node} from ${joinWithAnd(others)}`,
    }[action] ?? `partition {${sortNodeNames(side)}} | {${others}}`;
  return {
    ...period,
    kind: 'partition',
    targets: action === 'narrow' ? [node] : side,
    evidence: { blockedLinks },
    raw: { asked: null, effect: { blockedLinks } },
    words,
  };
}

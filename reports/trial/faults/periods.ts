/**
 * What each fault really did, to which nodes, from when to when. A fault's record spans the nemesis's whole work,
 * including a wait before a kill and for the restart after it, and one chase holds many strikes. Sentences, bands and
 * tables all use these periods instead.
 */

import { groupBy } from '../../../history/lists.ts';
import { cutsLink, type Strike, strikesOf } from '../../../history/strikes.ts';
import type { FaultRecord, NodeEvent } from '../../../history/trial-records.ts';
import { traitsOf } from '../../../world/traits.ts';
import { field, numberField } from '../../json-field.ts';
import { listed } from '../../wording.ts';
import { inOrder } from '../nodes/timeline.ts';
import type { TrialData } from '../trial-data.ts';
import { struckAt } from './crash-points.ts';
import { faultsDuring, wordsOf } from './words.ts';

/** Has the index of its fault. A strike has the kind of what it did, such as "kill". */
export interface FaultPeriod extends FaultRecord {
  /** A noun phrase that can follow "the". */
  readonly words: string;
  readonly strike?: Strike;
}

type Recorded = Pick<TrialData, 'faults' | 'nodeEvents'> & {
  readonly trial: Pick<TrialData['trial'], 'nodes' | 'world'> & Partial<Pick<TrialData['trial'], 'provenance'>>;
};
type EventsOf = ReadonlyMap<string, readonly NodeEvent[]>;

/** The events that begin and end a stop. */
const STOPS: { readonly [kind: string]: readonly [begins: string, ends: readonly string[]] } = {
  kill: ['exited', ['started']],
  power: ['exited', ['started']],
  pause: ['paused', ['resumed', 'exited']],
};
/**
 * Real processes stop and start one after another. Those within this time share a period, in which all of them were
 * stopped.
 */
const TOGETHER_NS = 100e6;

const known = new WeakMap<Recorded, readonly FaultPeriod[]>();

/** In order of their start. */
export function periodsOf(data: Recorded): readonly FaultPeriod[] {
  const periods = known.get(data) ?? findPeriods(data);
  known.set(data, periods);
  return periods;
}

function findPeriods({ faults, nodeEvents, trial }: Recorded): FaultPeriod[] {
  const changes = nodeEvents.filter(({ kind }) => kind !== 'status' && kind !== 'clock');
  const events = groupBy(
    changes.toSorted((a, b) => a.at - b.at),
    ({ node }) => node,
  );
  const togetherNs = traitsOf(trial).hasRealTime || trial.provenance?.simulated === 'servers' ? TOGETHER_NS : 0;
  const periods = faults.flatMap((fault): FaultPeriod[] => {
    const strikes = strikesOf(fault);
    // Earlier versions did not record when a strike ended.
    if (strikes.length > 0 && strikes.every(({ endedAt }) => endedAt !== undefined))
      return strikes.map((strike) => ofStrike(fault, strike, trial.nodes, events));
    const stops = merged(stopsOf(fault, events), (a, b) => Math.abs(a - b) <= togetherNs);
    return (stops.length > 0 ? stops : [fault]).map(named);
  });
  return periods.sort((a, b) => a.startedAt - b.startedAt);
}

/** The periods to draw in a picture of from..to. Stops of one fault that differ only outside it share a band. */
export function bandsDuring(data: Recorded, from: number, to: number): readonly FaultPeriod[] {
  const periods = faultsDuring(periodsOf(data), from, to);
  const isStop = ({ kind, strike }: FaultPeriod): boolean => kind in STOPS && strike === undefined;
  const inside = (at: number): number => Math.min(to, Math.max(from, at));
  const stops = merged(periods.filter(isStop), (a, b) => inside(a) === inside(b)).map(named);
  const all = [...stops, ...periods.filter((one) => !isStop(one))].sort((a, b) => a.startedAt - b.startedAt);
  return faultsDuring(all, from, to);
}

const named = (period: FaultRecord): FaultPeriod => ({ ...period, words: wordsOf(period) });

/** One record for each node that was seen to stop. */
function stopsOf(fault: FaultRecord, events: EventsOf): FaultRecord[] {
  const { kind, asked, startedAt, endedAt } = fault;
  const [begins] = STOPS[kind] ?? [];
  // While the fault waits with syncs stalled, another one may stop the same node.
  const waits = kind === 'power' || field(asked, 'disksHung') === true;
  const dueAt = struckAt(fault) ?? startedAt + ((waits && numberField(field(asked, 'drawn'), 'holdNs')) || 0);
  return fault.targets.flatMap((node) => {
    const own = events.get(node) ?? [];
    const first = [dueAt, startedAt]
      .map((from) =>
        own.findIndex((event) => event.kind === begins && event.at >= from && event.at <= (endedAt ?? Infinity)),
      )
      .find((found) => found >= 0);
    return first === undefined ? [] : [{ ...fault, targets: [node], ...stopAt(own, first, kind) }];
  });
}

function stopAt(own: readonly NodeEvent[], first: number, kind: string): Pick<FaultRecord, 'startedAt' | 'endedAt'> {
  const [, ends = []] = STOPS[kind] ?? [];
  const end = own.slice(first + 1).find((event) => ends.includes(event.kind));
  return { startedAt: (own[first] as NodeEvent).at, endedAt: end?.at ?? null };
}

/** Joins the stops of one fault that look alike. The result is the time in which all of their nodes were stopped. */
function merged(stops: readonly FaultRecord[], isNear: (a: number, b: number) => boolean): FaultRecord[] {
  const endOf = ({ endedAt }: FaultRecord): number => endedAt ?? Number.MAX_VALUE;
  const isAlike = (a: FaultRecord, b: FaultRecord): boolean =>
    a.index === b.index &&
    isNear(a.startedAt, b.startedAt) &&
    isNear(endOf(a), endOf(b)) &&
    Math.max(a.startedAt, b.startedAt) <= Math.min(endOf(a), endOf(b));
  const groups: FaultRecord[] = [];
  for (const stop of stops) {
    const at = groups.findIndex((one) => isAlike(one, stop));
    const group = groups[at];
    if (group === undefined) groups.push(stop);
    else {
      const startedAt = Math.max(group.startedAt, stop.startedAt);
      const { endedAt } = endOf(group) < endOf(stop) ? group : stop;
      groups[at] = { ...group, targets: [...group.targets, ...stop.targets], startedAt, endedAt };
    }
  }
  return groups;
}

function ofStrike(chase: FaultRecord, strike: Strike, nodes: readonly string[], events: EventsOf): FaultPeriod {
  const { node, strike: how, at, endedAt = null, side = [node] } = strike;
  const bit = strike.proved ?? chase.bit;
  const period = {
    index: chase.index,
    targets: [node],
    startedAt: at,
    endedAt,
    asked: null,
    effect: null,
    bit,
    strike,
  };
  const [begins] = STOPS[how] ?? [];
  if (begins !== undefined) {
    const own = events.get(node) ?? [];
    const first = own.findLastIndex((event) => event.kind === begins && event.at <= at);
    return named({ ...period, kind: how, ...(first >= 0 && stopAt(own, first, how)) });
  }
  const blockedLinks = nodes.flatMap((from) =>
    nodes.filter((to) => cutsLink(how, side, from, to)).map((to) => `${from}>${to}`),
  );
  const others = inOrder(nodes.filter((one) => !side.includes(one)));
  const words =
    {
      deafen: `cut of all links to ${node}`,
      mute: `cut of all links from ${node}`,
      narrow: `cut of ${node} from ${listed(others)}`,
    }[how] ?? `partition {${inOrder(side)}} | {${others}}`;
  return { ...period, kind: 'partition', targets: how === 'narrow' ? [node] : side, effect: { blockedLinks }, words };
}

/**
 * What each fault really did, to which nodes, from when to when. A fault's record spans the nemesis's whole work, including a wait before
 * a kill and for the restart after it, and one chase holds many strikes. Sentences, bands and tables all use these periods instead.
 */

import { groupBy } from '../../../history/lists.ts';
import { cutsLink, type Strike, strikesOf } from '../../../history/strikes.ts';
import type { FaultRecord, NodeEvent } from '../../../history/trial-records.ts';
import { listed } from '../../wording.ts';
import { faultWords, inOrder } from '../nodes/timeline.ts';
import type { TrialData } from '../trial-data.ts';

/** Has the index of its fault. A strike has the kind of what it did, such as "kill". */
export interface FaultPeriod extends FaultRecord {
  /** A noun phrase that can follow "the". */
  readonly words: string;
  readonly strike?: Strike;
}

type Recorded = Pick<TrialData, 'faults' | 'nodeEvents'> & {
  readonly trial: Pick<TrialData['trial'], 'nodes' | 'world'>;
};
type EventsOf = ReadonlyMap<string, readonly NodeEvent[]>;

/** The events that begin and end a stop. */
const STOPS: { readonly [kind: string]: readonly [begins: string, ends: readonly string[]] } = {
  kill: ['exited', ['started']],
  power: ['exited', ['started']],
  pause: ['paused', ['resumed', 'exited']],
};
/** Real processes stop and start one after another. Those within this time share a period, in which all of them were stopped. */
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
  const togetherNs = trial.world === 'simulator' ? 0 : TOGETHER_NS;
  const periods = faults.flatMap((fault): FaultPeriod[] => {
    const strikes = strikesOf(fault);
    // Earlier versions did not record when a strike ended.
    if (strikes.length > 0 && strikes.every(({ endedAt }) => endedAt !== undefined))
      return strikes.map((strike) => ofStrike(fault, strike, trial.nodes, events));
    const stops = merged(stopsOf(fault, events), togetherNs);
    return (stops.length > 0 ? stops : [fault]).map(named);
  });
  return periods.sort((a, b) => a.startedAt - b.startedAt);
}

const named = (period: FaultRecord): FaultPeriod => ({ ...period, words: faultWords(period) });

/** One record for each node that was seen to stop. */
function stopsOf(fault: FaultRecord, events: EventsOf): FaultRecord[] {
  const [begins] = STOPS[fault.kind] ?? [];
  return fault.targets.flatMap((node) => {
    const own = events.get(node) ?? [];
    const first = own.findIndex(
      ({ kind, at }) => kind === begins && at >= fault.startedAt && at <= (fault.endedAt ?? at),
    );
    return first < 0 ? [] : [{ ...fault, targets: [node], ...stopAt(own, first, fault.kind) }];
  });
}

function stopAt(own: readonly NodeEvent[], first: number, kind: string): Pick<FaultRecord, 'startedAt' | 'endedAt'> {
  const [, ends = []] = STOPS[kind] ?? [];
  const end = own.slice(first + 1).find((event) => ends.includes(event.kind));
  return { startedAt: (own[first] as NodeEvent).at, endedAt: end?.at ?? null };
}

function merged(stops: readonly FaultRecord[], withinNs: number): FaultRecord[] {
  const isNear = (a: number | null, b: number | null): boolean =>
    a === b || (a !== null && b !== null && Math.abs(a - b) <= withinNs);
  const overlap = (a: FaultRecord, b: FaultRecord): boolean =>
    (a.endedAt ?? Infinity) >= b.startedAt && (b.endedAt ?? Infinity) >= a.startedAt;
  const groups: FaultRecord[] = [];
  for (const stop of stops) {
    const at = groups.findIndex(
      (one) => isNear(one.startedAt, stop.startedAt) && isNear(one.endedAt, stop.endedAt) && overlap(one, stop),
    );
    const group = groups[at];
    if (group === undefined) groups.push(stop);
    else
      groups[at] = {
        ...group,
        targets: [...group.targets, ...stop.targets],
        startedAt: Math.max(group.startedAt, stop.startedAt),
        endedAt: group.endedAt === null ? null : Math.min(group.endedAt, stop.endedAt ?? group.endedAt),
      };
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

/**
 * Chooses the I/O events that the diagram shows. Each function lists the events on one subject, and the lists are taken
 * in order of importance until the diagram is full. The choice is a heuristic, not a proof.
 */

import { CLIENT_NODE, CLOCK_SLACK_NS, type IoEvent, type WriteEvent } from '../../history/io-events.ts';
import { keepFirstByKey } from '../../history/lists.ts';
import { endTimeOf } from '../../history/operation.ts';
import { LANES_MAX } from '../focus.ts';
import { findEventsBeforeAnswer } from './before-answer.ts';
import { isDuring, type TracedCall } from './calls.ts';
import { isDistinctive } from './encodings.ts';
import type { EventFocus } from './event-focus.ts';
import {
  bytesOf,
  type EventIndex,
  findReply,
  involvesClient,
  isFailedOrLost,
  isSend,
  nodesOf,
  routeOf,
} from './event-index.ts';
import { listSightings } from './value-progress.ts';

const INITIAL_EVENTS_MAX = 28;
const EXPANDED_EVENTS_MAX = 80;
/** Enough for a greeting, a node's position, what it is sent to catch up, and their answers. */
const SENDS_PER_HEALED_LINK = 6;
const NEARBY_EVENTS_MAX = 8;
const LOST_WRITES_MAX = 3;

/** The events that are shown at first, and those shown on request. Both are in order of their numbers. */
export function chooseEvents(focus: EventFocus): { initial: IoEvent[]; expanded: IoEvent[] } {
  const { calls, changes, wrong, missed, progress, suspects, participants, since } = focus;
  const central = calls.filter(({ isCentral }) => isCentral);
  const isOfParticipants = (event: IoEvent): boolean => nodesOf(event).every((node) => participants.includes(node));
  const isForSuspect = (event: IoEvent): boolean => isSend(event) && suspects.includes(event.peer);
  const path = changes
    .flatMap((call) => findValuePath(focus, call))
    .filter(
      (event) =>
        isOfParticipants(event) || (isForSuspect(event) && changes.some(({ carriers }) => carriers.has(event))),
    );
  const unseen = changes.filter(({ carriers }) => [...carriers.keys()].every(involvesClient));
  const afterHeals = findExchangesAfterHeals(focus, since);
  const suspectsAfterHeals = afterHeals.filter((event) => nodesOf(event).some((node) => suspects.includes(node)));
  const writes = path.filter(({ kind }) => kind === 'write');
  // If no disk kept the value, what the nodes told each other afterwards explains little.
  const isLostOnDisks = writes.length > 0 && writes.every(isFailedOrLost);
  const hasArrived =
    changes.length > 0 && (missed ? [missed] : changes).every((call) => hasReachedSuspect(focus, call));
  const essential = [
    ...central.flatMap(({ request, answer }) => [request, answer]),
    ...findEventsBeforeAnswer(focus),
    ...findKills(focus, since).filter(isOfParticipants),
    ...(progress && 'write' in progress ? [progress.write, findSyncsAround(focus, progress.write).after] : []),
    ...path,
    ...(writes.length > 0 ? [] : findLostWrites(focus, since)),
    ...unseen.flatMap((call) => findEventsDuring(focus, call)),
    ...(changes.length === 0 && wrong?.answer === undefined ? findLastEvents(focus) : []),
    ...(isLostOnDisks || hasArrived ? [] : [...findLastWritesDuringFaults(focus, since), ...suspectsAfterHeals]),
  ];
  const further = [
    ...findKills(focus, since),
    ...calls.flatMap((call) => [call.request, call.answer, ...findValuePath(focus, call)]),
    ...path.map((event) => (event.kind === 'write' ? findSyncsAround(focus, event).before : undefined)),
    ...calls.flatMap((call) => findEventsDuring(focus, call)),
    ...findLastEvents(focus),
    ...afterHeals,
    ...findExchangesAfterHeals(focus, 0),
    ...changes.flatMap(({ carriers }) => [...carriers.keys()]),
  ];
  return {
    initial: takeEvents(essential, INITIAL_EVENTS_MAX),
    expanded: takeEvents([...essential, ...further], EXPANDED_EVENTS_MAX),
  };
}

function hasReachedSuspect(focus: EventFocus, call: TracedCall): boolean {
  const { suspects, wrong, until, progress } = focus;
  if (progress?.call !== call && !call.values.some(isDistinctive)) return false;
  return listSightings(focus, call).some(
    ({ node, number, at }) => suspects.includes(node) && at <= until && number < (wrong?.answer?.number ?? Infinity),
  );
}

function takeEvents(candidates: readonly (IoEvent | undefined)[], max: number): IoEvent[] {
  const chosen = new Set<IoEvent>();
  let lanes = new Set([CLIENT_NODE]);
  for (const event of candidates) {
    if (event === undefined || chosen.size === max) continue;
    const needed = new Set([...lanes, ...nodesOf(event)]);
    if (needed.size > LANES_MAX) continue;
    lanes = needed;
    chosen.add(event);
  }
  return [...chosen].sort((a, b) => a.number - b.number);
}

/**
 * The first time that the value went to each node, to its disk and to each file of a suspect, and the first time that
 * this failed, with the syncs and replies that belong to them. After the anomaly, only its late arrival at a suspect
 * matters.
 */
function findValuePath(focus: EventFocus, { carriers, operation }: TracedCall): IoEvent[] {
  const { receives, suspects, until } = focus;
  const inStore = [...carriers.keys()].filter((event) => !involvesClient(event));
  const placeOf = (event: IoEvent): string =>
    isSend(event) || suspects.includes(event.node) ? routeOf(event) : event.node;
  const firsts = keepFirstByKey(
    inStore.filter(({ at }) => at <= until),
    (event) => `${placeOf(event)} ${receives.has(event)} ${isFailedOrLost(event)}`,
  );
  const atSuspects = suspects.map((node) => inStore.find((event) => receives.get(event)?.node === node));
  const arrivals = [...carriers.keys()].flatMap((event) => receives.get(event) ?? []);
  const companions = firsts.flatMap((event) => {
    if (isSend(event)) return findReply(focus, event, endTimeOf(operation));
    if (event.kind !== 'write' || event.end === null) return [];
    const { before, after } = findSyncsAround(focus, event);
    const arrival = arrivals.findLast(({ node, number }) => node === event.node && number < event.number);
    // A sync between the value's arrival and its first write may have been meant for that write.
    const isFirst = event === inStore.find(({ kind, node }) => kind === 'write' && node === event.node);
    const isPremature = isFirst && before !== undefined && before.number > (arrival?.number ?? Infinity);
    return isPremature ? [before, after] : [after];
  });
  return [...firsts, ...atSuspects, ...companions].filter((event) => event !== undefined);
}

/**
 * The syncs next to a write, with no kill between. The later one is of the same file if possible; otherwise it shows
 * what the node synced instead.
 */
function findSyncsAround({ events, until }: EventFocus, write: WriteEvent) {
  const own = events.filter(({ node, at }) => node === write.node && at <= until);
  const kills = own.filter(({ kind }) => kind === 'kill').map(({ number }) => number);
  const from = kills.findLast((number) => number < write.number) ?? 0;
  const to = kills.find((number) => number > write.number) ?? Infinity;
  const syncs = own.filter((event) => event.kind === 'sync').filter(({ number }) => number > from && number < to);
  const later = syncs.filter(({ number }) => number > write.number);
  return {
    before: syncs.findLast(({ number }) => number < write.number),
    after: later.find(({ file }) => file === write.file || file === '*') ?? later[0],
  };
}

/** Each node's first and last kill. A node with several programs has an event for each, of which one is enough. */
function findKills({ events, until }: EventFocus, since: number): IoEvent[] {
  const kills = events.filter(({ kind, at }) => kind === 'kill' && at >= since && at <= until);
  return [...Map.groupBy(kills, ({ node }) => node).values()].flatMap((own) => {
    const distinct = own.filter(({ at }, i) => at - (own[i - 1]?.at ?? -Infinity) > CLOCK_SLACK_NS);
    return [...distinct.slice(0, 1), ...distinct.slice(-1)];
  });
}

function findLostWrites({ events, suspects, until }: EventFocus, since: number): IoEvent[] {
  return events
    .filter((event) => isFailedOrLost(event) && suspects.includes(event.node) && event.at >= since && event.at <= until)
    .slice(-LOST_WRITES_MAX);
}

/** What each suspect wrote last during the faults that were active at this time: the state with which it came back. */
function findLastWritesDuringFaults({ events, faults, suspects, until }: EventFocus, time: number): IoEvent[] {
  return faults.flatMap(({ startedAt, endedAt }) => {
    if (startedAt > time || endedAt === null || endedAt < time || endedAt > until) return [];
    const writes = events.filter(({ kind, at }) => kind === 'write' && at >= startedAt && at < endedAt);
    return suspects.flatMap((suspect) => writes.findLast(({ node }) => node === suspect) ?? []);
  });
}

/** What the node that served a call wrote, synced and exchanged with other nodes meanwhile. */
function findEventsDuring({ events }: EventIndex, { operation, request }: TracedCall): IoEvent[] {
  const server = request?.peer ?? operation.node ?? '';
  return events
    .filter((event) => isDuring(event, operation) && event.number > (request?.number ?? 0))
    .filter((event) => nodesOf(event).includes(server) && !involvesClient(event) && event.kind !== 'kill')
    .slice(0, NEARBY_EVENTS_MAX);
}

/** The last things that the suspects did or were sent, without repetitions. The latest comes first. */
function findLastEvents({ events, suspects, until }: EventFocus): IoEvent[] {
  const own = events.filter(
    (event) => event.at <= until + CLOCK_SLACK_NS && nodesOf(event).some((node) => suspects.includes(node)),
  );
  return dropRepetitions(own.reverse()).slice(0, NEARBY_EVENTS_MAX);
}

/**
 * For each fault that ended after `since`, the first exchanges of the pairs of nodes that it had kept apart: those
 * between which, in at least one direction, nothing got through while it lasted.
 */
function findExchangesAfterHeals({ sends, receives, faults, until }: EventFocus, since: number): IoEvent[] {
  const receivedAt = (send: IoEvent): number => receives.get(send)?.at ?? Infinity;
  const delivered = sends.filter((send) => !involvesClient(send) && receivedAt(send) <= until);
  const links = [...Map.groupBy(delivered, (send) => nodesOf(send).sort().join(' ')).values()];
  // A write is most likely lost at the first heal after it. Without a write, the latest heal matters most.
  return (since > 0 ? faults : faults.toReversed()).flatMap(({ startedAt, endedAt }) => {
    if (endedAt === null || endedAt < since) return [];
    return links.flatMap((link) => {
      const during = link.filter((send) => send.at > startedAt + CLOCK_SLACK_NS && receivedAt(send) < endedAt);
      if (new Set(during.map(({ node }) => node)).size === 2) return [];
      return dropRepetitions(link.filter((send) => receivedAt(send) >= endedAt)).slice(0, SENDS_PER_HEALED_LINK);
    });
  });
}

const dropRepetitions = (events: readonly IoEvent[]): IoEvent[] =>
  keepFirstByKey(events, (event) => `${routeOf(event)} ${bytesOf(event)}`);

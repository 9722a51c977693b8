/**
 * Sentences about the nodes and faults around an anomaly, such as which side of a partition a node was on, or what
 * preceded a kill. The record proves each one independently. None claims a cause, and unknown facts are left out.
 */

import { endTimeOf, type Operation } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { field } from '../../json-field.ts';
import { moment, stretch, type TimeScale } from '../../times.ts';
import { capital, count, inWords, isRead, listed, shortened, verb } from '../../wording.ts';
import { showsNoEffect } from '../faults/describe.ts';
import { faultPeriodsOf } from '../faults/periods.ts';
import { hasGroups } from '../nodes/groups.ts';
import { killTimes } from '../nodes/kill-times.ts';
import { shareOf, sidesAt } from '../nodes/partition-sides.ts';
import { attendance, inOrder, nodeStateAt } from '../nodes/timeline.ts';
import { type SentenceContext, type Witnesses, witnessesOf } from './context.ts';

/** Readers can't take in more facts than this at a glance. */
const FACTS_MAX = 4;

/** At most four sentences; empty if nothing is known. `scale` is the time format used throughout this anomaly. */
export function situationOf(context: SentenceContext, scale: TimeScale): readonly string[] {
  const witnesses = witnessesOf(context);
  if (witnesses === null) return [];
  return [
    ...sideFacts(context, witnesses),
    ...laterFaults(context, witnesses, scale),
    ...pauses(context, witnesses, scale),
  ].slice(0, FACTS_MAX);
}

/**
 * Says what a node did, e.g. "acknowledged the write". Adds the client's name to tell two reads, or two writes, apart.
 */
export function deedOf(operation: Operation, { seen, other }: Witnesses): string {
  const alike = other !== null && isRead(other) === isRead(seen) && (isRead(seen) || other.f === seen.f);
  const noun = verb(operation.f);
  const what = alike ? `client ${operation.process}'s ${noun}` : `the ${noun}`;
  if (operation.outcome !== 'ok') return `was asked for ${what}`;
  return `${isRead(operation) ? 'answered' : 'acknowledged'} ${what}`;
}

function named(operation: Operation, witnesses: Witnesses): string {
  return `${shortened(operation.node ?? '', 24)}, which ${deedOf(operation, witnesses)},`;
}

function sideFacts(context: SentenceContext, witnesses: Witnesses): string[] {
  const { data } = context;
  const { seen, other } = witnesses;
  const out: string[] = [];
  let before: { readonly fault: FaultRecord; readonly side: readonly string[] } | null = null;
  for (const operation of [other, seen]) {
    if (operation === null || operation.node === null || operation.outcome !== 'ok') continue;
    const at = endTimeOf(operation);
    const split = sidesAt(data, at);
    const side = split?.sides.find((one) => one.includes(operation.node as string));
    // The partition must cover the whole read; otherwise the answer may predate it.
    if (split === null || side === undefined || (isRead(operation) && split.fault.startedAt > operation.invokedAt))
      continue;
    const who = named(operation, witnesses);
    if (before !== null && before.fault === split.fault && before.side.join() === side.join()) {
      out.push(`${who} was on the same side.`);
      continue;
    }
    if (hasGroups(data)) {
      out.push(`${who} was cut off from ${listed(data.trial.nodes.filter((node) => !side.includes(node)))}.`);
      continue;
    }
    const { has, of, unit, majority } = shareOf(data, side, at);
    const { call, end } = attendance(context.spans, operation);
    // Don't mention a majority if the node's role or term changed since the call. It would wrongly seem to justify the
    // answer.
    const changed = call !== null && end !== null && (call.role !== end.role || call.term !== end.term);
    const counted = majority ? (changed ? '' : ', a majority') : ', not a majority';
    const share = `${count(has)} of ${count(of)} ${unit}${counted}`;
    const term = end?.term ?? null;
    const then = changed ? ` when it ${isRead(operation) ? 'answered' : 'acknowledged'}` : '';
    const others = data.trial.nodes.length - 1;
    out.push(
      side.length === 1
        ? `${who} was cut off from the other ${inWords(others)}: its side was ${share}.`
        : `${who} was ${term === null ? 'on' : `in term ${term}${then}, on`} the side {${inOrder(side).join(',')}}: ${share}.`,
    );
    before = { fault: split.fault, side };
  }
  return out;
}

/** Describes the kills and partitions that happened between the acknowledged write and the impossible answer. */
function laterFaults({ data }: SentenceContext, { seen, other }: Witnesses, scale: TimeScale): string[] {
  if (other === null || other.outcome !== 'ok' || isRead(other)) return [];
  const acknowledged = endTimeOf(other);
  const noun = `the ${verb(other.f)}`;
  const out: string[] = [];
  const ack = `acknowledged at ${moment(acknowledged, scale)}`;
  const strikes = faultPeriodsOf(data).filter(({ strike }) => strike !== undefined);
  for (const fault of [...data.faults, ...strikes]) {
    if (showsNoEffect(fault)) continue;
    const { hungAt, killedAt, deadBy } = killTimes(fault, data.nodeEvents);
    if (killedAt <= acknowledged || killedAt >= endTimeOf(seen)) continue;
    if (fault.kind === 'partition') {
      if (fault.startedAt <= seen.invokedAt)
        out.push(
          `The partition began after ${noun} was acknowledged (${ack}, partition at ${moment(fault.startedAt, scale)}).`,
        );
    } else if (fault.kind === 'kill') {
      const all = data.trial.nodes.length > 1 && data.trial.nodes.every((node) => fault.targets.includes(node));
      const met = [seen.node, other.node].some((node) => node !== null && fault.targets.includes(node));
      // With roles, the data is often not on the node that answered.
      if (!all && !met && !hasGroups(data)) continue;
      const everyNode = data.trial.nodes.length === 2 ? 'Both nodes' : `All ${inWords(data.trial.nodes.length)} nodes`;
      const who = all ? everyNode : listed(inOrder(fault.targets));
      const were = all || fault.targets.length > 1 ? 'were' : 'was';
      const order =
        hungAt === null || deadBy === null
          ? `(${ack}, kill at ${moment(deadBy ?? killedAt, scale)})`
          : `(${ack}; disks hung from ${moment(hungAt, scale)}, dead by ${moment(deadBy, scale)})`;
      const again = servedAgain(fault)
        ? `, and ${were} serving again by ${moment(fault.endedAt as number, scale)}`
        : '';
      out.push(`${capital(shortened(who, 80))} ${were} killed after ${noun} was acknowledged ${order}${again}.`);
    }
  }
  return out;
}

/** Whether the evidence shows that every killed node served again. If so, `endedAt` is when the last one did. */
function servedAgain(fault: FaultRecord): boolean {
  if (fault.kind !== 'kill' || fault.endedAt === null) return false;
  const restarted = field(field(fault.effect, 'whileItLasted'), 'restarted');
  return (
    Array.isArray(restarted) &&
    restarted.length >= fault.targets.length &&
    restarted.every((one) => field(one, 'served') === true || field(one, 'serving') === true)
  );
}

function pauses({ data, spans }: SentenceContext, witnesses: Witnesses, scale: TimeScale): string[] {
  const out: string[] = [];
  for (const operation of [witnesses.other, witnesses.seen]) {
    if (operation === null || operation.node === null) continue;
    const { node } = operation;
    const pause = faultPeriodsOf(data).find(
      (fault) =>
        fault.kind === 'pause' &&
        !showsNoEffect(fault) &&
        fault.targets.includes(node) &&
        fault.startedAt < endTimeOf(operation) &&
        (fault.endedAt === null || fault.endedAt > operation.invokedAt),
    );
    if (pause === undefined) continue;
    const when =
      pause.endedAt === null
        ? `from ${moment(pause.startedAt, scale)} on`
        : `from ${stretch(pause.startedAt, pause.endedAt, scale)}`;
    const before = nodeStateAt(spans, node, pause.startedAt);
    const as = before?.role === 'leader' ? `, as leader${before.term === null ? '' : ` of term ${before.term}`}` : '';
    out.push(`${named(operation, witnesses)} was paused ${when}${as}.`);
  }
  return out;
}

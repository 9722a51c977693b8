/**
 * Writes sentences about the nodes and faults around an anomaly, such as which side of a partition a node was on. Each
 * follows from the trial's record, and none claims a cause. They concern two witnesses: the operation whose answer is
 * `impossible`, and the one that it `contradicted`, such as a stale read and the write that it missed.
 */

import type { Witnesses } from '../../../checker/loss/fate.ts';
import { findInterveningFaults } from '../../../diagnosis/faults/intervening.ts';
import { findFaultsDuring, showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { hasGroups } from '../../../diagnosis/nodes/groups.ts';
import type { MinorityLeader } from '../../../diagnosis/nodes/minority-leaders.ts';
import { findPartitionAt, measureSide } from '../../../diagnosis/nodes/partition-sides.ts';
import { findServingStates, isSameRole, lastReportOf, nodeStateAt } from '../../../diagnosis/nodes/timeline.ts';
import { isPlainRead } from '../../../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { blocksLinks, freezesNodes, stopsCleanly } from '../../../nemesis/lookup.ts';
import { formatCount, joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { formatDuration, formatTime, formatTimeRange, type TimeScale } from '../../times.ts';
import { capitalize, operationNounOf, spellNumber } from '../../wording.ts';
import { faultNameOf } from '../faults/describe.ts';
import { formatNodeName, sortNodeNames } from '../nodes/describe.ts';
import type { SentenceContext } from './context.ts';

/** Readers can't take in more facts than this at a glance. */
const FACTS_MAX = 4;

/** At most four sentences; empty if nothing is known. `scale` is the time format used throughout this anomaly. */
export function describeSituation(context: SentenceContext, scale: TimeScale): readonly string[] {
  const { witnesses } = context;
  if (witnesses === null) return [];
  return [
    ...describePartitionSides(context, witnesses),
    ...describeInterveningFaults(context, witnesses, scale),
    ...describePauses(context, witnesses, scale),
  ].slice(0, FACTS_MAX);
}

/**
 * Says what a node did, e.g. "acknowledged the write". Adds the client's name to tell two reads, or two writes, apart.
 */
function describeNodeAction(operation: Operation, { impossible, contradicted }: Witnesses): string {
  const needsClientName =
    contradicted !== null &&
    isPlainRead(contradicted) === isPlainRead(impossible) &&
    (isPlainRead(impossible) || contradicted.f === impossible.f);
  const noun = operationNounOf(operation.f);
  const object = needsClientName ? `client ${operation.process}'s ${noun}` : `the ${noun}`;
  if (operation.outcome !== 'ok') return `was asked for ${object}`;
  return `${isPlainRead(operation) ? 'answered' : 'acknowledged'} ${object}`;
}

function introduceNode(operation: Operation, witnesses: Witnesses): string {
  return `${formatNodeName(operation.node ?? '')}, which ${describeNodeAction(operation, witnesses)},`;
}

function describePartitionSides(context: SentenceContext, witnesses: Witnesses): string[] {
  const { data } = context;
  const { impossible, contradicted } = witnesses;
  const sentences: string[] = [];
  let previous: { readonly fault: FaultRecord; readonly side: readonly string[] } | null = null;
  for (const operation of [contradicted, impossible]) {
    if (operation === null || operation.node === null || operation.outcome !== 'ok') continue;
    const at = endTimeOf(operation);
    const partition = findPartitionAt(data, at);
    const side = partition?.sides.find((nodes) => nodes.some((node) => node === operation.node));
    // The partition must cover the whole read; otherwise the answer may predate it.
    if (
      partition === null ||
      side === undefined ||
      (isPlainRead(operation) && partition.fault.startedAt > operation.invokedAt)
    )
      continue;
    const subject = introduceNode(operation, witnesses);
    if (previous !== null && previous.fault === partition.fault && previous.side.join() === side.join()) {
      sentences.push(`${subject} was on the same side.`);
      continue;
    }
    if (hasGroups(data)) {
      sentences.push(
        `${subject} was cut off from ${joinWithAnd(data.trial.nodes.filter((node) => !side.includes(node)))}.`,
      );
      continue;
    }
    const { size, total, unit, isMajority } = measureSide(data, side, at);
    const { call, end } = findServingStates(context.spans, operation);
    // Don't mention a majority if the node's role or term changed since the call. It would wrongly seem to justify the
    // answer.
    const hasRoleOrTermChanged = call !== null && end !== null && (end.gap !== undefined || !isSameRole(call, end));
    const majorityNote = isMajority ? (hasRoleOrTermChanged ? '' : ', a majority') : ', not a majority';
    const share = `${formatCount(size)} of ${formatCount(total)} ${unit}${majorityNote}`;
    const term = end?.term ?? null;
    const timeNote = hasRoleOrTermChanged ? ` when it ${isPlainRead(operation) ? 'answered' : 'acknowledged'}` : '';
    const others = data.trial.nodes.length - 1;
    sentences.push(
      side.length === 1
        ? `${subject} was cut off from the other ${spellNumber(others)}: its side was ${share}.`
        : `${subject} was ${term === null ? 'on' : `in term ${term}${timeNote}, on`} the side {${sortNodeNames(side).join(',')}}: ${share}.`,
    );
    previous = { fault: partition.fault, side };
  }
  return sentences;
}

/** Describes the stops and partitions that happened between the acknowledged write and the impossible answer. */
function describeInterveningFaults(
  { data, periods }: SentenceContext,
  { impossible, contradicted }: Witnesses,
  scale: TimeScale,
): string[] {
  if (contradicted === null || contradicted.outcome !== 'ok' || isPlainRead(contradicted)) return [];
  const ack = `acknowledged at ${formatTime(endTimeOf(contradicted), scale)}`;
  const order = `after the ${operationNounOf(contradicted.f)} was acknowledged`;
  const everyNode = data.trial.nodes.length === 2 ? 'Both nodes' : `All ${spellNumber(data.trial.nodes.length)} nodes`;
  return findInterveningFaults(data, contradicted, impossible).map(({ fault, at, hitsAll }) => {
    const { startedAt, endedAt, targets } = fault;
    if (blocksLinks(fault)) {
      const isFirst = !periods.some((other) => blocksLinks(other) && other.startedAt < startedAt);
      return `${isFirst ? 'The' : 'Another'} ${faultNameOf(fault)} began ${order} (${ack}, partition at ${formatTime(startedAt, scale)}).`;
    }
    const subject = hitsAll ? everyNode : joinWithAnd(sortNodeNames(targets));
    const were = targets.length > 1 ? 'were' : 'was';
    const restartNote =
      endedAt !== null && haveAllRestarted(fault) ? `, and ${were} serving again by ${formatTime(endedAt, scale)}` : '';
    const stopped = stopsCleanly(fault) ? 'stopped cleanly' : 'killed';
    return `${capitalize(truncate(subject, 80))} ${were} ${stopped} ${order} (${ack}, ${stopsCleanly(fault) ? 'SIGTERM at' : 'kill at'} ${formatTime(at, scale)})${restartNote}.`;
  });
}

/** Whether the evidence shows that every killed node served again. If so, `endedAt` is when the last one did. */
const haveAllRestarted = ({ targets, evidence: { restarted = [] } }: FaultRecord): boolean =>
  restarted.length >= targets.length && restarted.every(({ served, serving }) => served || serving);

function describePauses({ periods, spans }: SentenceContext, witnesses: Witnesses, scale: TimeScale): string[] {
  const sentences: string[] = [];
  for (const operation of [witnesses.contradicted, witnesses.impossible]) {
    if (operation === null || operation.node === null) continue;
    const { node } = operation;
    const pause = findFaultsDuring(periods, operation.invokedAt, endTimeOf(operation)).find(
      (fault) => freezesNodes(fault) && !showsNoEffect(fault) && fault.targets.includes(node),
    );
    if (pause === undefined) continue;
    const when =
      pause.endedAt === null
        ? `from ${formatTime(pause.startedAt, scale)} on`
        : `from ${formatTimeRange(pause.startedAt, pause.endedAt, scale)}`;
    const stateAtPause = nodeStateAt(spans, node, pause.startedAt);
    const report = stateAtPause && lastReportOf(stateAtPause);
    const leader = `leader${report?.term === null ? '' : ` of term ${report?.term}`}`;
    const roleNote = report?.role === 'leader' ? `, ${stateAtPause?.gap ? 'last polled as' : 'as'} ${leader}` : '';
    sentences.push(`${introduceNode(operation, witnesses)} was paused ${when}${roleNote}.`);
  }
  return sentences;
}

/** Describes a split brain: when the leader was elected, how many voters it could reach, and how many it needed. */
export function describeMinorityLeader(leader: MinorityLeader, scale: TimeScale): string {
  const { node, term, electedAt, share, until, acknowledgedWrites } = leader;
  const needed = Math.floor(share.total / 2) + 1;
  const name = formatNodeName(node);
  const elected = `${name} became leader of term ${term} ${leader.isPolled ? 'by' : 'at'} ${formatTime(electedAt, scale)} with at most ${share.size} of ${share.total} ${share.unit} reachable; ${needed} are needed (split brain).`;
  if (acknowledgedWrites === 0) return elected;
  return `${elected} It acknowledged ${pluralize(acknowledgedWrites, 'change')} in the next ${formatDuration(until - electedAt)}.`;
}

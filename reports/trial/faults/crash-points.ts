/**
 * Describes where in a node's work a kill or a power cut struck. Such a fault can wait for a crash point: just before
 * or after a call on a file, or a send. The nemesis records the point that was reached in the fault's `asked`
 * parameters.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { isRecoverySite } from '../../../history/crash-sites.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { truncate } from '../../../runtime/text.ts';
import { fieldOf, textFieldOf } from '../../json-field.ts';
import { formatTime } from '../../times.ts';
import { formatClient, truncateMiddle } from '../../wording.ts';
import { findDroppedCopies } from '../loss/dropped-copies.ts';
import type { TrialData } from '../trial-data.ts';

/**
 * An answer that arrives within this time of a crash is attributed to the crashed node. A later one may come from
 * another node, to which the client's library has failed over.
 */
const IN_FLIGHT_NS = 15 * MS;

const FILE_VERBS = new Map([
  ['write', 'wrote to'],
  ['overwrite', 'overwrote a part of'],
  ['sync', 'synced'],
  ['truncate', 'set the size of'],
  ['allocate', 'allocated space for'],
  ['create', 'created'],
  ['rename', 'renamed a file to'],
  ['remove', 'removed'],
]);

/** "n1 was killed just after it answered client 3". Null unless one of the period's nodes reached a crash point. */
export function describeCrashPoint(period: FaultRecord, data: TrialData, preferredAnswer?: Operation): string | null {
  const node = textFieldOf(fieldOf(period.raw.asked, 'crashPoint'), 'node');
  if (node === null || !period.targets.includes(node)) return null;
  return `${describeCrash(period, node)} ${describeCrashMoment({ ...period, targets: [node] }, data, preferredAnswer)}`;
}

/** Continues a clause about the period's nodes: "just after it answered client 3, before it synced `wal/0.wal`". */
export function describeCrashMoment(period: FaultRecord, data: TrialData, preferredAnswer?: Operation): string | null {
  const point = fieldOf(period.raw.asked, 'crashPoint');
  const node = textFieldOf(point, 'node');
  if (node === null || !period.targets.includes(node)) return null;
  const subject = period.targets.length === 1 ? 'it' : truncate(node, 24);
  const crashedAfterReply = fieldOf(point, 'peer') === 'clients' && fieldOf(point, 'when') === 'after';
  // A client may silently use another node, so name one only if the node was seen to answer, or is the only node.
  const answers =
    crashedAfterReply || data.trial.nodes.length === 1
      ? findAnswersInFlight(data, node, period.facts.struckAt ?? 0)
      : [];
  const answer = answers.find((operation) => operation === preferredAnswer) ?? answers.at(-1);
  const answering = answer && `just after ${subject} answered ${formatClient(answer, data.notation)}`;
  const dropped = findDroppedCopies(data, diagnose(data).primary).filter(
    (copy) => copy.node === node && copy.stop.index === period.index,
  );
  const clauses = [
    answering,
    answering && crashedAfterReply ? null : describeSystemCall(point, subject),
    describePendingWrite(
      point,
      dropped.map(({ file }) => file),
    ),
  ];
  return clauses.filter(Boolean).join(', ');
}

/** The operations that the node must have answered before it stopped, because their answers arrived just afterwards. */
function findAnswersInFlight({ operations, nodeEvents }: TrialData, node: string, at: number): Operation[] {
  const restart = nodeEvents.find((event) => event.node === node && event.kind === 'started' && event.at > at);
  const until = Math.min(at + IN_FLIGHT_NS, restart?.at ?? Infinity);
  return operations
    .filter((operation) => operation.node === node && operation.outcome === 'ok' && operation.invokedAt < at)
    .filter((operation) => endTimeOf(operation) >= at && endTimeOf(operation) < until)
    .sort((a, b) => endTimeOf(a) - endTimeOf(b));
}

function describeSystemCall(point: Json, subject: string): string {
  const when = fieldOf(point, 'when') === 'before' ? 'just before' : 'just after';
  const file = textFieldOf(point, 'file');
  const peer = textFieldOf(point, 'peer');
  const verb = FILE_VERBS.get(textFieldOf(point, 'call') ?? '');
  const action =
    verb === undefined
      ? `sent data${peer === null ? '' : ` to ${peer === 'clients' ? 'a client' : truncate(peer, 24)}`}`
      : `${verb} ${file === null ? 'its files' : formatPath(file)}`;
  return `${when} ${subject} ${action}${isRecoverySite(textFieldOf(point, 'site') ?? '') ? ' during its recovery' : ''}`;
}

/** A node always has some file to write or sync, so this names only one that lost the missing value. */
function describePendingWrite(point: Json, filesWithValue: readonly Json[]): string | null {
  const firstPathIn = (name: string) => [fieldOf(point, name)].flat().find((path) => filesWithValue.includes(path));
  const unwritten = firstPathIn('unwritten');
  const unsynced = firstPathIn('unsynced');
  if (typeof unwritten === 'string') return `before it wrote ${formatPath(unwritten)}`;
  const isWorthMentioning = typeof unsynced === 'string' && fieldOf(point, 'call') !== 'sync';
  return isWorthMentioning ? `before it synced ${formatPath(unsynced)}` : null;
}

const formatPath = (path: string): string =>
  path === '' || path === '.' ? 'its folder' : `\`${truncateMiddle(path, 80)}\``;

/**
 * Describes the crash that is most relevant to an anomaly. For a lost write, that is the first crash after the write
 * began. Otherwise it is the last crash between the start of the anomaly's `core` (its minimal violating subhistory)
 * and the anomaly.
 */
export function describeAnomalyCrashPoint(data: TrialData, { core, at }: Anomaly, lostWrite?: Operation): string[] {
  const coreIndexes = new Set(core);
  const from = (lostWrite ?? data.operations.find(({ index }) => coreIndexes.has(index)))?.invokedAt ?? 0;
  const crashes = diagnose(data)
    .periods.filter((fault) => ['kill', 'power'].includes(fault.kind) && fault.targets.length > 0)
    .filter(({ startedAt }) => startedAt >= from && startedAt <= at);
  const nearest = crashes.at(lostWrite === undefined ? -1 : 0);
  if (nearest === undefined) return [];
  // Nodes that restart at different times have different periods.
  const struckNode = textFieldOf(fieldOf(nearest.raw.asked, 'crashPoint'), 'node') ?? lostWrite?.node ?? '';
  const crash =
    crashes.find(({ index, targets }) => index === nearest.index && targets.includes(struckNode)) ?? nearest;
  const inFlight = crash.targets.flatMap((node) => findAnswersInFlight(data, node, crash.startedAt));
  const answer = inFlight.find(({ index }) => coreIndexes.has(index));
  const description =
    describeCrashPoint(crash, data, lostWrite ?? answer) ??
    (answer &&
      `${describeCrash(crash, answer.node ?? '')} while ${formatClient(answer, data.notation)}'s answer was on its way`);
  // Of a crash and a second one during its recovery, either may have done the harm.
  const second = crashes.find((other) => other.index === crash.index + 1 && describeCrashPoint(other, data));
  const isInRecovery = second && isRecoverySite(textFieldOf(fieldOf(second.raw.asked, 'crashPoint'), 'site') ?? '');
  const sequel = isInRecovery ? ` Then ${describeCrashPoint(second, data)}.` : '';
  const others = new Set(crashes.map(({ index }) => index)).size - (isInRecovery ? 2 : 1);
  const doubt =
    others > 0 ? ` The cause may also be ${others === 1 ? 'one other crash' : `one of ${others} other crashes`}.` : '';
  return description ? [`At ${formatTime(crash.startedAt)}, ${description}.${sequel}${doubt}`] : [];
}

const describeCrash = ({ kind }: FaultRecord, node: string): string =>
  `${truncate(node, 24)} ${kind === 'power' ? 'lost power' : 'was killed'}`;

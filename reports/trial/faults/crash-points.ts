/**
 * Describes where in a node's work a kill or a power cut struck. Such a fault can wait for a crash point: just before
 * or after a sync, a rename or a send. The nemesis records the point that was reached in the fault's `asked`
 * parameters.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { fieldOf, numberFieldOf, textFieldOf } from '../../json-field.ts';
import { formatTime } from '../../times.ts';
import { formatClient, truncate, truncateMiddle } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

/**
 * An answer that arrives within this time of a crash is attributed to the crashed node. A later one may come from
 * another node, to which the client's library has failed over.
 */
export const IN_FLIGHT_NS = 15 * MS;

/** When a fault that waited for a crash point struck, whether or not the point was reached. Null for other faults. */
export const strikeTimeOf = ({ asked }: FaultRecord): number | null => numberFieldOf(asked, 'struckAt');

/** "n1 was killed after answering client 3, before it synced `wal/0.wal`". Null if no crash point was reached. */
export function describeCrashPoint(fault: FaultRecord, data: TrialData, preferredAnswer?: Operation): string | null {
  const point = fieldOf(fault.asked, 'crashPoint');
  const node = textFieldOf(point, 'node');
  if (node === null) return null;
  const crashedAfterReply = fieldOf(point, 'peer') === 'clients' && fieldOf(point, 'when') === 'after';
  // A client may silently use another node, so name one only if the node was seen to answer, or is the only node.
  const answers =
    crashedAfterReply || data.trial.nodes.length === 1 ? findAnswersInFlight(data, node, strikeTimeOf(fault) ?? 0) : [];
  const answer = answers.find((operation) => operation === preferredAnswer) ?? answers.at(-1);
  const answering = answer && `after answering ${formatClient(answer, data.notation)}`;
  const clauses = [
    answering,
    answering && crashedAfterReply ? null : describeSystemCall(point),
    describePendingWrite(point),
  ];
  return `${describeCrash(fault, node)} ${clauses.filter(Boolean).join(', ')}`;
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

function describeSystemCall(point: Json): string {
  const when = fieldOf(point, 'when') === 'before' ? 'just before' : 'just after';
  const file = textFieldOf(point, 'file');
  const peer = textFieldOf(point, 'peer');
  switch (fieldOf(point, 'call')) {
    case 'sync':
      return `${when} it synced ${file === null ? 'its files' : formatPath(file)}`;
    case 'rename':
      return `${when} it renamed a file${file === null ? '' : ` to ${formatPath(file)}`}`;
    default:
      return `${when} it sent data${peer === null ? '' : ` to ${peer === 'clients' ? 'a client' : truncate(peer, 24)}`}`;
  }
}

function describePendingWrite(point: Json): string | null {
  const firstPathIn = (name: string) => [fieldOf(point, name)].flat()[0];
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
  const timeOf = (fault: FaultRecord): number => strikeTimeOf(fault) ?? fault.startedAt;
  const coreIndexes = new Set(core);
  const from = (lostWrite ?? data.operations.find(({ index }) => coreIndexes.has(index)))?.invokedAt ?? 0;
  const crashes = data.faults
    .filter((fault) => ['kill', 'power'].includes(fault.kind) && fault.targets.length > 0)
    .filter((fault) => timeOf(fault) >= from && timeOf(fault) <= at)
    .sort((a, b) => timeOf(a) - timeOf(b));
  const crash = crashes.at(lostWrite === undefined ? -1 : 0);
  if (crash === undefined) return [];
  const inFlight = crash.targets.flatMap((node) => findAnswersInFlight(data, node, timeOf(crash)));
  const answer = inFlight.find(({ index }) => coreIndexes.has(index));
  const description =
    describeCrashPoint(crash, data, lostWrite ?? answer) ??
    (answer &&
      `${describeCrash(crash, answer.node ?? '')} while ${formatClient(answer, data.notation)}'s answer was on its way`);
  return description ? [`At ${formatTime(timeOf(crash))}, ${description}.`] : [];
}

const describeCrash = ({ kind }: FaultRecord, node: string): string =>
  `${truncate(node, 24)} ${kind === 'power' ? 'lost power' : 'was killed'}`;

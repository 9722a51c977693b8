/** Says between which two system calls a kill or a power cut struck. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { field, numberField, textField } from '../../json-field.ts';
import { moment } from '../../times.ts';
import { client, shortened, withoutMiddle } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

/** A later answer may come from another node, to which the client's library has turned. */
export const IN_FLIGHT_NS = 15 * MS;

/** When a fault that waited for a crash point struck, whether or not its node came there. Null for other faults. */
export const struckAt = ({ asked }: FaultRecord): number | null => numberField(asked, 'struckAt');

/** "n1 was killed after answering client 3, before it synced `wal/0.wal`". Null if no crash point was reached. */
export function crashPointWords(fault: FaultRecord, data: TrialData, suspect?: Operation): string | null {
  const point = field(fault.asked, 'crashPoint');
  const node = textField(point, 'node');
  if (node === null) return null;
  const isAnswer = field(point, 'peer') === 'clients' && field(point, 'when') === 'after';
  // A client may ask other nodes than its own without saying so.
  const answers = isAnswer || data.trial.nodes.length === 1 ? answersInFlight(data, node, struckAt(fault) ?? 0) : [];
  const answer = answers.find((one) => one === suspect) ?? answers.at(-1);
  const answering = answer && `after answering ${client(answer, data.notation)}`;
  const places = [answering, answering && isAnswer ? null : callWords(point), pendingWords(point)];
  return `${struck(fault, node)} ${places.filter(Boolean).join(', ')}`;
}

/** The operations that the node must have answered before it stopped, because their answers arrived just afterwards. */
function answersInFlight({ operations, nodeEvents }: TrialData, node: string, at: number): Operation[] {
  const restart = nodeEvents.find((event) => event.node === node && event.kind === 'started' && event.at > at);
  const until = Math.min(at + IN_FLIGHT_NS, restart?.at ?? Infinity);
  return operations
    .filter((one) => one.node === node && one.outcome === 'ok' && one.invokedAt < at)
    .filter((one) => endTimeOf(one) >= at && endTimeOf(one) < until)
    .sort((a, b) => endTimeOf(a) - endTimeOf(b));
}

function callWords(point: Json): string {
  const when = field(point, 'when') === 'before' ? 'just before' : 'just after';
  const file = textField(point, 'file');
  const peer = textField(point, 'peer');
  switch (field(point, 'call')) {
    case 'sync':
      return `${when} it synced ${file === null ? 'its files' : pathWords(file)}`;
    case 'rename':
      return `${when} it renamed a file${file === null ? '' : ` to ${pathWords(file)}`}`;
    default:
      return `${when} it sent data${peer === null ? '' : ` to ${peer === 'clients' ? 'a client' : shortened(peer, 24)}`}`;
  }
}

function pendingWords(point: Json): string | null {
  const [unwritten, unsynced] = ['unwritten', 'unsynced'].map((name) => [field(point, name)].flat()[0]);
  if (typeof unwritten === 'string') return `before it wrote ${pathWords(unwritten)}`;
  const isNews = typeof unsynced === 'string' && field(point, 'call') !== 'sync';
  return isNews ? `before it synced ${pathWords(unsynced)}` : null;
}

const pathWords = (path: string): string =>
  path === '' || path === '.' ? 'its folder' : `\`${withoutMiddle(path, 80)}\``;

/**
 * The crash point that belongs to an anomaly: that of the first crash after a lost write began. Otherwise, that of the
 * last crash before the anomaly, unless its whole proof came later.
 */
export function crashPointSentences(data: TrialData, { core, at }: Anomaly, lost?: Operation): string[] {
  const timeOf = (fault: FaultRecord): number => struckAt(fault) ?? fault.startedAt;
  const proof = new Set(core);
  const from = (lost ?? data.operations.find(({ index }) => proof.has(index)))?.invokedAt ?? 0;
  const crashes = data.faults
    .filter((fault) => ['kill', 'power'].includes(fault.kind) && fault.targets.length > 0)
    .filter((fault) => timeOf(fault) >= from && timeOf(fault) <= at)
    .sort((a, b) => timeOf(a) - timeOf(b));
  const crash = crashes.at(lost === undefined ? -1 : 0);
  if (crash === undefined) return [];
  const inFlight = crash.targets.flatMap((node) => answersInFlight(data, node, timeOf(crash)));
  const answer = inFlight.find(({ index }) => proof.has(index));
  const words =
    crashPointWords(crash, data, lost ?? answer) ??
    (answer && `${struck(crash, answer.node ?? '')} while ${client(answer, data.notation)}'s answer was on its way`);
  return words ? [`At ${moment(timeOf(crash))}, ${words}.`] : [];
}

const struck = ({ kind }: FaultRecord, node: string): string =>
  `${shortened(node, 24)} ${kind === 'power' ? 'lost power' : 'was killed'}`;

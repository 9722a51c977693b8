/**
 * Describes where in a node's work a kill or a power cut struck. Such a fault can wait for a crash point: just before
 * or after a call on a file, or a send.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { selectFaults } from '../../../diagnosis/faults/anomaly-faults.ts';
import { findAnswersInFlight, type ReachedCrashPoint, reachedCrashPointOf } from '../../../diagnosis/faults/crashes.ts';
import { groupPeriodsByFault } from '../../../diagnosis/faults/nearby.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import type { Findings } from '../../../diagnosis/findings.ts';
import { findDroppedCopies } from '../../../diagnosis/io/dropped-copies.ts';
import { fileOfSite, phaseOfSite } from '../../../history/crash-sites.ts';
import type { Operation } from '../../../history/operation.ts';
import { crashesNodes } from '../../../nemesis/lookup.ts';
import { pluralize } from '../../../runtime/text.ts';
import { formatTime } from '../../times.ts';
import { formatClient, truncateMiddle } from '../../wording.ts';
import { formatNodeName } from '../nodes/describe.ts';
import type { TrialData } from '../trial-data.ts';
import { faultNameOf } from './describe.ts';

const CRASHES_MAX = 3;
const FILE_VERBS = new Map([
  ['write', 'wrote to'],
  ['overwrite', 'overwrote a part of'],
  ['sync', 'synced'],
  ['truncate', 'truncated or extended'],
  ['allocate', 'allocated space for'],
  ['create', 'created'],
  ['rename', 'renamed a file to'],
  ['remove', 'removed'],
]);

const PHASE_CLAUSES = { recovery: ' during its recovery', service: '', closing: ' while it closed after SIGTERM' };

/** "n1 was killed just after it answered client 3". Null unless one of the period's nodes reached a crash point. */
export function describeCrashPoint(period: FaultPeriod, data: TrialData, preferredAnswer?: Operation): string | null {
  const node = reachedCrashPointOf(period)?.node;
  if (node === undefined) return null;
  return `${describeCrash(period, node)} ${describeCrashMoment({ ...period, targets: [node] }, data, preferredAnswer)}`;
}

/** Continues a clause about the period's nodes: "just after it answered client 3, before it synced `wal/0.wal`". */
export function describeCrashMoment(period: FaultPeriod, data: TrialData, preferredAnswer?: Operation): string | null {
  const point = reachedCrashPointOf(period);
  if (point === null) return null;
  const subject = period.targets.length === 1 ? 'it' : formatNodeName(point.node);
  const crashedAfterReply = point.peer === 'clients' && point.when === 'after';
  // A client may silently use another node, so name one only if the node was seen to answer, or is the only node.
  const mayNameClient = crashedAfterReply || data.trial.nodes.length === 1;
  const answers = mayNameClient ? findAnswersInFlight(data, point.node, period.facts.struckAt ?? 0) : [];
  const answer = answers.find((operation) => operation === preferredAnswer) ?? answers.at(-1);
  const filesWithValue = findDroppedCopies(data, diagnose(data).primary)
    .filter(({ node, stop }) => node === point.node && stop.index === period.index)
    .map(({ file }) => file);
  const clauses = [
    answer && `just after ${subject} answered ${formatClient(answer, data.notation)}`,
    answer && crashedAfterReply ? null : describeSystemCall(point, subject),
    describePendingWrite(point, filesWithValue),
  ];
  return clauses.filter(Boolean).join(', ');
}

function describeSystemCall(
  { when = 'after', call = '', site = '', file = fileOfSite(site), peer, firstStart }: ReachedCrashPoint,
  subject: string,
): string {
  const verb = FILE_VERBS.get(call);
  const action =
    verb === undefined
      ? `sent data${peer === undefined ? '' : ` to ${peer === 'clients' ? 'a client' : formatNodeName(peer)}`}`
      : `${verb} ${file === undefined ? 'its files' : formatPath(file)}`;
  return `just ${when} ${subject} ${action}${firstStart ? ' during its first start' : PHASE_CLAUSES[phaseOfSite(site)]}`;
}

/** A node always has some file to write or sync, so this names only one that lost the missing value. */
function describePendingWrite(point: ReachedCrashPoint, filesWithValue: readonly string[]): string | null {
  const unwritten = point.unwritten?.find((path) => filesWithValue.includes(path));
  const unsynced = point.unsynced?.find((path) => filesWithValue.includes(path));
  if (unwritten !== undefined) return `before it wrote ${formatPath(unwritten)}`;
  return unsynced !== undefined && point.call !== 'sync' ? `before it synced ${formatPath(unsynced)}` : null;
}

function formatPath(path: string): string {
  if (path === '(deleted)') return 'a deleted file';
  return path === '' || path === '.' ? 'its folder' : `\`${truncateMiddle(path, 80)}\``;
}

/**
 * The needed crashes, or else the likeliest, in order of time. Empty unless one of them reached its point, or overtook
 * an answer of the proof.
 */
export function describeAnomalyCrashPoint(data: TrialData, anomaly: Anomaly): string[] {
  const diagnosis = diagnoseAnomaly(data, anomaly);
  const periods = selectFaults(diagnosis.faults, diagnosis.blame ? 'needed' : 'possible-crash');
  const crashes = groupPeriodsByFault(periods.filter(crashesNodes));
  const named = crashes
    .slice(0, CRASHES_MAX)
    .flatMap((parts) => parts.find(reachedCrashPointOf) ?? parts.slice(0, 1))
    .sort((a, b) => a.startedAt - b.startedAt)
    .map((period) => ({ period, moment: describeKnownMoment(period, data, diagnosis) }));
  if (named.every(({ moment }) => moment === null)) return [];
  const hasTwin = (period: FaultPeriod): boolean =>
    named.some((other) => other.period !== period && faultNameOf(other.period) === faultNameOf(period));
  const sentences = named.map(({ period, moment }) =>
    moment === null
      ? `${hasTwin(period) ? 'Another' : 'The'} ${faultNameOf(period)} was at ${formatTime(period.startedAt)}.`
      : `At ${formatTime(period.startedAt)}, ${moment}.`,
  );
  const others = crashes.length - named.length;
  return others === 0
    ? sentences
    : [...sentences, `${pluralize(others, 'other crash', 'other crashes')} may matter too.`];
}

function describeKnownMoment(period: FaultPeriod, data: TrialData, { core, missing }: Findings): string | null {
  const [answer] = period.targets.flatMap((node) =>
    findAnswersInFlight({ ...data, operations: core }, node, period.startedAt),
  );
  const point = describeCrashPoint(period, data, missing?.write ?? answer);
  if (point !== null || answer === undefined) return point;
  return `${describeCrash(period, answer.node ?? '')} while ${formatClient(answer, data.notation)}'s answer was on its way`;
}

const describeCrash = ({ traits }: FaultPeriod, node: string): string =>
  `${formatNodeName(node)} ${traits.words?.happened}`;

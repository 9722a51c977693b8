/**
 * Decides how far a missing value had got on the node that answered without it. Finding a value in some bytes is
 * evidence; not finding it is none, because it may be compressed, split or in a mapped file. So the stages tell
 * "did not happen" from "was not seen".
 */

import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import {
  CLIENT_NODE,
  CLOCK_SLACK_NS,
  type IoEvent,
  type IoRecord,
  type SyncEvent,
  type WriteEvent,
} from '../../history/io-events.ts';
import { collectScalars, endTimeOf, type Operation } from '../../history/operation.ts';
import type { TrialRecord } from '../record.ts';
import { type EventPlace, locateAnswer, type TracedCall } from './calls.ts';
import { type ByteRange, isDistinctive, overlaps } from './encodings.ts';
import { type EventIndex, nodesOf } from './event-index.ts';

/** What became of one copy of the value in a file. Of several copies, the one that comes first here counts. */
const COPY_STAGES = [
  'synced',
  'sync-unfinished',
  /** The unfinished sync began after the acknowledgement, so it may well be that of a later write. */
  'sync-late',
  'sync-failed',
  /** The record has a gap, or the bytes were moved or overwritten before a sync. */
  'sync-unseen',
  'other-file-synced',
  'never-synced',
  'write-unfinished',
  'write-failed',
] as const;

export interface DiskCopy {
  readonly stage: (typeof COPY_STAGES)[number];
  readonly write: WriteEvent;
  /** Whether a power cut before the answer undid the value's bytes. */
  readonly isUndone: boolean;
  /** The call with which the node itself truncated or removed these bytes before the answer. */
  readonly discardedBy: IoEvent | undefined;
  /** The node's first kill between the write and the answer. The stage is as of then. */
  readonly kill: Extract<IoEvent, { kind: 'kill' }> | undefined;
}

export type ValueProgress = {
  readonly node: string;
  readonly call: TracedCall;
  /** False if the bytes that matched may be something else, or if the answer was not found among the events. */
  readonly isCertain: boolean;
} & (
  | DiskCopy
  /** With 'cut-off', the node read nothing at all from other nodes between the call and the answer. */
  | { readonly stage: 'cut-off' | 'arrival-unseen'; readonly lateByNs: number | null }
  /** `writes` are the node's file writes during the call, which may hold the value in a form that is not recognised. */
  | { readonly stage: 'write-unseen'; readonly writes: readonly WriteEvent[]; readonly undoneAt: number | undefined }
);

/** The nodes' events that show them to have a call's value, in order. A message counts for a node once it is read. */
export function listSightings({ receives }: EventIndex, { carriers, operation }: TracedCall): IoEvent[] {
  return [...carriers.keys()]
    .filter((event) => event.node !== CLIENT_NODE || event.at <= endTimeOf(operation))
    .flatMap((event) => [event, receives.get(event) ?? event])
    .filter(({ node }) => node !== CLIENT_NODE)
    .sort((a, b) => a.number - b.number);
}

/**
 * `wrong` is the call whose answer lacks what `call` wrote. Null if that value was seen nowhere, or if another call
 * could account for the bytes that matched.
 */
export function findValueProgress(
  { operations }: TrialRecord,
  io: IoRecord,
  index: EventIndex,
  { call, wrong }: { readonly call: TracedCall; readonly wrong: TracedCall },
): ValueProgress | null {
  const { values, carriers } = call;
  const answer = locateAnswer(io.events, wrong);
  const sightings = listSightings(index, call);
  if (answer === undefined || values.length === 0 || sightings.length === 0) return null;
  const { node } = answer;
  const own = sightings.filter((event) => event.node === node);
  const inTime = own.filter(({ number }) => number < answer.number);
  const [copy] = inTime
    .filter((event) => event.kind === 'write')
    .flatMap((write) => (carriers.get(write) ?? []).map((match) => followCopy(io, call, write, match, answer)))
    .sort((a, b) => COPY_STAGES.indexOf(a.stage) - COPY_STAGES.indexOf(b.stage));
  const evidence = copy?.write ?? inTime[0];
  if (evidence === undefined) {
    const lateByNs = own[0] === undefined ? null : Math.max(0, own[0].at - answer.at);
    return {
      node,
      call,
      isCertain: true,
      stage: wasCutOff(io, node, call, answer) ? 'cut-off' : 'arrival-unseen',
      lateByNs,
    };
  }
  const isAmbiguous = operations.some((other) => other.invokedAt <= evidence.at && mayLookAlike(call, other));
  // If a power cut undid the best match for want of a sync, it matters little which call had written it.
  if (isAmbiguous && !(copy?.stage === 'never-synced' && copy.isUndone)) return null;
  const isCertain = !isAmbiguous && wrong.answer !== undefined && values.length === 1 && values.every(isDistinctive);
  if (copy !== undefined) return { node, call, isCertain, ...copy };
  const writes = sliceEvents(io, evidence, locateAnswer(io.events, call) ?? evidence)
    .between.filter((event) => event.kind === 'write')
    .filter((write) => write.node === node);
  const undoneAt = writes.find(({ lost }) => lost !== undefined && lost.at <= answer.at)?.lost?.at;
  return { node, call, isCertain, stage: 'write-unseen', writes, undoneAt };
}

/** A compare-and-set that expects a value carries it too. A short value may match in any change of its key. */
function mayLookAlike({ operation, values }: TracedCall, other: Operation): boolean {
  if (other === operation) return false;
  if (values.some(isDistinctive)) return values.some((value) => collectScalars(other.value).includes(value));
  return other.key === operation.key && !isReadOnlyOperation(other) && endTimeOf(other) >= operation.invokedAt;
}

/** The recorded events after `first` and before `last`, and whether these are all. */
function sliceEvents({ events }: IoRecord, first: IoEvent, last: EventPlace) {
  const between = events.filter(({ number }) => number > first.number && number < last.number);
  return { between, isComplete: between.length === last.number - first.number - 1 };
}

function wasCutOff(io: IoRecord, node: string, { operation, request }: TracedCall, answer: EventPlace): boolean {
  const start = io.events.findLast(({ at }) => at < operation.invokedAt - CLOCK_SLACK_NS);
  if (start === undefined || request === undefined || request.peer === node) return false;
  const isFromPeer = (event: IoEvent): boolean =>
    event.kind === 'receive' && event.node === node && event.peer !== node && !nodesOf(event).includes(CLIENT_NODE);
  const { between, isComplete } = sliceEvents(io, start, answer);
  // A node that never reads from others may share a file or a Unix socket with them, which makes no events.
  return isComplete && !between.some(isFromPeer) && io.events.some(isFromPeer);
}

function followCopy(io: IoRecord, call: TracedCall, write: WriteEvent, match: ByteRange, answer: EventPlace): DiskCopy {
  const later = sliceEvents(io, write, answer).between.filter(({ node }) => node === write.node);
  const kill = later.find((event) => event.kind === 'kill');
  const range = { from: write.offset + match.from, to: write.offset + match.to };
  const { lost } = write;
  const isUndone =
    lost !== undefined && lost.at <= answer.at && lost.ranges.some(([from, to]) => overlaps(range, { from, to }));
  const stage = decideStage(io, call, write, range, kill ?? answer);
  const change = later.find((event) => displaces(event, write.file, range));
  const isDiscard = (change?.kind === 'truncate' || change?.kind === 'remove') && change.end && !change.end.error;
  const discardedBy = isDiscard && !isUndone && change.lost === undefined ? change : undefined;
  return { stage: isUndone && stage === 'synced' ? 'sync-unseen' : stage, write, isUndone, discardedBy, kill };
}

/** `range` is the value's place in the file. */
function decideStage(
  io: IoRecord,
  call: TracedCall,
  write: WriteEvent,
  range: ByteRange,
  deadline: EventPlace,
): DiskCopy['stage'] {
  const { end, file } = write;
  if (end === null || end.after >= deadline.number) return 'write-unfinished';
  if (end.error !== undefined) return 'write-failed';
  const { between, isComplete } = sliceEvents(io, write, deadline);
  const own = between.filter(({ node }) => node === write.node);
  // A sync covers the writes that ended before it began. With O_DSYNC, it is part of one write, and covers no other.
  const isSameCall = (sync: SyncEvent): boolean => sync.number === write.number + 1 && sync.end?.at === end.at;
  const syncs = own
    .filter((event) => event.kind === 'sync')
    .filter(({ ofWrite = write.number }) => ofWrite === write.number)
    .filter((sync) => sync.number > end.after || isSameCall(sync));
  const covering = syncs.filter((sync) => sync.file === file || sync.file === '*');
  // After a failed sync, a later one may succeed without having written the bytes.
  const sync = covering.find((candidate) => candidate.end !== null && candidate.end.after < deadline.number);
  if (own.some((event) => event.number < (sync ?? deadline).number && displaces(event, file, range)))
    return 'sync-unseen';
  if (sync !== undefined) return sync.end?.error === undefined ? 'synced' : 'sync-failed';
  if (!isComplete) return 'sync-unseen';
  const acknowledgement = call.operation.outcome === 'ok' ? locateAnswer(io.events, call) : undefined;
  if (covering.some(({ number }) => number < (acknowledgement?.number ?? Infinity))) return 'sync-unfinished';
  if (covering.length > 0) return 'sync-late';
  return syncs.length > 0 ? 'other-file-synced' : 'never-synced';
}

/** Whether these bytes of the file may be others after the event. */
function displaces(event: IoEvent, file: string, range: ByteRange): boolean {
  if (event.kind === 'rename' || event.kind === 'remove') return event.file === file || event.to === file;
  if (event.kind === 'truncate') return event.file === file && (event.newSize ?? 0) < range.to;
  if (event.kind !== 'write' || event.file !== file) return false;
  return overlaps(range, { from: event.offset, to: event.offset + event.length });
}

/** Decides what became of the write that an anomaly is about: whether it was lost, not found, or only seen late. */

import {
  actsOn,
  isPlainRead,
  isReadOnlyOperation,
  isRegisterWrite,
  isSetWrite,
  isTransaction,
  storesValue,
} from '../../history/declarations/questions.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { endTimeOf } from '../../history/operation.ts';
import { LOSS_KINDS } from '../absence.ts';
import { toMapKey } from '../explain/detection.ts';
import { judgeOrError } from '../judge.ts';
import type { Anomaly } from '../verdict.ts';
import type { ExaminedHistory } from './losses.ts';
import { isAcknowledgedWrite } from './losses.ts';
import { listMissesOf, writtenValueOf } from './registers.ts';
import { findMessageElsewhere } from './spread.ts';

/**
 * The two operations that an anomaly sets against each other, such as a stale read and the write that it missed.
 * `contradicted` is null if the anomaly names only one.
 */
export interface Witnesses {
  readonly impossible: Operation;
  readonly contradicted: Operation | null;
}

export interface MissingWrite {
  /** The write, and the read that missed it. A drained queue has no single such read. */
  readonly write: Operation;
  readonly read: Operation | null;
  readonly isOfRegister: boolean;
}

export interface DataLoss extends MissingWrite {
  /** All acknowledged operations that are known to be lost. */
  readonly lost: ReadonlySet<Operation>;
  /** May be higher than the number of `lost`, if the verdict counted more than it named. */
  readonly count: number;
  /** False if more may be lost: in a register, a later write hides the loss of an earlier one. */
  readonly isExact: boolean;
}

export interface WriteFate {
  /**
   * - lost, not-found: see `Losses`.
   * - forgotten: a node found a key empty after it had served several of its values.
   * - late: the node lagged, or a later read saw the write.
   * - not-spread: a node never showed an element that another node still has, or may have.
   * - unread: an element was missed, and the history stopped before the final reads that would show its fate.
   * - unknown: the history does not tell, or the anomaly is about something else.
   */
  readonly fate: 'lost' | 'not-found' | 'forgotten' | 'late' | 'not-spread' | 'unread' | 'unknown';
  /** Set if the write was lost or not found. */
  readonly missing: MissingWrite | null;
  /** Set if it was lost. */
  readonly loss: DataLoss | null;
  /** Set if the write was only late for this read, but went missing afterwards. */
  readonly missingLater?: Operation;
  /** For an element that did not spread: a final read that has it, if there is one. */
  readonly heldBy?: Operation | null;
}

export const UNKNOWN_FATE: WriteFate = { fate: 'unknown', missing: null, loss: null };

/** Whether a set lacks an element. A broadcast that never arrived has its own kind of anomaly. */
export const isLostElement = ({ write }: MissingWrite): boolean => isSetWrite(write) && storesValue(write);

/** Kinds of anomaly that rest on one answer, which may only have been stale. */
const MISS_KINDS: readonly string[] = ['stale-read', 'nil-after-write', 'newer-then-older', 'lost-update'];

export const mayShowLoss = ({ shape }: Anomaly): boolean => LOSS_KINDS.includes(shape) || MISS_KINDS.includes(shape);

/** Takes an anomaly that `mayShowLoss`, with the operations of its core. */
export function decideFate(
  history: ExaminedHistory,
  anomaly: Anomaly,
  witnesses: Witnesses,
  core: readonly Operation[],
): WriteFate {
  if (LOSS_KINDS.includes(anomaly.shape)) return confirmLoss(history, anomaly, witnesses);
  const { impossible: read, contradicted } = witnesses;
  // An anomaly may name a read of the lost value instead of its write.
  const earlier = [contradicted ?? read, ...core.toReversed()].filter(
    (operation) => !isTransaction(operation) && endTimeOf(operation) < read.invokedAt,
  );
  const write =
    earlier.find((operation) => history.lost.has(operation)) ??
    earlier.find((operation) => history.notFound.has(operation) && isRegisterWrite(operation));
  if (write === undefined) return { ...UNKNOWN_FATE, fate: classifyMiss(history, anomaly, witnesses) };
  // What a node lacks after its own restart is not put down to lag.
  const isLate = createLateTest(history, write)(read) && !history.evidence.hasStopped(read.node, write, read);
  if (isLate && findMiss(history, write)?.isLate === false)
    return { ...UNKNOWN_FATE, fate: 'late', missingLater: write };
  const missing = { write, read, isOfRegister: !isSetOrListWrite(write) };
  return history.lost.has(write) ? buildLoss(history, missing) : { fate: 'not-found', missing, loss: null };
}

/** Sets and lists are read whole, so all their losses are known. */
const isSetOrListWrite = (write: Operation): boolean => isSetWrite(write) || isTransaction(write);

/** A model knows nothing of nodes, so the final read on which its loss rests may come from one that is behind. */
function confirmLoss(
  history: ExaminedHistory,
  { shape, facts }: Anomaly,
  { impossible, contradicted }: Witnesses,
): WriteFate {
  const write = contradicted ?? impossible;
  // The verdict may blame the write itself, such as an enqueue whose element never came out.
  const read = write === impossible ? null : impossible;
  const heldBy =
    shape === 'lost-message'
      ? findMessageElsewhere(history.byKey.get(impossible.key) ?? [], impossible, facts.offset ?? -1)
      : history.surviving.get(write);
  const isLost =
    read === null ||
    history.lost.has(write) ||
    (!isSetOrListWrite(write) && history.evidence.areFromLeaderOrMajority([read]));
  if (!isLost && heldBy !== undefined) return { ...UNKNOWN_FATE, fate: 'not-spread', heldBy };
  if (!isLost || !isAcknowledgedWrite(write)) return UNKNOWN_FATE;
  // Of logs, jobs and queues, only the verdict knows how many are missing.
  const countMin = isSetOrListWrite(write) ? 0 : (facts.lost ?? (facts.more ?? 0) + 1);
  return buildLoss(history, { write, read, isOfRegister: false }, countMin);
}

function buildLoss(history: ExaminedHistory, missing: MissingWrite, countMin = 0): WriteFate {
  const { write } = missing;
  const lost = history.lost.has(write) ? history.lost : new Set([...history.lost, write]);
  const isExact = isSetOrListWrite(write) && history.evidence.endsWithFinalReads && history.notFound.size === 0;
  return { fate: 'lost', missing, loss: { ...missing, lost, count: Math.max(lost.size, countMin), isExact } };
}

function classifyMiss(history: ExaminedHistory, { shape, facts }: Anomaly, witnesses: Witnesses): WriteFate['fate'] {
  const { impossible: read, contradicted: write } = witnesses;
  if (write === null) return 'unknown';
  if (createLateTest(history, write)(read)) return 'late';
  if (shape === 'nil-after-write' && countValuesServedBefore(history, read) > 1) return 'forgotten';
  const lacksElement = shape === 'stale-read' && (isSetWrite(write) || facts.missing !== undefined);
  return lacksElement && !history.evidence.endsWithFinalReads ? 'unread' : 'unknown';
}

function countValuesServedBefore({ byKey }: ExaminedHistory, miss: Operation): number {
  const served = (byKey.get(miss.key) ?? []).filter(
    (read) => isPlainRead(read) && read.node === miss.node && read.result !== null && endTimeOf(read) < miss.invokedAt,
  );
  return new Set(served.map(({ result }) => toMapKey(result))).size;
}

/** A miss of the write proves no loss if its node lags, or if a node that does not lag served the write afterwards. */
function createLateTest({ byKey, evidence }: ExaminedHistory, write: Operation): (miss: Operation) => boolean {
  const written = toMapKey(writtenValueOf(write));
  const isWritten = (value: Json): boolean => toMapKey(value) === written;
  const seesWrite = (read: Operation): boolean => {
    const { value, result } = read;
    if (actsOn(read, 'set') && isReadOnlyOperation(read)) return result === true && isWritten(value);
    return (
      isPlainRead(read) && (isSetWrite(write) && Array.isArray(result) ? result.some(isWritten) : isWritten(result))
    );
  };
  const lags = ({ node }: Operation): boolean => evidence.laggingNodes.has(node);
  const lastSeen = byKey.get(write.key)?.findLast((read) => read.outcome === 'ok' && !lags(read) && seesWrite(read));
  return (miss) => lags(miss) || (lastSeen !== undefined && lastSeen.invokedAt > endTimeOf(miss));
}

/** The answer that best shows a register's write to be missing. */
function findMiss(history: ExaminedHistory, write: Operation) {
  const isLate = createLateTest(history, write);
  const misses = listMissesOf(write, history.byKey.get(write.key) ?? []);
  const punctual = misses.filter(({ reader }) => !isLate(reader));
  const miss = punctual.find(({ reader }) => isPlainRead(reader)) ?? punctual[0] ?? misses.at(-1);
  return miss && { ...miss, isLate: punctual.length === 0 };
}

/**
 * A verdict explains only the first anomaly of a key, so a register's loss may hide behind a stale read. This returns
 * the anomaly that shows it, by judging only the older write, the missing write and an answer that lacks it.
 */
export function proveMissingWrite(history: ExaminedHistory, write: Operation): Anomaly | undefined {
  const miss = findMiss(history, write);
  if (miss === undefined) return undefined;
  const { reader, writer } = miss;
  const writes = (writer === undefined ? [write] : [writer, write]).map(
    (operation): Operation => ({ ...operation, f: 'write', value: writtenValueOf(operation), result: null }),
  );
  const verdict = judgeOrError([...writes, isPlainRead(reader) ? { ...reader, f: 'read' } : reader], {
    model: 'cas-register',
  });
  return verdict instanceof Error ? undefined : verdict.anomalies[0];
}

/**
 * Decides whether an anomaly shows data loss: a write that was acknowledged and never came back. The checker reports
 * one impossible answer; this looks at the rest of the history, so that the report can say "lost" rather than "stale",
 * count all lost writes, and name the nearest fault. A write that vanished, but that nobody looked for after
 * recovery, was only "not found". None of this affects the verdict.
 */

import { toMapKey } from '../../../checker/explain/detection.ts';
import { modelTraits } from '../../../checker/models/registry.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { findFaultsDuring, showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { type FaultPeriod, faultPeriodsOf, isStall } from '../../../diagnosis/faults/periods.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { changesState } from '../../../history/operation-names.ts';
import { isRead } from '../../wording.ts';
import { createSentenceContext, type SentenceContext, trialIndexesOf, witnessesOf } from '../sentence/context.ts';
import type { TrialData } from '../trial-data.ts';
import {
  findLostAppends,
  findLostQueueElements,
  findLostSetElements,
  isAppend,
  type LossTest,
  requestedStepsOf,
} from './collections.ts';
import { buildLossEvidence, type LossEvidence } from './evidence.ts';
import { findLaggingNodes, findLostRegisterWrites, findVanishedRegisterWrites } from './registers.ts';

export interface MissingWrite {
  /** The write that the anomaly is about, and the read that missed it. A drained queue has no single such read. */
  readonly write: Operation;
  readonly read: Operation | null;
  readonly isOfRegister: boolean;
  /** The partition during which the write was acknowledged, or else the stop or other fault that came next. */
  readonly fault: FaultPeriod | null;
}

export interface DataLoss extends MissingWrite {
  /** All acknowledged operations that are known to be lost. */
  readonly lost: ReadonlySet<Operation>;
  /** May be higher than the number of `lost`, if the checker counted more than it named. */
  readonly count: number;
  /** False if more may be lost: in a register, a later write hides the loss of an earlier one. */
  readonly isExact: boolean;
}

/** Kinds of anomaly (`shape`) that rest on one read, which may only have been stale. */
const POSSIBLE_LOSS_SHAPES: readonly string[] = ['stale-read', 'nil-after-write', 'newer-then-older', 'lost-update'];
/** Kinds of anomaly that the checker itself calls a loss. */
const LOSS_SHAPES: readonly string[] = ['lost-element', 'never-taken', 'lost-message', 'job-never-done'];

const lossCache = new WeakMap<TrialData, Map<Anomaly, DataLoss | null>>();
const lostWritesCache = new WeakMap<TrialData, LostWrites>();

/** Returns null if the anomaly shows no loss. */
export function lossOf(data: TrialData, anomaly: Anomaly): DataLoss | null {
  const cached = lossCache.get(data) ?? new Map<Anomaly, DataLoss | null>();
  lossCache.set(data, cached);
  if (!cached.has(anomaly)) cached.set(anomaly, findLoss(createSentenceContext(data, anomaly)));
  return cached.get(anomaly) ?? null;
}

/** The anomaly's write, if it looks lost. That is reason to show the anomaly first, but not to call it a loss. */
export const findVanishedWrite = (data: TrialData, anomaly: Anomaly): MissingWrite | null =>
  findMissingWrite(createSentenceContext(data, anomaly), 'vanished');

/** The anomaly's write, if it was lost or not found. Null for a mere stale read. */
export const missingWriteOf = (data: TrialData, anomaly: Anomaly): MissingWrite | null =>
  lossOf(data, anomaly) ?? findVanishedWrite(data, anomaly);

/** Whether a read of a set or list missed an element, and the record ends before any later read shows its fate. */
export function mayBeLost(data: TrialData, { shape, facts, at }: Anomaly): boolean {
  const hasFinalReads = data.verdict.judging?.cutShort !== true;
  if (shape !== 'stale-read' || hasFinalReads) return false;
  // The checker calls an append missing only if no later read has it.
  if (facts.missing !== undefined) return true;
  const { byIndex, byKey } = trialIndexesOf(data);
  // `overwrittenBy` is the index of the write that the stale read missed.
  const add = byIndex.get(Number(facts.overwrittenBy ?? -1));
  if (add?.f !== 'add') return false;
  const isElement = (element: Json): boolean => toMapKey(element) === toMapKey(add.value);
  const seesElement = ({ f, value, result }: Operation): boolean =>
    Array.isArray(result) ? result.some(isElement) : f === 'contains' && result === true && isElement(value);
  return !(byKey.get(add.key) ?? []).some((operation) => operation.invokedAt > at && seesElement(operation));
}

/** Whether the operation stored something that a loss can take away. */
export const isAcknowledgedWrite = (operation: Operation): boolean =>
  operation.outcome === 'ok' &&
  (operation.f === 'txn'
    ? requestedStepsOf(operation).some(([f]) => isAppend(f))
    : operation.f === 'submit' || changesState(operation.f));

/** Sets and lists are read whole, so all their losses are known. */
const isSetOrListWrite = ({ f }: Operation): boolean => f === 'add' || f === 'txn';

/**
 * Finds a missing write among the anomaly's operations. `impossible` is the operation that no order explains,
 * usually a read, and `contradicted` is the one it conflicts with, usually the write that it missed.
 */
function findMissingWrite(context: SentenceContext, among: 'found' | 'vanished'): MissingWrite | null {
  const { data, anomaly, byIndex } = context;
  const isLossShape = LOSS_SHAPES.includes(anomaly.shape);
  const witnesses = isLossShape || POSSIBLE_LOSS_SHAPES.includes(anomaly.shape) ? witnessesOf(context) : null;
  if (witnesses === null) return null;
  const { impossible, contradicted } = witnesses;
  const { evidence, [among]: found } = lostWritesOf(data);
  // An anomaly may name a read of the lost value instead of its write.
  const candidates = isLossShape
    ? [contradicted ?? impossible]
    : [contradicted, ...anomaly.core.map((index) => byIndex.get(index)).reverse()];
  const isLost = (operation: Operation): boolean => {
    // The checker may blame the write itself, such as an enqueue whose element never came out.
    if (operation === impossible) return isLossShape;
    // The history shows this write to be lost, but only a read that began after it can be the witness.
    if (found.has(operation)) return endTimeOf(operation) < impossible.invokedAt;
    // Otherwise trust the checker if the read was authoritative. For sets and lists, `found` is already complete.
    return isLossShape && !isSetOrListWrite(operation) && evidence.areFromLeaderOrMajority([impossible]);
  };
  const write = candidates.find(
    (operation) => operation != null && isAcknowledgedWrite(operation) && isLost(operation),
  );
  if (write == null || (write.f === 'txn' && !isLossShape)) return null;
  const read = write === impossible ? null : impossible;
  const isOfRegister = !isSetOrListWrite(write) && !isLossShape;
  return { write, read, isOfRegister, fault: findRelatedFault(data, write, read) };
}

function findLoss(context: SentenceContext): DataLoss | null {
  const missing = findMissingWrite(context, 'found');
  if (missing === null) return null;
  const { write, isOfRegister } = missing;
  const { found, isExhaustive } = lostWritesOf(context.data);
  const lost = new Set([...found, write]);
  // Of logs, jobs and queues, only the checker knows how many are missing.
  const { lost: checkerCount, more: furtherLostCount } = context.anomaly.facts;
  const isCountedFromHistory = isSetOrListWrite(write);
  const count = Math.max(
    lost.size,
    isCountedFromHistory || isOfRegister ? 0 : Number(checkerCount ?? Number(furtherLostCount ?? 0) + 1),
  );
  return { ...missing, lost, count, isExact: isCountedFromHistory && isExhaustive };
}

/** All acknowledged operations that the record shows to be lost, whether or not an anomaly names one. */
export function lostWritesOf(data: TrialData): LostWrites {
  const cached = lostWritesCache.get(data) ?? findLostWrites(data);
  lostWritesCache.set(data, cached);
  return cached;
}

interface LostWrites {
  readonly evidence: LossEvidence;
  readonly found: ReadonlySet<Operation>;
  /** Those that look lost, with or without proof. This differs from `found` only for registers. */
  readonly vanished: ReadonlySet<Operation>;
  /** False if a last read lacks further elements, without proof that they are gone. */
  readonly isExhaustive: boolean;
}

function findLostWrites(data: TrialData): LostWrites {
  const { byKey } = trialIndexesOf(data);
  const failingKeys = new Set(data.verdict.keys.map(({ key }) => key));
  const lagging = [...failingKeys].flatMap((key) => findLaggingNodes(byKey.get(key) ?? []));
  const evidence = buildLossEvidence(data, new Set(lagging));
  let isExhaustive = evidence.endsWithFinalReads;
  const provesLoss: LossTest = (misses) => {
    const isProved = evidence.endsWithFinalReads && evidence.areFromLeaderOrMajority(misses);
    isExhaustive &&= isProved;
    return isProved;
  };
  const registers: (readonly Operation[])[] = [];
  const elements = [...byKey].flatMap(([key, operations]) => {
    const has = (f: string): boolean => operations.some((operation) => operation.f === f);
    if (has('txn'))
      return modelTraits(data.verdict.model).readBack === 'list' ? findLostAppends(operations, provesLoss) : [];
    if (has('add')) return findLostSetElements(operations, provesLoss);
    if (has('enqueue')) return findLostQueueElements(operations);
    if (failingKeys.has(key) && operations.some(isRead)) registers.push(operations);
    return [];
  });
  const collect = (find: typeof findLostRegisterWrites): Set<Operation> =>
    new Set([...elements, ...registers.flatMap((operations) => find(operations, evidence))]);
  return {
    evidence,
    found: collect(findLostRegisterWrites),
    vanished: collect(findVanishedRegisterWrites),
    isExhaustive,
  };
}

/**
 * Prefers, in order: a partition during the write, a crash of the write's node, the next crash of any node, and the
 * next fault. For a job, the nearest partition or crash wins.
 */
function findRelatedFault(data: TrialData, write: Operation, read: Operation | null): FaultPeriod | null {
  const periods = faultPeriodsOf(data).filter((period) => !showsNoEffect(period) && !isStall(period));
  const laterFaults = periods.filter(
    ({ startedAt }) => startedAt >= endTimeOf(write) && startedAt < (read === null ? Infinity : endTimeOf(read)),
  );
  const isStop = ({ kind }: FaultPeriod): boolean => kind === 'kill' || kind === 'power';
  const stops = laterFaults.filter(isStop);
  const active = findFaultsDuring(periods, write.invokedAt, endTimeOf(write));
  const partitions = active.filter(({ kind }) => kind === 'partition');
  if (write.f === 'submit') {
    // A job can go to any worker, also to one that died just before the submit was acknowledged.
    const distance = ({ startedAt }: FaultPeriod): number => Math.abs(startedAt - endTimeOf(write));
    const [nearest] = [...partitions, ...active.filter(isStop), ...stops].sort((a, b) => distance(a) - distance(b));
    return nearest ?? laterFaults[0] ?? null;
  }
  // A node may stop while its answer is on the way.
  const stopsDuringWrite = active.filter((period) => isStop(period) && period.startedAt > write.invokedAt);
  const writerStop = [...stopsDuringWrite, ...stops].find(({ targets }) => targets.includes(write.node ?? ''));
  return partitions[0] ?? writerStop ?? stops[0] ?? laterFaults[0] ?? null;
}

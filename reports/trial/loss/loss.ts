/**
 * Decides whether an anomaly shows data that was acknowledged and never came back, and gathers all such data of the
 * trial.
 */

import { identity } from '../../../checker/explain/part.ts';
import { modelTraits } from '../../../checker/models/registry.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { changesState } from '../../../history/operation-names.ts';
import { isRead } from '../../wording.ts';
import { type FaultPeriod, periodsOf } from '../faults/periods.ts';
import { faultsDuring, showsNoEffect } from '../faults/words.ts';
import { lookupOf, type SentenceContext, sentenceContext, witnessesOf } from '../sentence/context.ts';
import type { TrialData } from '../trial-data.ts';
import { askedSteps, type IsGone, isAppend, notListed, notRead, notTaken } from './collections.ts';
import { type Evidence, evidenceOf } from './evidence.ts';
import { lostOfRegister } from './registers.ts';

export interface Loss {
  /** The example that the anomaly proves, and the operation that did not find it. A drained queue has no single one. */
  readonly write: Operation;
  readonly read: Operation | null;
  /** All acknowledged operations that are known to be lost. */
  readonly lost: ReadonlySet<Operation>;
  /** May be higher than the number of `lost`, if the checker counted more than it named. */
  readonly count: number;
  /** False if more may be lost: in a register, a later write hides the loss of an earlier one. */
  readonly isExact: boolean;
  readonly isOfRegister: boolean;
  /** The partition during which the write was acknowledged, or else the stop or other fault that came next. */
  readonly fault: FaultPeriod | null;
}

/** The checker names these by one read, which may only have been stale. */
const MAYBE_LOST: readonly string[] = ['stale-read', 'nil-after-write', 'newer-then-older', 'lost-update'];
const NAMED_LOST: readonly string[] = ['lost-element', 'never-taken', 'lost-message', 'job-never-done'];

const losses = new WeakMap<TrialData, Map<Anomaly, Loss | null>>();
const lostWrites = new WeakMap<TrialData, Lost>();

/** Null for any other anomaly. */
export function lossOf(data: TrialData, anomaly: Anomaly): Loss | null {
  const known = losses.get(data) ?? new Map<Anomaly, Loss | null>();
  losses.set(data, known);
  if (!known.has(anomaly)) known.set(anomaly, findLoss(sentenceContext(data, anomaly)));
  return known.get(anomaly) ?? null;
}

/** Whether a read of a set or list missed an element, and the record ends before any later read shows its fate. */
export function mayBeLost(data: TrialData, { shape, facts, at }: Anomaly): boolean {
  if (shape !== 'stale-read' || data.verdict.judging?.cutShort !== true) return false;
  // The checker calls an append missing only if no later read has it.
  if (facts.missing !== undefined) return true;
  const { byIndex, byKey } = lookupOf(data);
  const add = byIndex.get(Number(facts.overwrittenBy ?? -1));
  if (add?.f !== 'add') return false;
  const isElement = (one: Json): boolean => identity(one) === identity(add.value);
  const hasIt = ({ f, value, result }: Operation): boolean =>
    Array.isArray(result) ? result.some(isElement) : f === 'contains' && result === true && isElement(value);
  return !(byKey.get(add.key) ?? []).some((one) => one.invokedAt > at && hasIt(one));
}

/** Whether the operation stored something that a loss can take away. */
export const isAcknowledged = (one: Operation): boolean =>
  one.outcome === 'ok' &&
  (one.f === 'txn' ? askedSteps(one).some(([f]) => isAppend(f)) : one.f === 'submit' || changesState(one.f));

/** Sets and lists are read whole, so all their losses are known. */
const isRecounted = ({ f }: Operation): boolean => f === 'add' || f === 'txn';

function findLoss(context: SentenceContext): Loss | null {
  const { data, anomaly, byIndex } = context;
  const isNamedLost = NAMED_LOST.includes(anomaly.shape);
  const witnesses = isNamedLost || MAYBE_LOST.includes(anomaly.shape) ? witnessesOf(context) : null;
  if (witnesses === null) return null;
  const { seen, other } = witnesses;
  const { evidence, found, isAll } = lostIn(data);
  // An anomaly may name a read of the lost value instead of its write.
  const candidates = isNamedLost
    ? [other ?? seen]
    : [other, ...anomaly.core.map((index) => byIndex.get(index)).reverse()];
  const isLost = (one: Operation): boolean =>
    one === seen
      ? isNamedLost
      : found.has(one)
        ? endTimeOf(one) < seen.invokedAt
        : isNamedLost && !isRecounted(one) && evidence.speakForStore([seen]);
  const write = candidates.find((one) => one != null && isAcknowledged(one) && isLost(one));
  if (write == null || (write.f === 'txn' && !isNamedLost)) return null;
  const lost = new Set([...found, write]);
  // Of logs, jobs and queues, only the checker knows how many are missing.
  const { lost: counted, more } = anomaly.facts;
  const isCounted = isRecounted(write);
  const isOfRegister = !isCounted && !isNamedLost;
  const count = Math.max(lost.size, isCounted || isOfRegister ? 0 : Number(counted ?? Number(more ?? 0) + 1));
  const read = write === seen ? null : seen;
  const isExact = isCounted && isAll;
  return { write, read, lost, count, isExact, isOfRegister, fault: faultAfter(data, write, read) };
}

/** All acknowledged operations that the record shows to be lost, whether or not an anomaly names one. */
export function lostIn(data: TrialData): Lost {
  const known = lostWrites.get(data) ?? allLost(data);
  lostWrites.set(data, known);
  return known;
}

interface Lost {
  readonly evidence: Evidence;
  readonly found: ReadonlySet<Operation>;
  /** False if a last read lacks further elements, without proof that they are gone. */
  readonly isAll: boolean;
}

function allLost(data: TrialData): Lost {
  const evidence = evidenceOf(data);
  let isAll = evidence.isComplete;
  const isGone: IsGone = (misses) => {
    const isProved = evidence.isComplete && evidence.speakForStore(misses);
    isAll &&= isProved;
    return isProved;
  };
  const failing = new Set(data.verdict.keys.map(({ key }) => key));
  const lost = [...lookupOf(data).byKey].flatMap(([key, operations]) => {
    const has = (f: string): boolean => operations.some((one) => one.f === f);
    if (has('txn')) return modelTraits(data.verdict.model).readBack === 'list' ? notListed(operations, isGone) : [];
    if (has('add')) return notRead(operations, isGone);
    if (has('enqueue')) return notTaken(operations);
    return failing.has(key) && operations.some(isRead) ? lostOfRegister(operations, evidence) : [];
  });
  return { evidence, found: new Set(lost), isAll };
}

function faultAfter(data: TrialData, write: Operation, read: Operation | null): FaultPeriod | null {
  const periods = periodsOf(data).filter((one) => !showsNoEffect(one));
  const next = periods.filter(
    ({ startedAt }) => startedAt >= endTimeOf(write) && startedAt < (read === null ? Infinity : endTimeOf(read)),
  );
  const isStop = ({ kind }: FaultPeriod): boolean => kind === 'kill' || kind === 'power';
  const stops = next.filter(isStop);
  const active = faultsDuring(periods, write.invokedAt, endTimeOf(write));
  const cuts = active.filter(({ kind }) => kind === 'partition');
  if (write.f === 'submit') {
    // A job can go to any worker, also to one that died just before the submit was acknowledged.
    const distance = ({ startedAt }: FaultPeriod): number => Math.abs(startedAt - endTimeOf(write));
    const [nearest] = [...cuts, ...active.filter(isStop), ...stops].sort((a, b) => distance(a) - distance(b));
    return nearest ?? next[0] ?? null;
  }
  // A node may stop while its answer is on the way.
  const meanwhile = active.filter((one) => isStop(one) && one.startedAt > write.invokedAt);
  const own = [...meanwhile, ...stops].find(({ targets }) => targets.includes(write.node ?? ''));
  return cuts[0] ?? own ?? stops[0] ?? next[0] ?? null;
}

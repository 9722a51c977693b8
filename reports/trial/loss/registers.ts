/**
 * Finds the acknowledged writes of one register that never came back. A read that misses a write may only be stale, so
 * that is not enough: no later operation may have found the write or anything as new, and something must show that the
 * store had settled on the older value.
 */

import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { isRead } from '../../wording.ts';
import type { Evidence } from './evidence.ts';

/** An operation that found a value, with the operation that had written it. The initial value has none. */
interface Finding {
  readonly by: Operation;
  /** The value's write had ended by this time, so every write that began later is newer. */
  readonly writtenBy: number;
  readonly writtenFrom: number;
}

const WRITES = ['write', 'put', 'cas'];
/** Each costs a pass over the key's operations. Beyond them, the count is too low. */
const MISSES_MAX = 200;

/** Empty unless every value is written at most once. */
export function lostOfRegister(
  operations: readonly Operation[],
  { isComplete, speakForStore, hasRestarted }: Evidence,
): Operation[] {
  const findings = findingsOf(operations);
  const acknowledged = operations.filter(({ f, outcome }) => outcome === 'ok' && WRITES.includes(f));
  const lost: Operation[] = [];
  const judged = new Set<Operation>();
  for (const miss of misses(findings, acknowledged).slice(0, MISSES_MAX)) {
    const missed = acknowledged.filter((write) => !judged.has(write) && lacks(miss, write));
    if (missed.length === 0) continue;
    const later = findings.filter(({ by }) => by.invokedAt >= miss.by.invokedAt);
    // Values that were written after the miss say nothing about what the store held before.
    const ofOlderValues = later.filter(({ writtenFrom }) => writtenFrom < endTimeOf(miss.by));
    const newest = ofOlderValues.reduce((most, { writtenBy }) => Math.max(most, writtenBy), -Infinity);
    const last = later.at(-1) ?? miss;
    const isReplaced = ofOlderValues.some(({ by }) => by.f === 'cas');
    const answers = ofOlderValues.map(({ by }) => by);
    for (const write of missed) {
      judged.add(write);
      if (newest >= write.invokedAt) continue;
      const isLastWord = isComplete && ofOlderValues.length > 1 && lacks(last, write);
      if (isReplaced || ((isLastWord || hasRestarted(write, answers)) && speakForStore(answers))) lost.push(write);
    }
  }
  return lost;
}

const lacks = ({ by, writtenBy }: Finding, write: Operation): boolean =>
  write.invokedAt > writtenBy && endTimeOf(write) < by.invokedAt;

/** The findings that lack an acknowledged write. */
function misses(findings: readonly Finding[], acknowledged: readonly Operation[]): Finding[] {
  const byEnd = acknowledged.toSorted((a, b) => endTimeOf(a) - endTimeOf(b));
  let next = 0;
  let newest = -Infinity;
  return findings.filter(({ by, writtenBy }) => {
    for (let write = byEnd[next]; write !== undefined && endTimeOf(write) < by.invokedAt; write = byEnd[++next])
      newest = Math.max(newest, write.invokedAt);
    return newest > writtenBy;
  });
}

/** In order of their calls. */
function findingsOf(operations: readonly Operation[]): Finding[] {
  const writers = new Map<string, Operation>();
  for (const operation of operations) {
    if (isRead(operation) || operation.outcome === 'fail' || operation.f === 'delete') continue;
    const written = JSON.stringify(operation.f === 'cas' ? pairOf(operation)[1] : operation.value);
    if (!WRITES.includes(operation.f) || written === 'null' || writers.has(written)) return [];
    writers.set(written, operation);
  }
  const deletes = operations.filter(({ f, outcome }) => f === 'delete' && outcome !== 'fail');
  const findings = operations.flatMap((by): Finding[] => {
    if (by.outcome !== 'ok' || !(isRead(by) || by.f === 'cas')) return [];
    const found = isRead(by) ? by.result : (pairOf(by)[0] ?? null);
    if (found === null) return [emptyFinding(by, deletes)];
    const writer = writers.get(JSON.stringify(found));
    if (writer === undefined) return [];
    return [{ by, writtenBy: settledAt(writer), writtenFrom: writer.invokedAt }];
  });
  return findings.sort((a, b) => a.by.invokedAt - b.by.invokedAt);
}

/** Any delete that had begun may have emptied the key, so the one that could take effect last counts. */
function emptyFinding(by: Operation, deletes: readonly Operation[]): Finding {
  let writtenBy = -Infinity;
  let writtenFrom = -Infinity;
  for (const one of deletes)
    if (one.invokedAt <= endTimeOf(by) && settledAt(one) > writtenBy)
      [writtenBy, writtenFrom] = [settledAt(one), one.invokedAt];
  return { by, writtenBy, writtenFrom };
}

const settledAt = (write: Operation): number => (write.outcome === 'ok' ? endTimeOf(write) : Infinity);
const pairOf = ({ value }: Operation): readonly Json[] => (Array.isArray(value) ? value : []);

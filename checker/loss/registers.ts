/**
 * Finds the acknowledged writes of one register that were lost, or that were not found. Values must be unique, so that
 * each read identifies its write. A read misses a write if it began after the write ended, yet returned an older value.
 */

import { expectedValueOf, listWrites } from '../../history/declarations/keys-and-values.ts';
import { isCompareAndSet, isDelete, isPlainRead, isRegisterWrite } from '../../history/declarations/questions.ts';
import { endTimeOf, type Json, type Operation } from '../../history/operation.ts';
import type { LossEvidence } from './evidence.ts';

/**
 * A read or successful compare-and-set, with the times of the write whose value it saw (-Infinity for the initial
 * value).
 */
interface Observation {
  readonly reader: Operation;
  /** Absent if the key was empty. */
  readonly writer?: Operation;
  /** The value's write had ended by this time, so every write that began later is newer. */
  readonly writeEndedAt: number;
  readonly writeBeganAt: number;
}

export const writtenValueOf = (write: Operation): Json => listWrites(write)[0]?.[1] ?? null;

/**
 * Only this many misses are examined, since each costs a pass over the key's operations. With more, the count is too
 * low.
 */
const MISSES_MAX = 200;

/**
 * A write is lost if the final read misses it, after the store has recovered. An earlier miss proves nothing, because a
 * store may hide data for a while. The last misses must come from a leader or a majority, and be at least two unless
 * they follow a restart.
 */
export function findLostRegisterWrites(operations: readonly Operation[], evidence: LossEvidence): Operation[] {
  const observations = collectObservations(operations).slice(-MISSES_MAX);
  const last = observations.at(-1);
  if (last === undefined || !evidence.endsWithFinalReads || !evidence.isAfterFaults(last.reader)) return [];
  return operations.filter((write) => {
    if (!isAcknowledged(write) || !missesWrite(last, write)) return false;
    const firstMiss = observations.findLastIndex((observation) => !missesWrite(observation, write)) + 1;
    const readers = observations.slice(firstMiss).map(({ reader }) => reader);
    const isSettled = readers.length > 1 || evidence.isMissingAfterRestart(write, readers);
    return isSettled && evidence.areFromLeaderOrMajority(readers);
  });
}

/**
 * Finds the writes that look lost, although the key may have been overwritten before anybody looked again. After the
 * first miss, no operation saw the write or anything as new, and one of these holds:
 *
 * 1. A compare-and-set succeeded on an older value.
 * 2. A leader or a majority missed it at least twice, and so does every later read.
 * 3. A leader or a majority missed it after all nodes had restarted, or after the write's leader had stopped.
 */
export function findVanishedRegisterWrites(
  operations: readonly Operation[],
  { endsWithFinalReads, areFromLeaderOrMajority, isMissingAfterRestart }: LossEvidence,
): Operation[] {
  const observations = collectObservations(operations);
  const acknowledged = operations.filter(isAcknowledged);
  const vanished: Operation[] = [];
  const judged = new Set<Operation>();
  for (const miss of findMisses(observations, acknowledged).slice(0, MISSES_MAX)) {
    const missed = acknowledged.filter((write) => !judged.has(write) && missesWrite(miss, write));
    if (missed.length === 0) continue;
    const observationsSinceMiss = observations.filter(({ reader }) => reader.invokedAt >= miss.reader.invokedAt);
    // Keep the observations of values whose write began before the miss ended. Later values say nothing about what the
    // store held then.
    const observationsOfEarlierWrites = observationsSinceMiss.filter(
      ({ writeBeganAt }) => writeBeganAt < endTimeOf(miss.reader),
    );
    const newestSeenWriteEnd = observationsOfEarlierWrites.reduce(
      (latest, { writeEndedAt }) => Math.max(latest, writeEndedAt),
      -Infinity,
    );
    const hasCasOnOlderValue = observationsOfEarlierWrites.some(({ reader }) => isCompareAndSet(reader));
    const readers = observationsOfEarlierWrites.map(({ reader }) => reader);
    for (const write of missed) {
      judged.add(write);
      // A later operation saw this write, or one that may be newer, so the miss was only a stale read.
      if (newestSeenWriteEnd >= write.invokedAt) continue;
      const isMissingAtEnd =
        endsWithFinalReads &&
        observationsOfEarlierWrites.length > 1 &&
        observationsSinceMiss.every((later) => missesWrite(later, write));
      if (
        hasCasOnOlderValue ||
        ((isMissingAtEnd || isMissingAfterRestart(write, readers)) && areFromLeaderOrMajority(readers))
      )
        vanished.push(write);
    }
  }
  return vanished;
}

/** The nodes that missed a write, and later served it. */
export function findLaggingNodes(operations: readonly Operation[]): (string | null)[] {
  const observations = collectObservations(operations);
  return findMisses(observations, operations.filter(isAcknowledged))
    .slice(0, MISSES_MAX)
    .filter(({ reader: miss, writeEndedAt: olderEndedAt }) =>
      observations.some(
        ({ reader, writeBeganAt, writeEndedAt }) =>
          reader.node === miss.node &&
          reader.invokedAt > endTimeOf(miss) &&
          writeBeganAt > olderEndedAt &&
          writeEndedAt < miss.invokedAt,
      ),
    )
    .map(({ reader }) => reader.node);
}

export const listMissesOf = (write: Operation, operations: readonly Operation[]): Observation[] =>
  collectObservations(operations).filter((observation) => missesWrite(observation, write));

const isAcknowledged = (write: Operation): boolean => write.outcome === 'ok' && isRegisterWrite(write);

const missesWrite = ({ reader, writeEndedAt }: Observation, write: Operation): boolean =>
  write.invokedAt > writeEndedAt && endTimeOf(write) < reader.invokedAt;

/** Selects the observations that miss some acknowledged write, in one sweep through time. */
function findMisses(observations: readonly Observation[], acknowledged: readonly Operation[]): Observation[] {
  const byEnd = acknowledged.toSorted((a, b) => endTimeOf(a) - endTimeOf(b));
  let next = 0;
  let latestWriteStart = -Infinity;
  return observations.filter(({ reader, writeEndedAt }) => {
    for (let write = byEnd[next]; write !== undefined && endTimeOf(write) < reader.invokedAt; write = byEnd[++next])
      latestWriteStart = Math.max(latestWriteStart, write.invokedAt);
    return latestWriteStart > writeEndedAt;
  });
}

/** Returns the observations in invocation order, or none if the values do not identify their writes. */
function collectObservations(operations: readonly Operation[]): Observation[] {
  const writers = new Map<string, Operation>();
  for (const operation of operations) {
    if (isPlainRead(operation) || operation.outcome === 'fail' || isDelete(operation)) continue;
    const written = JSON.stringify(writtenValueOf(operation));
    if (!isRegisterWrite(operation) || written === 'null' || writers.has(written)) return [];
    writers.set(written, operation);
  }
  const deletes = operations.filter((operation) => isDelete(operation) && operation.outcome !== 'fail');
  const observations = operations.flatMap((reader): Observation[] => {
    if (reader.outcome !== 'ok' || !(isPlainRead(reader) || isCompareAndSet(reader))) return [];
    const found = isPlainRead(reader) ? reader.result : (expectedValueOf(reader) ?? null);
    if (found === null) return [buildEmptyObservation(reader, deletes)];
    const writer = writers.get(JSON.stringify(found));
    if (writer === undefined) return [];
    return [{ reader, writer, writeEndedAt: latestEffectTimeOf(writer), writeBeganAt: writer.invokedAt }];
  });
  return observations.sort((a, b) => a.reader.invokedAt - b.reader.invokedAt);
}

/** Any delete that had begun may have emptied the key, so the one that could take effect last counts. */
function buildEmptyObservation(reader: Operation, deletes: readonly Operation[]): Observation {
  let writeEndedAt = -Infinity;
  let writeBeganAt = -Infinity;
  for (const deletion of deletes)
    if (deletion.invokedAt <= endTimeOf(reader) && latestEffectTimeOf(deletion) > writeEndedAt) {
      writeEndedAt = latestEffectTimeOf(deletion);
      writeBeganAt = deletion.invokedAt;
    }
  return { reader, writeEndedAt, writeBeganAt };
}

const latestEffectTimeOf = (write: Operation): number => (write.outcome === 'ok' ? endTimeOf(write) : Infinity);

/**
 * The simulator can detect that a node is answering a read from stale state. The trial ends at that point, so the
 * history lacks the answer. It is reconstructed from the facts that the simulator reports.
 */

import type { Anomaly } from '../checker/verdict.ts';
import { operationTraitsOf } from '../history/declarations/built-in.ts';
import { isCompareAndSet } from '../history/declarations/questions.ts';
import { isRecord, type Json, type Operation } from '../history/operation.ts';
import type { TrialRecord } from './record.ts';
import { findOperation } from './record.ts';

export interface StaleAnswer {
  /** The answering node, with the role and term that it reported. */
  readonly node: string;
  readonly role: string | null;
  readonly term: number | null;
  readonly key: string;
  readonly answer: Json;
  /** The answer that an up-to-date node would have given; undefined if unknown. */
  readonly correctAnswer: Json | undefined;
  /** How many committed log entries the node had not applied. */
  readonly unappliedCount: number;
  /** The read as it would have been recorded if the answer had reached the client. Null if no client was waiting. */
  readonly read: Operation | null;
  /**
   * The newest change to the key that the node had not applied. Null if none of the missing entries changed the key.
   */
  readonly change: MissingChange | null;
}

export interface MissingChange {
  /** Log index. */
  readonly index: number;
  /** The node that committed it first, and in which term. */
  readonly committedBy: string | null;
  readonly term: number | null;
  /** The operation that requested the change; null unless exactly one matches. */
  readonly operation: Operation | null;
  /** The command in the log: "put", "cas", … */
  readonly f: string;
  readonly value: Json;
}

/** Null for any other anomaly, or if too few facts were recorded. */
export function parseStaleAnswer(record: TrialRecord, { facts, at }: Anomaly): StaleAnswer | null {
  if (facts.invariant !== 'current reads') return null;
  const { key, answer, wouldBe, appliedIndex, committedBefore, nodes, operation } = facts;
  const node = nodes?.[0];
  if (key === undefined || node === undefined || answer === undefined) return null;
  if (appliedIndex === undefined || committedBefore === undefined) return null;
  const pendingRead = findOperation(record, operation);
  return {
    node,
    role: facts.role ?? null,
    term: facts.term ?? null,
    key,
    answer,
    correctAnswer: wouldBe,
    unappliedCount: committedBefore - appliedIndex,
    read: pendingRead === undefined ? null : { ...pendingRead, node, outcome: 'ok', result: answer, completedAt: at },
    change: parseMissingChange(record, facts, key),
  };
}

function parseMissingChange(record: TrialRecord, facts: Anomaly['facts'], key: string): MissingChange | null {
  const { change, changeIndex, changeBy, changeTerm } = facts;
  if (changeIndex === undefined || !isRecord(change)) return null;
  const { f, expected, value } = change;
  if (typeof f !== 'string') return null;
  const argument = isCompareAndSet({ f }) ? [expected ?? null, value ?? null] : (value ?? null);
  const argumentJson = JSON.stringify(argument);
  const [operation, another] = record.operations.filter(
    (candidate) =>
      candidate.key === key &&
      candidate.outcome !== 'fail' &&
      operationTraitsOf(candidate) === operationTraitsOf({ f }) &&
      JSON.stringify(candidate.value) === argumentJson,
  );
  return {
    index: changeIndex,
    committedBy: changeBy || null,
    term: changeTerm ?? null,
    operation: another === undefined ? (operation ?? null) : null,
    f,
    value: argument,
  };
}

/** Whether the answer differs from the one that an up-to-date node would have given. */
export function isWrongAnswer({ answer, correctAnswer: wouldBe, change }: StaleAnswer): boolean {
  return change !== null && wouldBe !== undefined && JSON.stringify(answer) !== JSON.stringify(wouldBe);
}

/**
 * Returns the missed write if it was acknowledged before the read began. The client history alone then proves the
 * anomaly.
 */
export function findMissedAcknowledgedWrite({ read, change }: StaleAnswer): Operation | null {
  const write = change?.operation ?? null;
  if (read === null || write?.outcome !== 'ok' || write.completedAt === null) return null;
  return write.completedAt <= read.invokedAt ? write : null;
}

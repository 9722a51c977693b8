/**
 * Checks the consumers' committed offsets for one key of a Kafka-style log, for log.ts. A listing is a call of
 * Maelstrom's list_committed_offsets. A store may keep the highest commit or the latest one, and a listing may be
 * stale, except at the very end. It may also name the next message to consume, but must never let a consumer skip one.
 */

import { mentionProcess } from '../../../history/notation.ts';
import { isAfter, type Operation } from '../../../history/operation.ts';
import { COMMIT, LIST_COMMITTED } from '../../../history/operation-names.ts';
import { classifyAs, formatBriefly } from '../../explain/detection.ts';
import { createOperationError, shortJson } from '../history-model.ts';
import type { Finding } from '../user/user-model.ts';
import type { KeyCheckResult } from './whole-model.ts';

/** A listing that would let a consumer skip a message. It needs no final reads. */
export function findListingTooHigh(operations: readonly Operation[], log: readonly LogEntry[]): Finding | null {
  const commits = operations.filter(({ f }) => f === COMMIT);
  for (const listing of operations.filter(({ f, outcome }) => f === LIST_COMMITTED && outcome === 'ok')) {
    const skip = findSkippedMessage(listing, commits, log);
    if (skip !== null) return skip;
  }
  return null;
}

/**
 * Checks that each node's final listing reflects the last commit. A string as the result makes the outcome unknown.
 * @param operations all those of one key, in order of invocation
 */
export function checkCommitsSurvive(operations: readonly Operation[]): KeyCheckResult {
  const commits = operations.filter(({ f }) => f === COMMIT);
  const listings = operations.filter(({ f }) => f === LIST_COMMITTED);
  const predecessorOf = indexPredecessors(operations);
  const surviving = findLowestSurvivingCommit(commits, predecessorOf);
  if (surviving === undefined || surviving.lowestFor(listings.at(-1)) === 0) return [];
  // A client that lists straight after its own commit is still consuming.
  const final = listings.filter(
    (operation) => operation.invokedAt >= surviving.since && predecessorOf.get(operation)?.f !== COMMIT,
  );
  const lastOfNode = [...new Map(final.map((operation) => [operation.node, operation])).values()];
  const answered = lastOfNode.filter(({ outcome }) => outcome === 'ok');
  const tooLow = answered.find((operation) => offsetOf(operation) < surviving.lowestFor(operation));
  if (tooLow !== undefined) return [reportLostCommit(surviving.latest, tooLow)];
  return answered.length > 0 && answered.length === lastOfNode.length
    ? []
    : `some commits were never read back: end the history with ${LIST_COMMITTED} of each key`;
}

interface LogEntry {
  readonly offset: number;
  readonly message: Operation['value'];
  /** The append or poll that shows the message at this offset. */
  readonly shownBy: Operation;
}

/** A consumer starts at 0 if nothing is listed, so null, -1 and 0 mean the same. */
function offsetOf(operation: Operation): number {
  const offset = operation.f === COMMIT ? operation.value : (operation.result ?? 0);
  if (typeof offset !== 'number')
    throw createOperationError(operation, `has the offset ${shortJson(offset)}`, 'a number');
  return Math.max(0, offset);
}

const endOf = ({ outcome, completedAt }: Operation): number =>
  outcome === 'info' ? Number.POSITIVE_INFINITY : (completedAt ?? Number.POSITIVE_INFINITY);

/** For each operation, the one before it of the same process. */
function indexPredecessors(operations: readonly Operation[]): Map<Operation, Operation | undefined> {
  const latest = new Map<number, Operation>();
  const predecessorOf = new Map<Operation, Operation | undefined>();
  for (const operation of operations) {
    predecessorOf.set(operation, latest.get(operation.process));
    latest.set(operation.process, operation);
  }
  return predecessorOf;
}

/**
 * The commit that was acknowledged last, and the lowest offset that may have overwritten it before a listing. As in
 * Maelstrom, a commit is under way from the moment at which its poll returns.
 */
function findLowestSurvivingCommit(
  commits: readonly Operation[],
  predecessorOf: ReadonlyMap<Operation, Operation | undefined>,
) {
  const acknowledged = commits.filter(({ outcome }) => outcome === 'ok');
  if (acknowledged.length === 0) return undefined;
  const latest = acknowledged.reduce((a, b) => (endOf(b) >= endOf(a) ? b : a));
  const beganAt = predecessorOf.get(latest)?.completedAt ?? Number.NEGATIVE_INFINITY;
  const rivals = commits.filter((operation) => operation.outcome !== 'fail' && endOf(operation) >= beganAt);
  const lowestFor = (listing?: Operation): number =>
    rivals
      .filter((rival) => listing === undefined || !isAfter(rival, listing))
      .reduce((lowest, rival) => Math.min(lowest, offsetOf(rival)), offsetOf(latest));
  return { latest, lowestFor, since: endOf(latest) };
}

function reportLostCommit(commit: Operation, listing: Operation): Finding {
  return {
    text: `Offset ${commit.value} was committed, but the last listing of ${listing.node ?? mentionProcess(listing.process)} has ${listing.result ?? 'none'}.`,
    operations: [commit, listing],
    found: classifyAs('lost-commit', { read: listing.index, other: commit.index }, { offset: Number(commit.value) }),
    isAbsence: true,
  };
}

function findSkippedMessage(
  listing: Operation,
  commits: readonly Operation[],
  log: readonly LogEntry[],
): Finding | null {
  const begun = commits.filter(({ invokedAt }) => invokedAt <= endOf(listing));
  const highest = begun.reduce((most, operation) => Math.max(most, offsetOf(operation)), -1);
  const next = log.find(({ offset }) => offset > highest);
  if (next === undefined || next.offset >= offsetOf(listing)) return null;
  const facts = { message: formatBriefly(next.message), offset: next.offset };
  return {
    text: `No client had committed offset ${next.offset} or higher, but ${mentionProcess(listing.process)} was told ${listing.result}.`,
    operations: [next.shownBy, listing],
    found: classifyAs('commit-too-high', { read: listing.index, other: next.shownBy.index }, facts),
  };
}

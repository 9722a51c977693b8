/**
 * Append-only logs, as in Kafka and JetStream. Appends and polls together reveal each key's log, and every operation
 * must agree with it. Offsets may have gaps, so a message is skipped only if some operation knows of it. A poll may be
 * stale or short, except at the very end. A poll without a value began at an unknown offset: where its consumer stood.
 */

import { mentionProcess } from '../../../history/notation.ts';
import { isAfter, type Json, type Operation } from '../../../history/operation.ts';
import { COMMIT, LIST_COMMITTED, LOG } from '../../../history/operation-names.ts';
import { findQuiescenceTime } from '../../absence.ts';
import { classifyAs, formatBriefly } from '../../explain/detection.ts';
import type { LOG_KINDS } from '../../explain/kinds/logs.ts';
import type { JudgeOptions } from '../../judge-options.ts';
import { wasMalformed } from '../../malformed.ts';
import { Interner } from '../../porcupine-ts/src/value.ts';
import { createOperationError, shortJson } from '../history-model.ts';
import { ANSWER, ARGUMENT, ARGUMENT_AND_ANSWER } from '../judged-parts.ts';
import { TOTAL_ORDER_TRAITS } from '../traits.ts';
import type { Finding } from '../user/user-model.ts';
import { checkCommitsSurvive, findListingTooHigh } from './committed-offsets.ts';
import { createPerKeyJudge, type KeyCheckResult, type WholeModel } from './whole-model.ts';

export type PollResult = readonly (readonly [offset: number, message: Json])[];

export const isOffset = (value: Json): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

export const isPollResult = (result: Json): result is PollResult =>
  Array.isArray(result) && result.every((pair) => Array.isArray(pair) && pair.length === 2 && isOffset(pair[0]));

export const logModel: WholeModel = {
  name: 'log',
  summary: 'append-only logs: no message is lost, duplicated, reordered or skipped, and no offset holds two',
  conventions:
    'append (or send) message → offset, poll offset → [[offset, message], …]; messages are unique per key; optionally commit_offsets offset, list_committed_offsets → offset',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: 'log', finalReads: 'repeated' },
  reads: {
    append: ARGUMENT_AND_ANSWER,
    send: ARGUMENT_AND_ANSWER,
    poll: ARGUMENT_AND_ANSWER,
    [COMMIT]: ARGUMENT,
    [LIST_COMMITTED]: ANSWER,
  },
  expectedForm(operation) {
    const { f, result } = operation;
    if (isAppend(operation)) return isOffset(result) ? null : 'an offset: a whole number';
    if (f === 'poll') return isPollResult(result ?? []) ? null : '[[offset, message], …]';
    return f !== LIST_COMMITTED || typeof (result ?? 0) === 'number' ? null : 'a number';
  },
  recognises: (operations) =>
    (operations.some(({ f }) => f === 'poll') && operations.some(isAppend)) ||
    (operations.length > 0 && operations.every(({ f }) => f === 'poll' || f === 'send')),
  judge(operations, options) {
    const quiescentAt = findQuiescenceTime(operations.filter(isAppend));
    const areAllPollsAnswered = operations.every(({ f, outcome }) => f !== 'poll' || outcome === 'ok');
    return createPerKeyJudge(Object.keys(LOG), (keyOperations) =>
      checkLog(keyOperations, quiescentAt, areAllPollsAnswered, options),
    )(operations, options);
  },
};

function isAppend({ f }: Operation): boolean {
  return f === 'append' || f === 'send';
}

interface Entry {
  readonly offset: number;
  readonly message: Json;
  /** The acknowledged append, or else the first poll that returned the message. */
  readonly shownBy: Operation;
  isPolled: boolean;
}

/**
 * Checks one key's log, and returns the first anomaly. A string as the result makes the outcome unknown, and says why.
 * `quiescentAt` is when the last append ended, and `cutShort` means that the final polls did not finish.
 */
function checkLog(
  operations: readonly Operation[],
  quiescentAt: number,
  areAllPollsAnswered: boolean,
  { cutShort }: JudgeOptions,
): KeyCheckResult {
  const appends = operations.filter(isAppend);
  const polls = operations.filter(({ f, outcome }) => f === 'poll' && outcome === 'ok');
  const log = reconstructLog(appends, polls);
  if (!Array.isArray(log)) return [log];
  if (log.length === 0) return { vacuous: 'no append was acknowledged' };
  // Keep polls with malformed answers, so that an earlier poll is not mistaken for a node's last.
  const finalPolls = operations
    .filter((operation) => operation.f === 'poll' && (operation.outcome === 'ok' || wasMalformed(operation)))
    .filter(({ invokedAt, value }) => invokedAt >= quiescentAt && value !== null);
  const finding =
    findNonContiguousPoll(polls, log, !cutShort) ??
    findReorderedAppend(appends) ??
    findListingTooHigh(operations, log) ??
    findLostTail(finalPolls, log) ??
    (areAllPollsAnswered ? findNeverPolled(polls, log) : null);
  if (finding !== null) return [finding];
  return log.every(({ isPolled }) => isPolled)
    ? checkCommitsSurvive(operations)
    : 'some acknowledged messages were never polled: end the history by polling each key from 0 to its end';
}

/** The known entries in the order of their offsets, or the first contradiction between two operations. */
function reconstructLog(appends: readonly Operation[], polls: readonly Operation[]): Entry[] | Finding {
  const messages = new Interner();
  /** By the number of the message. */
  const sent: { readonly append: Operation; entry: Entry | undefined }[] = [];
  for (const append of appends) {
    const id = messages.idOf(append.value);
    const earlier = sent[id]?.append;
    if (earlier === undefined || earlier.outcome === 'fail') sent[id] = { append, entry: undefined };
    else if (append.outcome !== 'fail')
      throw createOperationError(
        append,
        `repeats the message ${shortJson(append.value)}`,
        'messages that are unique per key',
      );
  }
  const entries = new Map<number, Entry>();
  const recordEntry = (shownBy: Operation, offset: number, message: Json): Finding | null => {
    const source = sent[messages.idOf(message)];
    if (source === undefined || source.append.outcome === 'fail' || isAfter(source.append, shownBy))
      return reportNeverAppended(shownBy, message, source?.append);
    if (source.entry === undefined) {
      const holder = entries.get(offset);
      if (holder !== undefined) {
        const rival = formatBriefly(message);
        return buildFinding('offset-conflict', shownBy, `has ${rival} there`, holder, { rival });
      }
      source.entry = { offset, message, shownBy, isPolled: false };
      entries.set(offset, source.entry);
    }
    source.entry.isPolled ||= shownBy !== source.append;
    return source.entry.offset === offset
      ? null
      : buildFinding('duplicate-message', shownBy, `has it at offset ${offset}`, source.entry);
  };
  for (const append of appends) {
    const { outcome, result, value } = append;
    if (outcome !== 'ok') continue;
    const conflict = recordEntry(append, result as number, value);
    if (conflict !== null) return conflict;
  }
  for (const poll of polls) {
    const { value } = poll;
    if (value !== null && !isOffset(value))
      throw createOperationError(poll, `has the value ${shortJson(value)}`, 'the offset to start from');
    for (const [offset, message] of messagesOf(poll)) {
      const conflict = recordEntry(poll, offset, message);
      if (conflict !== null) return conflict;
    }
  }
  // Appends arrive almost in order, which the sort handles in about linear time.
  return [...entries.values()].sort((a, b) => a.offset - b.offset);
}

const messagesOf = (poll: Operation): PollResult => (poll.result ?? []) as PollResult;
const startOf = (poll: Operation): number => (poll.value as number | null) ?? messagesOf(poll)[0]?.[0] ?? 0;

/** A poll returns an unbroken run of the log, from the offset that it asked for. */
function findNonContiguousPoll(
  polls: readonly Operation[],
  log: readonly Entry[],
  isHistoryComplete: boolean,
): Finding | null {
  const ranks = new Interner();
  for (const { offset } of log) ranks.idOf(offset);
  for (const poll of polls) {
    let from = startOf(poll);
    let skipped: Entry | undefined;
    for (const [offset] of messagesOf(poll)) {
      const rank = ranks.idOf(offset);
      if (offset < from)
        return buildFinding(
          'reordered-message',
          poll,
          `returned it when offset ${from} or later was due`,
          log[rank] as Entry,
        );
      if (rank > 0 && (log[rank - 1] as Entry).offset >= from) skipped ??= log[rank - 1];
      from = offset + 1;
    }
    if (skipped !== undefined)
      return buildFinding(
        isHistoryComplete && !skipped.isPolled ? 'lost-message' : 'skipped-message',
        poll,
        `returned later messages without it`,
        skipped,
      );
  }
  return null;
}

/**
 * Finds a message that no poll returned, although a consumer had moved past it. This is sound only if every poll was
 * answered, because an indeterminate poll may have returned it.
 */
function findNeverPolled(polls: readonly Operation[], log: readonly Entry[]): Finding | null {
  const missed = log.find(({ isPolled }) => !isPolled);
  const poll = missed && polls.find((operation) => operation.value === null && startOf(operation) > missed.offset);
  if (missed === undefined || poll === undefined) return null;
  return {
    ...buildFinding('lost-message', poll, 'returned later messages, and no poll ever returned it', missed),
    isAbsence: true,
  };
}

/**
 * Finds messages missing from the end of a node's log. Final reads start at the beginning of the log, after the last
 * append. An empty poll marks the end if it is the last of both its node and its process.
 */
function findLostTail(polls: readonly Operation[], log: readonly Entry[]): Finding | null {
  if (!polls.some((poll) => startOf(poll) <= (log[0] as Entry).offset)) return null;
  const lastOfNode = new Map(polls.map((poll) => [poll.node, poll]));
  const lastOfProcess = new Map(polls.map((poll) => [poll.process, poll]));
  for (const poll of lastOfNode.values()) {
    if (wasMalformed(poll) || messagesOf(poll).length > 0 || lastOfProcess.get(poll.process) !== poll) continue;
    const [first, ...otherLost] = log.filter(
      ({ offset, shownBy }) => offset >= startOf(poll) && !isAfter(shownBy, poll),
    );
    const later = otherLost.length > 0 ? `, and without ${otherLost.length} more` : '';
    if (first !== undefined)
      return {
        ...buildFinding('lost-message', poll, `found the end of the log without it${later}`, first, {
          more: otherLost.length,
        }),
        isAbsence: true,
      };
  }
  return null;
}

/** A client's later message comes later in the log. */
function findReorderedAppend(appends: readonly Operation[]): Finding | null {
  const latest = new Map<number, Operation>();
  for (const append of appends) {
    if (append.outcome !== 'ok') continue;
    const shownBy = latest.get(append.process);
    if (shownBy !== undefined && Number(append.result) < Number(shownBy.result)) {
      const earlier = { offset: Number(shownBy.result), message: shownBy.value, shownBy };
      return buildFinding('reordered-message', append, `came later and got offset ${append.result}`, earlier);
    }
    latest.set(append.process, append);
  }
  return null;
}

/** `claim` says how the culprit contradicts the entry. */
function buildFinding(
  kind: keyof typeof LOG_KINDS,
  culprit: Operation,
  claim: string,
  entry: Omit<Entry, 'isPolled'>,
  extraFacts: { readonly rival?: string; readonly more?: number } = {},
): Finding {
  const { shownBy, offset } = entry;
  const message = formatBriefly(entry.message);
  return {
    text: `Message ${message} is at offset ${offset}, but the ${culprit.f} of ${mentionProcess(culprit.process)} ${claim}.`,
    operations: [shownBy, culprit],
    found: classifyAs(kind, { read: culprit.index, other: shownBy.index }, { message, offset, claim, ...extraFacts }),
  };
}

function reportNeverAppended(poll: Operation, message: Json, append: Operation | undefined): Finding {
  const facts = { element: formatBriefly(message) };
  const text = `A poll returned ${facts.element}, which had not been appended.`;
  if (append === undefined)
    return { text, operations: [poll], found: classifyAs('never-added', { read: poll.index }, facts) };
  const kind = append.outcome === 'fail' ? 'failed-add-seen' : 'added-later';
  return {
    text,
    operations: [append, poll],
    found: classifyAs(kind, { read: poll.index, other: append.index }, facts),
  };
}

/**
 * Checks, before any fault, that a client's `watch` has the meaning that the workload needs. Each wrong answer here is
 * a likely mistake in the client, which would later look like a violation: a value that was not parsed, a start that is
 * off by one, a buffer that is not emptied, or a range that is ignored.
 */

import { shortJson } from '../../checker/models/history-model.ts';
import { rangeOf, touchesKey } from '../../history/declarations/keys-and-values.ts';
import {
  continueWatch,
  feedItemsOf,
  isFeedEvent,
  isWatchAnswer,
  startRevisionOf,
  WATCH_ANSWER_FORM,
  writtenRevisionOf,
} from '../../history/declarations/watches.ts';
import type { Invocation } from '../../history/operation.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import type { Coroutine } from './coroutine.ts';
import { type FollowedWatch, followWatch, writeThroughAnyNode } from './final-watches.ts';
import type { AnsweredCall } from './probe.ts';

export type WatchMismatch = AnsweredCall & { readonly expected?: string };

/** Null if the watch works through the first node that serves it. */
export function* tryWatch(trial: TrialContext): Coroutine<WatchMismatch | null> {
  const { clients, workload } = trial;
  const client = clients.all[0] as TrialClient;
  const writer = clients.all.at(-1) as TrialClient;
  const [watch, otherWatch] = [0, 1].flatMap(() => workload.finalOperations([workload.allocateKey()])) as [
    Invocation,
    Invocation,
  ];
  const writes: AnsweredCall[] = [];
  function* write({ key }: Invocation): Coroutine<AnsweredCall> {
    writes.push(yield* writeThroughAnyNode(trial, writer, clients.nodes, key as string));
    return writes.at(-1) as AnsweredCall;
  }
  function* follow(first: Invocation, written: AnsweredCall): Coroutine<FollowedWatch> {
    const isWrong = (exchange: AnsweredCall): boolean => findMistake(exchange, writes) !== null;
    return yield* followWatch(trial, client, first, written.invocation, isWrong);
  }
  function explain({ last }: FollowedWatch, { invocation: { key, value } }: AnsweredCall): WatchMismatch {
    const expected =
      findMistake(last, writes) ??
      `the event [revision, "${key}", ${shortJson(value)}] to arrive, on a stream that stays open between calls`;
    return { ...last, expected };
  }

  const first = yield* write(watch);
  if (first.answer.outcome !== 'ok') return first;
  let opened = yield* follow(watch, first);
  for (const node of clients.nodes) {
    if (opened.end !== 'unserved') break;
    clients.moveTo(client, node);
    opened = yield* follow(watch, first);
  }
  if (opened.end !== 'arrived') return explain(opened, first);

  const { home } = client;
  yield* write(otherWatch);
  // No watch covers the end of the range, so that write stays out of the history.
  yield* clients.runAside(writer, { ...first.invocation, key: rangeOf(watch)?.to ?? null });
  const second = yield* write(watch);
  if (second.answer.outcome !== 'ok') return second;
  // The same watch first continues the stream, and then opens a new one, because the stream has moved on.
  const resumed = continueWatch(opened.last.invocation, opened.last.answer.result);
  for (let round = 0; round < 2; round++) {
    clients.moveTo(client, home);
    const followed = yield* follow(resumed, second);
    if (followed.end !== 'arrived') return explain(followed, second);
  }
  return null;
}

/** What was expected of a wrong answer; null for any other. */
function findMistake({ invocation, answer }: AnsweredCall, writes: readonly AnsweredCall[]): string | null {
  if (answer.isMistake) return 'an answer';
  if (answer.outcome !== 'ok') return null;
  if (!isWatchAnswer(answer.result)) return WATCH_ANSWER_FORM;
  const after = startRevisionOf(invocation);
  for (const [revision, key, value] of feedItemsOf(answer.result).filter(isFeedEvent)) {
    if (!touchesKey(invocation, key)) return 'only keys of the range, without its end, as they were written';
    if (revision <= after) return `only events after revision ${after}`;
    if (typeof value !== typeof writes[0]?.invocation.value) return 'each value as it was written, a number';
    const source = writes.find((write) => write.invocation.key === key && write.invocation.value === value);
    const returned = writtenRevisionOf(source?.answer.result ?? null) ?? revision;
    if (returned !== revision) return `the revision ${returned}, which the write returned`;
  }
  return null;
}

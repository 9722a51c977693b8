/**
 * Checks, before any fault, that a client's `watch` delivers events, and in the documented form. Its calls also meet
 * the ends of a range and resume a stream. The checker judges whether those events are the right ones.
 */

import { shortJson } from '../../checker/models/history-model.ts';
import type { PreflightMismatch } from '../../checker/verdict.ts';
import { rangeOf } from '../../history/declarations/keys-and-values.ts';
import {
  continueWatch,
  feedItemsOf,
  isFeedEvent,
  isWatchAnswer,
  WATCH_ANSWER_FORM,
} from '../../history/declarations/watches.ts';
import type { Invocation } from '../../history/operation.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import type { Coroutine } from './coroutine.ts';
import { type FollowedWatch, followWatch, writeThroughAnyNode } from './final-watches.ts';
import { buildMismatch } from './mismatch.ts';
import type { PreflightPause } from './preflight-retries.ts';
import type { AnsweredCall } from './probe.ts';

/** Null if the watch works through the first node that serves it. */
export function* tryWatch(trial: TrialContext, pause: PreflightPause): Coroutine<PreflightMismatch | null> {
  const { clients, workload, deadlines } = trial;
  const client = clients.all[0] as TrialClient;
  const writer = clients.all.at(-1) as TrialClient;
  const [watch, otherWatch] = [0, 1].flatMap(() => workload.finalOperations([workload.allocateKey()])) as [
    Invocation,
    Invocation,
  ];
  const write = ({ key }: Invocation) => writeThroughAnyNode(trial, writer, clients.nodes, key as string);
  function* follow(first: Invocation, written: AnsweredCall): Coroutine<FollowedWatch> {
    const isWrong = (exchange: AnsweredCall): boolean => findMistake(exchange) !== null;
    return yield* followWatch(trial, client, first, written.invocation, isWrong);
  }
  function explain({ last }: FollowedWatch, { invocation: { key, value } }: AnsweredCall): PreflightMismatch {
    const expected =
      findMistake(last) ??
      `the event [revision, "${key}", ${shortJson(value)}] to arrive, on a stream that stays open between calls`;
    return buildMismatch(trial, last, expected);
  }

  const first = yield* write(watch);
  if (first.answer.outcome !== 'ok') return buildMismatch(trial, first);
  let opened = yield* follow(watch, first);
  // The only node that serves watches may still be starting.
  function* tryEachNode(): Coroutine<FollowedWatch | null> {
    for (const node of clients.nodes) {
      if (opened.end !== 'unserved') break;
      clients.moveTo(client, node);
      opened = yield* follow(watch, first);
    }
    return opened.end === 'unserved' ? opened : null;
  }
  yield* deadlines.retry(tryEachNode, { pauseNs: (round, failed) => pause(round, explain(failed, first)) });
  if (opened.end !== 'arrived') return explain(opened, first);

  const { home } = client;
  yield* write(otherWatch);
  // No watch covers the end of the range, so that write stays out of the history.
  yield* clients.runAside(writer, { ...first.invocation, key: rangeOf(watch)?.to ?? null });
  const second = yield* write(watch);
  if (second.answer.outcome !== 'ok') return buildMismatch(trial, second);
  // The same watch first continues the stream, and then opens a new one, because the stream has moved on.
  const resumed = continueWatch(opened.last.invocation, opened.last.answer.result);
  for (let round = 0; round < 2; round++) {
    clients.moveTo(client, home);
    const followed = yield* follow(resumed, second);
    if (followed.end !== 'arrived') return explain(followed, second);
  }
  return null;
}

/** What was expected of an answer of the wrong form; null for any other. */
function findMistake({ answer }: AnsweredCall): string | null {
  if (answer.isMistake) return 'an answer';
  if (answer.outcome !== 'ok') return null;
  if (!isWatchAnswer(answer.result)) return WATCH_ANSWER_FORM;
  const events = feedItemsOf(answer.result).filter(isFeedEvent);
  return events.every(([, , value]) => value === null || typeof value === 'number')
    ? null
    : 'each value as it was written, a number';
}

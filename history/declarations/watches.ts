/**
 * The form of a watch. Its key and its argument `[to, after]` ask for the changes to a range of keys that have a higher
 * revision than `after`. Its answer is what has arrived on the client's stream since the previous call.
 */

import { fieldOf, type Json } from '../operation.ts';
import type { DeclaredCall } from './declaration.ts';
import { actsOn } from './questions.ts';

/** A change. The value of a delete is null. */
export type FeedEvent = readonly [revision: number, key: string | number, value: Json];
/** The store's promise that all events up to this revision have been sent. */
export type ProgressNotification = readonly [revision: number];
export type FeedItem = FeedEvent | ProgressNotification;

export const WATCH_ANSWER_FORM =
  'a list of [revision, key, value or null], with whole revisions from 1, or { compacted: revision }';

export const isWatch = (call: DeclaredCall): boolean => actsOn(call, 'feed');
export const isFeedEvent = (item: FeedItem): item is FeedEvent => item.length === 3;
export const isRevision = (json: Json | undefined): json is number => Number.isSafeInteger(json) && Number(json) >= 0;

function isFeedItem(item: Json): boolean {
  if (!Array.isArray(item) || !isRevision(item[0])) return false;
  return (
    item.length === 1 ||
    (item.length === 3 && item[0] > 0 && (typeof item[1] === 'string' || typeof item[1] === 'number'))
  );
}

/** Some languages write an empty list as null. */
export const isWatchAnswer = (result: Json): boolean =>
  Array.isArray(result) ? result.every(isFeedItem) : result === null || compactedRevisionOf(result) !== null;

/** For a refusal, the revision up to which the store has discarded its events. Null for any other answer. */
export function compactedRevisionOf(result: Json): number | null {
  const revision = fieldOf(result, 'compacted');
  return isRevision(revision) ? revision : null;
}

/** The revision of a change that answered `{ revision }`. A bare number may be anything, such as a count of rows. */
export function writtenRevisionOf(result: Json): number | null {
  const revision = fieldOf(result, 'revision');
  return isRevision(revision) && revision > 0 ? revision : null;
}

/** Takes a well-formed answer. */
export const feedItemsOf = (result: Json): readonly FeedItem[] => (Array.isArray(result) ? result : []);

export const startRevisionOf = ({ value }: DeclaredCall): number => (Array.isArray(value) ? Number(value[1]) : 0);

/** Where the stream stands after a well-formed answer. A node that lags may report progress below its start. */
export const positionAfter = (watch: DeclaredCall, result: Json): number =>
  feedItemsOf(result).reduce((position, [revision]) => Math.max(position, revision), startRevisionOf(watch));

/** The watch that continues the stream, or that resumes just behind a compaction. */
export function continueWatch<Watch extends DeclaredCall>(watch: Watch, result: Json): Watch {
  const after = Math.max(positionAfter(watch, result), compactedRevisionOf(result) ?? 0);
  return { ...watch, value: (watch.value as readonly Json[]).with(1, after) };
}

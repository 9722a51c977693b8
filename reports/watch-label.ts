/** How pictures and tables show a watch. Its answer may have thousands of events, of which an anomaly needs few. */

import type { Anomaly } from '../checker/verdict.ts';
import {
  compactedRevisionOf,
  type FeedItem,
  feedItemsOf,
  isFeedEvent,
  isWatch,
  isWatchAnswer,
  startRevisionOf,
} from '../history/declarations/watches.ts';
import type { Json, Operation } from '../history/operation.ts';
import { truncate } from '../runtime/text.ts';

const ELLIPSIS = '…';
const ITEMS_MAX = 3;

function formatItem(item: FeedItem | string): string {
  if (typeof item === 'string') return item;
  if (!isFeedEvent(item)) return `progress ${item[0]}`;
  const [revision, key, value] = item;
  return `${revision}: ${truncate(String(key), 16)}${value === null ? ' deleted' : ` = ${truncate(JSON.stringify(value), 12)}`}`;
}

/** "41: k1-a = 7, 43: k1-b deleted". */
export function formatWatchAnswer(result: Json): string {
  const compacted = compactedRevisionOf(result);
  if (compacted !== null) return `compacted up to ${compacted}`;
  const items = feedItemsOf(result);
  const known = Array.isArray(result) ? result.filter((item) => typeof item !== 'string') : result;
  if (!isWatchAnswer(known)) return truncate(JSON.stringify(result), 20);
  if (items.length === 0) return 'nothing';
  const isLong = feedItemsOf(known).length > ITEMS_MAX;
  return (isLong ? [...items.slice(0, 1), ELLIPSIS, ...items.slice(-1)] : items).map(formatItem).join(', ');
}

export function formatWatchLabel(watch: Operation): string {
  const request = `watch after ${startRevisionOf(watch)}`;
  if (watch.outcome === 'ok') return `${request} → ${formatWatchAnswer(watch.result)}`;
  return `${request} ${watch.outcome === 'fail' ? '✗' : '?'}`;
}

/** Keeps the event that the anomaly is about, and the revision of the one before it, as a text. */
export function trimToRelevantEvents(operation: Operation, { facts }: Anomaly): Operation {
  const { result } = operation;
  const items = isWatch(operation) && isWatchAnswer(result) ? feedItemsOf(result) : [];
  if (items.length <= 1 || facts.revision === undefined) return operation;
  const find = (wanted: Json | undefined): number => items.findLastIndex(([revision]) => revision === wanted);
  const candidates = [facts.next, facts.revision, facts.otherRevision];
  const isOther = operation.index === facts.other && operation.index !== facts.read;
  const ordered = isOther ? [facts.otherRevision, facts.revision] : candidates;
  const at = ordered.map(find).find((rank) => rank >= 0) ?? items.length - 1;
  const before = at === 0 ? [] : [`${at > 1 ? `${ELLIPSIS} ` : ''}${items[at - 1]?.[0]}`];
  const excerpt = [...before, ...items.slice(at, at + 1)];
  return { ...operation, result: at + 1 < items.length ? [...excerpt, ELLIPSIS] : excerpt };
}

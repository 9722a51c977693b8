/**
 * A change feed. Its state is the list of a range's changes, each `[key, value or null]`, and it keeps only the latest.
 */

import type { Invocation, Json } from '../../../history/operation.ts';

const PREFIX = 'feed of ';
/** Revisions have gaps. */
const REVISION_STEP = 3;
const COMPACTION = { every: 64, keeps: 16 };

export const isFeedRequest = ({ key }: Pick<Invocation, 'key'>): boolean => key?.startsWith(PREFIX) === true;

/** All keys of a range, such as k3-a and k3-b, share one state. A change then carries its key in its value. */
export function toFeedRequest<Request extends Invocation>(request: Request): Request {
  const { f, key, value } = request;
  return { ...request, key: PREFIX + key?.replace(/-[a-z]$/, ''), value: f === 'watch' ? value : [key, value] };
}

/** Returns the new state and the result. */
export function applyToFeed(state: Json, { f, value }: Invocation): [state: Json, result: Json] {
  const changes = (state ?? []) as readonly Json[];
  if (f !== 'watch') return [[...changes, value], null];
  const after = Number((value as Json[])[1]);
  const gone = Math.max(0, changes.length - (changes.length % COMPACTION.every) - COMPACTION.keeps);
  const events = changes.map((change, at) => [REVISION_STEP * (at + 1), ...(change as Json[])]);
  const compacted = REVISION_STEP * gone;
  const due = events.slice(Math.floor(after / REVISION_STEP)).filter(([, key]) => key !== (value as Json[])[0]);
  const result = after < compacted ? { compacted } : due;
  return [state, result];
}

export const withInventedEvent = (changes: readonly Json[], invented: number): Json =>
  changes.with(-1, (changes.at(-1) as Json[]).with(1, invented));

/** Ranges that end at "y" get other revisions. The feed of each range alone stays right. */
export function withOwnRevisions({ value }: Invocation, result: Json): Json {
  if (!Array.isArray(result) || !String((value as Json[])[0]).endsWith('y')) return result;
  return result.map(([revision, ...change]) => [revision + 1, ...change]);
}

/** A watch that also gets the events of the key at the end of its range, which should be left out. */
export function includingEnd(watch: Invocation): Invocation {
  const [end, after = null] = watch.value as Json[];
  return { ...watch, value: [`${end}+`, after] };
}

/** A watch that also gets the event at its starting revision, which the watcher has had. */
export function fromLastEvent(watch: Invocation): Invocation {
  const [end = null, after] = watch.value as Json[];
  return { ...watch, value: [end, Math.max(0, Number(after) - 1)] };
}

/**
 * Change feeds, by etcd's guarantees for watches (https://etcd.io/docs/v3.6/learning/api_guarantees/): ordered, unique,
 * reliable, resumable and bookmarkable. Each answer claims to be the whole feed of its range between two revisions. So
 * it can be judged without knowing which calls shared a stream, and a call that timed out claims nothing.
 *
 * feed.ts reconstructs a range's feed from all answers, and order.ts and gaps.ts compare each operation with it. Events
 * may be late, and a compacted revision may be refused. A range's revisions may have gaps.
 */

import { compareKeys, type KeyRange, rangeOf } from '../../../history/declarations/keys-and-values.ts';
import {
  isRevision,
  isWatchAnswer,
  WATCH_ANSWER_FORM,
  writtenRevisionOf,
} from '../../../history/declarations/watches.ts';
import { countLeading, groupBy, groupByKey, keepFirstByKey } from '../../../history/lists.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import type { JudgeOptions } from '../../judge-options.ts';
import { createOperationError, createUnknownFunctionError, shortJson } from '../history-model.ts';
import { ARGUMENT, ARGUMENT_AND_ANSWER } from '../judged-parts.ts';
import type { Finding } from '../user/user-model.ts';
import { buildVerdictFromFindings, type KeyCheckResult, type WholeModel } from '../whole/whole-model.ts';
import { type PlacedWrites, reconstructFeed } from './feed.ts';
import { findMissingEvent, findSkippedEvents, findStalledWatch, hasDeliveredLastWrite } from './gaps.ts';
import { findReorderedChange, findReorderedEvent, findUnexplainedDelete } from './order.ts';

const ROLES = { write: 'puts', delete: 'other', watch: 'asks' } as const;
const FUNCTIONS = Object.keys(ROLES);
const NEVER_DELIVERED =
  'no watch reached the last acknowledged write: end the history by watching each range to its end';

export const watchModel: WholeModel = {
  name: 'watch',
  summary: 'a change feed: events are ordered, unique and without gaps, and agree with the writes and among watchers',
  conventions:
    'write v (unique per key) → optionally {revision}, delete; watch [to, after] on the first key of a range → [[revision, key, v or null], …] or {compacted}',
  traits: {
    holds: 'other',
    readBack: null,
    finalReads: 'once',
    // An early judge takes one key at a time.
    isJudgedEarly: false,
    needsOverlap: false,
    needsLeader: true,
  },
  functions: ROLES,
  reads: {
    write: { argument: true, answer: ({ result }) => writtenRevisionOf(result) !== null },
    delete: ARGUMENT,
    watch: ARGUMENT_AND_ANSWER,
  },
  expectedForm: ({ f, result }) => (f !== 'watch' || isWatchAnswer(result) ? null : WATCH_ANSWER_FORM),
  recognises: (operations) =>
    operations.some(({ f }) => f === 'watch') && operations.every(({ f }) => FUNCTIONS.includes(f)),
  judge(operations, options) {
    const startedMs = performance.now();
    operations.forEach(requireWellFormedCall);
    const changes = operations.filter(({ f }) => f !== 'watch');
    const quiescentAt = changes.reduce((last, change) => Math.max(last, endTimeOf(change)), -Infinity);
    const changesByKey = groupByKey(changes);
    const keys = ([...changesByKey.keys()] as string[]).sort(compareKeys);
    const unwatched = new Set(changes.filter(isAcknowledgedWrite).map(({ key }) => key));
    const watchesByRange = groupBy(
      operations.filter(({ f }) => f === 'watch'),
      ({ key, value }) => `${key}\0${(value as readonly string[])[0]}`,
    );
    const placedWrites: PlacedWrites = new Map();
    const results = [...watchesByRange.values()].map((watches) => {
      const range = rangeOf(watches[0] as Operation) as KeyRange;
      const rankOf = (bound: string): number => countLeading(keys, (key) => compareKeys(key, bound) < 0);
      const inRange = keys.slice(rankOf(range.from), rankOf(range.to));
      for (const key of inRange) unwatched.delete(key);
      const rangeChanges = inRange.flatMap((key) => changesByKey.get(key) ?? []);
      return checkRange(range, rangeChanges, watches, { quiescentAt, placedWrites }, options);
    });
    if (unwatched.size > 0) results.push(NEVER_DELIVERED);
    // A trial has waited only if a watcher did not catch up, which need not be provable.
    if (options.waitedMs !== undefined) results.push('a watcher did not catch up within the recovery time');
    return buildVerdictFromFindings('watch', operations, results, startedMs, options);
  },
};

const isAcknowledgedWrite = ({ f, outcome }: Operation): boolean => f === 'write' && outcome === 'ok';

function requireWellFormedCall(operation: Operation): void {
  const { f, key, value } = operation;
  if (!FUNCTIONS.includes(f)) throw createUnknownFunctionError(operation, 'watch', FUNCTIONS);
  if (key === null) throw createOperationError(operation, 'has no key', 'a key');
  if (f === 'write' && value === null)
    throw createOperationError(operation, 'has no value', 'a value, because null stands for a delete');
  if (f === 'watch' && !(Array.isArray(value) && typeof value[0] === 'string' && isRevision(value[1])))
    throw createOperationError(operation, `has the value ${shortJson(value)}`, '[end of the range, revision]');
}

/** Returns the first anomaly of each kind. */
function checkRange(
  range: KeyRange,
  changes: readonly Operation[],
  watches: readonly Operation[],
  { quiescentAt, placedWrites }: { readonly quiescentAt: number; readonly placedWrites: PlacedWrites },
  { waitedMs }: JudgeOptions,
): KeyCheckResult {
  const answered = watches.filter(({ outcome }) => outcome === 'ok');
  const feed = reconstructFeed(range, changes, answered, placedWrites);
  if (!('entries' in feed)) return [feed];
  const reordered = new Map(answered.flatMap((watch) => findReorderedEvent(watch) ?? []).map(byCulprit));
  const skipped = findSkippedEvents(
    feed,
    answered.filter((watch) => !reordered.has(watch)),
  );
  // After an early progress notification, the events that it overtook arrive out of order. That is the same anomaly.
  const early = skipped.filter(({ found }) => found?.kind === 'early-progress');
  const misled = new Set(early.map(({ operations }) => operations.at(-1)?.process));
  const findings = [
    ...[...reordered].flatMap(([{ process }, finding]) => (misled.has(process) ? [] : finding)),
    ...skipped.filter(({ found }) => found?.kind === 'skipped-event'),
    ...early,
    findReorderedChange(feed),
    findUnexplainedDelete(feed),
    findMissingEvent(feed, answered),
    waitedMs === undefined ? null : findStalledWatch(feed, watches, quiescentAt),
  ].filter((finding) => finding !== null);
  if (findings.length > 0) return keepFirstByKey(findings, ({ found }) => found?.kind);
  if (!changes.some(isAcknowledgedWrite)) return { vacuous: 'no write was acknowledged' };
  return hasDeliveredLastWrite(feed) ? [] : NEVER_DELIVERED;
}

const byCulprit = (finding: Finding) => [finding.operations.at(-1) as Operation, finding] as const;

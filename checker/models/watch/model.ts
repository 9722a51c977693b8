/**
 * Change feeds, by etcd's guarantees for watches (https://etcd.io/docs/v3.6/learning/api_guarantees/): ordered, unique,
 * reliable, resumable and bookmarkable. Each answer claims to be the whole feed of its range between two revisions. So
 * it can be judged without knowing which calls shared a stream, and a call that timed out claims nothing.
 *
 * feed.ts reconstructs a range's feed from all answers, and order.ts and gaps.ts compare each operation with it. Events
 * may be late, and a compacted revision may be refused. A range's revisions may have gaps.
 */

import { KnownKeys } from '../../../history/declarations/key-reads.ts';
import { isInRange, type KeyRange, rangeOf, recordedEndOf } from '../../../history/declarations/keys-and-values.ts';
import {
  isRevision,
  isWatch,
  isWatchAnswer,
  WATCH_ANSWER_FORM,
  writtenRevisionOf,
} from '../../../history/declarations/watches.ts';
import { formatNames, groupByKey, keepFirstByKey } from '../../../history/lists.ts';
import { endTimeOf, isAfter, type Operation } from '../../../history/operation.ts';
import { because, buildVerdictReasons, reasonsOf } from '../../../history/reasons/reason.ts';
import type { JudgeOptions } from '../../judge-options.ts';
import type { Verdict } from '../../verdict.ts';
import { createOperationError, createUnknownFunctionError, shortJson } from '../history-model.ts';
import { isInitialWrite } from '../initial-values.ts';
import { ARGUMENT_AND_ANSWER, type JudgedParts } from '../judged-parts.ts';
import { requireClearRanges } from '../ranges.ts';
import type { Finding } from '../user/user-model.ts';
import {
  buildVerdictFromFindings,
  checkParts,
  type KeyCheckOptions,
  type KeyCheckResult,
  type WholeModel,
} from '../whole/whole-model.ts';
import { type Change, isJoined, JOINED_NOTE, joinSimultaneousChanges, listChanges, revisionOf } from './changes.ts';
import { type DueDelete, listDoubtfulDeletes, listDueDeletes } from './deletes.ts';
import { haveOverlap, indexEvents } from './events.ts';
import { type Feed, reconstructFeed } from './feed.ts';
import { describeChange } from './findings.ts';
import { findMissingEvent, findSkippedEvents, findStalledWatch, findUndeliveredChange } from './gaps.ts';
import { findReorderedChange, findReorderedDelete, findReorderedEvent, findUnexplainedDelete } from './order.ts';
import { whyPartlyDelivered } from './timed-out.ts';

const ROLES = { write: 'puts', delete: 'other', txn: 'other', watch: 'asks' } as const;
const FUNCTIONS = Object.keys(ROLES);
const CHANGE: JudgedParts = { argument: true, answer: ({ result }) => writtenRevisionOf(result) !== null };
const UNORDERED_DELETES = 'whether the revisions that deletes returned fit the changes that returned none';
const TRANSACTION_NOTE =
  'only the changes of one transaction may share a revision: record it as one txn, or give its changes the same start and end';

export const watchModel: WholeModel = {
  name: 'watch',
  summary: 'a change feed: events are ordered, unique and without gaps, and agree with the writes and among watchers',
  conventions:
    'write v (unique per key), delete, or txn [["write", key, v], ["delete", key]] → optionally {revision}; watch [to or null, after] on the first key of a range → [[revision, key, v or null], …] or {compacted}',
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
  reads: { write: CHANGE, delete: CHANGE, txn: CHANGE, watch: ARGUMENT_AND_ANSWER },
  expectedForm: ({ f, result }) => (f !== 'watch' || isWatchAnswer(result) ? null : WATCH_ANSWER_FORM),
  reviseAnswers: (operations, { everyAnswer }) => (everyAnswer ? joinSimultaneousChanges(operations) : null),
  judge: judgeFeeds,
};

function judgeFeeds(operations: readonly Operation[], options: JudgeOptions): Verdict {
  const startedMs = performance.now();
  const changes = listChanges(operations);
  const watches = operations.filter(isWatch);
  const answered = watches.filter(isAnswered);
  const calls = [...changes, ...watches];
  calls.forEach(requireWellFormedCall);
  requireClearRanges(calls);
  const keys = new KnownKeys(calls);
  const quiescentAt = changes.reduce((last, change) => Math.max(last, endTimeOf(change)), -Infinity);
  const changesByKey = groupByKey(changes);
  const watchedKeys = new Set<string | null>();
  const byRange = Map.groupBy(watches, (watch) => `${watch.key ?? ''}\0${recordedEndOf(watch) ?? ''}`);
  const ranges = [...byRange.values()].map(([watch]) => rangeOf(watch as Operation) as KeyRange);
  const eventsByKey = indexEvents(haveOverlap(ranges, keys.compare) ? answered : [], keys.compare);
  let reliesOnJoin = false;
  const checkWatchesOfRange = (ofRange: readonly Operation[], rangeOptions: KeyCheckOptions): KeyCheckResult => {
    const range = rangeOf(ofRange[0] as Operation) as KeyRange;
    const inRange = keys.listRequested(ofRange[0] as Operation);
    for (const key of inRange) watchedKeys.add(key);
    const rangeChanges = inRange.flatMap((key) => changesByKey.get(key) ?? []);
    const events = inRange.flatMap((key) => [...(eventsByKey.get(key)?.values() ?? [])]);
    const holdsKey = (key: string): boolean => isInRange(key, range, keys.compare);
    const feed = reconstructFeed(holdsKey, rangeChanges, ofRange.filter(isAnswered), events);
    if (!('entries' in feed)) return [feed];
    reliesOnJoin ||= hasJoinedRevision(feed);
    const dueDeletes = [...listDueDeletes(feed)];
    const findings = findAnomalies(feed, dueDeletes, ofRange, quiescentAt, rangeOptions);
    return findings.length > 0 ? findings : whyNotPassed(feed, dueDeletes, rangeChanges);
  };
  const ofRanges = dropRepeatedFindings(checkParts(byRange.values(), checkWatchesOfRange, options, startedMs));
  // One undelivered change is enough to name.
  const undelivered = ofRanges.find((result) => typeof result === 'string');
  const results = ofRanges.filter((result) => typeof result !== 'string' || result === undelivered);
  const watched = changes.filter(({ key }) => watchedKeys.has(key));
  const partlyDelivered = results.every(hasNoObjection) ? whyPartlyDelivered(watched, answered) : null;
  if (partlyDelivered !== null) results.push(partlyDelivered);
  const unwatched = new Set(
    changes.filter((change) => isRecordedWrite(change) && !watchedKeys.has(change.key)).map(({ key }) => String(key)),
  );
  const unwatchedText = `the changes to ${formatNames([...unwatched])}, which no watched range holds`;
  if (unwatched.size > 0 && (options.cutShort || watches.length === 0)) results.push(`nothing shows ${unwatchedText}`);
  // A trial has waited only if a watcher did not catch up, which need not be provable.
  if (options.waitedMs !== undefined) results.push('a watcher did not catch up within the recovery time');
  const verdict = buildVerdictFromFindings('watch', operations, results, startedMs, options);
  const unjudged = [
    ...(unwatched.size > 0 ? [unwatchedText] : []),
    ...(lacksSomeRevisions(changes) ? [UNORDERED_DELETES] : []),
  ];
  const listPassNotes = () => {
    // A trial has keys of its own, so none was loaded.
    const doubtful = options.everyAnswer ? listDoubtfulDeletes(changes, answered) : [];
    return [
      ...unjudged.map((what) => because('partly-judged', { what })),
      ...(reliesOnJoin ? [JOINED_NOTE] : []),
      ...describeDoubtfulDeletes(doubtful.filter(({ key }) => watchedKeys.has(key))),
    ];
  };
  const needsTransactionNote = options.everyAnswer && mayBeTransaction(verdict, operations);
  const notes = verdict.outcome === 'pass' ? listPassNotes() : needsTransactionNote ? [TRANSACTION_NOTE] : [];
  return notes.length === 0 ? verdict : { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), ...notes]) };
}

const isAnswered = ({ outcome }: Operation): boolean => outcome === 'ok';

const hasNoObjection = (result: KeyCheckResult): boolean =>
  Array.isArray(result) ? result.length === 0 : typeof result === 'object' && 'vacuous' in result;

/** Ranges that overlap find the same contradiction among the events that they share. */
function dropRepeatedFindings(results: readonly KeyCheckResult[]): KeyCheckResult[] {
  const seen = new Set<string>();
  const isNew = ({ found, operations }: Finding): boolean => {
    const identity = `${found?.kind} ${operations.map(({ index }) => index).sort()}`;
    return !seen.has(identity) && Boolean(seen.add(identity));
  };
  return results.map((result) => (Array.isArray(result) ? result.filter(isNew) : result));
}

function describeDoubtfulDeletes(deletes: readonly Change[]): string[] {
  if (deletes.length === 0) return [];
  const count = deletes.length === 1 ? '1 delete' : `${deletes.length} deletes`;
  const keys = formatNames([...new Set(deletes.map(({ key }) => String(key)))]);
  return [
    `this assumes that ${count} (of ${keys}) found nothing and needed no event; if keys were loaded before the test, name them with --initial`,
  ];
}

/** Whether separate calls share a revision, which is right only if they were one transaction. */
const hasJoinedRevision = ({ entries }: Feed): boolean =>
  entries.some(({ revision, cause }, rank) => revision === entries[rank + 1]?.revision && cause && isJoined(cause));

/** Whether a delete returned a revision, and another acknowledged change did not. */
const lacksSomeRevisions = (changes: readonly Change[]): boolean =>
  changes.some((change) => change.f === 'delete' && revisionOf(change) !== null) &&
  changes.some((change) => change.outcome === 'ok' && revisionOf(change) === null && !isInitialWrite(change));

/** Whether two changes have one revision, and nothing shows that one of them followed the other. */
function mayBeTransaction({ anomalies }: Verdict, operations: readonly Operation[]): boolean {
  const conflict = anomalies.find(({ shape }) => shape === 'revision-conflict');
  const changes = operations.filter((call) => conflict?.core.includes(call.index) && !isWatch(call));
  return conflict !== undefined && !changes.some((a) => changes.some((b) => isAfter(a, b)));
}

const isRecordedWrite = (change: Change): boolean =>
  change.f === 'write' && change.outcome === 'ok' && !isInitialWrite(change);

function requireWellFormedCall(operation: Operation): void {
  const { f, key, value } = operation;
  if (!FUNCTIONS.includes(f)) throw createUnknownFunctionError(operation, 'watch', FUNCTIONS);
  if (key === null && f !== 'watch') throw createOperationError(operation, 'has no key', 'a key');
  if (f === 'write' && value === null)
    throw createOperationError(operation, 'has no value', 'a value, because null stands for a delete');
  if (f === 'watch' && !(Array.isArray(value) && rangeOf(operation) !== null && isRevision(value[1])))
    throw createOperationError(operation, `has the value ${shortJson(value)}`, '[end of the range or null, revision]');
}

/** Returns the first anomaly of each kind. */
function findAnomalies(
  feed: Feed,
  dueDeletes: readonly DueDelete[],
  watches: readonly Operation[],
  quiescentAt: number,
  { waitedMs, checkTime }: KeyCheckOptions,
): Finding[] {
  const answered = watches.filter(isAnswered);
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
    findReorderedDelete(feed),
    findMissingEvent(feed, dueDeletes, answered, checkTime),
    waitedMs === undefined ? null : findStalledWatch(feed, watches, quiescentAt),
  ].filter((finding) => finding !== null);
  return keepFirstByKey(findings, ({ found }) => found?.kind);
}

function whyNotPassed(feed: Feed, dueDeletes: readonly DueDelete[], changes: readonly Change[]): KeyCheckResult {
  const hasDeletedInitialValue = changes.some(isInitialWrite) && feed.deletes.some(({ outcome }) => outcome === 'ok');
  if (!changes.some(isRecordedWrite) && !hasDeletedInitialValue) return { vacuous: 'no write was acknowledged' };
  const change = findUndeliveredChange(feed, dueDeletes);
  if (change === undefined) return [];
  const event = { key: change.key, value: change.f === 'write' ? change.value : null };
  const proof = change.outcome === 'ok' ? 'was acknowledged' : 'a watch of another range delivered';
  return `no watch reached ${describeChange(event)}, which ${proof}: end the history by watching each range to its end`;
}

const byCulprit = (finding: Finding) => [finding.operations.at(-1) as Operation, finding] as const;

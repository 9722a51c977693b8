/** Finds what a node was doing to its files when it crashed, what it had not synced, and what its recovery did. */

import { type IoRecord, isFileCall, type StorageEvent } from '../../../history/io-events.ts';
import { keepLowestRanked } from '../../../history/lists.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { crashesNodes } from '../../../nemesis/lookup.ts';
import type { AnomalyDiagnosis } from '../../anomaly.ts';
import { diagnose } from '../../diagnose.ts';
import { selectFaults } from '../../faults/anomaly-faults.ts';
import { findPeriodOf } from '../../faults/crashes.ts';
import { mayNeedSimulatedCrashes } from '../../faults/needed.ts';
import type { TrialRecord } from '../../record.ts';
import type { EventFocus } from '../event-focus.ts';
import { rankCrashes } from './choose-crash.ts';
import { type CallRow, changesFile, foldAlike, foldByFile, isChange, shapeOf, toRow } from './fold.ts';
import { isUndoneBy, listNodeCrashes, type NodeCrash } from './node-crashes.ts';
import { changesName, findUnsynced } from './unsynced.ts';

export interface InterruptedStep {
  readonly crash: NodeCrash;
  /** The crashes that may be the cause too. */
  readonly others: readonly NodeCrash[];
  /** What a fault did to the files while the node was down. */
  readonly damage: 'corrupted' | 'erased' | undefined;
  /** False if the record has left out events between the node's earlier start and the end of its recovery. */
  readonly isComplete: boolean;
  readonly before: readonly CallRow[];
  readonly unsynced: RowSelection<UnsyncedRow>;
  readonly recovery: RowSelection<CallRow>;
}

export interface RowSelection<Row> {
  readonly rows: readonly Row[];
  readonly omittedCalls: number;
}

/** Calls of one kind. */
export interface UnsyncedRow extends CallRow {
  /** Whether the crash undid each of them, at least in part. Otherwise it undid none. */
  readonly isUndone: boolean;
}

/** Events that the record has left out: the number and the time of the next one, and the time of the one before. */
interface Gap {
  readonly next: number;
  readonly from: number;
  readonly to: number;
}

const BEFORE_ROWS_MIN = 4;
const BEFORE_ROWS_MAX = 8;
const UNSYNCED_ROWS_MAX = 4;
const RECOVERY_ROWS_MAX = 6;

/** Null if no crash of a node with files may matter, or if the record is too old to have file calls. */
export function findInterruptedStep(
  record: TrialRecord,
  io: IoRecord,
  anomaly: AnomalyDiagnosis,
  focus: EventFocus,
): InterruptedStep | null {
  const [crash, ...others] = listCrashesToShow(record, io, anomaly);
  if (crash === undefined) return null;
  const crashes = listNodeCrashes(record, io);
  const gaps = listGaps(io);
  const firstNumber = gaps.findLast(({ from }) => from < crash.at)?.next ?? 0;
  const carriesValue = (call: StorageEvent): boolean =>
    focus.calls.some(({ isCentral, values, carriers }) => isCentral && values.length > 0 && carriers.has(call));
  const before = selectLastRows(crash.before.calls.filter(({ number }) => number >= firstNumber));
  const unsynced = selectUnsyncedRows(crash, listUnsynced(record, crashes, crash, firstNumber), carriesValue);
  const recoveredAt = findRecoveryEnd(record, crash);
  return {
    crash,
    others,
    damage: findDamage(record, crash),
    isComplete: !gaps.some(
      ({ from, to }) => to >= crash.before.startedAt && from <= Math.min(recoveredAt, crash.after.exitedAt),
    ),
    before,
    unsynced,
    recovery: selectRecoveryRows(crash, recoveredAt, [...before, ...unsynced.rows]),
  };
}

/** A needed crash is shown even if the storage calls point to another, as when it tore a log long before the write. */
function listCrashesToShow(record: TrialRecord, io: IoRecord, anomaly: AnomalyDiagnosis): NodeCrash[] {
  const ranked = rankCrashes(record, anomaly);
  if (anomaly.blame === undefined || io.fileCallCount === undefined) return ranked;
  const unranked = listNodeCrashes(record, io).filter(
    ({ node, at, before }) =>
      before.calls.length > 0 && !ranked.some((crash) => crash.node === node && crash.at === at),
  );
  const stops = diagnose(record).periods.filter(crashesNodes);
  const needed = selectFaults(anomaly.faults, 'needed', 'possible-crash').flatMap((period) =>
    [...ranked, ...unranked].filter((crash) => findPeriodOf(stops, crash) === period),
  );
  return [...new Set([...needed, ...(mayNeedSimulatedCrashes(anomaly.blame) ? ranked : [])])];
}

/** The events whose stacks a report shows. */
export const listStepEvents = (step: InterruptedStep | null): StorageEvent[] =>
  step === null ? [] : [...step.before, ...step.unsynced.rows, ...step.recovery.rows].map(({ main }) => main);

/** Programs create folders and remove leftovers without looking first. */
const isRoutineFailure = ({ kind, end }: StorageEvent): boolean =>
  (kind === 'create' && end?.error === 'EEXIST') || (kind === 'remove' && end?.error === 'ENOENT');

function listGaps({ events, total }: IoRecord): Gap[] {
  return [...events, { number: total + 1, at: Infinity }].flatMap(({ number, at }, index) => {
    const previous = events[index - 1] ?? { number: 0, at: 0 };
    return number === previous.number + 1 ? [] : { next: number, from: previous.at, to: at };
  });
}

function findDamage(record: TrialRecord, { node, at, restartedAt }: NodeCrash): InterruptedStep['damage'] {
  return diagnose(record)
    .periods.filter(({ targets, tookEffect }) => tookEffect && targets.includes(node))
    .filter(({ startedAt, endedAt }) => startedAt <= restartedAt && (endedAt ?? Infinity) > at)
    .map(({ traits }) => traits.files)
    .find((files) => files === 'corrupted' || files === 'erased');
}

/** Goes back from the crash until the calls repeat, which is about one round of the store's work. */
function selectLastRows(calls: readonly StorageEvent[]): CallRow[] {
  const telling = calls.filter((call) => call.kind !== 'open' && call.kind !== 'stat' && !isRoutineFailure(call));
  let previous = { shape: '' };
  const latestFirst = foldAlike(foldByFile(telling).reverse(), (row) => {
    if (shapeOf(row) !== previous.shape) previous = { shape: shapeOf(row) };
    return previous;
  }).slice(0, BEFORE_ROWS_MAX);
  const actions = latestFirst.map(({ main }) => shapeOf(toRow([{ ...main, end: null }])));
  const repeated = actions.findIndex((action, index) => index >= BEFORE_ROWS_MIN && actions.indexOf(action) < index);
  return latestFirst.slice(0, repeated < 0 ? undefined : repeated).reverse();
}

/**
 * Changes stay unsynced across a kill, but not across a power cut, and Ordeal syncs everything before the first
 * operation. Before `firstNumber` the record may lack a sync, so there only what was undone counts.
 */
function listUnsynced(record: TrialRecord, crashes: readonly NodeCrash[], crash: NodeCrash, firstNumber: number) {
  const earlier = crashes.filter(({ node, at }) => node === crash.node && at < crash.at);
  const reboot = earlier.findLast((other) => other.cause === 'power-cut' || findDamage(record, other));
  const since = reboot?.restartedAt ?? record.operations[0]?.invokedAt ?? 0;
  const calls = [...earlier, crash].flatMap(({ before }) => before.calls);
  const unsynced = findUnsynced(calls.filter(({ number, at }) => number >= firstNumber && at >= since));
  const wasLostEarlier = (call: StorageEvent): boolean => 'lost' in call && call.lost.at < crash.at;
  return calls.filter((call) => isUndoneBy(crash, call) || (unsynced.has(call) && !wasLostEarlier(call)));
}

function selectUnsyncedRows(
  crash: NodeCrash,
  calls: readonly StorageEvent[],
  carriesValue: (call: StorageEvent) => boolean,
): RowSelection<UnsyncedRow> {
  const groups = Map.groupBy(calls.filter(isChange), (call) => `${call.kind} ${isUndoneBy(crash, call)} ${call.file}`);
  const rows = [...groups.values()].map((group) => {
    const main = group.find(carriesValue) ?? toRow(group).main;
    return { ...toRow(group), main, isUndone: isUndoneBy(crash, main) };
  });
  rows.sort((a, b) => b.main.number - a.main.number);
  return selectRows(
    foldAlike(rows, (row) => `${shapeOf(row)} ${row.isUndone} ${carriesValue(row.main)}`),
    UNSYNCED_ROWS_MAX,
    ({ main, isUndone }) => [carriesValue(main), isUndone && main.kind === 'rename', isUndone, !changesName(main)],
  );
}

/** A store may listen before it opens its files, so its recovery lasts until it has answered a call. */
function findRecoveryEnd({ operations }: TrialRecord, { node, after }: NodeCrash): number {
  const first = operations.find(
    (call) => call.node === node && call.outcome === 'ok' && call.invokedAt >= after.startedAt,
  );
  return first === undefined ? after.servedAt : endTimeOf(first);
}

/** Prefers what recovery did to the files of the interrupted step, then what it discarded, and what it missed. */
function selectRecoveryRows({ after }: NodeCrash, until: number, step: readonly CallRow[]): RowSelection<CallRow> {
  const files = new Set(step.flatMap(({ main }) => ('to' in main ? [main.file, main.to] : main.file)));
  const opensFolder = (call: StorageEvent): boolean => call.kind === 'open' && !('size' in call) && !call.end?.error;
  const keepsSize = (call: StorageEvent): boolean => call.kind === 'truncate' && call.size === call.newSize;
  const calls = after.calls
    .filter((call) => call.at <= until && (isFileCall(call) || (call.kind === 'write' && call.at < after.servedAt)))
    .filter((call) => !opensFolder(call) && !keepsSize(call) && !isRoutineFailure(call));
  const rows = foldByFile(calls);
  const fatal = after.servedAt === Infinity ? rows.at(-1)?.main : undefined;
  const folded = foldAlike(rows, (row) => `${shapeOf(row)} ${files.has(row.main.file)} ${row.main === fatal}`);
  return selectRows(folded, RECOVERY_ROWS_MAX, ({ main }) => [
    main === fatal,
    files.has(main.file) && (changesFile(main) || main.end?.error !== undefined),
    files.has(main.file),
    changesFile(main) && main.kind !== 'create',
    main.kind === 'open' && main.end?.error !== undefined,
    main.kind === 'open',
  ]);
}

/** Keeps the rows that have the earliest of the `merits`, and returns them in order. */
function selectRows<Row extends CallRow>(rows: readonly Row[], max: number, merits: (row: Row) => boolean[]) {
  const kept = keepLowestRanked(rows, max, (row) => [...merits(row), true].indexOf(true));
  const countCalls = (list: readonly Row[]): number =>
    list.reduce((sum, { calls, repetitions }) => sum + calls.length + repetitions.length, 0);
  return {
    rows: kept.sort((a, b) => a.main.number - b.main.number),
    omittedCalls: countCalls(rows) - countCalls(kept),
  };
}

/**
 * Keys that are written, deleted and scanned by range. Three checks follow one another, the cheapest first:
 * 1. Each answer by itself: its keys are within the range and the limit, and ascend.
 * 2. Each key as a linearizable register. A scan reads every key of its range, each at some moment of its own.
 * 3. If the store promises snapshots, each scan as one transaction.
 */

import type { KeyComparator } from '../../../history/declarations/key-order.ts';
import { KnownKeys, listEntries } from '../../../history/declarations/key-reads.ts';
import {
  describeAnswerLayout,
  isInRange,
  type KeyRange,
  limitOf,
  rangeOf,
} from '../../../history/declarations/keys-and-values.ts';
import { groupByKey } from '../../../history/lists.ts';
import { isAfter, type Json, type Operation } from '../../../history/operation.ts';
import { type OperationRoles, REGISTER } from '../../../history/operation-names.ts';
import { judgeEachKey } from '../../each-key.ts';
import { classifyAs, toMapKey, withPremises } from '../../explain/detection.ts';
import type { JudgeOptions } from '../../judge-options.ts';
import type { Anomaly, Verdict } from '../../verdict.ts';
import { createOperationError, createUnknownFunctionError } from '../history-model.ts';
import { ANSWER, ARGUMENT, ARGUMENT_AND_ANSWER } from '../judged-parts.ts';
import { requireClearRanges } from '../ranges.ts';
import { TOTAL_ORDER_TRAITS } from '../traits.ts';
import type { Finding } from '../user/user-model.ts';
import { findTornRange } from './torn-ranges.ts';
import { buildVerdictFromFindings, type JudgeLinearizable, type WholeModel } from './whole-model.ts';

const ROLES: OperationRoles = { ...REGISTER, scan: 'asks' };
const FUNCTIONS = Object.keys(ROLES);
/** A sentence names no more of a core's other operations than this. */
const PREMISES_MAX = 6;

/** A scan counts as a read of each key that its range ever held, so wide scans would make the work quadratic. */
const READS_MAX = { always: 1_000_000, perOperation: 8 };
const TOO_MANY_READS = 'the scans cover too many keys: judge a shorter history, or scan smaller ranges';

const isAnsweredScan = ({ f, outcome }: Operation): boolean => f === 'scan' && outcome === 'ok';

export const orderedMapModel: WholeModel = {
  name: 'ordered-map',
  summary: 'registers that can be scanned by range; a scan may read each key at another moment',
  conventions:
    'with a key: write v, delete, read → v; scan with the first key and the end (null: none) or [end, limit] → [[key, v], …]',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'value', readBack: 'value', snapshotVariant: 'ordered-map-snapshot' },
  functions: ROLES,
  reads: { read: ANSWER, write: ARGUMENT, scan: ARGUMENT_AND_ANSWER },
  expectedForm: (call) => (call.f !== 'scan' || listEntries(call) !== null ? null : describeAnswerLayout(call)),
  judge: (operations, options, judgeAs) => judgeOrderedMap(operations, options, judgeAs, false),
};

export const orderedMapSnapshotModel: WholeModel = {
  ...orderedMapModel,
  name: 'ordered-map-snapshot',
  summary: 'like ordered-map, but a scan must show all its keys at one moment',
  judge: (operations, options, judgeAs) => judgeOrderedMap(operations, options, judgeAs, true),
};

function judgeOrderedMap(
  operations: readonly Operation[],
  options: JudgeOptions,
  judgeAs: JudgeLinearizable | undefined,
  needsSnapshots: boolean,
): Verdict {
  if (judgeAs === undefined) throw new TypeError('an ordered map is judged through judge.ts');
  const startedMs = performance.now();
  const model = String(options.model);
  for (const operation of operations) validate(operation, model);
  requireClearRanges(operations);
  const keys = new KnownKeys(operations);
  const report = (result: readonly Finding[] | string): Verdict =>
    buildVerdictFromFindings(model, operations, [result], startedMs, options);
  const findings = findWrongListings(operations, keys.compare);
  if (findings.length > 0) return report(findings);
  if (hasTooManyReads(operations, keys)) return report(TOO_MANY_READS);
  const byKey = judgeEachKey(operations, judgeAs, keys);
  if (!needsSnapshots || byKey.outcome === 'violation') return { ...byKey, model };
  const torn = findTornRange(operations, keys);
  if (torn !== null) return report([torn]);
  if (byKey.outcome !== 'pass') return { ...byKey, model };
  const together = judgeAs('kv', toTransactions(operations, keys));
  const { concurrencyMax, steps, ms } = together.statistics;
  return {
    ...together,
    model,
    anomalies: together.anomalies.map((anomaly) => toSnapshotAnomaly(anomaly, operations)),
    keys: together.keys.filter(({ valid }) => valid === 'unknown'),
    statistics: { ...byKey.statistics, concurrencyMax, steps, ms },
  };
}

function hasTooManyReads(operations: readonly Operation[], keys: KnownKeys): boolean {
  let readsLeft = READS_MAX.always + READS_MAX.perOperation * operations.length;
  return operations.some((operation) => {
    if (isAnsweredScan(operation))
      readsLeft -= (limitOf(operation) === null ? keys.listRequested(operation) : keys.listAnswered(operation)).length;
    return readsLeft < 0;
  });
}

function validate(operation: Operation, model: string): void {
  if (!FUNCTIONS.includes(operation.f)) throw createUnknownFunctionError(operation, model, FUNCTIONS);
  if (operation.key === null && operation.f !== 'scan') throw createOperationError(operation, 'has no key', 'one');
}

function findWrongListings(operations: readonly Operation[], compare: KeyComparator): Finding[] {
  let changesByKey: ReadonlyMap<string | null, readonly Operation[]> | undefined;
  const changesOf = (key: string): readonly Operation[] => {
    changesByKey ??= groupByKey(
      operations.filter(({ f, outcome }) => (f === 'write' || f === 'delete') && outcome !== 'fail'),
    );
    return changesByKey.get(key) ?? [];
  };
  return operations.flatMap((scan) => (isAnsweredScan(scan) && findWrongListing(scan, compare, changesOf)) || []);
}

function findWrongListing(
  scan: Operation,
  compare: KeyComparator,
  changesOf: (key: string) => readonly Operation[],
): Finding | null {
  const range = rangeOf(scan) as KeyRange;
  const roles = { read: scan.index };
  const entries = listEntries(scan) ?? [];
  if (entries.length > (limitOf(scan) ?? Infinity))
    return buildListingFinding(scan, `${entries.length} keys were listed, although the limit was ${limitOf(scan)}`);
  let previous: string | undefined;
  for (const [listed, value] of entries) {
    const facts = { listed, wholeRange: true };
    if (!isInRange(listed, range, compare)) {
      const text = `${listed} is not in the range from ${range.from} up to ${range.to ?? 'the last key'}.`;
      return { text, operations: [scan], found: classifyAs('key-outside-range', roles, facts) };
    }
    if (previous !== undefined && compare(listed, previous) <= 0) {
      const text = `${listed} may not follow ${previous}.`;
      return { text, operations: [scan], found: classifyAs('unsorted-range', roles, { ...facts, previous }) };
    }
    const absence = value === null ? proveAbsence(scan, listed, changesOf(listed)) : null;
    if (absence !== null) return absence;
    previous = listed;
  }
  return null;
}

const buildListingFinding = (scan: Operation, summary: string, facts = {}): Finding => ({
  text: summary,
  operations: [scan],
  found: classifyAs('judged', { read: scan.index }, { ...facts, wholeRange: true, summary }),
});

/**
 * A client that lists keys and then reads them may find one deleted in between. So a key without a value is wrong only
 * if it cannot have existed at any moment of the scan.
 */
function proveAbsence(scan: Operation, listed: string, changes: readonly Operation[]): Finding | null {
  const writes = changes.filter((change) => change.f === 'write' && !isAfter(change, scan));
  const facts = { listed, wholeRange: true };
  if (writes.length === 0)
    return buildListingFinding(scan, `${listed} was listed, although nobody had written it`, facts);
  const deletion = changes.findLast(
    (change) => change.f === 'delete' && change.outcome === 'ok' && isAfter(scan, change),
  );
  if (deletion === undefined || !writes.every((write) => write.outcome === 'ok' && isAfter(deletion, write)))
    return null;
  return {
    text: `Nobody wrote ${listed} between this delete and the end of the scan.`,
    operations: [deletion, scan],
    found: classifyAs('deleted-key-listed', { read: scan.index, deletion: deletion.index }, facts),
  };
}

/**
 * The history in the terms of the model `kv`. A write that timed out and that nobody read need not have happened, and
 * would double the states of the search for good.
 */
function toTransactions(operations: readonly Operation[], keys: KnownKeys): Operation[] {
  const valuesRead = new Set<Json>([null]);
  for (const operation of operations)
    for (const [, value] of listEntries(operation) ?? [[operation.key, operation.result]])
      valuesRead.add(toMapKey(value));
  return operations.flatMap((operation) => {
    if (operation.f === 'write' && operation.outcome === 'info' && !valuesRead.has(toMapKey(operation.value)))
      return [];
    if (operation.f !== 'scan') return operation;
    const steps = keys.listAnswered(operation).map(([key, value]) => ['get', key, value]);
    return steps.length === 0 ? [] : { ...operation, f: 'txn', key: null, value: steps, result: steps };
  });
}

/** Each key has passed by itself, so the core has a scan. */
function toSnapshotAnomaly(anomaly: Anomaly, operations: readonly Operation[]): Anomaly {
  const core = new Set(anomaly.core);
  const scans = operations.filter((operation) => core.has(operation.index) && isAnsweredScan(operation));
  const scan = scans.find(({ index }) => index === anomaly.culprit) ?? scans.at(-1);
  if (scan === undefined) return anomaly;
  const premises = anomaly.core.length > PREMISES_MAX + 1 ? [] : anomaly.core.map((id) => ({ id }));
  const { kind, facts } = withPremises(
    classifyAs('range-not-snapshot', { read: scan.index }, { wholeRange: true }),
    premises,
  );
  const argument = [{ text: 'No order of these operations explains all answers.', operations: anomaly.core }];
  return { ...anomaly, shape: kind, key: scan.key, culprit: scan.index, facts, argument };
}

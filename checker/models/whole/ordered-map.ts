/**
 * Keys that are written, deleted and scanned by range. Three checks follow one another:
 * 1. Each answer by itself: its keys are within the range, and ascend.
 * 2. Each key as a linearizable register. A scan reads every key of its range, each at some moment of its own.
 * 3. If the store promises snapshots, each scan as one transaction.
 */

import { compareKeys, isInRange, type KeyRange, rangeOf } from '../../../history/declarations/keys-and-values.ts';
import {
  ENTRIES_FORM,
  indexKeys,
  isEntryList,
  type RangeEntry,
  splitRangeReads,
} from '../../../history/declarations/range-reads.ts';
import { groupByKey } from '../../../history/lists.ts';
import { isAfter, type Operation } from '../../../history/operation.ts';
import { type OperationRoles, REGISTER } from '../../../history/operation-names.ts';
import { classifyAs, withPremises } from '../../explain/detection.ts';
import { kindOf } from '../../explain/kinds.ts';
import type { JudgeOptions } from '../../judge-options.ts';
import { countHistory } from '../../statistics.ts';
import type { Anomaly, Verdict } from '../../verdict.ts';
import { createOperationError, createUnknownFunctionError } from '../history-model.ts';
import { ANSWER, ARGUMENT, ARGUMENT_AND_ANSWER } from '../judged-parts.ts';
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
const BRIEF_STEPS_PER_OPERATION = 50;
const TOO_MANY_READS = 'the scans cover too many keys: judge a shorter history, or scan smaller ranges';

const isAnsweredScan = ({ f, outcome }: Operation): boolean => f === 'scan' && outcome === 'ok';
const entriesOf = ({ result }: Operation) => result as readonly RangeEntry[];

export const orderedMapModel: WholeModel = {
  name: 'ordered-map',
  summary: 'registers that can be scanned by range; a scan may read each key at another moment',
  conventions: 'with a key: write v, delete, read → v; scan with the first key and the end → [[key, v], …]',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'value', readBack: 'value', snapshotVariant: 'ordered-map-snapshot' },
  functions: ROLES,
  reads: { read: ANSWER, write: ARGUMENT, scan: ARGUMENT_AND_ANSWER },
  expectedForm: ({ f, result }) => (f !== 'scan' || isEntryList(result) ? null : ENTRIES_FORM),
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
  const findings = findWrongListings(operations);
  if (findings.length > 0) return buildVerdictFromFindings(model, operations, [findings], startedMs, options);
  if (hasTooManyReads(operations))
    return buildVerdictFromFindings(model, operations, [TOO_MANY_READS], startedMs, options);
  // One order of all operations proves the second check too, and most histories have one that is quick to find.
  const brief = { onlyPass: true, stepsMax: BRIEF_STEPS_PER_OPERATION * operations.length };
  const quick = needsSnapshots ? judgeAs('kv', toTransactions(operations), brief) : null;
  let verdict = quick?.outcome === 'pass' ? quick : judgeEachKey(operations, judgeAs);
  const { overlappingPairs } = verdict.statistics;
  if (needsSnapshots && verdict !== quick && verdict.outcome === 'pass') {
    const torn = findTornRange(operations);
    if (torn !== null) return buildVerdictFromFindings(model, operations, [[torn]], startedMs, options);
    const together = judgeAs('kv', toTransactions(operations));
    const anomalies = together.anomalies.map((anomaly) => toSnapshotAnomaly(anomaly, operations));
    verdict = { ...together, anomalies, keys: together.keys.filter(({ valid }) => valid === 'unknown') };
  }
  const ms = Math.round(performance.now() - startedMs);
  return {
    ...verdict,
    model,
    statistics: { ...verdict.statistics, ...countHistory(operations), overlappingPairs, ms },
  };
}

function hasTooManyReads(operations: readonly Operation[]): boolean {
  const listKeys = indexKeys(operations);
  let readsLeft = READS_MAX.always + READS_MAX.perOperation * operations.length;
  return operations.some((scan) => {
    if (isAnsweredScan(scan)) readsLeft -= listKeys(rangeOf(scan) as KeyRange).length;
    return readsLeft < 0;
  });
}

/** The search needs an index for each operation, so the reads that a scan is split into get new ones. */
function judgeEachKey(operations: readonly Operation[], judgeAs: JudgeLinearizable): Verdict {
  const firstNew = operations.reduce((highest, { index }) => Math.max(highest, index), -1) + 1;
  const scanIndexes: number[] = [];
  const verdict = judgeAs(
    'register',
    splitRangeReads(operations, ({ index }) => firstNew + scanIndexes.push(index) - 1),
  );
  const restore = (index: number): number => scanIndexes[index - firstNew] ?? index;
  return { ...verdict, anomalies: verdict.anomalies.map((anomaly) => renumberAnomaly(anomaly, restore)) };
}

function renumberAnomaly(anomaly: Anomaly, renumber: (index: number) => number): Anomaly {
  const { core, culprit, argument, facts } = anomaly;
  const { premises, startsFrom } = facts;
  const roles = kindOf(anomaly).roles.map((role) => [role, renumber(facts[role] ?? -1)]);
  return {
    ...anomaly,
    core: core.map(renumber).sort((a, b) => a - b),
    culprit: culprit === null ? null : renumber(culprit),
    argument: argument.map((step) => ({ ...step, operations: step.operations.map(renumber) })),
    facts: {
      ...facts,
      ...Object.fromEntries(roles),
      ...(premises && { premises: premises.map(renumber) }),
      ...(startsFrom && { startsFrom: { ...startsFrom, operation: renumber(startsFrom.operation) } }),
    },
  };
}

function validate(operation: Operation, model: string): void {
  if (!FUNCTIONS.includes(operation.f)) throw createUnknownFunctionError(operation, model, FUNCTIONS);
  if (operation.key === null) throw createOperationError(operation, 'has no key', 'one');
  if (operation.f === 'scan' && rangeOf(operation) === null)
    throw createOperationError(operation, 'has no end', 'the first key beyond the range, as its value');
}

function findWrongListings(operations: readonly Operation[]): Finding[] {
  let changesByKey: ReadonlyMap<string | null, readonly Operation[]> | undefined;
  const changesOf = (key: string): readonly Operation[] => {
    changesByKey ??= groupByKey(
      operations.filter(({ f, outcome }) => (f === 'write' || f === 'delete') && outcome !== 'fail'),
    );
    return changesByKey.get(key) ?? [];
  };
  return operations.flatMap((scan) => (isAnsweredScan(scan) && findWrongListing(scan, changesOf)) || []);
}

function findWrongListing(scan: Operation, changesOf: (key: string) => readonly Operation[]): Finding | null {
  const range = rangeOf(scan) as KeyRange;
  const roles = { read: scan.index };
  let previous: string | undefined;
  for (const [listed, value] of entriesOf(scan)) {
    const facts = { listed, wholeRange: true };
    if (!isInRange(listed, range)) {
      const text = `${listed} is not in the range from ${range.from} up to ${range.to}.`;
      return { text, operations: [scan], found: classifyAs('key-outside-range', roles, facts) };
    }
    if (previous !== undefined && compareKeys(listed, previous) <= 0) {
      const text = `${listed} may not follow ${previous}.`;
      return { text, operations: [scan], found: classifyAs('unsorted-range', roles, { ...facts, previous }) };
    }
    const absence = value === null ? proveAbsence(scan, listed, changesOf(listed)) : null;
    if (absence !== null) return absence;
    previous = listed;
  }
  return null;
}

/**
 * A client that lists keys and then reads them may find one deleted in between. So a key without a value is wrong only
 * if it cannot have existed at any moment of the scan.
 */
function proveAbsence(scan: Operation, listed: string, changes: readonly Operation[]): Finding | null {
  const writes = changes.filter((change) => change.f === 'write' && !isAfter(change, scan));
  const facts = { listed, wholeRange: true };
  if (writes.length === 0) {
    const summary = `${listed} was listed, although nobody had written it`;
    return {
      text: summary,
      operations: [scan],
      found: classifyAs('judged', { read: scan.index }, { ...facts, summary }),
    };
  }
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

/** The history in the terms of the model `kv`. */
function toTransactions(operations: readonly Operation[]): Operation[] {
  const listKeys = indexKeys(operations);
  return operations.flatMap((operation) => {
    const { f } = operation;
    if (f !== 'scan') return { ...operation, f: f === 'write' ? 'put' : f === 'read' ? 'get' : f };
    const keys = isAnsweredScan(operation) ? listKeys(rangeOf(operation) as KeyRange) : [];
    if (keys.length === 0) return [];
    const values = new Map(entriesOf(operation));
    const steps = keys.map((key) => ['get', key, values.get(key) ?? null]);
    return { ...operation, f: 'txn', key: null, value: steps, result: steps };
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

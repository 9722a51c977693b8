/**
 * A naive twin of the verdict: says why a trial should not have been green, from its stored record alone. It shares no
 * code with Ordeal's verdict, and judges no answers. Where the record leaves doubt, it does not object.
 */

import type { Operation } from '../../../history/operation.ts';
import type { FaultRecord, NodeEvent } from '../../../history/trial-records.ts';

export interface StoredRecord {
  readonly spec: unknown;
  readonly verdict: unknown;
  readonly operations: readonly Operation[];
  readonly faults: readonly FaultRecord[];
  readonly nodeEvents: readonly NodeEvent[];
}

type Spec = { readonly nodes: number; readonly recoveryMs: number; readonly operationTimeoutMs: number };
type Verdict = { readonly coverage?: { readonly majorityServes?: boolean } } | null;
type Period = { readonly from: number; readonly to: number };

const NS_PER_MS = 1e6;
/** Ordeal may start its clock this much later than the first call that failed, on top of a timeout. */
const SLACK_MS = 1000;
const CLOSING_MS = 10_000;
/** By name, and as a shell's exit codes. */
const SEGFAULTS: readonly unknown[] = ['SIGSEGV', 'SIGFPE', 139, 136];
const ABORTS: readonly unknown[] = ['SIGABRT', 'SIGILL', 'SIGTRAP', 'SIGBUS', 134, 132, 133, 135];
const UNCAUGHT_ERROR = /^Node\.js v\d|^panic: |panicked at |^Exception in thread "main"|, in <module>$/;
const READS = ['read', 'get', 'scan', 'poll', 'watch'];
const STOPS = ['kill', 'power', 'clean-stop'];

export const whyNotGreen = (record: StoredRecord): string | null =>
  findAbnormalExit(record) ?? findHungClosing(record) ?? findUnreadData(record) ?? findSilence(record);

function findAbnormalExit({ nodeEvents, faults }: StoredRecord): string | null {
  const exit = nodeEvents.find(({ kind, node, at, detail }) => {
    if (kind !== 'exited' || !detail) return false;
    const end = detail.signal ?? detail.code;
    const hasAborted = ABORTS.includes(end) || (end !== 0 && detail.output?.some((line) => UNCAUGHT_ERROR.test(line)));
    // A disk fault ends once its nodes serve again. Damage stays.
    const hasBadDisk = faults
      .filter(({ targets, startedAt }) => targets.includes(node) && startedAt <= at)
      .some((fault) => ['flip', 'wipe'].includes(fault.kind) || (fault.kind === 'disk' && at <= (fault.endedAt ?? at)));
    const isUnexpected = Reflect.get(detail, 'expected') === false;
    return isUnexpected || SEGFAULTS.includes(end) || (hasAborted && !hasBadDisk && !detail.faultedDependency);
  });
  const node = (exit ?? faults.flatMap(({ evidence }) => evidence.closings ?? []).find((one) => one.hasCrashed))?.node;
  return node === undefined ? null : `${node} ended abnormally`;
}

/** A node that got SIGTERM alone did not exit, and answered no call at all. */
function findHungClosing({ faults, operations }: StoredRecord): string | null {
  for (const stop of faults) {
    const [{ node, waitedNs = 0 } = {}, other] = stop.evidence.closings ?? [];
    if (other !== undefined || waitedNs < CLOSING_MS * NS_PER_MS) continue;
    const until = stop.startedAt + waitedNs;
    const isAlone = faults.every(
      (one) => one === stop || one.startedAt > until || (one.endedAt ?? until) < stop.startedAt,
    );
    const calls = operations.filter(
      (one) => one.node === node && one.invokedAt > stop.startedAt && one.invokedAt < until,
    );
    if (isAlone && calls.length > 1 && calls.every(({ outcome }) => outcome === 'info'))
      return `${node} hung while it closed`;
  }
  return null;
}

const isRead = ({ f }: Operation): boolean => READS.includes(f);

/** A watch may return nothing while it opens a stream that the node then refuses. */
const isServed = ({ f, outcome, result }: Operation): boolean =>
  outcome === 'ok' && !(f === 'watch' && JSON.stringify(result) === '[]');

const nodesOf = (operations: readonly Operation[]): Set<string | null> => new Set(operations.map(({ node }) => node));

/** How many of the nodes that clients use may fail these calls, because they did not serve them before the faults. */
function countSpareNodes({ operations, faults }: StoredRecord, counts: (operation: Operation) => boolean): number {
  const firstFaultAt = Math.min(...faults.map(({ startedAt }) => startedAt));
  const served = operations.filter((one) => one.invokedAt < firstFaultAt && counts(one) && isServed(one));
  return nodesOf(operations).size - Math.max(1, nodesOf(served).size);
}

function touches({ f, key, value }: Operation, changedKey: string | null): boolean {
  if (key === null || changedKey === null || !['scan', 'watch'].includes(f)) return key === null || key === changedKey;
  return key <= changedKey && changedKey < String([value].flat()[0]);
}

/** Looks at the reads after the last fault and the last acknowledged change. */
function findUnreadData(record: StoredRecord): string | null {
  const { operations, faults } = record;
  const changes = operations.filter((one) => one.outcome === 'ok' && !isRead(one));
  const since = Math.max(changes.at(-1)?.invokedAt ?? 0, ...faults.map(({ endedAt }) => endedAt ?? Infinity));
  const finalReads = operations.filter((one) => isRead(one) && one.invokedAt > since);
  for (const key of new Set(changes.map((change) => change.key))) {
    const reads = finalReads.filter((read) => touches(read, key));
    const failed = reads.filter(({ outcome }) => outcome !== 'ok');
    if (failed.length === 0) continue;
    if (failed.length === reads.length) return `${key} was acknowledged, and never came back`;
    // A node may refuse a single call.
    const serving = nodesOf(reads.filter(isServed));
    const failing = [...nodesOf(failed)].filter(
      (node) => !serving.has(node) && failed.filter((read) => read.node === node).length > 1,
    );
    if (failing.length > countSpareNodes(record, ({ f }) => f === failed[0]?.f))
      return `${key} was acknowledged, and never came back through ${failing.join(', ')}`;
  }
  return null;
}

/** Looks at each period in which no fault began or ended. */
function findSilence(record: StoredRecord): string | null {
  const { operations, faults } = record;
  const spec = record.spec as Spec;
  const limitNs = (spec.recoveryMs + spec.operationTimeoutMs + SLACK_MS) * NS_PER_MS;
  const times = [0, ...faults.flatMap(({ startedAt, endedAt }) => [startedAt, endedAt ?? Infinity])];
  for (const from of times) {
    const to = Math.min(...times.filter((time) => time > from));
    const active = faults.filter(({ startedAt, endedAt }) => startedAt <= from && from < (endedAt ?? Infinity));
    const calls = operations.filter(({ invokedAt }) => from <= invokedAt && invokedAt < to);
    const silences = [...nodesOf(calls)].flatMap((node) =>
      listSilences(calls.filter((call) => call.node === node)).map((period) => ({ node, ...period })),
    );
    const majority = findPromisedMajority(record, active);
    for (const { from: since } of silences) {
      const silent = silences.filter((one) => one.from <= since && one.to > since + limitNs).map(({ node }) => node);
      if (active.length === 0 && silent.length > 0 && silent.length > countSpareNodes(record, () => true))
        return `without a fault, ${silent.join(', ')} served nothing for longer than the recovery time`;
      if (majority?.every((node) => silent.includes(node)))
        return `the majority ${majority.join(', ')} served nothing for longer than the recovery time`;
    }
  }
  return null;
}

/** From the first to the last call of each run of calls that did not succeed. */
function listSilences(calls: readonly Operation[]): Period[] {
  const silences: Period[] = [];
  for (const [position, { outcome, invokedAt }] of calls.entries()) {
    if (outcome === 'ok') continue;
    const earlier = (calls[position - 1]?.outcome ?? 'ok') === 'ok' ? undefined : silences.pop();
    silences.push({ from: earlier?.from ?? invokedAt, to: invokedAt });
  }
  return silences;
}

/** The nodes that must serve, because the active faults only keep a minority down or wholly cut off. */
function findPromisedMajority(record: StoredRecord, active: readonly FaultRecord[]): string[] | null {
  const isPromised = (record.verdict as Verdict)?.coverage?.majorityServes;
  const keepsVoters = record.faults.every(({ kind }) => !['membership', 'wipe', 'flip'].includes(kind));
  if (!isPromised || !keepsVoters || active.some(({ kind }) => ![...STOPS, 'partition'].includes(kind))) return null;
  const nodes = Array.from({ length: (record.spec as Spec).nodes }, (_, at) => `n${at + 1}`);
  const stopped = active.flatMap(({ kind, targets }) => (STOPS.includes(kind) ? targets : []));
  const up = nodes.filter((node) => !stopped.includes(node));
  const blocked = active.flatMap(({ evidence }) => evidence.blockedLinks ?? []);
  const countBlocked = (a: string, b: string): number =>
    [`${a}>${b}`, `${b}>${a}`].filter((link) => blocked.includes(link)).length;
  const sides = up.map((node) => up.filter((other) => countBlocked(node, other) === 0));
  const isWhole = (side: readonly string[]): boolean =>
    side.every((node) => up.every((other) => countBlocked(node, other) === (side.includes(other) ? 0 : 2)));
  return sides.find((side) => side.length > nodes.length / 2 && isWhole(side)) ?? null;
}

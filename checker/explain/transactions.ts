/**
 * Builds the dependency graph of the transactions in a confirmed core and classifies a cycle in it. `a` precedes `b` if
 * `a` completed before `b` began (rt), if `b` read a value that `a` wrote (wr), or if `a` read a value that `b`
 * replaced (rw). The writer of a value also follows any other writer of the key that precedes the value's reader (ww).
 * Edges are inferred until a fixed point is reached (Biswas and Enea, On the complexity of checking transactional
 * consistency, 2019).
 */

import type { Value } from '../porcupine-ts/src/model.ts';
import {
  type CallInput,
  type CheckedCall,
  type ClassifiedAnomaly,
  classifyAs,
  endOf,
  formatBriefly,
  isBefore,
  type RejectedPartition,
  startOf,
  toMapKey,
  withPremises,
} from './detection.ts';

interface Transaction {
  readonly call: CheckedCall;
  /** The value read from each key before the transaction wrote to it. */
  readonly reads: ReadonlyMap<string, Value>;
  /** The last value written to each key. */
  readonly writes: ReadonlyMap<string, Value>;
}

/** One read or write within a transaction. */
interface Step {
  readonly isRead: boolean;
  readonly key: string;
  readonly value: Value;
}

type EdgeKind = 'rt' | 'wr' | 'rw' | 'ww';

interface Edge {
  readonly from: Transaction;
  readonly to: Transaction;
  readonly kind: EdgeKind;
  readonly key: string;
}

/** Classifies a core, a small set of transactions that is known to have no legal order. Null if no kind fits. */
export function classifyTransactionCore(
  part: RejectedPartition,
  core: readonly CheckedCall[],
): ClassifiedAnomaly | null {
  if (!core.some(({ input }) => input.steps !== undefined)) return null;
  const transactions: Transaction[] = [];
  for (const call of core) {
    const steps = toReadsAndWrites(call, part.initial);
    if (steps === null) return null;
    const reads = new Map<string, Value>();
    const writes = new Map<string, Value>();
    for (const { isRead, key, value } of steps) {
      const knownValue = writes.has(key) ? writes.get(key) : reads.get(key);
      if (isRead && knownValue !== undefined && toMapKey(knownValue) !== toMapKey(value))
        return classifyAs(
          'internal-inconsistency',
          { read: call.id },
          { of: key, found: formatBriefly(value), expected: formatBriefly(knownValue) },
        );
      if (!isRead) writes.set(key, value);
      else if (knownValue === undefined) reads.set(key, value);
    }
    transactions.push({ call, reads, writes });
  }
  return findReadWithoutWriter(part, transactions) ?? findCycleAnomaly(part, transactions);
}

/** Null if a step cannot be expressed as plain reads and writes. */
function toReadsAndWrites({ input, output }: CheckedCall, initial: Value): readonly Step[] | null {
  const steps: Step[] = [];
  const transactionSteps = input.steps;
  for (const [at, step] of (transactionSteps ?? [input]).entries()) {
    const { f, key, value = null, expected = null } = step as CallInput;
    const answer = transactionSteps === undefined ? output : (output as readonly Value[] | undefined)?.[at];
    const name = String(key);
    if (f === 'read' || f === 'get') {
      if (answer !== undefined) steps.push({ isRead: true, key: name, value: answer });
    } else if (f === 'write' || f === 'put') steps.push({ isRead: false, key: name, value });
    else if (f === 'delete') steps.push({ isRead: false, key: name, value: initial });
    else if (f === 'cas' && answer === true)
      steps.push({ isRead: true, key: name, value: expected }, { isRead: false, key: name, value });
    else return null;
  }
  return steps;
}

/** The operations in the whole partition that may have written this value to this key. */
const writersOf = (
  { calls, initial }: RejectedPartition,
  reader: CheckedCall,
  key: string,
  value: Value,
): readonly CheckedCall[] =>
  calls.filter((candidate) => {
    const wrote = (step: Step): boolean => !step.isRead && step.key === key && toMapKey(step.value) === toMapKey(value);
    return candidate !== reader && toReadsAndWrites(candidate, initial)?.some(wrote) === true;
  });

const isInitialValue = ({ initial, initialByKey }: RejectedPartition, key: string, value: Value): boolean =>
  toMapKey(value) === toMapKey(initialByKey?.get(key) ?? initial);

/** Finds a read of a value that no transaction could have committed by then. */
function findReadWithoutWriter(part: RejectedPartition, core: readonly Transaction[]): ClassifiedAnomaly | null {
  for (const { call, reads } of core)
    for (const [key, value] of reads) {
      if (isInitialValue(part, key, value)) continue;
      const writers = writersOf(part, call, key, value);
      const facts = { of: key, found: formatBriefly(value) };
      const [writer] = writers;
      if (writer === undefined) {
        const failed = part.recorded.find(
          (candidate) => candidate.outcome === 'fail' && hasWriteOf(candidate.value, key, value),
        );
        return failed === undefined
          ? classifyAs('never-written', { read: call.id }, facts)
          : classifyAs('aborted-read', { read: call.id, other: failed.index }, facts);
      }
      if (writers.every((candidate) => startOf(candidate) > endOf(call)))
        return classifyAs('from-the-future', { read: call.id, write: writer.id }, facts);
      const isReplaced = (candidate: CheckedCall): boolean => {
        const last = toReadsAndWrites(candidate, part.initial)?.findLast((step) => !step.isRead && step.key === key);
        return last !== undefined && toMapKey(last.value) !== toMapKey(value);
      };
      if (writers.every(isReplaced)) return classifyAs('intermediate-read', { read: call.id, other: writer.id }, facts);
    }
  return null;
}

const hasWriteOf = (steps: Value, key: string, value: Value): boolean =>
  Array.isArray(steps) &&
  steps.some(
    (step) => Array.isArray(step) && String(step[1]) === key && toMapKey(step.at(-1) ?? null) === toMapKey(value),
  );

function findCycleAnomaly(part: RejectedPartition, core: readonly Transaction[]): ClassifiedAnomaly | null {
  const edges: Edge[] = [];
  const hasEdge = (from: Transaction, to: Transaction): boolean =>
    edges.some((edge) => edge.from === from && edge.to === to);
  const addEdge = (from: Transaction, to: Transaction, kind: EdgeKind, key = ''): boolean => {
    if (from === to || hasEdge(from, to)) return false;
    edges.push({ from, to, kind, key });
    return true;
  };
  // The reads whose source is unambiguous. A null writer stands for the initial value.
  const readsFrom = core.flatMap((reader) =>
    [...reader.reads].flatMap(([key, value]) => {
      const [only, another] = writersOf(part, reader.call, key, value);
      const isInitial = isInitialValue(part, key, value);
      if (another !== undefined || (isInitial && only !== undefined)) return [];
      const writer = core.find(({ call }) => call === only) ?? null;
      return writer === null && !isInitial ? [] : [{ reader, key, writer }];
    }),
  );
  for (const { reader, key, writer } of readsFrom) if (writer !== null) addEdge(writer, reader, 'wr', key);
  const reaches = (from: Transaction, to: Transaction): boolean => findShortestPath(edges, from, to) !== null;
  for (let hasNewEdge = true; hasNewEdge;) {
    hasNewEdge = false;
    for (const { reader, key, writer } of readsFrom)
      for (const other of core) {
        if (other === writer || other === reader || !other.writes.has(key)) continue;
        if (writer === null || isBefore(writer.call, other.call) || reaches(writer, other))
          hasNewEdge = addEdge(reader, other, 'rw', key) || hasNewEdge;
        else if (isBefore(other.call, reader.call) || reaches(other, reader))
          hasNewEdge = addEdge(other, writer, 'ww', key) || hasNewEdge;
      }
  }
  for (const a of core) for (const b of core) if (isBefore(a.call, b.call)) addEdge(a, b, 'rt');
  const cycles = edges.flatMap((edge) => {
    const back = findShortestPath(edges, edge.to, edge.from);
    return back === null ? [] : [[edge, ...back]];
  });
  const [shortest] = cycles.sort((a, b) => a.length - b.length);
  if (shortest === undefined) return null;
  // The report also names transactions outside the cycle, which may be what orders its writes. It can omit a write-only
  // transaction whose value was read, because that read implies it.
  const premises = core.filter(
    (candidate) => candidate.reads.size > 0 || !readsFrom.some(({ writer }) => writer === candidate),
  );
  return withPremises(
    classifyCycle(shortest),
    premises.map(({ call }) => call),
  );
}

/** Finds a shortest path between two transactions. */
function findShortestPath(edges: readonly Edge[], from: Transaction, to: Transaction): readonly Edge[] | null {
  const paths = new Map<Transaction, readonly Edge[]>([[from, []]]);
  for (const [at, path] of paths) {
    if (at === to) return path;
    for (const edge of edges) if (edge.from === at && !paths.has(edge.to)) paths.set(edge.to, [...path, edge]);
  }
  return null;
}

/**
 * Classifies a cycle by its edges. The first pattern that fits decides:
 * - Only wr: circular information flow.
 * - rw, rt: a stale read, or a lost update if the reader wrote the key too.
 * - rw, wr: a fractured read.
 * - rw, rw: a lost update on one key, or write skew on two.
 * - rw, wr, rt: a newer value was read, and then an older one.
 * - rw, wr, rw, wr, whose two readers write nothing: a long fork.
 * - One rw and no ww: a write was seen without its cause.
 * - Anything else: circular dependencies.
 */
function classifyCycle(cycle: readonly Edge[]): ClassifiedAnomaly {
  /** The cycle, rotated so that its edges have exactly these kinds; null if no rotation does. */
  const matchPattern = (...pattern: readonly EdgeKind[]): readonly Edge[] | null => {
    const at = cycle.findIndex((_, i) => pattern.every((kind, j) => cycle[(i + j) % cycle.length]?.kind === kind));
    return cycle.length === pattern.length && at >= 0 ? [...cycle.slice(at), ...cycle.slice(0, at)] : null;
  };
  const [first] = cycle as readonly [Edge];
  const rolesOf = (edge: Edge): { readonly read: number; readonly other: number } => ({
    read: edge.from.call.id,
    other: edge.to.call.id,
  });
  const readFactsOf = ({ from, key }: Edge): { readonly of: string; readonly found: string } => ({
    of: key,
    found: formatBriefly(from.reads.get(key) ?? null),
  });
  if (cycle.every(({ kind }) => kind === 'wr')) return classifyAs('circular-reads', rolesOf(first));
  const stale = matchPattern('rw', 'rt')?.[0];
  if (stale !== undefined) {
    const { read, other } = rolesOf(stale);
    return stale.from.writes.has(stale.key)
      ? classifyAs('lost-update', { read, lost: other }, readFactsOf(stale))
      : classifyAs('stale-read', { read, overwrittenBy: other }, readFactsOf(stale));
  }
  const fractured = matchPattern('rw', 'wr')?.[0];
  if (fractured !== undefined) return classifyAs('fractured-read', rolesOf(fractured), readFactsOf(fractured));
  const skew = matchPattern('rw', 'rw');
  if (skew !== null) {
    const later = skew.reduce((a, b) => (startOf(b.from.call) > startOf(a.from.call) ? b : a));
    const { read, other } = rolesOf(later);
    return skew[0]?.key === skew[1]?.key
      ? classifyAs('lost-update', { read, lost: other }, { ...readFactsOf(later), atOnce: true })
      : classifyAs('write-skew', { read, other }, readFactsOf(later));
  }
  const older = matchPattern('rw', 'wr', 'rt');
  if (older?.[0] !== undefined && older[2] !== undefined)
    return classifyAs(
      'newer-then-older',
      { read: older[0].from.call.id, newer: older[2].from.call.id },
      readFactsOf(older[0]),
    );
  const fork = matchPattern('rw', 'wr', 'rw', 'wr');
  if (fork?.[0] !== undefined && fork[2] !== undefined && fork[0].from.writes.size + fork[2].from.writes.size === 0)
    return classifyAs('long-fork', { read: fork[0].from.call.id, newer: fork[2].from.call.id }, readFactsOf(fork[0]));
  const missed = cycle.filter(({ kind }) => kind === 'rw');
  if (missed.length === 1 && missed[0] !== undefined && cycle.every(({ kind }) => kind !== 'ww'))
    return classifyAs('cause-unseen', rolesOf(missed[0]), readFactsOf(missed[0]));
  return classifyAs(
    'circular-dependencies',
    { read: first.from.call.id },
    { circle: cycle.map(({ from }) => from.call.id) },
  );
}

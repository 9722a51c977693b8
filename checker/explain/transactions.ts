/**
 * Builds the dependency graph of the transactions in a confirmed core and classifies a cycle in it. `a` precedes `b` if
 * `a` completed before `b` began (rt), if `b` read a value that `a` wrote (wr), or if `a` read a value that `b`
 * replaced (rw). The writer of a value also follows any other writer of the key that precedes the value's reader (ww).
 * Edges are inferred until a fixed point is reached (Biswas and Enea, On the complexity of checking transactional
 * consistency, 2019).
 */

import type { Value } from '../porcupine-ts/src/model.ts';
import {
  type Call,
  endOf,
  type Found,
  found,
  type Input,
  identity,
  isBefore,
  type Part,
  shown,
  withPremises,
} from './part.ts';

interface Transaction {
  readonly call: Call;
  /** The value read from each key before the transaction wrote to it. */
  readonly reads: ReadonlyMap<string, Value>;
  /** The last value written to each key. */
  readonly writes: ReadonlyMap<string, Value>;
}

interface Step {
  readonly isRead: boolean;
  readonly key: string;
  readonly value: Value;
}

type Why = 'rt' | 'wr' | 'rw' | 'ww';

interface Edge {
  readonly from: Transaction;
  readonly to: Transaction;
  readonly why: Why;
  readonly key: string;
}

export function transactionAnomaly(part: Part, core: readonly Call[]): Found | null {
  if (!core.some(({ input }) => input.steps !== undefined)) return null;
  const transactions: Transaction[] = [];
  for (const call of core) {
    const steps = stepsOf(call, part.initial);
    if (steps === null) return null;
    const reads = new Map<string, Value>();
    const writes = new Map<string, Value>();
    for (const { isRead, key, value } of steps) {
      const held = writes.has(key) ? writes.get(key) : reads.get(key);
      if (isRead && held !== undefined && identity(held) !== identity(value))
        return found(
          'internal-inconsistency',
          { read: call.id },
          { of: key, found: shown(value), expected: shown(held) },
        );
      if (!isRead) writes.set(key, value);
      else if (held === undefined) reads.set(key, value);
    }
    transactions.push({ call, reads, writes });
  }
  return fromNowhere(part, transactions) ?? circle(part, transactions);
}

/** Null if a step cannot be expressed as plain reads and writes. */
function stepsOf({ input, output }: Call, initial: Value): readonly Step[] | null {
  const steps: Step[] = [];
  const many = input.steps;
  for (const [at, step] of (many ?? [input]).entries()) {
    const { f, key, value = null, expected = null } = step as Input;
    const answer = many === undefined ? output : (output as readonly Value[] | undefined)?.[at];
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
const writersOf = ({ calls, initial }: Part, reader: Call, key: string, value: Value): readonly Call[] =>
  calls.filter((one) => {
    const wrote = (step: Step): boolean => !step.isRead && step.key === key && identity(step.value) === identity(value);
    return one !== reader && stepsOf(one, initial)?.some(wrote) === true;
  });

/** Finds a read of a value that no transaction could have committed by then. */
function fromNowhere(part: Part, core: readonly Transaction[]): Found | null {
  for (const { call, reads } of core)
    for (const [key, value] of reads) {
      if (identity(value) === identity(part.initial)) continue;
      const writers = writersOf(part, call, key, value);
      const facts = { of: key, found: shown(value) };
      const [writer] = writers;
      if (writer === undefined) {
        const failed = part.recorded.find((one) => one.outcome === 'fail' && asksToWrite(one.value, key, value));
        return failed === undefined
          ? found('never-written', { read: call.id }, facts)
          : found('aborted-read', { read: call.id, other: failed.index }, facts);
      }
      if (writers.every((one) => one.call > endOf(call)))
        return found('from-the-future', { read: call.id, write: writer.id }, facts);
      const isReplaced = (one: Call): boolean => {
        const last = stepsOf(one, part.initial)?.findLast((step) => !step.isRead && step.key === key);
        return last !== undefined && identity(last.value) !== identity(value);
      };
      if (writers.every(isReplaced)) return found('intermediate-read', { read: call.id, other: writer.id }, facts);
    }
  return null;
}

const asksToWrite = (steps: Value, key: string, value: Value): boolean =>
  Array.isArray(steps) &&
  steps.some(
    (step) => Array.isArray(step) && String(step[1]) === key && identity(step.at(-1) ?? null) === identity(value),
  );

function circle(part: Part, core: readonly Transaction[]): Found | null {
  const edges: Edge[] = [];
  const isKnown = (from: Transaction, to: Transaction): boolean =>
    edges.some((edge) => edge.from === from && edge.to === to);
  const add = (from: Transaction, to: Transaction, why: Why, key = ''): boolean => {
    if (from === to || isKnown(from, to)) return false;
    edges.push({ from, to, why, key });
    return true;
  };
  const readings = core.flatMap((reader) =>
    [...reader.reads].flatMap(([key, value]) => {
      const [only, another] = writersOf(part, reader.call, key, value);
      const isFirst = identity(value) === identity(part.initial);
      if (another !== undefined || (isFirst && only !== undefined)) return [];
      const writer = core.find(({ call }) => call === only) ?? null;
      return writer === null && !isFirst ? [] : [{ reader, key, writer }];
    }),
  );
  for (const { reader, key, writer } of readings) if (writer !== null) add(writer, reader, 'wr', key);
  const reaches = (from: Transaction, to: Transaction): boolean => pathOf(edges, from, to) !== null;
  for (let isNew = true; isNew; ) {
    isNew = false;
    for (const { reader, key, writer } of readings)
      for (const other of core) {
        if (other === writer || other === reader || !other.writes.has(key)) continue;
        if (writer === null || isBefore(writer.call, other.call) || reaches(writer, other))
          isNew = add(reader, other, 'rw', key) || isNew;
        else if (isBefore(other.call, reader.call) || reaches(other, reader))
          isNew = add(other, writer, 'ww', key) || isNew;
      }
  }
  for (const a of core) for (const b of core) if (isBefore(a.call, b.call)) add(a, b, 'rt');
  const circles = edges.flatMap((edge) => {
    const back = pathOf(edges, edge.to, edge.from);
    return back === null ? [] : [[edge, ...back]];
  });
  const [shortest] = circles.sort((a, b) => a.length - b.length);
  if (shortest === undefined) return null;
  // Transactions outside the cycle may be what orders its writes.
  const premises = core.filter((one) => one.reads.size > 0 || !readings.some(({ writer }) => writer === one));
  return withPremises(
    named(shortest),
    premises.map(({ call }) => call),
  );
}

/** Finds a shortest path between two transactions. */
function pathOf(edges: readonly Edge[], from: Transaction, to: Transaction): readonly Edge[] | null {
  const paths = new Map<Transaction, readonly Edge[]>([[from, []]]);
  for (const [at, path] of paths) {
    if (at === to) return path;
    for (const edge of edges) if (edge.from === at && !paths.has(edge.to)) paths.set(edge.to, [...path, edge]);
  }
  return null;
}

/** Classifies a cycle by its edges. */
function named(circle: readonly Edge[]): Found {
  const turned = (...whys: readonly Why[]): readonly Edge[] | null => {
    const at = circle.findIndex((_, i) => whys.every((why, j) => circle[(i + j) % circle.length]?.why === why));
    return circle.length === whys.length && at >= 0 ? [...circle.slice(at), ...circle.slice(0, at)] : null;
  };
  const [first] = circle as readonly [Edge];
  const told = (edge: Edge): { readonly read: number; readonly other: number } => ({
    read: edge.from.call.id,
    other: edge.to.call.id,
  });
  const foundBy = ({ from, key }: Edge): { readonly of: string; readonly found: string } => ({
    of: key,
    found: shown(from.reads.get(key) ?? null),
  });
  if (circle.every(({ why }) => why === 'wr')) return found('circular-reads', told(first));
  const stale = turned('rw', 'rt')?.[0];
  if (stale !== undefined) {
    const { read, other } = told(stale);
    return stale.from.writes.has(stale.key)
      ? found('lost-update', { read, lost: other }, foundBy(stale))
      : found('stale-read', { read, overwrittenBy: other }, foundBy(stale));
  }
  const fractured = turned('rw', 'wr')?.[0];
  if (fractured !== undefined) return found('fractured-read', told(fractured), foundBy(fractured));
  const skew = turned('rw', 'rw');
  if (skew !== null) {
    const later = skew.reduce((a, b) => (b.from.call.call > a.from.call.call ? b : a));
    const { read, other } = told(later);
    return skew[0]?.key === skew[1]?.key
      ? found('lost-update', { read, lost: other }, { ...foundBy(later), atOnce: true })
      : found('write-skew', { read, other }, foundBy(later));
  }
  const older = turned('rw', 'wr', 'rt');
  if (older?.[0] !== undefined && older[2] !== undefined)
    return found('newer-then-older', { read: older[0].from.call.id, newer: older[2].from.call.id }, foundBy(older[0]));
  const fork = turned('rw', 'wr', 'rw', 'wr');
  if (fork?.[0] !== undefined && fork[2] !== undefined && fork[0].from.writes.size + fork[2].from.writes.size === 0)
    return found('long-fork', { read: fork[0].from.call.id, newer: fork[2].from.call.id }, foundBy(fork[0]));
  const missed = circle.filter(({ why }) => why === 'rw');
  if (missed.length === 1 && missed[0] !== undefined && circle.every(({ why }) => why !== 'ww'))
    return found('cause-unseen', told(missed[0]), foundBy(missed[0]));
  return found(
    'circular-dependencies',
    { read: first.from.call.id },
    { circle: circle.map(({ from }) => from.call.id) },
  );
}

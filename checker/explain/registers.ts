/**
 * Registers and keys: finds impossible results in one pass over a history of any length. A value counts as "replaced" if all its possible
 * writers completed before another operation changed it, and that operation completed before the read began.
 */

import type { Operation } from '../../history/operation.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import { type Call, endOf, type Found, found, identity, isBefore, type Part, push } from './part.ts';

/** Proofs that need more operations than this are left to the search for a small core. */
const PROOF_MAX = 8;

/** The value that an operation read or matched; undefined if it observed none. */
function seenBy({ input, output }: Call): Value | undefined {
  if (input.f === 'read' || input.f === 'get') return output;
  return input.f === 'cas' && output === true ? input.expected : undefined;
}

/** The value that an operation wrote or may have written. */
function writtenBy({ input, output }: Call, initial: Value): Value | undefined {
  if (input.f === 'write' || input.f === 'put') return input.value;
  if (input.f === 'delete') return initial;
  return input.f === 'cas' && output !== false && identity(input.expected ?? null) !== identity(input.value ?? null)
    ? input.value
    : undefined;
}

interface Register {
  readonly part: Part;
  readonly initial: Value;
  readonly writers: ReadonlyMap<Value, Call[]>;
}

/** Yields anomalies with their proofs, starting with reads that have no possible writer. */
export function* registerAnomalies(part: Part): Generator<Found> {
  if (part.calls.some(({ input }) => input.f === 'append' || input.f === 'txn')) return;
  const initial = identity(part.initial);
  yield* valuesFromNowhere(part, initial);
  const writers = new Map<Value, Call[]>();
  for (const call of part.calls) {
    const written = writtenBy(call, part.initial);
    if (written !== undefined) push(writers, identity(written), call);
  }
  const register: Register = { part, initial, writers };
  const replacing = new Map<Value, Call>();
  let twice: Found | null = null;
  for (const call of part.calls) {
    const seen = seenBy(call);
    if (seen === undefined || call.return === null) continue;
    const value = identity(seen);
    if (twice !== null || call.input.f !== 'cas' || writtenBy(call, initial) === undefined) continue;
    const sources = writers.get(value) ?? [];
    const first = replacing.get(value);
    if (first === undefined) replacing.set(value, call);
    else if (sources.length + Number(value === initial) === 1)
      twice = found(
        'double-cas',
        { first: first.id, second: call.id },
        {},
        withWriters(register, [...sources, first, call]),
      );
  }
  if (twice !== null) yield twice;
  yield* replacedValues(register);
}

/** Finds values that were read before any write of them began. */
function* valuesFromNowhere(part: Part, initial: Value): Generator<Found> {
  const firstWriters = new Map<Value, Call>();
  for (const call of part.calls) {
    const written = writtenBy(call, part.initial);
    if (written === undefined) continue;
    const known = firstWriters.get(identity(written));
    if (known === undefined || call.call < known.call) firstWriters.set(identity(written), call);
  }
  for (const call of part.calls) {
    const seen = call.return === null ? undefined : seenBy(call);
    if (seen === undefined || identity(seen) === initial) continue;
    const first = firstWriters.get(identity(seen));
    if (first === undefined || first.call > endOf(call)) yield fromNowhere(part, call, seen, first);
  }
}

function fromNowhere(part: Part, read: Call, value: Value, later: Call | undefined): Found {
  if (later !== undefined) return found('from-the-future', { read: read.id, write: later.id }, {}, [read, later]);
  const failed = part.recorded.find((one) => one.outcome === 'fail' && identity(askedToWrite(one)) === identity(value));
  if (failed === undefined) return found('never-written', { read: read.id }, {}, [read]);
  const kind = failed.invokedAt > endOf(read) ? 'from-the-future' : 'failed-write-read';
  return found(kind, { read: read.id, write: failed.index }, {}, [read]);
}

const askedToWrite = ({ f, value }: Operation): Value =>
  f === 'cas' && Array.isArray(value) ? (value[1] ?? null) : value;

/** Given operations sorted by return time, returns for each prefix the operation that began last. */
function latestBegun(calls: readonly Call[]): readonly Call[] {
  let latest: Call | null = null;
  return calls.map((call) => {
    if (latest === null || call.call >= latest.call) latest = call;
    return latest;
  });
}

/** Writers sorted by call time, and the latest return time in each prefix. */
function writeTimes(writers: readonly Call[]): {
  readonly calls: readonly Call[];
  readonly lastEnds: readonly number[];
} {
  const calls = writers.toSorted((a, b) => a.call - b.call);
  const lastEnds: number[] = [];
  for (const call of calls) lastEnds.push(Math.max(endOf(call), lastEnds.at(-1) ?? endOf(call)));
  return { calls, lastEnds };
}

function* replacedValues(register: Register): Generator<Found> {
  const { part, initial, writers } = register;
  const valueAfter = (call: Call): Value | undefined => writtenBy(call, part.initial) ?? seenBy(call);
  const ended = part.calls.filter((call) => call.return !== null && valueAfter(call) !== undefined);
  ended.sort((a, b) => endOf(a) - endOf(b));
  const changes = ended.filter((call) => writtenBy(call, part.initial) !== undefined);
  const evidence = [changes, ended].map((calls) => ({ calls, latest: latestBegun(calls) }));
  const firstSeen = new Map<Value, Call>();
  for (const call of ended) {
    const seen = seenBy(call);
    if (seen !== undefined && !firstSeen.has(identity(seen))) firstSeen.set(identity(seen), call);
  }
  const timesOf = new Map([...writers].map(([value, calls]) => [value, writeTimes(calls)]));
  for (const read of ended) {
    const seen = seenBy(read);
    if (seen === undefined) continue;
    const value = identity(seen);
    const { calls: begun, lastEnds } = timesOf.get(value) ?? { calls: [], lastEnds: [] };
    for (const { calls, latest } of evidence) {
      const before = countWhile(calls, (one) => endOf(one) < read.call);
      const newer = before === 0 ? undefined : latest[before - 1];
      if (newer === undefined || identity(valueAfter(newer) ?? null) === value) continue;
      // Fast path: most reads of a frequently written value can be cleared without scanning its writers.
      const count = countWhile(begun, (one) => one.call <= endOf(read));
      if (count > 1 && (lastEnds[count - 1] as number) >= newer.call) continue;
      if (part.isOver()) return;
      const sources = begun.slice(0, count);
      // If a value has one possible writer, any read of it proves that the write had taken effect by then.
      const shownBy = count === 1 && value !== initial ? firstSeen.get(value) : undefined;
      const settled = (source: Call): Call =>
        shownBy !== undefined && shownBy !== read && endOf(shownBy) < endOf(source) ? shownBy : source;
      if (!sources.every((source) => isBefore(settled(source), newer))) continue;
      const [source] = [...sources].sort((a, b) => endOf(settled(b)) - endOf(settled(a)));
      const proof = source === undefined ? [newer, read] : [source, settled(source), newer, read];
      yield replaced(register, read, newer, source, withWriters(register, proof));
      break;
    }
  }
}

function replaced(
  { part, initial }: Register,
  read: Call,
  newer: Call,
  source: Call | undefined,
  proof: readonly Call[],
): Found {
  const facts = { ...(source === undefined ? {} : { write: source.id }), staleByNs: read.call - endOf(newer) };
  if (writtenBy(newer, part.initial) === undefined)
    return found('newer-then-older', { read: read.id, newer: newer.id }, facts, proof);
  if (writtenBy(read, part.initial) !== undefined)
    return found('lost-update', { read: read.id, lost: newer.id }, { ...facts, second: read.id }, proof);
  if (source === undefined && initial === null)
    return found('nil-after-write', { read: read.id, write: newer.id }, { staleByNs: facts.staleByNs }, proof);
  return found('stale-read', { read: read.id, overwrittenBy: newer.id }, facts, proof);
}

/** The length of the prefix for which `holds` is true, by binary search. */
function countWhile(calls: readonly Call[], holds: (call: Call) => boolean): number {
  let [low, high] = [0, calls.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(calls[middle] as Call)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Adds a writer for each value that these operations saw. Otherwise they would be rejected for the wrong reason. */
function withWriters({ initial, writers, part }: Register, calls: readonly Call[]): readonly Call[] {
  const proof = new Set(calls);
  for (const call of proof) {
    const seen = identity(seenBy(call) ?? part.initial);
    const able = (writers.get(seen) ?? []).filter((one) => one !== call && one.call <= endOf(call));
    if (seen === initial || able.some((one) => proof.has(one)) || proof.size > PROOF_MAX) continue;
    const [latest] = able.sort((a, b) => b.call - a.call);
    if (latest !== undefined) proof.add(latest);
  }
  return [...proof];
}

/** Finds, in a confirmed core, a compare-and-set that did not match although the register held the expected value. */
export function refusedCas({ initial, calls }: Part, core: readonly Call[]): Found | null {
  const refused = core.find(({ input, output }) => input.f === 'cas' && output === false);
  if (refused === undefined || core.some(({ input }) => input.f === 'txn')) return null;
  const expected = identity(refused.input.expected ?? null);
  const isThere = (call: Call): boolean => identity(writtenBy(call, initial) ?? seenBy(call) ?? null) === expected;
  const shownBy = core.filter((one) => isBefore(one, refused) && isThere(one)).at(-1);
  if (shownBy === undefined) return core.length === 1 ? found('refused-cas', { read: refused.id }) : null;
  const mayReplace = calls.some(
    (one) =>
      one.call <= endOf(refused) &&
      !isBefore(one, shownBy) &&
      one.output !== false &&
      identity(writtenBy(one, initial) ?? refused.input.expected ?? null) !== expected,
  );
  return mayReplace ? null : found('refused-cas', { read: refused.id }, { other: shownBy.id });
}

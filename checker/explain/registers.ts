/**
 * Classifies violations of linearizability in registers, for explain.ts, in one pass over a history of any length. A
 * value that was read counts as "replaced" if all its possible writers completed before another operation changed it,
 * and that operation completed before the read began. Each suspected anomaly comes with a proof of a few operations,
 * which the caller confirms by trying every order.
 */

import type { Operation } from '../../history/operation.ts';
import { isReadOnly } from '../../history/operation-names.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import {
  type CheckedCall,
  type ClassifiedAnomaly,
  classifyAs,
  endOf,
  isBefore,
  type RejectedPartition,
  startOf,
  toMapKey,
  withPremises,
} from './detection.ts';

/** A proof gets no further writers once it has more operations than this. */
const PROOF_MAX = 8;
/** How many suspect reads to keep for each kind of anomaly. The first suspect is nearly always confirmed. */
const SUSPECTS_MAX = 100;

/** The value that an operation read or matched; undefined if it observed none. */
function seenBy({ input, output }: CheckedCall): Value | undefined {
  if (input.f === 'read' || input.f === 'get') return output;
  return input.f === 'cas' && output === true ? input.expected : undefined;
}

/** The value that an operation wrote or may have written. */
function writtenBy({ input, output }: CheckedCall, initial: Value): Value | undefined {
  if (input.f === 'write' || input.f === 'put') return input.value;
  if (input.f === 'delete') return initial;
  return input.f === 'cas' && output !== false && toMapKey(input.expected ?? null) !== toMapKey(input.value ?? null)
    ? input.value
    : undefined;
}

/** The operations on one value, up to the current event. */
interface ValueUses {
  writers: number;
  firstWriter: CheckedCall | undefined;
  /** The writer that returns last. */
  lastWriter: CheckedCall | undefined;
  /** The reader that returned first. */
  firstReader: CheckedCall | undefined;
  /** The first two compare-and-sets that replaced the value. */
  firstCas: CheckedCall | undefined;
  secondCas: CheckedCall | undefined;
}

/**
 * `read` saw the value of the write `source`, which had taken effect when `effectiveBy` returned: that write itself, or
 * an earlier read of it. After that, and before `read` began, `newer` wrote or saw another value.
 */
interface StaleRead {
  readonly read: CheckedCall;
  readonly newer: CheckedCall;
  /** Both undefined for the initial value. */
  readonly source: CheckedCall | undefined;
  readonly effectiveBy: CheckedCall | undefined;
}

type Events = Pick<Timeline<unknown, unknown>, 'events' | 'slots'>;

/**
 * Yields anomalies with their proofs, starting with reads that have no possible writer.
 * @param timeline of `part.calls`, which must be in call order
 */
export function* findRegisterAnomalies(part: RejectedPartition, timeline: Events): Generator<ClassifiedAnomaly> {
  if (part.calls.some(({ input }) => input.f === 'append' || input.f === 'txn')) return;
  const { values, unwritten, replaced } = scanForSuspects(part, timeline);
  for (const read of unwritten.sort((a, b) => a.id - b.id)) {
    const seen = seenBy(read) ?? null;
    yield classifyUnwrittenRead(part, read, seen, values.get(toMapKey(seen))?.firstWriter);
  }
  for (const [value, { writers, firstWriter, firstCas, secondCas }] of values) {
    if (!firstCas || !secondCas) continue;
    // A value that was stored twice may legally be replaced twice.
    const timesStored = writers + Number(value === toMapKey(part.initial));
    if (timesStored !== 1) continue;
    const proof = addWriters(part, [asPlainWrite(part, firstWriter), firstCas, secondCas]);
    const hasSwap = [firstCas, secondCas].some((call) => asPlainWrite(part, call) !== call);
    yield classifyAs('double-cas', { first: firstCas.id, second: secondCas.id }, hasSwap ? { hasSwap } : {}, proof);
    break;
  }
  for (const staleRead of replaced) yield withPremises(classifyStaleRead(part, staleRead), firstReadOf(staleRead));
}

/** If the write was still open when `newer` began, only an earlier read shows which value is the older one. */
const firstReadOf = ({ source, effectiveBy, newer }: StaleRead): CheckedCall[] =>
  source && effectiveBy && !isBefore(source, newer) ? [effectiveBy] : [];

function scanForSuspects({ calls, initial }: RejectedPartition, { events, slots }: Events) {
  const values = new Map<Value, ValueUses>();
  const initialUses = usesOf(values, initial);
  const unwritten: CheckedCall[] = [];
  const replaced: StaleRead[] = [];
  /**
   * Of the operations that have returned, track the latest-starting one that wrote a value, and the latest that wrote
   * or saw one.
   */
  let lastWrite: CheckedCall | undefined;
  let lastAccess: CheckedCall | undefined;
  /**
   * The two variables above as they were when each open operation was called. They are indexed by slot, a number that
   * no two concurrent operations share.
   */
  const writeBefore: (CheckedCall | undefined)[] = [];
  const accessBefore: (CheckedCall | undefined)[] = [];

  const recordIfStale = (read: CheckedCall, uses: ValueUses, newer: CheckedCall | undefined): boolean => {
    const { writers, lastWriter: source, firstReader } = uses;
    // If a value has one possible writer, any read of it proves that the write had taken effect by then.
    const wasReadBeforeWriteEnded =
      writers === 1 && uses !== initialUses && firstReader && source && endOf(firstReader) < endOf(source);
    const effectiveBy = wasReadBeforeWriteEnded ? firstReader : source;
    if (newer === undefined || (effectiveBy !== undefined && !isBefore(effectiveBy, newer))) return false;
    const written = writtenBy(newer, initial);
    if (usesOf(values, written === undefined ? (seenBy(newer) ?? null) : written) === uses) return false;
    if (replaced.length < SUSPECTS_MAX) replaced.push({ read, newer, source, effectiveBy });
    return true;
  };

  const onCall = (call: CheckedCall, slot: number): void => {
    writeBefore[slot] = lastWrite;
    accessBefore[slot] = lastAccess;
    const written = writtenBy(call, initial);
    if (written === undefined) return;
    const uses = usesOf(values, written);
    uses.writers++;
    uses.firstWriter ??= call;
    if (uses.lastWriter === undefined || endOf(call) > endOf(uses.lastWriter)) uses.lastWriter = call;
    const seen = seenBy(call);
    if (seen === undefined || call.return === null) return;
    const matched = usesOf(values, seen);
    matched[matched.firstCas === undefined ? 'firstCas' : 'secondCas'] ??= call;
  };

  const onReturn = (call: CheckedCall, slot: number): void => {
    const seen = seenBy(call);
    const writes = writtenBy(call, initial) !== undefined;
    if (writes && startOf(call) >= startOf(lastWrite ?? call)) lastWrite = call;
    if ((writes || seen !== undefined) && startOf(call) >= startOf(lastAccess ?? call)) lastAccess = call;
    if (seen === undefined) return;
    const uses = usesOf(values, seen);
    if (uses.writers === 0 && uses !== initialUses && unwritten.length < SUSPECTS_MAX) unwritten.push(call);
    if (!recordIfStale(call, uses, writeBefore[slot])) recordIfStale(call, uses, accessBefore[slot]);
    uses.firstReader ??= call;
  };

  for (let at = 0; at < events.length; at++) {
    // An event is an operation's index for its call, and the bitwise complement of the index for its return.
    const event = events[at] as number;
    if (event >= 0) onCall(calls[event] as CheckedCall, slots[event] as number);
    else onReturn(calls[~event] as CheckedCall, slots[~event] as number);
  }
  return { values, unwritten, replaced };
}

function usesOf(values: Map<Value, ValueUses>, value: Value): ValueUses {
  let uses = values.get(toMapKey(value));
  if (uses === undefined) {
    uses = {
      writers: 0,
      firstWriter: undefined,
      lastWriter: undefined,
      firstReader: undefined,
      firstCas: undefined,
      secondCas: undefined,
    };
    values.set(toMapKey(value), uses);
  }
  return uses;
}

function classifyUnwrittenRead(
  part: RejectedPartition,
  read: CheckedCall,
  value: Value,
  laterWriter: CheckedCall | undefined,
): ClassifiedAnomaly {
  if (laterWriter !== undefined)
    return classifyAs('from-the-future', { read: read.id, write: laterWriter.id }, {}, [read, laterWriter]);
  // A write that returned its own value as the previous one does not count as a writer.
  const swap = part.recorded.find(
    (operation) => 'plainWrite' in operation && toMapKey(requestedValueOf(operation)) === toMapKey(value),
  );
  const own = swap && part.calls.find(({ id }) => id === swap.index);
  if (own !== undefined) return classifyAs('from-the-future', { read: own.id, write: own.id }, {}, [own]);
  const failed = part.recorded.find(
    (operation) =>
      operation.outcome === 'fail' &&
      !isReadOnly(operation.f) &&
      toMapKey(requestedValueOf(operation)) === toMapKey(value),
  );
  if (failed === undefined) return classifyAs('never-written', { read: read.id }, {}, [read]);
  const kind = failed.invokedAt > endOf(read) ? 'from-the-future' : 'failed-write-read';
  return classifyAs(kind, { read: read.id, write: failed.index }, {}, [read]);
}

function requestedValueOf({ f, value }: Operation): Value {
  if (f === 'delete') return null;
  return f === 'cas' && Array.isArray(value) ? (value[1] ?? null) : value;
}

function classifyStaleRead(
  part: RejectedPartition,
  { read, newer, source, effectiveBy }: StaleRead,
): ClassifiedAnomaly {
  const witness = effectiveBy === source ? undefined : effectiveBy;
  const proof = addWriters(part, [asPlainWrite(part, source), witness, asPlainWrite(part, newer), read]);
  const facts = { ...(source === undefined ? {} : { write: source.id }), staleByNs: startOf(read) - endOf(newer) };
  if (writtenBy(newer, part.initial) === undefined)
    return classifyAs('newer-then-older', { read: read.id, newer: newer.id }, facts, proof);
  if (writtenBy(read, part.initial) !== undefined)
    return classifyAs('lost-update', { read: read.id, lost: newer.id }, { ...facts, second: read.id }, proof);
  if (source === undefined && part.initial === null)
    return classifyAs('nil-after-write', { read: read.id, write: newer.id }, { staleByNs: facts.staleByNs }, proof);
  return classifyAs('stale-read', { read: read.id, overwrittenBy: newer.id }, facts, proof);
}

/** An update that returned the previous value, rewritten as a compare-and-set from that value. */
export interface Swap extends Operation {
  /** The function that writes the same without a condition. */
  readonly plainWrite: 'put' | 'write';
}

/** Drops the answer of a `Swap` that a proof needs only as a writer. Otherwise each would need the one before it. */
function asPlainWrite({ recorded }: RejectedPartition, call: CheckedCall | undefined): CheckedCall | undefined {
  if (call?.input.f !== 'cas' || writtenBy(call, null) === undefined) return call;
  const { plainWrite }: Partial<Swap> = recorded.find(({ index }) => index === call.id) ?? {};
  return plainWrite === undefined ? call : { ...call, input: { ...call.input, f: plainWrite }, output: null };
}

/** Adds a writer for each value that these operations saw. Otherwise they would be rejected for the wrong reason. */
function addWriters(
  { calls, initial }: RejectedPartition,
  needed: readonly (CheckedCall | undefined)[],
): readonly CheckedCall[] {
  const proof = new Set(needed.filter((call) => call !== undefined));
  for (const call of proof) {
    const seen = toMapKey(seenBy(call) ?? initial);
    const isWriter = (other: CheckedCall): boolean => {
      const written = other === call || startOf(other) > endOf(call) ? undefined : writtenBy(other, initial);
      return written !== undefined && toMapKey(written) === seen;
    };
    if (seen === toMapKey(initial) || [...proof].some(isWriter) || proof.size > PROOF_MAX) continue;
    const latest = calls.findLast(isWriter);
    if (latest !== undefined) proof.add(latest);
  }
  return [...proof];
}

/**
 * Searches a core, a small subhistory that is known not to be linearizable, for a compare-and-set that was refused
 * although the register held the expected value.
 */
export function findRefusedCas(
  { initial, calls }: RejectedPartition,
  core: readonly CheckedCall[],
): ClassifiedAnomaly | null {
  const refused = core.find(({ input, output }) => input.f === 'cas' && output === false);
  if (refused === undefined || core.some(({ input }) => input.f === 'txn')) return null;
  const expected = toMapKey(refused.input.expected ?? null);
  const leavesExpected = (call: CheckedCall): boolean => {
    const valueAfter = [writtenBy(call, initial), seenBy(call)].find((value) => value !== undefined);
    return valueAfter !== undefined && toMapKey(valueAfter) === expected;
  };
  const lastToLeaveExpected = core.filter((other) => isBefore(other, refused) && leavesExpected(other)).at(-1);
  if (lastToLeaveExpected === undefined)
    return core.length === 1 ? classifyAs('refused-cas', { read: refused.id }) : null;
  const mayReplace = calls.some(
    (other) =>
      startOf(other) <= endOf(refused) &&
      !isBefore(other, lastToLeaveExpected) &&
      writtenBy(other, initial) !== undefined &&
      !leavesExpected(other),
  );
  return mayReplace
    ? null
    : withPremises(classifyAs('refused-cas', { read: refused.id }, { other: lastToLeaveExpected.id }), [
        lastToLeaveExpected,
      ]);
}

/**
 * Registers and keys: finds impossible results in one pass over a history of any length. A value counts as "replaced"
 * if all its possible writers completed before another operation changed it, and that operation completed before the
 * read began.
 */

import type { Operation } from '../../history/operation.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import { type Call, endOf, type Found, found, identity, isBefore, type Part, withPremises } from './part.ts';

/** Proofs that need more operations than this are left to the search for a small core. */
const PROOF_MAX = 8;
/** How many suspect reads to keep for each kind of anomaly. The first suspect is nearly always confirmed. */
const SUSPECTS_MAX = 100;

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

/** The operations on one value, up to the current event. */
interface Uses {
  writers: number;
  firstWriter: Call | undefined;
  /** The writer that returns last. */
  lastWriter: Call | undefined;
  /** The reader that returned first. */
  firstReader: Call | undefined;
  /** The first two compare-and-sets that replaced the value. */
  firstCas: Call | undefined;
  secondCas: Call | undefined;
}

/**
 * `read` saw the value of `source`, which had taken effect when `settled` returned. `newer` came between `settled` and
 * `read`.
 */
interface Replaced {
  readonly read: Call;
  readonly newer: Call;
  /** Both undefined for the initial value. */
  readonly source: Call | undefined;
  readonly settled: Call | undefined;
}

type Events = Pick<Timeline<unknown, unknown>, 'events' | 'slots'>;

/**
 * Yields anomalies with their proofs, starting with reads that have no possible writer.
 * @param timeline of `part.calls`, which must be in call order
 */
export function* registerAnomalies(part: Part, timeline: Events): Generator<Found> {
  if (part.calls.some(({ input }) => input.f === 'append' || input.f === 'txn')) return;
  const { values, unwritten, replaced } = scan(part, timeline);
  for (const read of unwritten.sort((a, b) => a.id - b.id)) {
    const seen = seenBy(read) ?? null;
    yield fromNowhere(part, read, seen, values.get(identity(seen))?.firstWriter);
  }
  for (const [value, { writers, firstWriter, firstCas, secondCas }] of values) {
    if (!firstCas || !secondCas || writers + Number(value === identity(part.initial)) !== 1) continue;
    const proof = withWriters(part, [firstWriter, firstCas, secondCas]);
    yield found('double-cas', { first: firstCas.id, second: secondCas.id }, {}, proof);
    break;
  }
  for (const one of replaced) yield withPremises(ofReplaced(part, one), firstReadOf(one));
}

/** If the write was still open when `newer` began, only an earlier read shows which value is the older one. */
const firstReadOf = ({ source, settled, newer }: Replaced): Call[] =>
  source && settled && !isBefore(source, newer) ? [settled] : [];

function scan({ calls, initial }: Part, { events, slots }: Events) {
  const values = new Map<Value, Uses>();
  const initialUses = usesOf(values, initial);
  const unwritten: Call[] = [];
  const replaced: Replaced[] = [];
  /**
   * Of the operations that have returned, track the latest-starting one that wrote a value, and the latest that wrote
   * or saw one.
   */
  let lastWrite: Call | undefined;
  let lastAccess: Call | undefined;
  /** For each open operation's slot, save the two variables above as they were when it was called. */
  const writeBefore: (Call | undefined)[] = [];
  const accessBefore: (Call | undefined)[] = [];

  const isReplaced = (read: Call, uses: Uses, newer: Call | undefined): boolean => {
    const { writers, lastWriter: source, firstReader } = uses;
    // If a value has one possible writer, any read of it proves that the write had taken effect by then.
    const isProved =
      writers === 1 && uses !== initialUses && firstReader && source && endOf(firstReader) < endOf(source);
    const settled = isProved ? firstReader : source;
    if (newer === undefined || (settled !== undefined && !isBefore(settled, newer))) return false;
    const written = writtenBy(newer, initial);
    if (usesOf(values, written === undefined ? (seenBy(newer) ?? null) : written) === uses) return false;
    if (replaced.length < SUSPECTS_MAX) replaced.push({ read, newer, source, settled });
    return true;
  };

  const onCall = (call: Call, slot: number): void => {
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

  const onReturn = (call: Call, slot: number): void => {
    const seen = seenBy(call);
    const writes = writtenBy(call, initial) !== undefined;
    if (writes && call.call >= (lastWrite ?? call).call) lastWrite = call;
    if ((writes || seen !== undefined) && call.call >= (lastAccess ?? call).call) lastAccess = call;
    if (seen === undefined) return;
    const uses = usesOf(values, seen);
    if (uses.writers === 0 && uses !== initialUses && unwritten.length < SUSPECTS_MAX) unwritten.push(call);
    if (!isReplaced(call, uses, writeBefore[slot])) isReplaced(call, uses, accessBefore[slot]);
    uses.firstReader ??= call;
  };

  for (let at = 0; at < events.length; at++) {
    const event = events[at] as number;
    if (event >= 0) onCall(calls[event] as Call, slots[event] as number);
    else onReturn(calls[~event] as Call, slots[~event] as number);
  }
  return { values, unwritten, replaced };
}

function usesOf(values: Map<Value, Uses>, value: Value): Uses {
  let uses = values.get(identity(value));
  if (uses === undefined) {
    uses = {
      writers: 0,
      firstWriter: undefined,
      lastWriter: undefined,
      firstReader: undefined,
      firstCas: undefined,
      secondCas: undefined,
    };
    values.set(identity(value), uses);
  }
  return uses;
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

function ofReplaced(part: Part, { read, newer, source, settled }: Replaced): Found {
  const proof = withWriters(part, [source, settled, newer, read]);
  const facts = { ...(source === undefined ? {} : { write: source.id }), staleByNs: read.call - endOf(newer) };
  if (writtenBy(newer, part.initial) === undefined)
    return found('newer-then-older', { read: read.id, newer: newer.id }, facts, proof);
  if (writtenBy(read, part.initial) !== undefined)
    return found('lost-update', { read: read.id, lost: newer.id }, { ...facts, second: read.id }, proof);
  if (source === undefined && part.initial === null)
    return found('nil-after-write', { read: read.id, write: newer.id }, { staleByNs: facts.staleByNs }, proof);
  return found('stale-read', { read: read.id, overwrittenBy: newer.id }, facts, proof);
}

/** Adds a writer for each value that these operations saw. Otherwise they would be rejected for the wrong reason. */
function withWriters({ calls, initial }: Part, needed: readonly (Call | undefined)[]): readonly Call[] {
  const proof = new Set(needed.filter((call) => call !== undefined));
  for (const call of proof) {
    const seen = identity(seenBy(call) ?? initial);
    const isWriter = (one: Call): boolean => {
      const written = one === call || one.call > endOf(call) ? undefined : writtenBy(one, initial);
      return written !== undefined && identity(written) === seen;
    };
    if (seen === identity(initial) || [...proof].some(isWriter) || proof.size > PROOF_MAX) continue;
    const latest = calls.findLast(isWriter);
    if (latest !== undefined) proof.add(latest);
  }
  return [...proof];
}

/** Searches a confirmed core for a compare-and-set that was refused although the register held the expected value. */
export function refusedCas({ initial, calls }: Part, core: readonly Call[]): Found | null {
  const refused = core.find(({ input, output }) => input.f === 'cas' && output === false);
  if (refused === undefined || core.some(({ input }) => input.f === 'txn')) return null;
  const expected = identity(refused.input.expected ?? null);
  const isThere = (call: Call): boolean => {
    const left = [writtenBy(call, initial), seenBy(call)].find((value) => value !== undefined);
    return left !== undefined && identity(left) === expected;
  };
  const shownBy = core.filter((one) => isBefore(one, refused) && isThere(one)).at(-1);
  if (shownBy === undefined) return core.length === 1 ? found('refused-cas', { read: refused.id }) : null;
  const mayReplace = calls.some(
    (one) =>
      one.call <= endOf(refused) && !isBefore(one, shownBy) && writtenBy(one, initial) !== undefined && !isThere(one),
  );
  return mayReplace ? null : withPremises(found('refused-cas', { read: refused.id }, { other: shownBy.id }), [shownBy]);
}

/**
 * Learns which shapes a store and its client take, since they never promised any. It is a fault-free run of its own
 * before the trial, which may leave the store full or a connection confused.
 *
 * After the usual preflight with plain data, it tries ever longer keys, then ever longer values, and then writes more
 * keys than the trial will. Only calls that keep failing set a limit. A crash or a wrong answer is a violation here
 * too, unless even the shortest text does not come back: such a store or client parses its keys or values.
 */

import { isCompareAndSet, isReadOnlyOperation } from '../../history/declarations/questions.ts';
import { MS } from '../../history/time-units.ts';
import type { TrialClient, TrialContext } from '../phases/clients.ts';
import { type Coroutine, sleep } from '../phases/coroutine.ts';
import { runFinalReads } from '../phases/final-reads.ts';
import { type PreflightResult, runPreflight } from '../phases/preflight.ts';
import { PreflightRetries } from '../phases/preflight-retries.ts';
import { PROBE_PAUSE_NS } from '../phases/probe.ts';
import { allowsStaleReads } from '../spec/expect.ts';
import { SHORTEST_KEY_BYTES, SHORTEST_VALUE_BYTES, type Shapes } from '../spec/shapes.ts';
import { BULK_LOAD_MS } from '../spec/time-limit.ts';
import { BulkKeys } from './bulk.ts';
import type { ShapeFindings } from './findings.ts';
import { addHeadroom, describeAnswer, fitShapes, type Limit, refuseLengths } from './limits.ts';
import { Rehearsal } from './rehearsal.ts';
import { type Lengths, PLAIN_KEY_BYTES_MAX, SWEEP_KEYS } from './shapes.ts';
import { SideKey } from './side-key.ts';

const TRIES = 3;
/** One long value is not enough: a store may fit one but not eight. */
const LONGEST_VALUES = 8;
/** A slow store gets twice the time if it can then take this many keys, which leaves its trial more than 2,048. */
const WORTHWHILE_KEYS = 3300;
/** Below the bulk keys. */
const FIRST_KEY_NUMBER = 700_001;

/** The limits grow as it goes, so that they hold what was proved even if an error in the client ends the run. */
export function* runShapePreflight(trial: TrialContext): Coroutine<PreflightResult> {
  const shaped = trial.clients.shaped as ShapeFindings;
  const { encoding } = shaped;
  const { shapes } = encoding;
  encoding.shapes = {};
  const usual = yield* runPreflight(trial);
  if ('clientMismatch' in usual) return usual;
  const limits = { keyBytes: { taken: 0 }, valueBytes: { taken: 0 }, keys: { taken: 0 } };
  shaped.limits = limits;
  if (encoding.isForUserWorkload) {
    // This run's history is judged too, and a user's judge may rely on final reads.
    yield* runFinalReads(trial, trial.clients.nodes);
    yield* new Rehearsal(trial, shaped).findLimits(limits, listKeyLengths(shapes), listValueLengths(shapes));
    return usual;
  }
  if (!trial.system.operations.has('read')) {
    refuseLengths(limits, 'the client has no read to try them with');
    return usual;
  }
  const prober = new LengthProber(trial, shaped);
  yield* prober.climb(limits.keyBytes, listKeyLengths(shapes), (keyBytes) => ({ keyBytes }));
  // Some limits are on the whole request, so values are tried on keys as long as the workload's.
  const { keyPrefixBytes } = fitShapes(shapes, limits).shapes;
  const keyBytes = keyPrefixBytes && keyPrefixBytes + PLAIN_KEY_BYTES_MAX;
  yield* prober.climb(limits.valueBytes, listValueLengths(shapes), (valueBytes) => ({ keyBytes, valueBytes }));
  if (!trial.workload.traits.isRegister && !shaped.isStuck) {
    encoding.shapes = { keyPrefixBytes, valueBytes: fitShapes(shapes, limits).shapes.valueBytes?.slice(-1) };
    const refusal = yield* tryRangeCalls(trial);
    if (refusal !== null) refuseLengths(limits, refusal);
  }
  if (shapes.bulkKeys !== undefined && !shaped.isStuck) {
    encoding.shapes = fitShapes(shapes, limits).shapes;
    // After a violation, more keys would only take time.
    const hasViolation = prober.hasSeenWrongAnswer && !allowsStaleReads(trial.spec.expect);
    const count = hasViolation ? Math.min(shapes.bulkKeys, SWEEP_KEYS) : shapes.bulkKeys;
    const mayHang = yield* fillStore(trial, shaped, addHeadroom(count), limits.keys);
    if (mayHang) shaped.isStuck = !(yield* prober.findServingNode());
  }
  return usual;
}

/** A call for a range has two long keys, and its answer several long values. Returns what kept failing, or null. */
function* tryRangeCalls(trial: TrialContext): Coroutine<string | null> {
  const { workload, clients } = trial;
  const client = clients.all[0] as TrialClient;
  workload.useNewProbeKey();
  const { reads, changes } = workload.kinds();
  const example = workload.drawExample()?.calls ?? [];
  const draw = (kind: string) => workload.drawProbe(client.number, client.count++, kind);
  const keys = example.flatMap(({ key }) => key ?? []);
  const calls = example.length > 0 ? [...example, ...workload.finalOperations(keys)] : [...changes, ...reads].map(draw);
  for (const call of calls) {
    let answer = yield* clients.runFaultFree(client, call);
    // A written value must stay unique.
    for (let tries = 1; answer.outcome !== 'ok' && isReadOnlyOperation(call) && tries < TRIES; tries++)
      answer = yield* clients.runFaultFree(client, call, tries);
    if (answer.outcome !== 'ok' && isReadOnlyOperation(call)) return `a ${call.f} ${describeAnswer(answer)}`;
  }
  return null;
}

const sortDistinct = (lengths: readonly number[]): number[] => [...new Set(lengths)].sort((a, b) => a - b);

function listKeyLengths({ keyPrefixBytes, bulkKeyBytes = [] }: Shapes): number[] {
  const longest = keyPrefixBytes === undefined ? 0 : keyPrefixBytes + PLAIN_KEY_BYTES_MAX;
  // If the store refuses the prefix, these show how much of it fits.
  const steps = [16, 32, 64, 128, 250].filter((bytes) => bytes < longest);
  const lengths = [...bulkKeyBytes, ...steps, ...(longest === 0 ? [] : [longest])];
  return lengths.length === 0 ? [] : sortDistinct([SHORTEST_KEY_BYTES, ...lengths]);
}

function listValueLengths({ valueBytes = [] }: Shapes): number[] {
  if (valueBytes.length === 0) return [];
  // With several lengths, the longest is rare in a trial.
  const repeats = valueBytes.length === 1 ? LONGEST_VALUES - 1 : 0;
  return [...sortDistinct([SHORTEST_VALUE_BYTES, ...valueBytes]), ...Array<number>(repeats).fill(valueBytes[0] ?? 0)];
}

/** Returns whether it stopped early without a refusal from the store. */
function* fillStore(trial: TrialContext, shaped: ShapeFindings, count: number, limit: Limit): Coroutine<boolean> {
  shaped.encoding.shapes = { ...shaped.encoding.shapes, bulkKeys: count };
  const bulk = new BulkKeys(trial);
  shaped.bulk = bulk.result;
  const stoppedBy = yield* bulk.write(count, BULK_LOAD_MS);
  const worthwhile = Math.min(count, WORTHWHILE_KEYS);
  const isHalfway = bulk.result.written < worthwhile && 2 * bulk.result.written > worthwhile;
  const getsOvertime = stoppedBy === 'time' && isHalfway;
  if (getsOvertime) yield* bulk.write(worthwhile, BULK_LOAD_MS);
  const { written } = bulk.result;
  // A store that is busy now and then has room all the same.
  limit.taken = stoppedBy === null && 2 * written > count ? count : written;
  const seconds = ((getsOvertime ? 2 : 1) * BULK_LOAD_MS) / 1000;
  if (stoppedBy === 'time') limit.refusal = `the store took ${written} within ${seconds} s`;
  else if (limit.taken < count)
    limit.refusal = `after ${written}, writes ${stoppedBy === null ? 'failed' : describeAnswer(stoppedBy)}`;
  return stoppedBy === 'time' || stoppedBy?.isTimeout === true;
}

interface LengthRefusal {
  readonly text: string;
  /** The write was acknowledged, and a later call failed. */
  readonly wasWritten: boolean;
}

class LengthProber {
  hasSeenWrongAnswer = false;
  readonly #trial: TrialContext;
  readonly #findings: ShapeFindings;
  readonly #client: TrialClient;
  #keyCount = 0;

  constructor(trial: TrialContext, findings: ShapeFindings) {
    this.#trial = trial;
    this.#findings = findings;
    this.#client = trial.clients.all[0] as TrialClient;
  }

  /** Raises the limit through these lengths, until one is refused. */
  *climb(limit: Limit, steps: readonly number[], toLengths: (bytes: number) => Lengths): Coroutine {
    /** The longest length that has worked, although a shorter one has not. */
    let proved = 0;
    for (const [step, bytes] of steps.entries()) {
      const isSkipped = this.#findings.isStuck || bytes <= proved;
      const refusal = isSkipped ? null : yield* this.#tryWithRetries(toLengths(bytes), step === 0);
      if (refusal?.wasWritten && step > 0) proved = yield* this.#findLongerThatWorks(steps, bytes, toLengths);
      const isLimit = refusal !== null && bytes > proved;
      limit.taken = isLimit ? (steps.findLast((shorter) => shorter < bytes) ?? 0) : bytes;
      if (!isLimit) continue;
      limit.refusal = `with ${bytes} bytes, ${refusal.text}`;
      return;
    }
  }

  /**
   * A client may be unable to take a long answer. But if a longer one works, the store has acknowledged something that
   * it cannot read, which the trial must judge. Returns 0 if none of a few works.
   */
  *#findLongerThatWorks(
    steps: readonly number[],
    bytes: number,
    toLengths: (bytes: number) => Lengths,
  ): Coroutine<number> {
    const longer = steps.filter((other) => other > bytes);
    for (const candidate of new Set([longer[0], longer[longer.length >> 1], longer.at(-1)])) {
      if (candidate === undefined) continue;
      this.#trial.clients.reconnect(this.#client);
      if ((yield* this.#writeAndRead(toLengths(candidate), false)) === null) return candidate;
    }
    return 0;
  }

  /** Returns what kept failing, or null. */
  *#tryWithRetries(lengths: Lengths, isShortest: boolean): Coroutine<LengthRefusal | null> {
    for (let tries = 1; ; tries++) {
      const refusal = yield* this.#writeAndRead(lengths, isShortest);
      if (refusal === null) return null;
      yield* sleep(this.#trial.system.world.clock, PROBE_PAUSE_NS);
      this.#findings.isStuck = !(yield* this.findServingNode());
      if (this.#findings.isStuck) return null;
      if (tries === TRIES) return refusal;
    }
  }

  /** Reads twice, because a client may leave part of a long answer unread, and take it for the next one. */
  *#writeAndRead(lengths: Lengths, isShortest: boolean): Coroutine<LengthRefusal | null> {
    // Only a second key shows that the store takes all keys of an unknown form for the same.
    const keys = Array.from({ length: isShortest ? 2 : 1 }, () => this.#createKey(lengths));
    for (const key of keys) {
      const answer = yield* key.write(this.#client);
      if (answer.outcome !== 'ok') return { text: `a write ${describeAnswer(answer)}`, wasWritten: false };
    }
    for (const key of [...keys, ...keys]) {
      const answer = yield* key.read(this.#client);
      const isWrong = key.wrongResult !== undefined;
      if (answer.outcome !== 'ok' || (isWrong && isShortest))
        return { text: `a read ${describeAnswer(answer)}`, wasWritten: true };
      if (!isWrong) continue;
      if (!this.hasSeenWrongAnswer) this.#trial.clients.recordLate(key.takeUnrecorded());
      this.hasSeenWrongAnswer = true;
      return null;
    }
    return yield* this.#tryCompareAndSet(keys[0] as SideKey);
  }

  /** A client may send the expected value in a way that suits only numbers. */
  *#tryCompareAndSet(key: SideKey): Coroutine<LengthRefusal | null> {
    if (!this.#trial.workload.kinds().changes.some((f) => isCompareAndSet({ f }))) return null;
    const answer = yield* key.replace(this.#client);
    const hasWorked = answer.outcome === 'ok' && answer.result !== false;
    return hasWorked ? null : { text: `a compare-and-set ${describeAnswer(answer)}`, wasWritten: true };
  }

  #createKey(lengths: Lengths): SideKey {
    const key = `k${FIRST_KEY_NUMBER + this.#keyCount++}`;
    this.#findings.encoding.pinned.set(key, lengths);
    return new SideKey(this.#trial.clients, key, this.#keyCount);
  }

  /** Moves the client, on a new connection, to a node that takes a plain write. */
  *findServingNode(): Coroutine<boolean> {
    const { spec, system, clients, workload } = this.#trial;
    const { clock } = system.world;
    const { nodes } = clients;
    const client = this.#client;
    const retries = new PreflightRetries(this.#trial);
    const deadline = clock.now() + spec.recoveryMs * MS;
    const first = Math.max(0, nodes.indexOf(client.home));
    // A store that is full may still overwrite a key.
    const [usedKey] = clients.changedKeys;
    if (typeof usedKey === 'string') {
      workload.useProbeKey(usedKey);
      this.#findings.encoding.pinned.set(usedKey, {});
    }
    for (let round = 0; round < nodes.length || clock.now() <= deadline; round++) {
      clients.reconnect(client, nodes[(first + round) % nodes.length]);
      const write = workload.drawProbe(client.number, client.count++, 'write');
      if ((yield* clients.runFaultFree(client, write, round)).outcome === 'ok') return true;
      if (round >= nodes.length - 1) yield* retries.pause(round, deadline, null);
    }
    return false;
  }
}

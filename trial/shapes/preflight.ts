/**
 * Learns which shapes a store and its client take, since they never promised any. It is a fault-free run of its own
 * before the trial, which may leave the store full or a connection confused.
 *
 * After the usual preflight with plain data, it tries ever longer keys, then ever longer values, and then writes more
 * keys than the trial will. Only a refused write sets a limit. The driver ends the run with the usual recovery and
 * final reads, so whatever was acknowledged is judged by the ordinary rules.
 *
 * A store or client may parse its keys or values as numbers. So a text that is no longer than plain data comes first,
 * unjudged. If even that does not come back, this part of the data stays plain.
 */

import { rangeOf } from '../../history/declarations/keys-and-values.ts';
import { isCompareAndSet } from '../../history/declarations/questions.ts';
import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import type { TrialClient, TrialContext } from '../phases/clients.ts';
import { type Coroutine, sleep } from '../phases/coroutine.ts';
import { runFinalReads } from '../phases/final-reads.ts';
import { type PreflightResult, runPreflight } from '../phases/preflight.ts';
import { PreflightRetries } from '../phases/preflight-retries.ts';
import { PROBE_PAUSE_NS } from '../phases/probe.ts';
import { SHORTEST_KEY_BYTES, SHORTEST_VALUE_BYTES, type Shapes } from '../spec/shapes.ts';
import { BULK_LOAD_MS } from '../spec/time-limit.ts';
import type { BulkKeys } from './bulk.ts';
import type { ShapeFindings } from './findings.ts';
import {
  addHeadroom,
  describeAnswer,
  fitShapes,
  isRefusal,
  type Limit,
  ruleOutLengths,
  type StoreLimits,
} from './limits.ts';
import { Rehearsal } from './rehearsal.ts';
import { formatBulkKey, type Lengths, lengthsOf, PLAIN_KEY_BYTES_MAX } from './shapes.ts';
import { SideKey } from './side-key.ts';

const TRIES = 3;
/** One long value is not enough: a store may fit one but not eight. */
const LONGEST_VALUES = 8;
/** A slow store gets twice the time if it can then take this many keys, which leaves its trial more than 2,048. */
const WORTHWHILE_KEYS = 3300;
/** Below the bulk keys. */
const FIRST_KEY_NUMBER = 700_001;

/** A text such as "v12_xy". */
const TINY_VALUE_BYTES = 6;
/** The last try of a write waits as if it had failed this often, so that a busy machine does not look like a hang. */
const LAST_TRY_FAILURES = 7;

/**
 * The limits grow as it goes, so that they hold what was proved even if an error in the client ends the run. Each key
 * keeps the lengths with which it was written, and `bulk` gets those that the final reads do not know.
 */
export function* runShapePreflight(trial: TrialContext, bulk: BulkKeys): Coroutine<PreflightResult> {
  const shaped = trial.clients.shaped as ShapeFindings;
  const { encoding } = shaped;
  const { shapes } = encoding;
  encoding.shapes = {};
  const usual = yield* runPreflight(trial);
  if ('clientMismatch' in usual) return usual;
  const limits = { keyBytes: { taken: 0 }, valueBytes: { taken: 0 }, keys: { taken: 0 } };
  shaped.limits = limits;
  if (encoding.isForUserWorkload) {
    // A rehearsal may change any key, so the history ends before it. A user's judge may rely on final reads.
    const { unreadable } = yield* runFinalReads(trial, trial.clients.nodes);
    if (unreadable !== null) shaped.trouble = `a final ${unreadable.invocation.f} ${describeAnswer(unreadable.answer)}`;
    trial.clients.recording = false;
    yield* new Rehearsal(trial, shaped).findLimits(limits, listKeyLengths(shapes), listValueLengths(shapes));
    return usual;
  }
  if (!trial.system.operations.has('read')) {
    ruleOutLengths(limits, 'the client has no read to try them with');
    return usual;
  }
  const prober = new LengthProber(trial, shaped, bulk);
  const textKey = { keyBytes: SHORTEST_KEY_BYTES };
  yield* prober.climb(limits.keyBytes, textKey, listKeyLengths(shapes), (keyBytes) => ({ keyBytes }));
  if (!trial.workload.traits.isRegister) yield* prober.fitRangeCalls(shapes, limits);
  // Some limits are on the whole request, so values are tried on keys as long as the workload's.
  const { keyPrefixBytes } = fitShapes(shapes, limits).shapes;
  const keyBytes = keyPrefixBytes && keyPrefixBytes + PLAIN_KEY_BYTES_MAX;
  const textValue = { valueBytes: TINY_VALUE_BYTES };
  yield* prober.climb(limits.valueBytes, textValue, listValueLengths(shapes), (valueBytes) => ({
    keyBytes,
    valueBytes,
  }));
  if (shaped.isStuck) return usual;
  const fitted = fitShapes(shapes, limits).shapes;
  yield* sendExample(trial, shaped, { keyPrefixBytes, valueBytes: fitted.valueBytes?.slice(-1) });
  if (shapes.bulkKeys !== undefined)
    yield* fillStore(shaped, bulk, { ...fitted, bulkKeys: addHeadroom(shapes.bulkKeys) }, limits.keys);
  return usual;
}

/** A call for a range has two long keys, and its answer several long values. The final reads repeat it. */
function* sendExample({ workload, clients }: TrialContext, shaped: ShapeFindings, shapes: Shapes): Coroutine {
  const example = workload.drawExample()?.calls ?? [];
  for (const call of [...example, ...workload.finalOperations(example.flatMap(({ key }) => key ?? []))])
    pinKeys(shaped, call, shapes);
  for (const call of example) yield* clients.runFaultFree(clients.all[0] as TrialClient, call);
}

function pinKeys({ encoding }: ShapeFindings, call: Invocation, shapes: Shapes): void {
  for (const key of [call.key, rangeOf(call)?.to ?? call.key]) encoding.pinned.set(key, lengthsOf(shapes, key));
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

function* fillStore(shaped: ShapeFindings, bulk: BulkKeys, shapes: Shapes, limit: Limit): Coroutine {
  const { bulkKeys: count = 0 } = shapes;
  for (const key of Array.from({ length: count }, (_, position) => formatBulkKey(position)))
    shaped.encoding.pinned.set(key, lengthsOf(shapes, key));
  shaped.bulk = bulk.result;
  const stoppedBy = yield* bulk.write(count, BULK_LOAD_MS);
  const worthwhile = Math.min(count, WORTHWHILE_KEYS);
  const isHalfway = bulk.result.written < worthwhile && 2 * bulk.result.written > worthwhile;
  const getsOvertime = stoppedBy === 'time' && isHalfway;
  if (getsOvertime) yield* bulk.write(worthwhile, BULK_LOAD_MS);
  const { written } = bulk.result;
  // A store that is busy now and then has room all the same.
  limit.taken = stoppedBy === null && 2 * written > count ? count : written;
  if (stoppedBy === 'time') {
    limit.why = `the store took ${written} within ${((getsOvertime ? 2 : 1) * BULK_LOAD_MS) / 1000} s`;
    return;
  }
  shaped.mayBeFull = written < count;
  limit.why = `after ${written}, writes ${stoppedBy === null ? 'failed' : describeAnswer(stoppedBy)}`;
  limit.isRefused = stoppedBy === null || isRefusal(stoppedBy);
  if (!limit.isRefused) shaped.trouble ??= `with bulk keys, ${limit.why}`;
}

interface FailedTry {
  readonly call: string;
  readonly answer: ClientAnswer;
  readonly isOutOfStep?: boolean;
}

class LengthProber {
  readonly #trial: TrialContext;
  readonly #findings: ShapeFindings;
  readonly #bulk: BulkKeys;
  readonly #client: TrialClient;
  #keyCount = 0;
  #hasFailedRead = false;

  constructor(trial: TrialContext, findings: ShapeFindings, bulk: BulkKeys) {
    this.#trial = trial;
    this.#findings = findings;
    this.#bulk = bulk;
    this.#client = trial.clients.all[0] as TrialClient;
  }

  /** If a short `text` comes back, raises the limit through these lengths, until a write fails. */
  *climb(limit: Limit, text: Lengths, steps: readonly number[], toLengths: (bytes: number) => Lengths): Coroutine {
    // What was never tried must stay plain: the store may not take texts there at all.
    if (steps.length === 0 || this.#findings.isStuck) return;
    yield* this.#climb(limit, text, steps, toLengths);
    // A store that stopped serving has refused nothing. The trial should meet that too, so that it can be shrunk.
    if (this.#findings.isStuck) limit.taken = steps.at(-1) ?? 0;
  }

  /**
   * A call for a range has two keys, so a limit on the whole request may refuse it, although each key fits. That is so
   * if the store refuses it for an empty range, and also refuses to write one key as long as both.
   */
  *fitRangeCalls(wanted: Shapes, limits: StoreLimits): Coroutine {
    const { clients, workload } = this.#trial;
    for (;;) {
      const { keyPrefixBytes } = fitShapes(wanted, limits).shapes;
      const [call] = workload.finalOperations([`k${FIRST_KEY_NUMBER + this.#keyCount++}-a`]);
      if (!keyPrefixBytes || call === undefined || this.#findings.isStuck) return;
      pinKeys(this.#findings, call, { keyPrefixBytes });
      const { answer } = yield* clients.runAside(this.#client, call);
      if (answer.outcome === 'ok' || !isRefusal(answer)) return;
      const keyBytes = 2 * (keyPrefixBytes + PLAIN_KEY_BYTES_MAX);
      const failed = yield* this.#retry((failures) => this.#tryLengths({ keyBytes }, failures));
      if (failed === null || !isRefusal(failed.answer)) return;
      const why = `with two keys of ${keyBytes / 2} bytes, a ${call.f} ${describeAnswer(answer)}`;
      Object.assign(limits.keyBytes, { taken: Math.floor(keyBytes / 4), why, isRefused: true });
    }
  }

  *#climb(limit: Limit, text: Lengths, steps: readonly number[], toLengths: (bytes: number) => Lengths): Coroutine {
    // If the client ends the run here, no final read will judge an earlier read that failed.
    this.#findings.isTryingText = !this.#hasFailedRead;
    const foreign = yield* this.#retry((failures) => this.#tryText(text, failures));
    this.#findings.isTryingText = false;
    if (foreign !== null) {
      limit.why = `with a short text, ${foreign.call} ${describeAnswer(foreign.answer)}`;
      if (foreign.answer.isTimeout) this.#findings.trouble ??= limit.why;
      return;
    }
    for (const [step, bytes] of steps.entries()) {
      const failed = yield* this.#retry((failures) => this.#tryLengths(toLengths(bytes), failures));
      limit.taken = failed === null ? bytes : (steps.slice(0, step).findLast((shorter) => shorter < bytes) ?? 0);
      if (failed === null) continue;
      limit.why = `with ${bytes} bytes, ${failed.call} ${describeAnswer(failed.answer)}`;
      limit.isRefused = !failed.isOutOfStep && isRefusal(failed.answer);
      if (!limit.isRefused) this.#findings.trouble ??= limit.why;
      return;
    }
  }

  /** Null once a try succeeds. Otherwise returns a timeout only if most tries had one, since a reply may get lost. */
  *#retry(tryOnce: (failures: number) => Coroutine<FailedTry | null>): Coroutine<FailedTry | null> {
    const failures: FailedTry[] = [];
    while (failures.length < TRIES && !this.#findings.isStuck) {
      const failed = yield* tryOnce(failures.length === TRIES - 1 ? LAST_TRY_FAILURES : 0);
      if (failed === null) return null;
      failures.push(failed);
      yield* sleep(this.#trial.system.world.clock, PROBE_PAUSE_NS);
      this.#findings.isStuck = !(yield* this.#findServingNode());
    }
    const timeouts = failures.filter(({ answer }) => answer.isTimeout);
    return (
      (2 * timeouts.length > failures.length ? timeouts[0] : failures.find((one) => !timeouts.includes(one))) ?? null
    );
  }

  /** Returns the first call that failed or answered wrongly. None is recorded, and its keys are not read again. */
  *#tryText(lengths: Lengths, failures: number): Coroutine<FailedTry | null> {
    const { clients, workload } = this.#trial;
    const readsRange = !workload.traits.isRegister && lengths.keyBytes === undefined;
    // Only a second key shows that the store takes all keys of an unknown form for the same.
    const keys = [this.#createKey(lengths, readsRange ? '-a' : ''), this.#createKey(lengths)] as const;
    for (const key of keys) {
      const answer = yield* key.write(this.#client, failures);
      if (answer.outcome !== 'ok') return { call: 'a write', answer };
    }
    for (const key of keys) {
      const answer = yield* key.read(this.#client, failures);
      if (answer.outcome !== 'ok' || key.wrongResult !== undefined) return { call: 'a read', answer };
    }
    for (const call of readsRange ? workload.finalOperations([keys[0].key]) : []) {
      const { answer } = yield* clients.runAside(this.#client, call, failures);
      if (answer.outcome !== 'ok') return { call: `a ${call.f}`, answer };
    }
    if (!this.#hasCompareAndSet()) return null;
    const answer = yield* keys[0].replace(this.#client, failures);
    return answer.outcome === 'ok' && answer.result !== false ? null : { call: 'a compare-and-set', answer };
  }

  /** Returns a change that failed. Wrong answers are left to the checker, and failed reads to the final reads. */
  *#tryLengths(lengths: Lengths, failures: number): Coroutine<FailedTry | null> {
    const key = this.#createKey(lengths);
    const written = yield* key.write(this.#client, failures);
    if (written.outcome !== 'ok') return { call: 'a write', answer: written };
    this.#bulk.include(key);
    const first = yield* key.read(this.#client);
    const second = yield* key.read(this.#client);
    this.#hasFailedRead ||= first.outcome !== 'ok' && second.outcome !== 'ok';
    // A client may leave part of a long answer unread, and take it for the next one. In a trial, it would then
    // acknowledge writes that the store never got.
    const isOutOfStep = first.outcome === 'ok' && second.outcome === 'info' && !second.isTimeout;
    const answer = this.#hasCompareAndSet() && !isOutOfStep ? yield* key.replace(this.#client, failures) : written;
    if (key.wrongResult !== undefined) this.#trial.clients.recordLate(key.takeUnrecorded());
    // The calls of any key may be recorded later, and must then be the last of their process.
    this.#trial.clients.reconnect(this.#client);
    if (isOutOfStep) return { call: 'a second read on the same connection', answer: second, isOutOfStep };
    return answer.outcome === 'ok' ? null : { call: 'a compare-and-set', answer };
  }

  #hasCompareAndSet(): boolean {
    return this.#trial.workload.kinds().changes.some((f) => isCompareAndSet({ f }));
  }

  #createKey(lengths: Lengths, suffix = ''): SideKey {
    const key = `k${FIRST_KEY_NUMBER + this.#keyCount++}${suffix}`;
    this.#findings.encoding.pinned.set(key, lengths);
    return new SideKey(this.#trial.clients, key, this.#keyCount);
  }

  /** Moves the client, on a new connection, to a node that takes a plain write. */
  *#findServingNode(): Coroutine<boolean> {
    const { spec, system, clients, workload } = this.#trial;
    const { clock } = system.world;
    const { nodes } = clients;
    const client = this.#client;
    const retries = new PreflightRetries(this.#trial);
    const deadline = clock.now() + spec.recoveryMs * MS;
    const first = Math.max(0, nodes.indexOf(client.home));
    // A store that is full may still overwrite a key.
    const [usedKey] = clients.changedKeys;
    if (typeof usedKey === 'string') workload.useProbeKey(usedKey);
    for (let round = 0; round < nodes.length || clock.now() <= deadline; round++) {
      clients.reconnect(client, nodes[(first + round) % nodes.length]);
      const write = workload.drawProbe(client.number, client.count++, 'write');
      if ((yield* clients.runFaultFree(client, write, round)).outcome === 'ok') return true;
      if (round >= nodes.length - 1) yield* retries.pause(round, deadline, null);
    }
    return false;
  }
}

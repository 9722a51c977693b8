/**
 * Checks, after the preflight, that the store takes the trial's lengths of keys and values. They ascend, so that the
 * first failure shows which limit the system would have to state. Only the client's `NotDone` excuses one.
 *
 * A store or client may parse its keys or values as numbers. So a text that is no longer than plain data comes first,
 * and wrong answers to it fail the check if they persist. All other wrong answers are left to the checker.
 *
 * The longest key and value then go through every node, and replace a short value.
 */

import { listWrites, rangeOf } from '../../history/declarations/keys-and-values.ts';
import { isCompareAndSet } from '../../history/declarations/questions.ts';
import type { Invocation } from '../../history/operation.ts';
import { joinWithAnd } from '../../runtime/text.ts';
import type { TrialClient, TrialContext } from '../phases/clients.ts';
import type { Coroutine } from '../phases/coroutine.ts';
import { buildMismatch } from '../phases/mismatch.ts';
import { type AnsweredCall, isRefusal } from '../phases/probe.ts';
import { systemOf } from '../spec/definitions.ts';
import { allowsStaleReads } from '../spec/expect.ts';
import { SHORTEST_KEY_BYTES, SHORTEST_VALUE_BYTES, type Shapes } from '../spec/shapes.ts';
import type { BulkKeys } from './bulk.ts';
import { type DataEncoding, isPaddable } from './encoding.ts';
import { insist, type ShapeFailure, unlessOk } from './insist.ts';
import { describeLengths, fitShapes, type Lengths, limitsOf, PLAIN_KEY_BYTES_MAX, suggestLimits } from './limits.ts';
import { SideKey } from './side-key.ts';

/** Below the bulk keys. */
const FIRST_KEY_NUMBER = 700_001;
/** A key such as "xk700001", and a text such as "v12_xy". */
const SHORT_TEXT = { keyBytes: SHORTEST_KEY_BYTES, valueBytes: 6 };
/** The key of a scan ends in "-a". */
const GROUP_SUFFIX_BYTES = 2;
/** If the store refuses the workload's prefix, these show how much of it fits. */
const KEY_STEPS = [16, 32, 64, 128, 250];
/** A user's workload is asked this often for a value of one length. The longest ones are rare. */
const DRAWS_MAX = 5000;

/** Each step takes a key, so a store with room for fewer gets only the first and the last lengths. */
const ALL_STEPS_KEYS_MIN = 200;

type Attempt = (client: TrialClient, failures: number) => Coroutine<AnsweredCall | null>;

export function* checkLengths(
  trial: TrialContext,
  encoding: DataEncoding,
  bulk: BulkKeys,
): Coroutine<ShapeFailure & { readonly refusedLengths?: Lengths }> {
  const keys = new TestKeys(trial, encoding, bulk);
  const found: { -readonly [name in keyof Lengths]: number } = {};
  let first: (AnsweredCall & { readonly lengths: Lengths }) | undefined;
  for (const name of ['keyBytes', 'valueBytes'] as const) {
    keys.forgetSuspects();
    // Some limits are on the whole request, so values are tried on keys as long as the workload's.
    const { keyPrefixBytes } = fitShapes(encoding.shapes, found);
    const keyBytes = keyPrefixBytes && keyPrefixBytes + PLAIN_KEY_BYTES_MAX;
    const steps = keys.listSteps(name, keyBytes);
    for (const [step, bytes] of steps.entries()) {
      const lengths = { ...(step > 0 && { keyBytes }), [name]: bytes };
      const failed = yield* insist(trial, keys.createAttempt(lengths, step === 0));
      if (failed === null) continue;
      if (failed.outage) return { outage: failed.outage };
      const plain = trial.workload.traits.hasOwnRules ? null : yield* insist(trial, keys.createAttempt({}, false));
      // The store takes no new key at all, so the length is not to blame.
      if (plain !== null) return (yield* bulk.explain(plain)) ?? {};
      found[name] = step > 1 ? (steps[step - 1] as number) : 0;
      if (!isRefusal(failed.answer)) first ??= { ...failed, lengths };
      break;
    }
  }
  if (first !== undefined) {
    const hint = suggestLimits(trial.spec, describeLengths(first.lengths), found);
    const expected = first.answer.outcome === 'ok' ? 'the same answer as with short keys and numbers' : undefined;
    return { clientMismatch: buildMismatch(trial, first, expected, hint) };
  }
  const failure = yield* tryEveryNode(trial, keys, fitShapes(encoding.shapes, found));
  return failure ?? (Object.keys(found).length > 0 ? { refusedLengths: found } : {});
}

/** No limit explains a failure here, because the store has taken these lengths before. */
function* tryEveryNode(trial: TrialContext, keys: TestKeys, shapes: Shapes): Coroutine<ShapeFailure | null> {
  const { keyPrefixBytes, bulkKeyBytes = [], valueBytes = [] } = shapes;
  const longest = (lengths: readonly number[]): number | undefined => Math.max(0, ...lengths) || undefined;
  const { guarantees, hasTrustedClient } = systemOf(trial.spec);
  const nodes = guarantees?.leaderOnly || hasTrustedClient ? [undefined] : trial.clients.nodes;
  const withLongestValue = {
    keyBytes: keyPrefixBytes && keyPrefixBytes + PLAIN_KEY_BYTES_MAX,
    valueBytes: longest(valueBytes),
  };
  const tries = [withLongestValue, { keyBytes: longest(bulkKeyBytes) }].filter(
    (one) => describeLengths(one).length > 0,
  );
  for (const node of nodes)
    for (const lengths of tries) {
      const attempt = keys.createOverwrite(lengths);
      const failed = yield* insist(trial, function* (client, failures) {
        trial.clients.moveTo(client, node ?? client.home);
        const exchange = yield* attempt(client, failures);
        return exchange && isRefusal(exchange.answer) ? null : exchange;
      });
      if (failed?.outage) return { outage: failed.outage };
      if (failed === null) continue;
      const hint = `it was sent with ${joinWithAnd(describeLengths(lengths))}, which the store had taken before`;
      return { clientMismatch: buildMismatch(trial, failed, undefined, hint) };
    }
  return null;
}

/** A user's workload may name its keys itself, so its preflight has the shapes. This explains a failure there. */
export function suggestPlainData({ spec }: TrialContext, { keyPrefixBytes, valueBytes }: Shapes): string {
  const sent = [...(keyPrefixBytes ? ['long keys'] : []), ...(valueBytes ? ['texts for its numbers'] : [])];
  return suggestLimits(spec, sent, { ...(keyPrefixBytes && { keyBytes: 0 }), ...(valueBytes && { valueBytes: 0 }) });
}

class TestKeys {
  readonly #trial: TrialContext;
  readonly #encoding: DataEncoding;
  readonly #bulk: BulkKeys;
  /** Those of earlier tries of a short text that had a wrong answer. */
  #suspects: SideKey[] = [];

  constructor(trial: TrialContext, encoding: DataEncoding, bulk: BulkKeys) {
    this.#trial = trial;
    this.#encoding = encoding;
    this.#bulk = bulk;
  }

  /** The short text, and then the lengths. Empty if that part of the data is plain. */
  listSteps(name: keyof Lengths, workloadKeyBytes = 0): number[] {
    const { spec, workload } = this.#trial;
    const { shapes, isForUserWorkload } = this.#encoding;
    const keySteps = workloadKeyBytes
      ? [...KEY_STEPS.filter((bytes) => bytes < workloadKeyBytes), workloadKeyBytes]
      : [];
    const wanted = name === 'keyBytes' ? [...keySteps, ...(shapes.bulkKeyBytes ?? [])] : (shapes.valueBytes ?? []);
    if (wanted.length === 0 || (isForUserWorkload && name === 'keyBytes')) return [];
    const shortest = name === 'valueBytes' && !isForUserWorkload ? [SHORTEST_VALUE_BYTES] : [];
    const lengths = [...new Set([...shortest, ...wanted])].sort((a, b) => a - b);
    const suffix = name === 'keyBytes' && !workload.traits.isRegister ? GROUP_SUFFIX_BYTES : 0;
    const { keyCount = Infinity } = limitsOf(spec);
    const isTried = (_: number, at: number) => keyCount >= ALL_STEPS_KEYS_MIN || at === 0 || at === lengths.length - 1;
    return [SHORT_TEXT[name] + suffix, ...lengths.filter(isTried)];
  }

  forgetSuspects(): void {
    this.#suspects = [];
  }

  createAttempt(lengths: Lengths, isShortText: boolean): Attempt {
    if (this.#trial.workload.traits.hasOwnRules)
      return (client, failures) => this.#tryUserWrite(client, lengths, failures);
    return (client, failures) =>
      isShortText ? this.#tryText(client, lengths, failures) : this.#tryLengths(client, lengths, failures);
  }

  *#tryText(client: TrialClient, lengths: Lengths, failures: number): Coroutine<AnsweredCall | null> {
    // Only a second key shows that the store takes all keys of an unknown form for the same.
    const keys = [this.#createKey(lengths), this.#createKey(lengths)] as const;
    const mayBeStale = allowsStaleReads(this.#trial.spec.expect) || this.#trial.spec.model !== undefined;
    const calls = [
      ...keys.map((key) => key.write(client, failures)),
      ...keys.map((key) => key.read(client, failures)),
      ...(this.#hasCompareAndSet() ? [keys[0].replace(client, failures)] : []),
    ];
    for (const call of calls) {
      const exchange = yield* call;
      const isWrong = keys.some(({ wrongResult }) => wrongResult !== undefined && !(mayBeStale && !wrongResult));
      if (isWrong) this.#suspects.push(...keys.filter(({ wrongResult }) => wrongResult !== undefined));
      if (isWrong || exchange.answer.outcome !== 'ok') return exchange;
    }
    // The store takes texts, so that does not explain the earlier answers.
    this.#record([...this.#suspects.splice(0), ...keys], client);
    return null;
  }

  #record(keys: readonly SideKey[], client: TrialClient): void {
    const { clients } = this.#trial;
    clients.recordLate(keys.flatMap((key) => (key.wrongResult === undefined ? [] : key.takeUnrecorded())));
    // The calls of any key may be recorded later, and must then be the last of their process.
    clients.reconnect(client);
  }

  /** A value grows, is read, and shrinks again. */
  createOverwrite(lengths: Lengths): Attempt {
    if (this.#trial.workload.traits.hasOwnRules) return this.createAttempt(lengths, false);
    const keys = this;
    return function* (client, failures) {
      const key = keys.#createKey(lengths);
      const calls = [
        key.writeShort(client, failures, 0),
        key.write(client, failures),
        key.read(client, failures),
        key.writeShort(client, failures, 1),
      ];
      let failed: AnsweredCall | null = null;
      for (const call of calls) failed ??= unlessOk(yield* call);
      keys.#record([key], client);
      return failed;
    };
  }

  /** A read of one key that keeps failing is left to the final reads: the store has acknowledged that value. */
  *#tryLengths(client: TrialClient, lengths: Lengths, failures: number): Coroutine<AnsweredCall | null> {
    const key = this.#createKey(lengths);
    const written = yield* key.write(client, failures);
    if (written.answer.outcome !== 'ok') return written;
    const first = yield* key.read(client, failures);
    // A call for a range has two keys, so it may exceed a limit on the whole request.
    if (first.answer.outcome !== 'ok' && rangeOf(first.invocation) !== null) return first;
    this.#bulk.include(key);
    // A client may leave part of a long answer unread, and take it for the next one. Under faults, it would then
    // acknowledge writes that the store never got.
    const second = yield* key.read(client, failures);
    if (first.answer.outcome === 'ok' && second.answer.outcome === 'info' && !second.answer.isTimeout) return second;
    const replaced = this.#hasCompareAndSet() ? yield* key.replace(client, failures) : written;
    this.#record([key], client);
    return unlessOk(replaced);
  }

  /** Runs one of the workload's own changes that writes a value of this length, if it draws any. */
  *#tryUserWrite(client: TrialClient, { valueBytes }: Lengths, failures: number): Coroutine<AnsweredCall | null> {
    const { workload, clients } = this.#trial;
    const { changes } = workload.kinds();
    const hasLength = (call: Invocation): boolean =>
      listWrites(call).some(
        ([key, value]) => isPaddable(value) && this.#encoding.lengthsOf(key, value).valueBytes === valueBytes,
      );
    if (!this.#encoding.shapes.valueBytes?.includes(valueBytes ?? 0)) return null;
    workload.useNewProbeKey();
    for (let draws = 0; draws < DRAWS_MAX && changes.length > 0; draws++) {
      const invocation = workload.drawProbe(client.number, client.count++, changes[draws % changes.length] as string);
      if (hasLength(invocation))
        return unlessOk({ invocation, answer: yield* clients.runFaultFree(client, invocation, failures) });
    }
    return null;
  }

  #hasCompareAndSet(): boolean {
    return this.#trial.workload.kinds().changes.some((f) => isCompareAndSet({ f }));
  }

  #createKey(lengths: Lengths): SideKey {
    const { testKeys } = this.#bulk;
    const group = `k${FIRST_KEY_NUMBER + testKeys.length}`;
    this.#encoding.pinned.set(group, lengths);
    const key = new SideKey(this.#trial, group, testKeys.length + 1);
    testKeys.push(key);
    return key;
  }
}

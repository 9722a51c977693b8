/**
 * Learns which lengths suit a user's workload. Its declarations may miss a key, and its store may calculate with the
 * values. So some of its calls run one at a time with plain data, and again with the shortest prefix and padding. Only
 * if the answers are the same does it get longer ones, up to a length at which a change is refused. The trial judges
 * their answers. It cannot pass if a read failed here, or a call hung.
 *
 * Each replay has a prefix of its own, and so begins with empty keys. None of the calls is recorded.
 */

import { isDeepStrictEqual } from 'node:util';
import { formatClientCall } from '../../checker/explain/client-call.ts';
import { operationTraitsOf } from '../../history/declarations/built-in.ts';
import { listWrites } from '../../history/declarations/keys-and-values.ts';
import { isReadOnlyOperation, storesValue } from '../../history/declarations/questions.ts';
import type { Json } from '../../history/json.ts';
import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import { operationKindOf } from '../../workload/operation-kinds.ts';
import type { TrialClient, TrialContext } from '../phases/clients.ts';
import { type Coroutine, sleep } from '../phases/coroutine.ts';
import { type AnsweredCall, PROBE_PAUSE_NS } from '../phases/probe.ts';
import { SHORTEST_KEY_BYTES, type Shapes } from '../spec/shapes.ts';
import { isPaddable } from './encoding.ts';
import type { ShapeFindings } from './findings.ts';
import { describeAnswer, isRefusal, type Limit, ruleOutLengths, type StoreLimits } from './limits.ts';

const CALLS = 120;
const KEYS = 4;
const TRIES = 3;

const maskNumbers = (result: Json): string => JSON.stringify(result).replace(/\d+/g, '0');

/** A call that went otherwise than with plain data. */
interface Deviation extends AnsweredCall {
  readonly plain: ClientAnswer;
}

const describeDeviation = ({ invocation, answer, plain }: Deviation): string =>
  `${formatClientCall(invocation)} ${describeAnswer(answer)}, but with plain data it ${describeAnswer(plain)}`;

export class Rehearsal {
  readonly #trial: TrialContext;
  readonly #findings: ShapeFindings;
  /** The calls that succeeded with plain data. */
  readonly #calls: (AnsweredCall & { readonly client: TrialClient })[] = [];
  /** The writes whose answers change from call to call, as a revision or a time does. */
  readonly #varying = new Set<string>();
  #replays = 0;

  constructor(trial: TrialContext, findings: ShapeFindings) {
    this.#trial = trial;
    this.#findings = findings;
  }

  /** Both lists of lengths ascend from the shortest possible. */
  *findLimits(limits: StoreLimits, keyLengths: readonly number[], valueLengths: readonly number[]): Coroutine {
    const failure = yield* this.#runPlainCalls();
    if (failure !== null) return ruleOutLengths(limits, failure);
    const prefixes = keyLengths.length > 0 ? keyLengths : [SHORTEST_KEY_BYTES];
    yield* this.#search(limits.keyBytes, prefixes, (keyPrefixBytes) => ({ keyPrefixBytes }));
    // Some limits are on the whole request. But the comparison must not meet a flaw that long keys have.
    const withValues = (bytes: number): Shapes => ({
      keyPrefixBytes: bytes === valueLengths[0] ? SHORTEST_KEY_BYTES : limits.keyBytes.taken,
      valueBytes: [bytes],
    });
    if (limits.keyBytes.taken === 0) limits.valueBytes.why = 'they can be tried only on keys with a prefix';
    else if (!this.#calls.some(({ invocation }) => listWrites(invocation).some(([, value]) => isPaddable(value))))
      limits.valueBytes.why = 'the workload writes no whole numbers';
    else yield* this.#search(limits.valueBytes, valueLengths, withValues);
    Object.assign(this.#findings.encoding, { shapes: {}, prefixStart: '' });
  }

  /** Returns why the calls are no basis for a comparison, or null. */
  *#runPlainCalls(): Coroutine<string | null> {
    const { clients, workload } = this.#trial;
    // Followers may refuse writes.
    const [writer] = clients.changedAt.keys();
    for (const client of clients.all) clients.moveTo(client, writer);
    let timeouts = 0;
    for (const [client, invocation] of this.#drawCalls()) {
      const answer = yield* this.#call(client, invocation);
      workload.onCompleted(client.number, invocation, answer);
      if (answer.outcome === 'ok') this.#calls.push({ client, invocation, answer });
      if (answer.isTimeout && ++timeouts === TRIES) return `plain calls ${describeAnswer(answer)}`;
    }
    const { reads, changes } = workload.kinds();
    const rehearsed = new Set(this.#calls.map(({ invocation }) => operationKindOf(invocation)));
    const missing = [...reads, ...changes].find((kind) => !rehearsed.has(kind));
    return missing === undefined ? null : `no ${missing} succeeded among the calls that try them`;
  }

  *#drawCalls(): Generator<readonly [TrialClient, Invocation]> {
    const { clients, workload } = this.#trial;
    // A replay would not find what the usual preflight has written, so the final operations must keep to new keys.
    const keys = Array.from({ length: KEYS }, () => workload.allocateKey());
    for (let turn = 0; turn < CALLS; turn++) {
      const client = clients.all[turn % clients.all.length] as TrialClient;
      yield [client, workload.drawOnKeys(client.number, client.count++, keys)];
    }
    for (const invocation of workload.finalOperations(keys)) yield [clients.all[0] as TrialClient, invocation];
  }

  /** Tries the shortest length, then the longest, and then bisects. */
  *#search(limit: Limit, lengths: readonly number[], toShapes: (bytes: number) => Shapes): Coroutine {
    let open = lengths;
    for (let step = 0; open.length > 0 && !this.#findings.isStuck; step++) {
      const bytes = open[[0, open.length - 1][step] ?? open.length >> 1] as number;
      const isShortest = step === 0;
      this.#findings.isTryingText = isShortest;
      let deviation = yield* this.#replay(toShapes(bytes), isShortest);
      if (deviation !== null && limit.taken > 0) yield* this.#awaitService();
      if (deviation !== null) deviation = yield* this.#replay(toShapes(bytes), isShortest);
      this.#findings.isTryingText = false;
      const isTaken = deviation === null || (!isShortest && isReadOnlyOperation(deviation.invocation));
      if (deviation !== null) {
        limit.why = `with ${bytes} bytes, ${describeDeviation(deviation)}`;
        limit.isRefused = !isShortest && !isTaken && isRefusal(deviation.answer);
        if (isShortest ? deviation.answer.isTimeout : !limit.isRefused) this.#findings.trouble ??= limit.why;
      }
      if (isTaken) limit.taken = bytes;
      open = open.filter((other) => (isTaken ? other > bytes : other < bytes));
    }
  }

  /** A failure shows a limit only if the store still takes short data. */
  *#awaitService(): Coroutine {
    const { spec, system } = this.#trial;
    const { clock } = system.world;
    const deadline = clock.now() + spec.recoveryMs * MS;
    const firstCalls = this.#calls.slice(0, CALLS / 10);
    while ((yield* this.#replay({ keyPrefixBytes: SHORTEST_KEY_BYTES }, false, firstCalls)) !== null) {
      this.#findings.isStuck = clock.now() > deadline;
      if (this.#findings.isStuck) return;
      yield* sleep(clock, PROBE_PAUSE_NS);
    }
  }

  /** Null if all goes as with plain data. A failed change comes first: it may explain a failed read. */
  *#replay(shapes: Shapes, comparesResults: boolean, calls = this.#calls): Coroutine<Deviation | null> {
    const { encoding } = this.#findings;
    encoding.shapes = shapes;
    encoding.prefixStart = `x${++this.#replays}x`;
    let failedRead: Deviation | null = null;
    for (const { client, invocation, answer: plain } of calls) {
      const isRead = isReadOnlyOperation(invocation);
      if (isRead && failedRead !== null) continue;
      const answer = yield* this.#call(client, invocation, isRead || !comparesResults);
      const differs = comparesResults && !this.#isSameResult(invocation, plain.result, answer.result);
      if (answer.outcome === 'ok' && !differs) continue;
      this.#trial.clients.reconnect(client);
      if (comparesResults || !isRead) return { invocation, answer, plain };
      failedRead = { invocation, answer, plain };
    }
    return failedRead;
  }

  /** The numbers in a write's answer may differ, if they did so before any value was padded. */
  #isSameResult(invocation: Invocation, plain: Json, shaped: Json): boolean {
    if (isDeepStrictEqual(shaped, plain)) return true;
    const isWrite = storesValue(invocation) && operationTraitsOf(invocation).answer === undefined;
    if (isWrite && this.#findings.encoding.shapes.valueBytes === undefined) this.#varying.add(invocation.f);
    return this.#varying.has(invocation.f) && maskNumbers(shaped) === maskNumbers(plain);
  }

  *#call(client: TrialClient, invocation: Invocation, mayActTwice = false): Coroutine<ClientAnswer> {
    for (let tries = 1; ; tries++) {
      const { answer } = yield* this.#trial.clients.runAside(client, invocation, tries);
      const mayRetry = answer.outcome === 'fail' || (answer.outcome === 'info' && mayActTwice);
      if (!mayRetry || tries === TRIES) return answer;
    }
  }
}

/**
 * The generator, in Jepsen's sense, of one trial. A workload is stateless; this class holds its state (keys, unique
 * values, earlier answers), and hands it a `Turn` for each operation. It also derives probes from the workload: single
 * operations of a given kind, which test before and after the faults whether a node serves.
 */

import { toRecordedCompletion } from '../checker/models/mismatch.ts';
import { attachTraits, resolveDeclarations } from '../history/declarations/built-in.ts';
import type { OperationTraits } from '../history/declarations/declaration.ts';
import {
  declaresRole,
  isCompareAndSet,
  isDelete,
  isReadOnlyOperation,
  reportsFoundValue,
} from '../history/declarations/questions.ts';
import type { Completion, Invocation, Json } from '../history/operation.ts';
import { because, ReasonError } from '../history/reasons/reason.ts';
import { below, draws } from '../runtime/draw.ts';
import { KEPT_KEYS, redirectToKeptKey } from './kept-leases.ts';
import { buildDelete, operationKindOf } from './operation-kinds.ts';
import { RotatingKeys, type WorkloadParameters } from './rotating-keys.ts';
import { listNumbers, SCRIPT_NUMBER_LIMIT } from './script/script.ts';
import { USER_WORKLOAD_TRAITS, type WorkloadExample, type WorkloadTraits } from './traits.ts';
import { UncontendedKey } from './uncontended-key.ts';
import type { Step, Turn, Workload } from './workload.ts';
import { WriteOnceKeys } from './write-once-keys.ts';

/** How many times to ask the workload for an operation that the client supports. */
const TRIES_MAX = 1000;

/** How many operations to draw in search of the workload's kinds, or of one kind. */
const SAMPLES = 200;

/**
 * Some workloads build unique values from a turn's count. Writes to write-once keys count from here, above any client.
 */
const FIRST_WRITE_ONCE_COUNT = 100_000_000;

const removesElement = declaresRole('takes');

/**
 * How many operations to draw in search of a read or a change; `readerTries` applies if it must be a read. Each try
 * starts `stride` further in the random sequence, so that no two share a number.
 */
const LOOK_AHEAD = { tries: 12, readerTries: 200, stride: 2 ** 16 };

/** The kinds of operations in a workload. `reads` are those that show what the store holds. */
export interface OperationKinds {
  readonly reads: readonly string[];
  readonly changes: readonly string[];
  /** Whether the workload has operations that change nothing. A dequeue shows what a queue holds, but changes it. */
  readonly canOnlyRead: boolean;
}

type RunnableWorkload = Omit<Workload, 'model'> & {
  readonly traits?: WorkloadTraits;
  readonly model?: unknown;
  readonly example?: WorkloadExample;
};

export class WorkloadRun {
  readonly traits: WorkloadTraits;
  /** Whether the main phase deletes keys. The recovery never does, because it must leave something to read. */
  readonly deletes: boolean;
  /** Whether the main phase renews leases. */
  renews = false;
  /** The operations that the workload has asked for, and that clients do not support. */
  readonly skipped = new Set<string>();
  readonly writeOnceKeys: WriteOnceKeys;
  readonly #workload: RunnableWorkload;
  readonly #ownTraits: ReadonlyMap<string, OperationTraits>;
  /** The operations that clients support; null means all. */
  readonly #supportedFunctions: ReadonlySet<string> | null;
  readonly #keys: RotatingKeys;
  readonly #uncontendedKey: UncontendedKey | null;
  readonly #keepsLeases: boolean;
  readonly #draw;
  readonly #options: Turn['options'];
  readonly #readPercent: number | undefined;
  readonly #lastUniqueValue = new Map<string, number>();
  /** Probes must not build their unique values from these. */
  readonly #scriptedNumbers: ReadonlySet<number>;
  readonly #seen = new Map<string, Json>();
  /** Each client's previous operation and its answer. */
  readonly #previous: Turn['previous'][] = [];
  #writeOnceCount = FIRST_WRITE_ONCE_COUNT;
  #kinds: OperationKinds | null = null;
  #keyForProbes: string | null = null;
  /**
   * The key that the latest probe used: null if it had none, and undefined before the first. It differs from
   * `#keyForProbes` if the workload names its keys itself.
   */
  #lastProbedKey: string | null | undefined;

  constructor(
    workload: RunnableWorkload,
    parameters: WorkloadParameters & { readonly options?: Turn['options'] | undefined },
    operations: ReadonlySet<string> | null = null,
  ) {
    this.traits = workload.traits ?? USER_WORKLOAD_TRAITS;
    this.#options = parameters.options ?? {};
    this.#workload = workload;
    this.writeOnceKeys = new WriteOnceKeys(parameters.keysMax);
    this.#ownTraits = resolveDeclarations(workload.operations, typeof workload.model !== 'string');
    this.#scriptedNumbers = new Set(parameters.script?.flatMap(listNumbers));
    this.#supportedFunctions = operations;
    this.#readPercent = parameters.readPercent;
    this.deletes = parameters.deletes === true && this.traits.deletePercent > 0 && (operations?.has('delete') ?? true);
    const usesCas = this.traits.isRegister && this.traits.isAdjustable && (operations?.has('cas') ?? true);
    const hasUncontendedKey = parameters.bursts === true && usesCas;
    const keys = Math.min(parameters.keys, parameters.keysMax ?? Infinity);
    this.#keys = new RotatingKeys(
      { ...parameters, keys },
      draws(parameters.seed, `${workload.name}.key`),
      hasUncontendedKey,
    );
    this.#uncontendedKey = hasUncontendedKey ? new UncontendedKey(this.#keys) : null;
    this.#keepsLeases = this.traits.expiry === 'allowed' && parameters.holdMs !== undefined;
    this.#draw = draws(parameters.seed, `${workload.name}.f`);
  }

  /**
   * Generates a client's `count`-th operation, counting from 0. It depends only on the seed, the arguments and earlier
   * completions. The workload draws it, and at most one of these then changes it:
   * 1. Some acquires of a lease move to a key that is never released.
   * 2. Some writes and compare-and-sets move to a key that has one operation at a time.
   * 3. Some changes become deletes.
   * @param burst the number of the burst, if the operation is part of one. In a burst, clients act at once on one key.
   */
  next(client: number, count: number, mustRead = false, burst?: number): Invocation {
    const turn = this.#createMainTurn(client, count, mustRead, burst);
    const drawn = this.#drawSupported(turn);
    if (this.#keepsLeases) return redirectToKeptKey(drawn, turn) ?? drawn;
    return this.#uncontendedKey?.redirect(drawn.f, turn.unique) ?? this.#replaceWithDelete(drawn, turn) ?? drawn;
  }

  /** Whether `next` would give a change to a client that may write. It uses up no key and no value. */
  isChangeNext(client: number, count: number, burst?: number): boolean {
    return !isReadOnlyOperation(this.#drawSample(this.#createMainTurn(client, count, false, burst)));
  }

  /** Draws the write for a write-once key. Null if there is no such operation, or no key is left. */
  drawWriteOnce(client: number): Invocation | null {
    for (let tries = 0; tries < SAMPLES; tries++) {
      const count = this.#writeOnceCount++;
      if (this.#drawSample(this.#createTurn(client, count)).f !== this.traits.writeOnceFunction) continue;
      const key = this.writeOnceKeys.allocate();
      return key === null ? null : this.#drawSupported({ ...this.#createTurn(client, count), key: () => key });
    }
    return null;
  }

  #createMainTurn(client: number, count: number, mustRead: boolean, burst: number | undefined): Turn {
    const readPercent = mustRead ? 100 : burst === undefined ? this.#readPercent : undefined;
    return this.#createTurn(client, count, this.#findFirstDrawIndex(client, count, readPercent), burst);
  }

  /** Draws an operation that never runs. */
  #drawSample(turn: Turn): Invocation {
    return this.#drawSupported({ ...turn, key: () => 'k1', unique: () => 1 });
  }

  #replaceWithDelete(drawn: Invocation, { draw }: Turn): Invocation | null {
    const { key } = drawn;
    if (!this.deletes || key === null || isReadOnlyOperation(drawn)) return null;
    // A delete hides no loss from a feed.
    if (!this.traits.followsFeed && !this.#keys.isDeletable(key)) return null;
    return draw(100) < this.traits.deletePercent ? buildDelete(key) : null;
  }

  /** Changes the share of reads in any workload, by looking ahead for draws that give the wanted kind. */
  #findFirstDrawIndex(client: number, count: number, readPercent: number | undefined): number {
    if (readPercent === undefined) return 0;
    // The workload's own draws have indexes from 0, so -1 is independent of them.
    const wantsRead = below(this.#draw(client, count, -1), 100) < readPercent;
    for (
      let first = 0;
      first < (readPercent === 100 ? LOOK_AHEAD.readerTries : LOOK_AHEAD.tries) * LOOK_AHEAD.stride;
      first += LOOK_AHEAD.stride
    ) {
      const sample = this.#drawSample(this.#createTurn(client, count, first));
      if (isReadOnlyOperation(sample) === wantsRead) return first;
    }
    return 0;
  }

  /** Finds the kinds by drawing operations that never run. */
  kinds(): OperationKinds {
    if (this.#kinds !== null) return this.#kinds;
    const drawn = Array.from({ length: SAMPLES }, (_, count) =>
      this.#drawSample({ ...this.#createTurn(count % 2, count + 1), previous: null }),
    );
    const all = new Set(drawn.map(operationKindOf));
    // Final operations count as reads, except for a change that occurs only at the end and returns no data.
    const final = this.finalOperations(['k1']).filter(
      (candidate) =>
        all.has(operationKindOf(candidate)) || isReadOnlyOperation(candidate) || reportsFoundValue(candidate),
    );
    const reads = new Set([...final, ...drawn.filter(isReadOnlyOperation)].map(operationKindOf));
    const changes = [...all].filter((kind) => !reads.has(kind));
    this.#kinds = { reads: [...reads], changes, canOnlyRead: drawn.some(isReadOnlyOperation) };
    return this.#kinds;
  }

  /** The kinds that a working store has no reason to refuse, reads first. */
  unconditionalKinds(): readonly string[] {
    const { reads, changes } = this.kinds();
    return [...reads, ...changes.filter((kind) => !isCompareAndSet({ f: kind }) || changes.length === 1)];
  }

  /** The workload's example on a new key. Null if it has none. */
  drawExample(): readonly Invocation[] | null {
    return this.#workload.example?.(this.#keys.allocateExtraKey()).map((step) => this.toInvocation(step)) ?? null;
  }

  /** Later probes use a key that no operation has used before. */
  useNewProbeKey(): void {
    this.#keyForProbes = null;
    this.#lastProbedKey = undefined;
  }

  /** A key that no operation has used before. */
  allocateKey(): string {
    return this.#keys.allocateExtraKey();
  }

  useProbeKey(key: string): void {
    this.#keyForProbes = key;
    this.#lastProbedKey = undefined;
  }

  /**
   * Draws an operation of this kind on the probe key. Falls back to any kind if the workload produces none for this
   * client now.
   */
  drawProbe(client: number, count: number, kind: string): Invocation {
    const key = (): string => (this.#keyForProbes ??= this.#keys.allocateExtraKey());
    if (this.deletes && isDelete({ f: kind }) && !this.kinds().changes.includes(kind))
      return buildDelete(this.#lastProbedKey ?? key());
    const freeCount = this.#scriptedNumbers.has(count) ? count + SCRIPT_NUMBER_LIMIT : count;
    const turn = { ...this.#createTurn(client, count), key, count: freeCount };
    const search = (): Invocation | undefined => {
      const final = this.kinds().reads.includes(kind) ? this.finalOperations([key()]) : [];
      let found: Invocation | undefined;
      for (let at = 0; at < final.length + SAMPLES; at++) {
        const candidate = final[at] ?? this.#drawSupported(turn);
        if (operationKindOf(candidate) !== kind) continue;
        found ??= candidate;
        if (this.#lastProbedKey === undefined || candidate.key === this.#lastProbedKey) return candidate;
      }
      return found;
    };
    let found = search();
    // Some workloads write each key only once.
    if (found === undefined) this.useNewProbeKey();
    found ??= search();
    this.#lastProbedKey = found?.key;
    return found ?? this.#drawSupported(turn);
  }

  #drawSupported(turn: Turn): Invocation {
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const step = this.#workload.next(turn);
      if (this.#supportedFunctions?.has(step.f) ?? true) return this.toInvocation(step);
      this.skipped.add(step.f);
    }
    throw new ReasonError(because('workload-unsupported', { name: this.#workload.name }));
  }

  /** Converts an answer to its recorded form, and saves it for later turns (`previous` and `seen`). */
  onCompleted(client: number, operation: Invocation, answer: Completion): Completion {
    this.#previous[client] = { operation, answer };
    const completion = toRecordedCompletion(operation.f, answer);
    this.#uncontendedKey?.onCompleted(operation, completion);
    if (operation.f === this.traits.writeOnceFunction) this.writeOnceKeys.onWriteCompleted(operation, completion);
    this.#updateSeen(client, operation, completion);
    return completion;
  }

  /** Like `onCompleted`, for a reply after the timeout. Only paged final reads need it, to know how far to read. */
  onLateReply(client: number, operation: Invocation, answer: Completion): Completion {
    const completion = toRecordedCompletion(operation.f, answer);
    if (this.readsInPieces && !isReadOnlyOperation(operation)) this.#updateSeen(client, operation, completion);
    return completion;
  }

  #updateSeen(client: number, operation: Invocation, { outcome, result }: Completion): void {
    if (outcome !== 'ok') return;
    const seen = this.#workload.sees?.(operation, result, this.#seenOn(operation), client);
    if (seen !== undefined && operation.key !== null) this.#seen.set(this.#scopeOf(operation.key), seen);
  }

  get mayRefuse(): boolean {
    return this.#workload.mayRefuse === true;
  }

  /** The time that an eventually consistent system gets to converge. Null if the nodes must always agree. */
  get agreesInMs(): number | null {
    return this.#workload.agreesInMs ?? null;
  }

  /** Operations that end the trial, after everything is healed. */
  finalOperations(
    keys: readonly string[] = [
      ...(this.#keepsLeases ? KEPT_KEYS : []),
      ...this.#keys.newestFirst(),
      ...this.writeOnceKeys.list(),
    ],
  ): readonly Invocation[] {
    const steps = this.#workload.last?.(keys) ?? [];
    return steps.filter(({ f }) => this.#supportedFunctions?.has(f) ?? true).map((step) => this.toInvocation(step));
  }

  /** Whether a final read is paged over several operations, as for a log. */
  get readsInPieces(): boolean {
    return this.#workload.readOn !== undefined;
  }

  /**
   * The operation that follows a successful final one, or null at the end. 'behind' means that the node lags and must
   * be asked again. An operation that takes an element is repeated until it finds none.
   */
  readOn(operation: Invocation, result: Json): Invocation | 'behind' | null {
    if (this.#workload.readOn === undefined) return removesElement(operation) && result !== null ? operation : null;
    const next = this.#workload.readOn(operation, result, this.#seenOn(operation));
    return next === null || next === 'behind' ? next : this.toInvocation(next);
  }

  /** Adds what the workload has declared about the operation. */
  toInvocation(step: Step | Invocation): Invocation {
    return attachTraits(invocationOf(step), this.#ownTraits);
  }

  #seenOn({ key }: Invocation): Json {
    return key === null ? null : (this.#seen.get(this.#scopeOf(key)) ?? null);
  }

  #scopeOf(key: string): string {
    return this.traits.followsFeed ? '' : key;
  }

  #createTurn(client: number, count: number, firstDraw = 0, burst?: number): Turn {
    let drawn = firstDraw;
    let keys = 0;
    return {
      client,
      count,
      options: this.#options,
      draw: (limit) => below(this.#draw(client, count, drawn++), limit),
      key: () => this.#keys.next(client, count, keys++, burst),
      unique: (key) => {
        let value = (this.#lastUniqueValue.get(key) ?? 0) + 1;
        while (this.#scriptedNumbers.has(value)) value++;
        this.#lastUniqueValue.set(key, value);
        return value;
      },
      previous: this.#previous[client] ?? null,
      seen: (key) => this.#seen.get(this.#scopeOf(key)) ?? null,
      supports: (f) => this.#supportedFunctions?.has(f) ?? true,
    };
  }
}

export function invocationOf({ f, key, value }: Step | Invocation): Invocation {
  return { f, key: key ?? null, value: value ?? null };
}

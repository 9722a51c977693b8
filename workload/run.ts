/** One run of a workload: generates its operations and holds the state they share. */

import { recordedAs } from '../checker/models/mismatch.ts';
import type { Completion, Invocation, Json } from '../history/operation.ts';
import { hasRole, returnsFoundValue } from '../history/operation-names.ts';
import { because, ReasonError } from '../history/reasons/reason.ts';
import { below, draws } from '../seed/draw.ts';
import { CalmKey } from './calm-key.ts';
import { KEPT_KEYS, keptInstead } from './kept-leases.ts';
import { deleteOf, kindOf, onlyReads } from './operation-kinds.ts';
import { RotatingKeys, type WorkloadShape } from './rotating-keys.ts';
import { AS_WRITTEN, type WorkloadTraits } from './traits.ts';
import type { Step, Turn, Workload } from './workload.ts';

/** How many times to ask the workload for an operation that the client supports. */
const TRIES_MAX = 1000;

/** How many operations to draw in search of the workload's kinds, or of one kind. */
const SAMPLES = 200;

const takes = hasRole('takes');

/** How many operations to draw in search of a read, or of a change, and how far apart their draws lie. */
const MIX = { tries: 12, readerTries: 200, stride: 2 ** 16 };

/** The kinds of operations in a workload. `reads` are those that show what the store holds. */
export interface Kinds {
  readonly reads: readonly string[];
  readonly changes: readonly string[];
  /** Whether the workload has operations that change nothing. A dequeue shows what a queue holds, but changes it. */
  readonly canOnlyRead: boolean;
}

export class WorkloadRun {
  readonly traits: WorkloadTraits;
  /** Whether the main phase deletes keys. The recovery never does, because it must leave something to read. */
  deletes: boolean;
  /** The operations that the workload has asked for, and that clients do not support. */
  readonly skipped = new Set<string>();
  readonly #workload: Omit<Workload, 'model'>;
  /** The operations that clients support; null means all. */
  readonly #operations: ReadonlySet<string> | null;
  readonly #keys: RotatingKeys;
  readonly #calm: CalmKey | null;
  readonly #keepsLeases: boolean;
  readonly #draw;
  readonly #options: Turn['options'];
  readonly #readPercent: number | undefined;
  readonly #written = new Map<string, number>();
  readonly #seen = new Map<string, Json>();
  /** Each client's previous operation and its answer. */
  readonly #previous: Turn['previous'][] = [];
  #kinds: Kinds | null = null;
  #probeKey: string | null = null;
  /** The key that the latest probe used. It differs from the probe key if the workload names its keys itself. */
  #probed: string | null | undefined;

  constructor(
    workload: Omit<Workload, 'model'> & { readonly traits?: WorkloadTraits },
    shape: WorkloadShape & { readonly options?: Turn['options'] | undefined },
    operations: ReadonlySet<string> | null = null,
  ) {
    this.traits = workload.traits ?? AS_WRITTEN;
    this.#options = shape.options ?? {};
    this.#workload = workload;
    this.#operations = operations;
    this.#readPercent = shape.readPercent;
    this.deletes = shape.deletes === true && this.traits.deletePercent > 0 && (operations?.has('delete') ?? true);
    const swaps = this.traits.isRegister && this.traits.isAdjustable && (operations?.has('cas') ?? true);
    const hasCalmKey = shape.bursts === true && swaps;
    this.#keys = new RotatingKeys(shape, draws(shape.seed, `${workload.name}.key`), hasCalmKey);
    this.#calm = hasCalmKey ? new CalmKey(this.#keys) : null;
    this.#keepsLeases = this.traits.expiry === 'allowed' && shape.holdMs !== undefined;
    this.#draw = draws(shape.seed, `${workload.name}.f`);
  }

  /**
   * Generates a client's `count`-th operation, counting from 0. It depends only on the seed, the arguments and earlier
   * completions.
   */
  next(client: number, count: number, mustRead = false, burst?: number): Invocation {
    const readPercent = mustRead ? 100 : burst === undefined ? this.#readPercent : undefined;
    const turn = this.#turn(client, count, this.#firstDraw(client, count, readPercent), burst);
    const drawn = this.#supported(turn);
    if (this.#keepsLeases) return keptInstead(drawn, turn) ?? drawn;
    return this.#calm?.take(drawn.f, turn.unique) ?? this.#deleteInstead(drawn, turn) ?? drawn;
  }

  #deleteInstead(drawn: Invocation, { draw }: Turn): Invocation | null {
    const { key } = drawn;
    if (!this.deletes || key === null || onlyReads(drawn) || !this.#keys.isDeletable(key)) return null;
    return draw(100) < this.traits.deletePercent ? deleteOf(key) : null;
  }

  /** Changes the share of reads in any workload, by looking ahead for draws that give the wanted kind. */
  #firstDraw(client: number, count: number, readPercent: number | undefined): number {
    if (readPercent === undefined) return 0;
    const wantsRead = below(this.#draw(client, count, -1), 100) < readPercent;
    for (let first = 0; first < (readPercent === 100 ? MIX.readerTries : MIX.tries) * MIX.stride; first += MIX.stride) {
      const sample = this.#supported({ ...this.#turn(client, count, first), key: () => 'k1', unique: () => 1 });
      if (onlyReads(sample) === wantsRead) return first;
    }
    return 0;
  }

  /** Finds the kinds by drawing operations that never run. */
  kinds(): Kinds {
    if (this.#kinds !== null) return this.#kinds;
    const drawn = Array.from({ length: SAMPLES }, (_, count) =>
      this.#supported({ ...this.#turn(count % 2, count + 1), key: () => 'k1', unique: () => 1, previous: null }),
    );
    const all = new Set(drawn.map(kindOf));
    const final = this.last(['k1']).filter((one) => all.has(kindOf(one)) || onlyReads(one) || returnsFoundValue(one.f));
    const reads = new Set([...final, ...drawn.filter(onlyReads)].map(kindOf));
    const changes = [...all].filter((kind) => !reads.has(kind));
    this.#kinds = { reads: [...reads], changes, canOnlyRead: drawn.some(onlyReads) };
    return this.#kinds;
  }

  /** The kinds that a working store has no reason to refuse, reads first. */
  unconditionalKinds(): readonly string[] {
    const { reads, changes } = this.kinds();
    return [...reads, ...changes.filter((kind) => kind !== 'cas' || changes.length === 1)];
  }

  /** Later probes use a key that no operation has used before. */
  useNewProbeKey(): void {
    this.#probeKey = null;
    this.#probed = undefined;
  }

  useProbeKey(key: string): void {
    this.#probeKey = key;
    this.#probed = undefined;
  }

  /**
   * An operation of this kind on the probe key. If the workload gives the client none now, any operation that it does
   * give.
   */
  probe(client: number, count: number, kind: string): Invocation {
    const key = (): string => (this.#probeKey ??= this.#keys.extra());
    const turn = { ...this.#turn(client, count), key };
    const search = (): Invocation | undefined => {
      const final = this.kinds().reads.includes(kind) ? this.last([key()]) : [];
      let found: Invocation | undefined;
      for (let at = 0; at < final.length + SAMPLES; at++) {
        const one = final[at] ?? this.#supported(turn);
        if (kindOf(one) !== kind) continue;
        found ??= one;
        if (this.#probed === undefined || one.key === this.#probed) return one;
      }
      return found;
    };
    let found = search();
    // Some workloads write each key only once.
    if (found === undefined) this.useNewProbeKey();
    found ??= search();
    this.#probed = found?.key;
    return found ?? this.#supported(turn);
  }

  #supported(turn: Turn): Invocation {
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const step = this.#workload.next(turn);
      if (this.#operations?.has(step.f) ?? true) return invocationOf(step);
      this.skipped.add(step.f);
    }
    throw new ReasonError(because('workload-unsupported', { name: this.#workload.name }));
  }

  /** Converts an answer to its recorded form, and saves it for later turns (`previous` and `seen`). */
  completed(client: number, operation: Invocation, answer: Completion): Completion {
    this.#previous[client] = { operation, answer };
    const completion = recordedAs(operation.f, answer);
    this.#calm?.completed(operation, completion);
    this.#see(client, operation, completion);
    return completion;
  }

  /** Like `completed`, when the client has moved on. Only final reads in pieces need it, to know how far to read. */
  completedLate(client: number, operation: Invocation, answer: Completion): Completion {
    const completion = recordedAs(operation.f, answer);
    if (this.readsInPieces && !onlyReads(operation)) this.#see(client, operation, completion);
    return completion;
  }

  #see(client: number, operation: Invocation, { outcome, result }: Completion): void {
    if (outcome !== 'ok') return;
    const seen = this.#workload.sees?.(operation, result, this.#seenOn(operation), client);
    if (seen !== undefined && operation.key !== null) this.#seen.set(operation.key, seen);
  }

  get mayRefuse(): boolean {
    return this.#workload.mayRefuse === true;
  }

  /** Null if the nodes must always agree. */
  get agreesInMs(): number | null {
    return this.#workload.agreesInMs ?? null;
  }

  /** Operations that end the trial, after everything is healed. */
  last(
    keys: readonly string[] = [...(this.#keepsLeases ? KEPT_KEYS : []), ...this.#keys.newestFirst()],
  ): readonly Invocation[] {
    const steps = this.#workload.last?.(keys) ?? [];
    return steps.filter(({ f }) => this.#operations?.has(f) ?? true).map(invocationOf);
  }

  get readsInPieces(): boolean {
    return this.#workload.readOn !== undefined;
  }

  /** What follows a successful final operation. One that takes an element is repeated until it finds none. */
  readOn(operation: Invocation, result: Json): Invocation | 'behind' | null {
    if (this.#workload.readOn === undefined) return takes(operation.f) && result !== null ? operation : null;
    const next = this.#workload.readOn(operation, result, this.#seenOn(operation));
    return next === null || next === 'behind' ? next : invocationOf(next);
  }

  #seenOn({ key }: Invocation): Json {
    return key === null ? null : (this.#seen.get(key) ?? null);
  }

  #turn(client: number, count: number, firstDraw = 0, burst?: number): Turn {
    let drawn = firstDraw;
    let keys = 0;
    return {
      client,
      count,
      options: this.#options,
      draw: (limit) => below(this.#draw(client, count, drawn++), limit),
      key: () => this.#keys.next(client, count, keys++, burst),
      unique: (key) => {
        const value = (this.#written.get(key) ?? 0) + 1;
        this.#written.set(key, value);
        return value;
      },
      previous: this.#previous[client] ?? null,
      seen: (key) => this.#seen.get(key) ?? null,
      supports: (f) => this.#operations?.has(f) ?? true,
    };
  }
}

function invocationOf({ f, key, value }: Step): Invocation {
  return { f, key: key ?? null, value: value ?? null };
}

/**
 * Judges registers by promises that are weaker than linearizability. A session is one process. A key with unique values
 * is decided in linear time; repeated values, and all keys together, take a search.
 */

import { groupByKey } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import {
  type PerKeyConsistency,
  type RegisterConsistency,
  WEAK_CONSISTENCY_MODELS,
  type WeakConsistency,
} from '../expectations.ts';
import type { Findings } from '../models/whole/whole-model.ts';
import type { Limits } from '../porcupine-ts/src/limits.ts';
import type { ConsistencyVerdict, Staleness } from '../verdict.ts';
import { findingOfCore } from './core-finding.ts';
import { decide, EFFORT_MIN } from './decide.ts';
import { stalestRead } from './staleness.ts';
import { registersOf } from './steps.ts';
import { whyUntested } from './untested.ts';
import { findBroken } from './version-order.ts';
import { type InitialOf, isOfRegister, versionsOf } from './versions.ts';

const ACROSS = 'sequential-across-keys';
const EXPLAINED_MAX = 10;

/** Whether some operations keep a promise. */
interface Question {
  readonly promise: WeakConsistency;
  readonly operations: readonly Operation[];
  /** Those that are kept if this one is. If one of them is broken, so is this one. */
  readonly weaker: readonly Question[];
  /** A function stands for broken, and explains why: that can take longer than the decision. */
  answer: 'kept' | 'open' | (() => Findings);
}

export class WeakerPromises {
  /** In the order in which they are searched. */
  readonly #questions: Question[] = [];
  readonly #expected: readonly RegisterConsistency[];
  readonly #initialOf: InitialOf;
  readonly #limits: Limits;
  #stalest: Staleness | null = null;
  /** Whether every read that found a value names its write. */
  hasUniqueValues = true;
  /** An operation that a register does not have. Only linearizability can then show that a promise is kept. */
  readonly stranger: Operation | undefined;

  /** Decides what needs no search. */
  constructor(
    operations: readonly Operation[],
    initialOf: InitialOf,
    expected: readonly RegisterConsistency[],
    limits: Limits,
  ) {
    this.#expected = expected;
    this.#initialOf = initialOf;
    this.#limits = limits;
    this.stranger = operations.find((one) => !isOfRegister(one, initialOf));
    const ofKeys = [...groupByKey(operations)].map(([key, ofKey]) => this.#askOfKey(key, ofKey));
    if (!this.hasUniqueValues) this.#stalest = null;
    if (expected.includes(ACROSS))
      this.#questions.push({ promise: ACROSS, operations, weaker: ofKeys, answer: 'open' });
    this.#infer();
  }

  #askOfKey(key: string | null, operations: readonly Operation[]): Question {
    const canTell = this.stranger === undefined && !this.#limits.interrupted();
    const versions = canTell ? versionsOf(operations, this.#initialOf(key)) : null;
    this.hasUniqueValues &&= versions !== null;
    const stale = versions && stalestRead(versions);
    if (stale !== null && stale.staleByNs > (this.#stalest?.staleByNs ?? 0)) this.#stalest = stale;
    const ask = (promise: PerKeyConsistency, weaker: Question[] = []): Question => {
      const findings = versions && findBroken(promise, versions);
      const answer = findings?.length ? () => findings : versions?.deleted.length === 0 ? 'kept' : 'open';
      return { promise, operations, weaker, answer };
    };
    const sequential = ask('sequential', [ask('read-your-writes'), ask('monotonic-reads')]);
    this.#questions.push(sequential, ...sequential.weaker);
    return sequential;
  }

  /** Whether an expected promise is broken, or all are kept. */
  get isDecided(): boolean {
    const asked = this.#questions.filter(({ promise }) => this.#expected.includes(promise));
    return asked.some(isBroken) || !asked.some(isOpen);
  }

  /** Every key gets a short search first, so that a hard one cannot hide a plain violation on another. */
  searchBriefly(promises: readonly RegisterConsistency[] = this.#expected): void {
    this.#search(EFFORT_MIN, promises);
  }

  searchToTheLimits(): void {
    for (let effort = 4 * EFFORT_MIN; !this.isDecided && !this.#limits.interrupted(); effort *= 4)
      this.#search(effort, this.#expected);
  }

  /** For a linearizable history. */
  keepAll(): void {
    for (const question of this.#questions.filter(isOpen)) question.answer = 'kept';
  }

  #search(effort: number, promises: readonly RegisterConsistency[]): void {
    for (const question of this.#questions) {
      const { promise, operations } = question;
      infer(question);
      // A contradiction within one key is easier to find there.
      const isAsked = promises.includes(promise) || (promise === 'sequential' && promises.includes(ACROSS));
      if (!isOpen(question) || !isAsked || this.#limits.interrupted()) continue;
      const registers = registersOf(operations, this.#initialOf);
      const decision = decide(promise, registers, effort, this.#limits);
      if (decision === 'kept') question.answer = 'kept';
      else if (decision !== 'undecided')
        question.answer = () => {
          const finding = findingOfCore(promise, decision.broken, registers, this.#initialOf, this.#limits);
          return typeof finding === 'string' ? finding : [finding];
        };
      infer(question);
    }
    this.#infer();
  }

  #infer(): void {
    for (const question of this.#questions) infer(question);
  }

  /**
   * `results` is what was found against the expected promises. `whyOpen` completes a sentence about those that are
   * undecided.
   */
  conclude(whyOpen: string): { readonly promises: ConsistencyVerdict; readonly results: readonly Findings[] } {
    const of = (promise: WeakConsistency): Question[] => this.#questions.filter((one) => one.promise === promise);
    const untested = ({ promise, operations }: Question) => whyUntested(promise, operations, this.#initialOf);
    const broken = WEAK_CONSISTENCY_MODELS.filter((promise) => of(promise).some(isBroken));
    const holds = WEAK_CONSISTENCY_MODELS.filter(
      (promise) => of(promise).every(isKept) && of(promise).some((one) => untested(one) === null),
    );
    const unmet = WEAK_CONSISTENCY_MODELS.filter((one) => this.#expected.includes(one) && !holds.includes(one)).flatMap(
      of,
    );
    const explainers = new Set(unmet.flatMap(({ answer }) => (typeof answer === 'function' ? answer : [])));
    const open = [...new Set(unmet.filter(isOpen).map(({ promise }) => promise))];
    const results =
      explainers.size > 0
        ? [...explainers].slice(0, EXPLAINED_MAX).map((explain) => explain())
        : open.length > 0
          ? [`whether ${open.join(' and ')} holds; ${whyOpen}`]
          : unmet.map((one) => ({ vacuous: untested(one) ?? '' }));
    return { promises: { expected: this.#expected, holds, broken, stalest: this.#stalest }, results };
  }
}

const isOpen = ({ answer }: Question): boolean => answer === 'open';
const isKept = ({ answer }: Question): boolean => answer === 'kept';
const isBroken = ({ answer }: Question): boolean => typeof answer === 'function';

function infer(question: Question): void {
  const { weaker } = question;
  for (const one of weaker) {
    if (isKept(question) && isOpen(one)) one.answer = 'kept';
    infer(one);
  }
  // With one key, the promise across keys is the one for that key.
  if (isOpen(question)) question.answer = (weaker.length === 1 ? weaker[0] : weaker.find(isBroken))?.answer ?? 'open';
}

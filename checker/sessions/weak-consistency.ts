/**
 * Checks registers against the consistency models that are weaker than linearizability, for verdict.ts. A session is
 * one process. There is one check per key and model, and they form a tree of implications: sequential consistency
 * across keys implies it for each key, which implies read-your-writes and monotonic reads.
 *
 * A key with unique values is decided in linear time (version-order.ts). Repeated values, and the check across keys,
 * take a search (decide.ts).
 */

import { groupByKey } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import {
  type PerKeyConsistency,
  type RegisterConsistency,
  WEAK_CONSISTENCY_MODELS,
  type WeakConsistency,
} from '../expectations.ts';
import type { KeyCheckResult } from '../models/whole/whole-model.ts';
import type { Limits } from '../porcupine-ts/src/limits.ts';
import type { ConsistencyVerdict, Staleness } from '../verdict.ts';
import { decideConsistency, EFFORT_MIN } from './decide.ts';
import { explainViolation } from './explain-violation.ts';
import { findStalestRead } from './staleness.ts';
import { encodeHistory } from './steps.ts';
import { whyUntested } from './untested.ts';
import { findVersionOrderViolations } from './version-order.ts';
import { buildVersions, type InitialValueLookup, isRegisterOperation } from './versions.ts';

const ACROSS_KEYS = 'sequential-across-keys';
const EXPLAINED_MAX = 10;

/** The check of some operations against one consistency model. */
interface Check {
  readonly consistency: WeakConsistency;
  readonly operations: readonly Operation[];
  /** The checks that this one implies. They hold if it does, and it is violated if one of them is. */
  readonly weaker: readonly Check[];
  status: 'satisfied' | 'undecided' | Violated;
}

interface Violated {
  /** Builds the explanation on demand, because that can take longer than the decision. */
  readonly explain: () => KeyCheckResult;
}

export class WeakConsistencyChecker {
  /** In the order in which they are searched. */
  readonly #checks: Check[] = [];
  readonly #expected: readonly RegisterConsistency[];
  readonly #initialOf: InitialValueLookup;
  readonly #limits: Limits;
  readonly #hasClock: boolean;
  #stalest: Staleness | null = null;
  /** Whether no key had a value written twice, so that the value of a read identifies its write. */
  hasUniqueValues = true;
  /**
   * The first operation that a register lacks, such as an append. If there is one, a model can be shown to hold only by
   * showing linearizability.
   */
  readonly unsupportedOperation: Operation | undefined;

  /** Decides what needs no search. */
  constructor(
    operations: readonly Operation[],
    initialOf: InitialValueLookup,
    expected: readonly RegisterConsistency[],
    limits: Limits,
    hasClock: boolean,
  ) {
    this.#hasClock = hasClock;
    this.#expected = expected;
    this.#initialOf = initialOf;
    this.#limits = limits;
    this.unsupportedOperation = operations.find((operation) => !isRegisterOperation(operation, initialOf));
    const keyChecks = [...groupByKey(operations)].map(([key, keyOperations]) => this.#addKeyChecks(key, keyOperations));
    if (!this.hasUniqueValues) this.#stalest = null;
    if (expected.includes(ACROSS_KEYS))
      this.#checks.push({ consistency: ACROSS_KEYS, operations, weaker: keyChecks, status: 'undecided' });
    this.#propagateAll();
  }

  #addKeyChecks(key: string | null, operations: readonly Operation[]): Check {
    const canDecide = this.unsupportedOperation === undefined && !this.#limits.interrupted();
    const versions = canDecide ? buildVersions(operations, this.#initialOf(key), this.#hasClock) : null;
    this.hasUniqueValues &&= versions !== null;
    const stale = versions && findStalestRead(versions);
    if (stale !== null && stale.staleByNs > (this.#stalest?.staleByNs ?? 0)) this.#stalest = stale;
    const createCheck = (consistency: PerKeyConsistency, weaker: Check[] = []): Check => {
      const findings = versions && findVersionOrderViolations(consistency, versions);
      // After a delete, a read of null does not identify its write, so only a search can show that the model holds.
      const isConclusive = versions?.deleted.length === 0;
      const status = findings?.length ? { explain: () => findings } : isConclusive ? 'satisfied' : 'undecided';
      return { consistency, operations, weaker, status };
    };
    const sequential = createCheck('sequential', [createCheck('read-your-writes'), createCheck('monotonic-reads')]);
    this.#checks.push(sequential, ...sequential.weaker);
    return sequential;
  }

  /** Whether an expected model is violated, or all of them hold. */
  get isDecided(): boolean {
    const expectedChecks = this.#checks.filter(({ consistency }) => this.#expected.includes(consistency));
    return expectedChecks.some(isViolated) || !expectedChecks.some(isUndecided);
  }

  /** Every key gets a short search first, so that a hard one cannot hide a plain violation on another. */
  searchBriefly(models: readonly RegisterConsistency[] = this.#expected): void {
    this.#searchUndecided(EFFORT_MIN, models);
  }

  searchToTheLimits(): void {
    for (let effort = 4 * EFFORT_MIN; !this.isDecided && !this.#limits.interrupted(); effort *= 4)
      this.#searchUndecided(effort, this.#expected);
  }

  /** Call this if the history is linearizable, which implies every weaker model. */
  markAllSatisfied(): void {
    for (const check of this.#checks.filter(isUndecided)) check.status = 'satisfied';
  }

  #searchUndecided(effort: number, models: readonly RegisterConsistency[]): void {
    for (const check of this.#checks) {
      const { consistency, operations } = check;
      propagate(check);
      // The check across keys needs those of each key too, which find a contradiction within one key sooner.
      const isWanted = models.includes(consistency) || (consistency === 'sequential' && models.includes(ACROSS_KEYS));
      if (!isUndecided(check) || !isWanted || this.#limits.interrupted()) continue;
      const registers = encodeHistory(operations, this.#initialOf, this.#hasClock);
      const decision = decideConsistency(consistency, registers, effort, this.#limits);
      if (decision === 'satisfied') check.status = 'satisfied';
      else if (decision !== 'undecided') {
        const explain = (): KeyCheckResult => {
          const finding = explainViolation(consistency, decision.violating, registers, this.#initialOf, this.#limits);
          return typeof finding === 'string' ? finding : [finding];
        };
        check.status = { explain };
      }
      propagate(check);
    }
    this.#propagateAll();
  }

  #propagateAll(): void {
    for (const check of this.#checks) propagate(check);
  }

  /**
   * Returns a summary of all models, and the results for the expected ones: their violations, or else a sentence that
   * says why they are undecided, or else why they are vacuous. A model is listed as holding only if the history tests
   * it.
   */
  conclude(whyUndecided: string): {
    readonly summary: ConsistencyVerdict;
    readonly results: readonly KeyCheckResult[];
  } {
    const checksOf = (consistency: WeakConsistency): Check[] =>
      this.#checks.filter((check) => check.consistency === consistency);
    const whyCheckUntested = ({ consistency, operations }: Check) =>
      whyUntested(consistency, operations, this.#initialOf);
    const violated = WEAK_CONSISTENCY_MODELS.filter((consistency) => checksOf(consistency).some(isViolated));
    const holds = WEAK_CONSISTENCY_MODELS.filter(
      (consistency) =>
        checksOf(consistency).every(isSatisfied) &&
        checksOf(consistency).some((check) => whyCheckUntested(check) === null),
    );
    const unmet = WEAK_CONSISTENCY_MODELS.filter(
      (model) => this.#expected.includes(model) && !holds.includes(model),
    ).flatMap(checksOf);
    const explainers = new Set(unmet.flatMap(({ status }) => (typeof status === 'object' ? status.explain : [])));
    const undecided = [...new Set(unmet.filter(isUndecided).map(({ consistency }) => consistency))];
    const results =
      explainers.size > 0
        ? [...explainers].slice(0, EXPLAINED_MAX).map((explain) => explain())
        : undecided.length > 0
          ? [`whether ${undecided.join(' and ')} holds; ${whyUndecided}`]
          : unmet.map((check) => ({ vacuous: whyCheckUntested(check) ?? '' }));
    return { summary: { expected: this.#expected, holds, broken: violated, stalest: this.#stalest }, results };
  }
}

const isUndecided = ({ status }: Check): boolean => status === 'undecided';
const isSatisfied = ({ status }: Check): boolean => status === 'satisfied';
const isViolated = (check: Check): boolean => !isUndecided(check) && !isSatisfied(check);

/** Passes satisfaction down the tree of implications, and violations up. */
function propagate(check: Check): void {
  const { weaker } = check;
  for (const implied of weaker) {
    if (isSatisfied(check) && isUndecided(implied)) implied.status = 'satisfied';
    propagate(implied);
  }
  // With only one key, the check across keys has the same result as the check of that key.
  if (isUndecided(check))
    check.status = (weaker.length === 1 ? weaker[0] : weaker.find(isViolated))?.status ?? 'undecided';
}

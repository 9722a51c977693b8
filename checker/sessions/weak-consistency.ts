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
import type { Findings } from '../models/whole/whole-model.ts';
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
  /**
   * 'kept' means satisfied, and 'open' undecided. A function means violated: it builds the explanation on demand,
   * because that can take longer than the decision.
   */
  status: 'kept' | 'open' | (() => Findings);
}

export class WeakConsistencyChecker {
  /** In the order in which they are searched. */
  readonly #checks: Check[] = [];
  readonly #expected: readonly RegisterConsistency[];
  readonly #initialOf: InitialValueLookup;
  readonly #limits: Limits;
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
  ) {
    this.#expected = expected;
    this.#initialOf = initialOf;
    this.#limits = limits;
    this.unsupportedOperation = operations.find((operation) => !isRegisterOperation(operation, initialOf));
    const keyChecks = [...groupByKey(operations)].map(([key, keyOperations]) => this.#addKeyChecks(key, keyOperations));
    if (!this.hasUniqueValues) this.#stalest = null;
    if (expected.includes(ACROSS_KEYS))
      this.#checks.push({ consistency: ACROSS_KEYS, operations, weaker: keyChecks, status: 'open' });
    this.#propagateAll();
  }

  #addKeyChecks(key: string | null, operations: readonly Operation[]): Check {
    const canDecide = this.unsupportedOperation === undefined && !this.#limits.interrupted();
    const versions = canDecide ? buildVersions(operations, this.#initialOf(key)) : null;
    this.hasUniqueValues &&= versions !== null;
    const stale = versions && findStalestRead(versions);
    if (stale !== null && stale.staleByNs > (this.#stalest?.staleByNs ?? 0)) this.#stalest = stale;
    const createCheck = (consistency: PerKeyConsistency, weaker: Check[] = []): Check => {
      const findings = versions && findVersionOrderViolations(consistency, versions);
      const status = findings?.length ? () => findings : versions?.deleted.length === 0 ? 'kept' : 'open';
      return { consistency, operations, weaker, status };
    };
    const sequential = createCheck('sequential', [createCheck('read-your-writes'), createCheck('monotonic-reads')]);
    this.#checks.push(sequential, ...sequential.weaker);
    return sequential;
  }

  /** Whether an expected model is violated, or all of them hold. */
  get isDecided(): boolean {
    const expectedChecks = this.#checks.filter(({ consistency }) => this.#expected.includes(consistency));
    return expectedChecks.some(isViolated) || !expectedChecks.some(isOpen);
  }

  /** Every key gets a short search first, so that a hard one cannot hide a plain violation on another. */
  searchBriefly(models: readonly RegisterConsistency[] = this.#expected): void {
    this.#searchOpenChecks(EFFORT_MIN, models);
  }

  searchToTheLimits(): void {
    for (let effort = 4 * EFFORT_MIN; !this.isDecided && !this.#limits.interrupted(); effort *= 4)
      this.#searchOpenChecks(effort, this.#expected);
  }

  /** Call this if the history is linearizable, which implies every weaker model. */
  markAllSatisfied(): void {
    for (const check of this.#checks.filter(isOpen)) check.status = 'kept';
  }

  #searchOpenChecks(effort: number, models: readonly RegisterConsistency[]): void {
    for (const check of this.#checks) {
      const { consistency, operations } = check;
      propagate(check);
      // A contradiction within one key is easier to find there.
      const isWanted = models.includes(consistency) || (consistency === 'sequential' && models.includes(ACROSS_KEYS));
      if (!isOpen(check) || !isWanted || this.#limits.interrupted()) continue;
      const registers = encodeHistory(operations, this.#initialOf);
      const decision = decideConsistency(consistency, registers, effort, this.#limits);
      if (decision === 'kept') check.status = 'kept';
      else if (decision !== 'undecided')
        check.status = () => {
          const finding = explainViolation(consistency, decision.broken, registers, this.#initialOf, this.#limits);
          return typeof finding === 'string' ? finding : [finding];
        };
      propagate(check);
    }
    this.#propagateAll();
  }

  #propagateAll(): void {
    for (const check of this.#checks) propagate(check);
  }

  /**
   * Returns the status of every model (`promises`, the verdict's field) and the findings for the expected ones
   * (`results`). `whyOpen` says why a model is undecided, if one is.
   */
  conclude(whyOpen: string): { readonly promises: ConsistencyVerdict; readonly results: readonly Findings[] } {
    const checksOf = (consistency: WeakConsistency): Check[] =>
      this.#checks.filter((check) => check.consistency === consistency);
    const whyCheckUntested = ({ consistency, operations }: Check) =>
      whyUntested(consistency, operations, this.#initialOf);
    const broken = WEAK_CONSISTENCY_MODELS.filter((consistency) => checksOf(consistency).some(isViolated));
    const holds = WEAK_CONSISTENCY_MODELS.filter(
      (consistency) =>
        checksOf(consistency).every(isSatisfied) &&
        checksOf(consistency).some((check) => whyCheckUntested(check) === null),
    );
    const unmet = WEAK_CONSISTENCY_MODELS.filter(
      (model) => this.#expected.includes(model) && !holds.includes(model),
    ).flatMap(checksOf);
    const explainers = new Set(unmet.flatMap(({ status }) => (typeof status === 'function' ? status : [])));
    const open = [...new Set(unmet.filter(isOpen).map(({ consistency }) => consistency))];
    const results =
      explainers.size > 0
        ? [...explainers].slice(0, EXPLAINED_MAX).map((explain) => explain())
        : open.length > 0
          ? [`whether ${open.join(' and ')} holds; ${whyOpen}`]
          : unmet.map((check) => ({ vacuous: whyCheckUntested(check) ?? '' }));
    return { promises: { expected: this.#expected, holds, broken, stalest: this.#stalest }, results };
  }
}

const isOpen = ({ status }: Check): boolean => status === 'open';
const isSatisfied = ({ status }: Check): boolean => status === 'kept';
const isViolated = ({ status }: Check): boolean => typeof status === 'function';

/** Passes satisfaction down the tree of implications, and violations up. */
function propagate(check: Check): void {
  const { weaker } = check;
  for (const implied of weaker) {
    if (isSatisfied(check) && isOpen(implied)) implied.status = 'kept';
    propagate(implied);
  }
  // With only one key, the check across keys has the same result as the check of that key.
  if (isOpen(check)) check.status = (weaker.length === 1 ? weaker[0] : weaker.find(isViolated))?.status ?? 'open';
}

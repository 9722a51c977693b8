/**
 * The preflight is the phase before any fault. It checks that the client and the store work together: each kind of
 * operation succeeds through some node, and something that was written is read back. A failure is a
 * `PreflightMismatch`, which blames the test setup and not the store. Stale and lost values are left to the checker,
 * since these operations are recorded like all others.
 *
 * It also counts the nodes that serve each kind of operation, as the baseline for the recovery. If the system's client
 * is trusted to be correct, the preflight only waits for the store and takes this count.
 */

import { isDeepStrictEqual } from 'node:util';
import { formatClientCall } from '../../checker/explain/client-call.ts';
import { shortJson } from '../../checker/models/history-model.ts';
import { modelTraits } from '../../checker/models/registry.ts';
import type { PreflightMismatch } from '../../checker/verdict.ts';
import { expectedValueOf } from '../../history/declarations/keys-and-values.ts';
import { isCompareAndSet, isDelete, isTransaction } from '../../history/declarations/questions.ts';
import type { Json } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import { operationKindOf } from '../../workload/operation-kinds.ts';
import type { NodeId } from '../../world/world.ts';
import { modelOf, systemOf } from '../spec/definitions.ts';
import { trialTraits } from '../spec/traits.ts';
import { checksForMissingData } from '../verdict/judging.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { type Coroutine, sleep } from './coroutine.ts';
import { countWatchingNodes } from './final-watches.ts';
import { PreflightRetries } from './preflight-retries.ts';
import {
  type AnsweredCall,
  findServingNodes,
  type ProbeSurvey,
  probeNodes,
  runProbe,
  type ServingNodeCounts,
} from './probe.ts';
import { EXPECTED_FOR_UNWRITTEN, ReadBackCheck } from './read-back.ts';
import { findObstacleInSpec, type RenewalObstacle, tryRenewal } from './renewals/try-renewal.ts';
import { isRefusedDelete, tryDelete } from './try-delete.ts';
import { tryExample } from './try-example.ts';
import { readsBackAnyStep } from './try-other-steps.ts';
import { tryWatch } from './try-watch.ts';

export type PreflightResult =
  | {
      readonly servingNodeCounts: ServingNodeCounts;
      readonly unservedChange?: string | undefined;
      readonly unusableDelete?: PreflightMismatch;
      readonly renewalObstacle?: RenewalObstacle | undefined;
    }
  | FailedPreflight;

interface FailedPreflight {
  readonly clientMismatch: PreflightMismatch;
  /**
   * The method's first plain calls failed, or answered in another form. A hunt goes by the names of methods, and the
   * user may have written this one for something else. A hang, or a wrong answer in the right form, is no sign of that.
   */
  readonly isMethodForeign: boolean;
}

/** A follower may need a moment to learn of its leader. */
const SURVEYS_MAX = 3;
const SURVEY_PAUSE_NS = 250 * MS;
/** How long a store that answers everything may take to show a write, unless it may be late. */
const READ_BACK_MS = 10_000;
const NEVER_READ_BACK =
  'no write was ever read back: either the client reads or writes the wrong thing, or the store keeps nothing';

export function* runPreflight(trial: TrialContext, onError?: (error: string) => void): Coroutine<PreflightResult> {
  const retries = new PreflightRetries(trial, onError);
  const initialMembers = trial.clients.nodes;
  const isTrusted = systemOf(trial.spec).hasTrustedClient === true || hasProvenClient(trial);
  const unservedChange = isTrusted ? yield* awaitFirstChange(trial, initialMembers, retries) : undefined;
  const failure = isTrusted ? null : yield* tryOperations(trial, initialMembers, retries);
  if (failure !== null) return failure;
  const wrongWatch = trial.workload.traits.followsFeed ? yield* tryWatch(trial, retries) : null;
  if (wrongWatch !== null) return buildFailure(trial, wrongWatch, wrongWatch.isForeign === true, wrongWatch.expected);
  if (trial.spec.guessedWorkload) yield* tryExample(trial);
  const servingNodeCounts = yield* countServingNodes(trial, initialMembers, isTrusted);
  if (trial.workload.traits.followsFeed)
    servingNodeCounts.set(trial.workload.kinds().reads[0] ?? '', yield* countWatchingNodes(trial));
  // Trials that begin with faults need no such test: their nodes declare their operations, and have no user's client.
  const problem = trial.workload.deletes && trialTraits(trial.spec).startsFaultFree ? yield* tryDelete(trial) : null;
  if (problem !== null && (!isRefusedDelete(problem) || trial.spec.script?.some(isDelete)))
    return buildFailure(trial, problem, false);
  if (problem !== null) trial.workload.deletes = false;
  const inSpec = findObstacleInSpec(trial);
  const renewalObstacle = inSpec === null ? yield* tryRenewal(trial) : inSpec;
  for (const client of trial.clients.all) trial.clients.moveTo(client);
  return {
    servingNodeCounts,
    unservedChange,
    renewalObstacle,
    ...(problem && { unusableDelete: buildPreflightMismatch(trial, problem) }),
  };
}

/**
 * The preflight of shapes has tried the client with plain data. A wrong answer about long keys or values is then the
 * store's. Specs with `valueBytes` try the client again, so that they keep their traces.
 */
const hasProvenClient = ({ spec, clients }: TrialContext): boolean =>
  spec.shapes !== undefined && Object.keys(clients.shaped?.encoding.shapes ?? {}).length > 0;

/** The nodes may have to elect a leader first. If they never take a change, this returns its kind. */
function* awaitFirstChange(
  trial: TrialContext,
  nodes: readonly NodeId[],
  retries: PreflightRetries,
): Coroutine<string | undefined> {
  const { spec, system, workload } = trial;
  const { clock } = system.world;
  const kinds = workload.unconditionalKinds().filter((kind) => workload.kinds().changes.includes(kind));
  const deadline = clock.now() + spec.recoveryMs * MS;
  for (let round = 0; kinds.length > 0 && clock.now() <= deadline; round++) {
    const survey: ProbeSurvey = new Map();
    workload.useNewProbeKey();
    yield* probeNodes(trial, nodes, kinds, survey, round);
    if (kinds.some((kind) => findServingNodes(survey, kind).length > 0)) return undefined;
    const [failed] = survey.get(kinds[0] ?? '')?.values() ?? [];
    yield* retries.pause(round, deadline, failed ? buildPreflightMismatch(trial, failed) : null);
  }
  return kinds[0];
}

/** Goes from node to node, one operation at a time, until everything has worked once. */
function* tryOperations(
  trial: TrialContext,
  nodes: readonly NodeId[],
  retries: PreflightRetries,
): Coroutine<FailedPreflight | null> {
  const { spec, system, workload, clients } = trial;
  const { clock } = system.world;
  const attempts = new PreflightAttempts(trial);
  const { reads, changes } = workload.kinds();
  // A compare-and-set is tried on the unwritten key, and again on a written one.
  const cas = changes.filter((f) => isCompareAndSet({ f }));
  const kinds = [...reads, ...cas, ...changes.filter((kind) => !cas.includes(kind)), ...cas, ...reads];
  let deadline = clock.now() + spec.recoveryMs * MS;
  let firstMissedRead: AnsweredCall | null = null;
  for (let round = 0; ; round++) {
    const isLast = clock.now() > deadline;
    for (const [nodeIndex, node] of nodes.entries()) {
      const client = clients.all[nodeIndex % clients.all.length] as TrialClient;
      clients.moveTo(client, node);
      workload.useNewProbeKey();
      // Every other round writes first, in case the store caches that a key is missing.
      for (const [position, kind] of kinds.entries()) {
        const isUnwritten = position < reads.length;
        if (isUnwritten && round % 2 === 1 && !isLast) continue;
        const exchange = yield* runProbe(trial, client, kind, round, (observed) => attempts.observe(observed));
        if (exchange !== null && isUnwritten) attempts.observeUnwrittenRead(exchange);
        if (attempts.definiteError !== null) return attempts.definiteError;
      }
      // A store that converges later shows the earliest write first, so its key is read again.
      if (firstMissedRead !== null)
        attempts.observe({
          ...firstMissedRead,
          answer: yield* clients.runFaultFree(client, firstMissedRead.invocation, round),
        });
      else if (attempts.findFailingOperation() === null) {
        firstMissedRead = attempts.readBack.missed;
        const baseWaitMs = checksForMissingData(spec) ? spec.recoveryMs : Math.min(READ_BACK_MS, spec.recoveryMs);
        const waitMs = Math.max(baseWaitMs, workload.agreesInMs ?? 0);
        deadline = clock.now() + waitMs * MS;
      }
      if (attempts.definiteError !== null || attempts.findUnresolved() === null) return attempts.definiteError;
    }
    if (isLast) {
      if (attempts.findFailingOperation() === null) yield* readBackExample(trial, nodes, attempts);
      const failure = attempts.definiteError ?? attempts.findUnresolved();
      const { missed } = attempts.readBack;
      if (failure === null || failure.isMethodForeign || !missed || !isTransaction(missed.invocation)) return failure;
      return {
        ...failure,
        isMethodForeign: attempts.findFailingOperation() === null && (yield* readsBackAnyStep(trial)),
      };
    }
    yield* retries.pause(round, deadline, attempts.findFailingOperation()?.clientMismatch ?? null);
  }
}

/**
 * A probe writes one key, so a scan that drops its last entry shows nothing, like a mistaken client. The workload's
 * example writes several. If one of those comes back, the client works, and the checker judges the missing ones.
 */
function* readBackExample(trial: TrialContext, nodes: readonly NodeId[], attempts: PreflightAttempts): Coroutine {
  const { clients, workload } = trial;
  const client = clients.all[0] as TrialClient;
  for (const node of nodes) {
    const example = attempts.readBack.missed && workload.drawExample();
    if (example === null) return;
    clients.moveTo(client, node);
    for (const invocation of example.calls)
      attempts.observe({ invocation, answer: yield* clients.runFaultFree(client, invocation) });
  }
}

/** What the preflight has learned so far. */
class PreflightAttempts {
  readonly readBack: ReadBackCheck;
  /** A mistake that no retry can fix. */
  definiteError: FailedPreflight | null = null;
  readonly #trial: TrialContext;
  /** For each kind, its latest failure; null once it has succeeded. */
  readonly #failures = new Map<string, FailedPreflight | null>();
  #justWritten: Json = null;
  /** Undefined until an unwritten key has been read; null once that has succeeded. */
  #unwrittenReadFailure: FailedPreflight | null | undefined;

  constructor(trial: TrialContext) {
    this.#trial = trial;
    this.readBack = new ReadBackCheck(modelTraits(modelOf(trial.spec)));
  }

  observe(exchange: AnsweredCall): void {
    const { invocation, answer } = exchange;
    const expected = answer.isMistake ? 'an answer' : this.readBack.observe(exchange);
    if (expected !== null)
      this.definiteError ??= buildFailure(this.#trial, exchange, !this.readBack.hasSeenRightForm, expected);
    const kind = operationKindOf(invocation);
    const casExpected = expectedValueOf(invocation);
    const isRefused =
      answer.result === false && casExpected !== undefined && isDeepStrictEqual(casExpected, this.#justWritten);
    this.#justWritten = answer.outcome === 'ok' ? invocation.value : null;
    // Some stores cannot compare with a missing key, and success there says nothing about comparing values.
    if (casExpected === null || this.#failures.get(kind) === null) return;
    const wanted = isRefused ? 'true, because that value had just been written' : undefined;
    const hasWorked = answer.outcome === 'ok' && !isRefused;
    this.#failures.set(kind, hasWorked ? null : buildFailure(this.#trial, exchange, true, wanted));
  }

  /** If reading a missing key were an error, lost data would look like an outage. */
  observeUnwrittenRead(exchange: AnsweredCall): void {
    if (this.#unwrittenReadFailure === null || !this.readBack.knowsForm) return;
    this.#unwrittenReadFailure =
      exchange.answer.outcome === 'ok' ? null : buildFailure(this.#trial, exchange, true, EXPECTED_FOR_UNWRITTEN);
  }

  /** An operation that has not succeeded yet. Changes come first, because they may be why reads fail. */
  findFailingOperation(): FailedPreflight | null {
    return [...this.#failures.values()].findLast((failure) => failure !== null) ?? this.#unwrittenReadFailure ?? null;
  }

  /** What has not worked yet; null if everything has. */
  findUnresolved(): FailedPreflight | null {
    const { missed, hasSeenRightForm } = this.readBack;
    const unseen = missed && { ...buildPreflightMismatch(this.#trial, missed, missed.expected), hint: NEVER_READ_BACK };
    return this.findFailingOperation() ?? (unseen && { clientMismatch: unseen, isMethodForeign: !hasSeenRightForm });
  }
}

function buildFailure(
  trial: TrialContext,
  exchange: AnsweredCall,
  mayBeForeign: boolean,
  expected?: string,
): FailedPreflight {
  const isMethodForeign = mayBeForeign && !exchange.answer.isTimeout;
  return { clientMismatch: buildPreflightMismatch(trial, exchange, expected), isMethodForeign };
}

export function buildPreflightMismatch(
  { system }: TrialContext,
  { invocation, answer }: AnsweredCall,
  expected = 'it to succeed',
): PreflightMismatch {
  const returned = `returned ${answer.nullFor ?? shortJson(answer.result)}`;
  return {
    call: formatClientCall(invocation),
    node: answer.node,
    expected,
    got: answer.outcome === 'ok' ? returned : `failed with "${answer.error}"`,
    place: answer.place ?? system.locateClientMethod?.(invocation.f) ?? null,
  };
}

/** Takes up to SURVEYS_MAX surveys. A survey tries each kind of operation through each node. */
function* countServingNodes(
  trial: TrialContext,
  initialMembers: readonly NodeId[],
  isTrusted: boolean,
): Coroutine<Map<string, number>> {
  const { clock } = trial.system.world;
  let nodes = initialMembers;
  const kinds = trial.workload.unconditionalKinds();
  const servingNodeCounts = new Map<string, number>();
  const worked = new Set(isTrusted ? [] : kinds);
  let previousSurvey: ProbeSurvey = new Map();
  for (let surveys = 1; ; surveys++) {
    const survey: ProbeSurvey = new Map();
    const undecidedKinds = kinds.filter((kind) => servingNodeCounts.get(kind) !== nodes.length);
    // The recovery will read an unwritten key, which this store may refuse. Measure the baseline in the same way.
    if (isTrusted) trial.workload.useNewProbeKey();
    const timeoutAt = clock.now() + trial.clients.faultFreeTimeoutNs();
    // The last survey waits longer, so that a slow node is not excused from recovering.
    yield* probeNodes(trial, nodes, undecidedKinds, survey, surveys === SURVEYS_MAX ? surveys : 0);
    if (isTrusted && surveys === 1 && clock.now() >= timeoutAt) nodes = yield* dropSilentNodes(trial, nodes, survey);
    for (const kind of undecidedKinds) {
      const servingCount = findServingNodes(survey, kind).length;
      if (servingCount > 0) worked.add(kind);
      // An election during one survey can make two nodes take writes, so two surveys must agree.
      const agreed =
        servingCount === nodes.length
          ? servingCount
          : Math.min(servingCount, findServingNodes(previousSurvey, kind).length);
      servingNodeCounts.set(kind, Math.max(worked.has(kind) ? 1 : 0, agreed));
    }
    if (surveys === SURVEYS_MAX || kinds.every((kind) => servingNodeCounts.get(kind) === nodes.length))
      return servingNodeCounts;
    previousSurvey = survey;
    yield* sleep(clock, SURVEY_PAUSE_NS);
  }
}

/**
 * Each probe of a silent node takes a whole timeout. One that answered none gets one more, with the longest timeout,
 * and is then left out.
 */
function* dropSilentNodes(
  trial: TrialContext,
  nodes: readonly NodeId[],
  survey: ProbeSurvey,
): Coroutine<readonly NodeId[]> {
  const isSilent = (node: NodeId): boolean =>
    [...survey.values()].every((results) => results.get(node)?.answer.outcome === 'info');
  yield* probeNodes(trial, nodes.filter(isSilent), [...survey.keys()].slice(0, 1), survey, SURVEYS_MAX);
  return nodes.filter((node) => !isSilent(node));
}

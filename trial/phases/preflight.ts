/**
 * The preflight is the phase before any fault. It checks that the client and the store keep what the system promises:
 * each method works, something that was written is read back, every node serves, and keys and values may be long. A
 * failure is a `PreflightMismatch`, which makes the trial broken, since the client or the system file may be to blame.
 * Stale and lost values are left to the checker, since these operations are recorded like all others.
 *
 * If the system's client is Ordeal's own, the preflight only waits for the store, and counts the nodes that serve.
 */

import { isDeepStrictEqual } from 'node:util';
import { modelTraits } from '../../checker/models/registry.ts';
import type { PreflightMismatch } from '../../checker/verdict.ts';
import { expectedValueOf, listReads } from '../../history/declarations/keys-and-values.ts';
import { isCompareAndSet, isTransaction } from '../../history/declarations/questions.ts';
import type { Json } from '../../history/operation.ts';
import type { Reason } from '../../history/reasons/reason.ts';
import { MS } from '../../history/time-units.ts';
import type { Limits } from '../../systems/define/limits.ts';
import { buildDelete, operationKindOf } from '../../workload/operation-kinds.ts';
import { modelOf, systemOf } from '../spec/definitions.ts';
import { checksForMissingData } from '../verdict/judging.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import type { Coroutine } from './coroutine.ts';
import { buildMismatch } from './mismatch.ts';
import { type PreflightPause, pacePreflight } from './preflight-retries.ts';
import {
  type AnsweredCall,
  findServingNodes,
  type ProbeSurvey,
  probeNodes,
  runProbe,
  type ServingNodeCounts,
} from './probe.ts';
import { EXPECTED_FOR_UNWRITTEN, ReadBackCheck } from './read-back.ts';
import { countServingNodes } from './serving-nodes.ts';
import { tryWatch } from './try-watch.ts';

export interface PreflightResult {
  /** A call showing that the client and the store do not keep what the system promises. */
  readonly clientMismatch?: PreflightMismatch | undefined;
  readonly servingNodeCounts?: ServingNodeCounts | undefined;
  /** A kind of change, if the preflight has waited in vain for any to succeed. */
  readonly unservedChange?: string | undefined;
  /** The lengths beyond which the client has answered `NotDone`. */
  readonly refusedLengths?: Limits | undefined;
}

/** What a trial that was only a preflight passes on to others, as plain data. */
export interface SeparatePreflight extends Omit<PreflightResult, 'servingNodeCounts'> {
  readonly servingNodes?: readonly (readonly [kind: string, count: number])[] | undefined;
  /** Why the simulator cannot run the nodes. */
  readonly refusal?: Reason | undefined;
}

/** How long a store that answers everything may take to show a write, unless it may be late. */
const READ_BACK_MS = 10_000;
const OTHER_PURPOSE = 'if that method is meant for something else, rename it, or choose with --workload';
const OTHER_STEPS = 'If txn knows only appends or only writes, choose its workload with --workload';
const NO_DELETES = 'if the store has no deletes, remove that method from the client';
const NEVER_READ_BACK =
  'no write was ever read back: either the client reads or writes the wrong thing, or the store keeps nothing';

export function* runPreflight(trial: TrialContext, onError?: (error: string) => void): Coroutine<PreflightResult> {
  const { spec, workload, clients } = trial;
  const pause = pacePreflight(trial, onError);
  const { hasTrustedClient } = systemOf(spec);
  const unservedChange = hasTrustedClient ? yield* awaitFirstChange(trial, pause) : undefined;
  const clientMismatch =
    (hasTrustedClient ? null : yield* tryOperations(trial, pause)) ??
    (workload.traits.followsFeed ? yield* tryWatch(trial, pause) : null) ??
    (workload.deletes ? yield* tryDelete(trial, pause) : null);
  if (clientMismatch !== null)
    return { clientMismatch: { ...(workload.traits.isOptional && { hint: OTHER_PURPOSE }), ...clientMismatch } };
  const counts = yield* countServingNodes(trial, pause);
  for (const client of clients.all) clients.moveTo(client);
  return counts instanceof Map ? { servingNodeCounts: counts, unservedChange } : { clientMismatch: counts };
}

/** The nodes may have to elect a leader first. If they never take a change, this returns its kind. */
function* awaitFirstChange(trial: TrialContext, pause: PreflightPause): Coroutine<string | undefined> {
  const { workload, clients, deadlines } = trial;
  const kinds = workload.unconditionalKinds().filter((kind) => workload.kinds().changes.includes(kind));
  function* attempt(round: number): Coroutine<PreflightMismatch | null> {
    const survey: ProbeSurvey = new Map();
    workload.useNewProbeKey();
    yield* probeNodes(trial, clients.nodes, kinds, survey, round);
    const [failed] = survey.get(kinds[0] ?? '')?.values() ?? [];
    return !failed || kinds.some((kind) => findServingNodes(survey, kind).length > 0)
      ? null
      : buildMismatch(trial, failed);
  }
  return (yield* deadlines.retry(attempt, { pauseNs: pause })) === null ? undefined : kinds[0];
}

/** Goes from node to node, one operation at a time, until everything has worked once. */
function* tryOperations(trial: TrialContext, pause: PreflightPause): Coroutine<PreflightMismatch | null> {
  const { spec, system, workload, clients, deadlines } = trial;
  const { clock } = system.world;
  const attempts = new PreflightAttempts(trial);
  const { reads, changes } = workload.kinds();
  // A compare-and-set is tried on the unwritten key, and again on a written one.
  const cas = changes.filter((f) => isCompareAndSet({ f }));
  const kinds = [...reads, ...cas, ...changes.filter((kind) => !cas.includes(kind)), ...cas, ...reads];
  const readBackMs = checksForMissingData(spec) ? spec.recoveryMs : Math.min(READ_BACK_MS, spec.recoveryMs);
  let since = clock.now();
  let firstMissedRead: AnsweredCall | null = null;
  function* attempt(round: number, isLast: boolean): Coroutine<PreflightMismatch | null> {
    for (const [nodeIndex, node] of clients.nodes.entries()) {
      const client = clients.all[nodeIndex % clients.all.length] as TrialClient;
      clients.moveTo(client, node);
      workload.useNewProbeKey();
      // Every other round writes first, in case the store caches that a key is missing.
      for (const [position, kind] of kinds.entries()) {
        const isUnwritten = position < reads.length;
        if (isUnwritten && round % 2 === 1 && !isLast) continue;
        const exchange = yield* runProbe(trial, client, kind, round, (observed) => attempts.observe(observed));
        if (exchange !== null && isUnwritten) attempts.observeUnwrittenRead(exchange);
        if (attempts.definiteError !== null) return null;
      }
      // A store that converges later shows the earliest write first, so its key is read again.
      if (firstMissedRead !== null)
        attempts.observe({
          ...firstMissedRead,
          answer: yield* clients.runFaultFree(client, firstMissedRead.invocation, round),
        });
      else if (attempts.findFailingOperation() === null) {
        firstMissedRead = attempts.readBack.missed;
        // From now on only the time for reading back is left.
        since = clock.now() + (Math.max(readBackMs, workload.agreesInMs ?? 0) - spec.recoveryMs) * MS;
      }
      if (attempts.definiteError !== null || attempts.findUnresolved() === null) return null;
    }
    return attempts.findUnresolved();
  }
  const pauseNs = (round: number): number => pause(round, attempts.findFailingOperation());
  const unresolved = yield* deadlines.retry(attempt, { since: () => since, pauseNs });
  if (unresolved !== null && attempts.findFailingOperation() === null) yield* readBackExample(trial, attempts);
  return attempts.definiteError ?? attempts.findUnresolved();
}

/** Through some node, a written key must be deleted, and then be read. The checker judges the answers. */
function* tryDelete(trial: TrialContext, pause: PreflightPause): Coroutine<PreflightMismatch | null> {
  const { clients, workload, deadlines } = trial;
  const client = clients.all[0] as TrialClient;
  // Reads come first in this list, and writes last.
  const kinds = workload.unconditionalKinds();
  let failure: PreflightMismatch | null = null;
  function* attempt(round: number): Coroutine<PreflightMismatch | null> {
    for (const node of clients.nodes) {
      clients.moveTo(client, node);
      workload.useNewProbeKey();
      const written = (yield* runProbe(trial, client, kinds.at(-1) ?? '', round)) as AnsweredCall;
      if (written.answer.outcome !== 'ok') {
        failure ??= buildMismatch(trial, written);
        continue;
      }
      const invocation = buildDelete(String(written.invocation.key));
      const answer = yield* clients.runFaultFree(client, invocation, round);
      const read = answer.outcome === 'ok' ? yield* runProbe(trial, client, kinds[0] ?? '', round) : null;
      const isStillThere =
        read && listReads({ ...read.invocation, ...read.answer }).some(([, value]) => value !== null);
      // HTTP 404 may mean "no such key", but for a key that stays it means "no such route".
      if (read === null || (answer.nullFor === 'HTTP 404' && isStillThere))
        failure = buildMismatch(
          trial,
          { invocation, answer },
          'it to delete the key that was just written',
          NO_DELETES,
        );
      else if (read.answer.outcome === 'ok') return null;
      else failure = buildMismatch(trial, read, 'null for a key that was deleted');
    }
    return failure;
  }
  return yield* deadlines.retry(attempt, { limitMs: Math.min(READ_BACK_MS, trial.spec.recoveryMs), pauseNs: pause });
}

/**
 * A probe writes one key, so a scan that drops its last entry shows nothing, like a mistaken client. The workload's
 * example writes several. If one of those comes back, the client works, and the checker judges the missing ones.
 */
function* readBackExample(trial: TrialContext, attempts: PreflightAttempts): Coroutine {
  const { clients, workload } = trial;
  const client = clients.all[0] as TrialClient;
  for (const node of clients.nodes) {
    const example = attempts.readBack.missed && workload.drawExample();
    if (example === null) return;
    clients.moveTo(client, node);
    for (const invocation of example)
      attempts.observe({ invocation, answer: yield* clients.runFaultFree(client, invocation) });
  }
}

/** What the preflight has learned so far. */
class PreflightAttempts {
  readonly readBack: ReadBackCheck;
  /** A mistake that no retry can fix. */
  definiteError: PreflightMismatch | null = null;
  readonly #trial: TrialContext;
  /** For each kind, its latest failure; null once it has succeeded. */
  readonly #failures = new Map<string, PreflightMismatch | null>();
  #justWritten: Json = null;
  /** Undefined until an unwritten key has been read; null once that has succeeded. */
  #unwrittenReadFailure: PreflightMismatch | null | undefined;

  constructor(trial: TrialContext) {
    this.#trial = trial;
    this.readBack = new ReadBackCheck(modelTraits(modelOf(trial.spec)));
  }

  observe(exchange: AnsweredCall): void {
    const { invocation, answer } = exchange;
    const expected = answer.isMistake ? 'an answer' : this.readBack.observe(exchange);
    if (expected !== null) this.definiteError ??= buildMismatch(this.#trial, exchange, expected);
    const kind = operationKindOf(invocation);
    const casExpected = expectedValueOf(invocation);
    const isRefused =
      answer.result === false && casExpected !== undefined && isDeepStrictEqual(casExpected, this.#justWritten);
    this.#justWritten = answer.outcome === 'ok' ? invocation.value : null;
    // Some stores cannot compare with a missing key, and success there says nothing about comparing values.
    if (casExpected === null || this.#failures.get(kind) === null) return;
    const wanted = isRefused ? 'true, because that value had just been written' : undefined;
    const hasWorked = answer.outcome === 'ok' && !isRefused;
    this.#failures.set(kind, hasWorked ? null : buildMismatch(this.#trial, exchange, wanted));
  }

  /** If reading a missing key were an error, lost data would look like an outage. */
  observeUnwrittenRead(exchange: AnsweredCall): void {
    if (this.#unwrittenReadFailure === null || !this.readBack.knowsForm) return;
    this.#unwrittenReadFailure =
      exchange.answer.outcome === 'ok' ? null : buildMismatch(this.#trial, exchange, EXPECTED_FOR_UNWRITTEN);
  }

  /** An operation that has not succeeded yet. Changes come first, because they may be why reads fail. */
  findFailingOperation(): PreflightMismatch | null {
    return [...this.#failures.values()].findLast((failure) => failure !== null) ?? this.#unwrittenReadFailure ?? null;
  }

  /** What has not worked yet; null if everything has. */
  findUnresolved(): PreflightMismatch | null {
    const { missed } = this.readBack;
    const hint = missed && isTransaction(missed.invocation) ? `${NEVER_READ_BACK}. ${OTHER_STEPS}` : NEVER_READ_BACK;
    return this.findFailingOperation() ?? (missed && buildMismatch(this.#trial, missed, missed.expected, hint));
  }
}

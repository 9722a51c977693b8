/**
 * Preflight: without faults, the client and the store understand each other. Each kind of operation succeeds through
 * some node, and something that was written is read back. The operations are recorded like all others, so the checker
 * judges stale and lost values. A trusted client misunderstands nothing. Its preflight only waits for the store, and
 * finds out what works.
 */

import { isDeepStrictEqual } from 'node:util';
import { shortJson } from '../../checker/models/history-model.ts';
import { modelTraits } from '../../checker/models/registry.ts';
import type { PreflightMismatch } from '../../checker/verdict.ts';
import type { Json } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import { callOf, kindOf } from '../../workload/operation-kinds.ts';
import type { NodeId } from '../../world/world.ts';
import { modelOf, systemOf } from '../spec/definitions.ts';
import { trialTraits } from '../spec/traits.ts';
import { findsAbsences } from '../verdict/judging.ts';
import type { Client, Trial } from './clients.ts';
import { type Exchange, nodesServing, PROBE_PAUSE_NS, probe, probeNodes, type Survey } from './probe.ts';
import { ReadBack, UNWRITTEN } from './read-back.ts';
import { type Steps, sleep } from './steps.ts';
import { tryDelete } from './try-delete.ts';

/**
 * How many nodes serve each kind of operation. It holds numbers and not names, because the leader may be another node
 * after the faults.
 */
export type Service = ReadonlyMap<string, number>;

export type Preflight =
  | { readonly service: Service; readonly unusableDelete?: PreflightMismatch }
  | { readonly misunderstanding: PreflightMismatch };

/** A follower may need a moment to learn of its leader. */
const SURVEYS_MAX = 3;
const SURVEY_PAUSE_NS = 250 * MS;
const PAUSE_MAX_NS = 500 * MS;
/** How long a store that answers everything may take to show a write, unless it may be late. */
const READ_BACK_MS = 10_000;
const NEVER_READ_BACK =
  'no write was ever read back: either the client reads or writes the wrong thing, or the store keeps nothing';

export function* preflight(trial: Trial): Steps<Preflight> {
  const founders = trial.clients.nodes;
  const isTrusted = systemOf(trial.spec).hasTrustedClient === true;
  if (isTrusted) yield* awaitFirstChange(trial, founders);
  const misunderstanding = isTrusted ? null : yield* tryOperations(trial, founders);
  if (misunderstanding !== null) return { misunderstanding };
  const service = yield* countServingNodes(trial, founders, isTrusted);
  // The other trials have nodes that declare their operations, and no client that could be mistaken.
  const problem = trial.workload.deletes && trialTraits(trial.spec).startsCalm ? yield* tryDelete(trial) : null;
  if (problem !== null) trial.workload.deletes = false;
  for (const client of trial.clients.all) trial.clients.moveTo(client);
  return { service, ...(problem && { unusableDelete: misunderstandingOf(trial, problem) }) };
}

/**
 * The nodes may have to elect a leader first. If they never take a change, the trial goes on, and is vacuous at best.
 */
function* awaitFirstChange(trial: Trial, nodes: readonly NodeId[]): Steps {
  const { spec, system, workload } = trial;
  const { clock } = system.world;
  const kinds = workload.unconditionalKinds().filter((kind) => workload.kinds().changes.includes(kind));
  const deadline = clock.now() + spec.recoveryMs * MS;
  for (let round = 0; kinds.length > 0 && clock.now() <= deadline; round++) {
    const survey: Survey = new Map();
    workload.useNewProbeKey();
    yield* probeNodes(trial, nodes, kinds, survey, round);
    if (kinds.some((kind) => nodesServing(survey, kind).length > 0)) return;
    yield* sleep(clock, Math.min(PROBE_PAUSE_NS * (1 + round), PAUSE_MAX_NS));
  }
}

/** Goes from node to node, one operation at a time, until everything has worked once. */
function* tryOperations(trial: Trial, nodes: readonly NodeId[]): Steps<PreflightMismatch | null> {
  const { spec, system, workload, clients } = trial;
  const { clock } = system.world;
  const attempts = new Attempts(trial);
  const { reads, changes } = workload.kinds();
  // A compare-and-set is tried on the unwritten key, and again on a written one.
  const cas = changes.filter((kind) => kind === 'cas');
  const kinds = [...reads, ...cas, ...changes.filter((kind) => kind !== 'cas'), ...cas, ...reads];
  let deadline = clock.now() + spec.recoveryMs * MS;
  let earlier: Exchange | null = null;
  for (let round = 0; ; round++) {
    const isLast = clock.now() > deadline;
    for (const [at, node] of nodes.entries()) {
      const client = clients.all[at % clients.all.length] as Client;
      clients.moveTo(client, node);
      workload.useNewProbeKey();
      // Every other round writes first, in case the store caches that a key is missing.
      for (const [step, kind] of kinds.entries()) {
        const isUnwritten = step < reads.length;
        if (isUnwritten && round % 2 === 1 && !isLast) continue;
        const exchange = yield* probe(trial, client, kind, round, (one) => attempts.take(one));
        if (exchange !== null && isUnwritten) attempts.takeUnwritten(exchange);
        if (attempts.certain !== null) return attempts.certain;
      }
      // A store that converges later shows the earliest write first, so its key is read again.
      if (earlier !== null)
        attempts.take({ ...earlier, answer: yield* clients.ask(client, earlier.invocation, round) });
      else if (attempts.failing() === null) {
        earlier = attempts.readBack.missed;
        const usualMs = findsAbsences(spec) ? spec.recoveryMs : Math.min(READ_BACK_MS, spec.recoveryMs);
        const waitMs = Math.max(usualMs, workload.agreesInMs ?? 0);
        deadline = clock.now() + waitMs * MS;
      }
      if (attempts.certain !== null || attempts.open() === null) return attempts.certain;
    }
    if (isLast) return attempts.open();
    yield* sleep(clock, Math.min(PROBE_PAUSE_NS * (1 + round), PAUSE_MAX_NS));
  }
}

/** What the preflight has learned so far. */
class Attempts {
  readonly readBack: ReadBack;
  /** A mistake that waiting cannot mend. */
  certain: PreflightMismatch | null = null;
  readonly #trial: Trial;
  /** For each kind, its latest failure; null once it has succeeded. */
  readonly #failures = new Map<string, PreflightMismatch | null>();
  #justWritten: Json = null;
  #unwritten: PreflightMismatch | null | undefined;

  constructor(trial: Trial) {
    this.#trial = trial;
    this.readBack = new ReadBack(modelTraits(modelOf(trial.spec)));
  }

  take(exchange: Exchange): void {
    const { invocation, answer } = exchange;
    const expected = answer.isMistake ? 'an answer' : this.readBack.take(exchange);
    if (expected !== null) this.certain ??= misunderstandingOf(this.#trial, exchange, expected);
    const kind = kindOf(invocation);
    const [from] = kind === 'cas' && Array.isArray(invocation.value) ? invocation.value : [];
    const isRefused = answer.result === false && from !== undefined && isDeepStrictEqual(from, this.#justWritten);
    this.#justWritten = answer.outcome === 'ok' ? invocation.value : null;
    // Some stores cannot compare with a missing key, and success there says nothing about comparing values.
    if (from === null || this.#failures.get(kind) === null) return;
    const wanted = isRefused ? 'true, because that value had just been written' : undefined;
    const hasWorked = answer.outcome === 'ok' && !isRefused;
    this.#failures.set(kind, hasWorked ? null : misunderstandingOf(this.#trial, exchange, wanted));
  }

  /** If reading a missing key were an error, lost data would look like an outage. */
  takeUnwritten(exchange: Exchange): void {
    if (this.#unwritten === null || !this.readBack.knowsForm) return;
    this.#unwritten = exchange.answer.outcome === 'ok' ? null : misunderstandingOf(this.#trial, exchange, UNWRITTEN);
  }

  /** An operation that has not succeeded yet. Changes come first, because they may be why reads fail. */
  failing(): PreflightMismatch | null {
    return [...this.#failures.values()].findLast((failure) => failure !== null) ?? this.#unwritten ?? null;
  }

  /** What has not worked yet; null if everything has. */
  open(): PreflightMismatch | null {
    const { missed } = this.readBack;
    const unseen = missed && { ...misunderstandingOf(this.#trial, missed, missed.expected), hint: NEVER_READ_BACK };
    return this.failing() ?? unseen;
  }
}

export function misunderstandingOf(
  { system }: Trial,
  { invocation, answer }: Exchange,
  expected = 'it to succeed',
): PreflightMismatch {
  const returned = `returned ${answer.nullFor ?? shortJson(answer.result)}`;
  return {
    call: callOf(invocation),
    node: answer.node,
    expected,
    got: answer.outcome === 'ok' ? returned : `failed with "${answer.error}"`,
    place: answer.place ?? system.placeOf?.(invocation.f) ?? null,
  };
}

function* countServingNodes(trial: Trial, founders: readonly NodeId[], isTrusted: boolean): Steps<Service> {
  const { clock } = trial.system.world;
  let nodes = founders;
  const kinds = trial.workload.unconditionalKinds();
  const service = new Map<string, number>();
  const worked = new Set(isTrusted ? [] : kinds);
  let before: Survey = new Map();
  for (let surveys = 1; ; surveys++) {
    const survey: Survey = new Map();
    const open = kinds.filter((kind) => service.get(kind) !== nodes.length);
    // Such a store may refuse to read an unwritten key, as the recovery will ask it to.
    if (isTrusted) trial.workload.useNewProbeKey();
    const timeoutAt = clock.now() + trial.clients.calmTimeoutNs();
    // The last survey waits longer, so that a slow node is not excused from recovering.
    yield* probeNodes(trial, nodes, open, survey, surveys === SURVEYS_MAX ? surveys : 0);
    if (isTrusted && surveys === 1 && clock.now() >= timeoutAt) nodes = yield* withoutSilent(trial, nodes, survey);
    for (const kind of open) {
      const now = nodesServing(survey, kind).length;
      if (now > 0) worked.add(kind);
      // An election during one survey can make two nodes take writes, so two surveys must agree.
      const agreed = now === nodes.length ? now : Math.min(now, nodesServing(before, kind).length);
      service.set(kind, Math.max(worked.has(kind) ? 1 : 0, agreed));
    }
    if (surveys === SURVEYS_MAX || kinds.every((kind) => service.get(kind) === nodes.length)) return service;
    before = survey;
    yield* sleep(clock, SURVEY_PAUSE_NS);
  }
}

/**
 * Each probe of a silent node takes a whole timeout. One that answered none gets one more, with the longest timeout,
 * and is then left out.
 */
function* withoutSilent(trial: Trial, nodes: readonly NodeId[], survey: Survey): Steps<readonly NodeId[]> {
  const isSilent = (node: NodeId): boolean =>
    [...survey.values()].every((results) => results.get(node)?.answer.outcome === 'info');
  yield* probeNodes(trial, nodes.filter(isSilent), [...survey.keys()].slice(0, 1), survey, SURVEYS_MAX);
  return nodes.filter((node) => !isSilent(node));
}

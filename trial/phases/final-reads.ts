/**
 * The last phase of a trial: checks that everything that was acknowledged can still be read. Every key is read; for an
 * eventually consistent workload, through every node. If the model lets data appear late, the reads are repeated in
 * rounds, and the history is judged after each, until nothing is missing or the recovery time is over.
 */

import { isAbsence, mayStillPass } from '../../checker/absence.ts';
import { judgeWellFormed } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import { CONVERGENCE_WAIT_MS } from '../../checker/models/whole/convergence.ts';
import { keysOf } from '../../history/declarations/keys-and-values.ts';
import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import type { NodeId } from '../../world/world.ts';
import { systemOf } from '../spec/definitions.ts';
import { buildJudgeOptions, checksForMissingData } from '../verdict/judging.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { type Coroutine, runConcurrently, sleep } from './coroutine.ts';
import { type AnsweredCall, PROBE_PAUSE_NS, type ServingNodeCounts } from './probe.ts';
import { isPastEnd, mayHoldChange } from './read-demands.ts';
import { canRepeatFinalReads, countRequiredNodes, readThroughEachNode, type UnreadableData } from './replica-reads.ts';

export interface FinalReads {
  /** The index of the last round's first operation. */
  readonly lastRoundStart: number;
  readonly keysRead: number;
  /** The nodes that answered, if each was asked for `examineReplicas`. */
  readonly servingNodes?: readonly NodeId[] | undefined;
  readonly unreadable: UnreadableData | null;
  /** How to judge the history. Null if the reads stopped before they could show a loss. */
  readonly judgeOptions: JudgeOptions | null;
}

/** After this many tries, a read pauses between tries, and moves from node to node. */
const QUICK_TRIES = 5;
const BEHIND_PAUSE_NS = 250 * MS;
const ROUND_PAUSE_MAX_NS = 2000 * MS;

export function* runFinalReads(
  trial: TrialContext,
  nodes: readonly NodeId[],
  asksEachNode = false,
  servingBeforeFaults?: ServingNodeCounts,
): Coroutine<FinalReads> {
  const { spec, system, workload, clients, deadlines } = trial;
  const { clock } = system.world;
  // How long an eventually consistent workload's nodes may take to agree. Null for other workloads.
  const { agreesInMs: convergenceMs } = workload;
  const { withRealClock = (work) => work() } = system;
  const waitedMs = Math.max(spec.recoveryMs, workload.traits.statesAgreeTime ? (convergenceMs ?? 0) : 0);
  const reader = new FinalReader(trial, nodes, waitedMs);
  const baseOptions = buildJudgeOptions(spec);
  const optionsAfterWait = { ...baseOptions, waitedMs };
  const mayRepeatReads = checksForMissingData(spec) && workload.finalOperations().length > 0;
  // The built-in models tolerate a read that came before convergence. A user's checker may not.
  const excusesEarlyReads = mayRepeatReads && typeof baseOptions.model === 'string' && baseOptions.model !== 'auto';
  if (convergenceMs !== null && !excusesEarlyReads && !workload.readsInPieces) yield* sleep(clock, convergenceMs * MS);
  // A job whose worker failed halfway looks done, until another worker takes it over.
  if (baseOptions.expect?.includes('exactly-once') && spec.schedule.length > 0)
    yield* sleep(clock, (systemOf(spec).failoverMs || CONVERGENCE_WAIT_MS) * MS);
  let result: FinalReads | undefined;
  function* readRound(_: number, isLast: boolean): Coroutine<'missing' | null> {
    const lastRoundStart = clients.invoked;
    yield* reader.readEverything();
    const [failedEverywhere = null] = reader.unreadable.values();
    // If a read had to turn to another node, the first may be a replica that has lost the ability to serve that key.
    const isSuspect = ([read]: [Invocation, NodeId]): boolean =>
      reader.movedReads.has(read) &&
      countRequiredNodes(servingBeforeFaults, read, nodes) > 1 &&
      canRepeatFinalReads(trial);
    const repeated = asksEachNode ? reader.answeredBy : new Map([...reader.answeredBy].filter(isSuspect));
    const replicaReads =
      convergenceMs === null && failedEverywhere === null && repeated.size > 0
        ? yield* readThroughEachNode(trial, nodes, repeated, servingBeforeFaults)
        : undefined;
    const servingNodes = asksEachNode ? replicaReads?.servingNodes : undefined;
    const unreadable = failedEverywhere ?? replicaReads?.unreadable ?? null;
    const end = (judgeOptions: JudgeOptions | null): null => {
      result = { lastRoundStart, keysRead: reader.keysRead.size, servingNodes, unreadable, judgeOptions };
      return null;
    };
    if (unreadable !== null && convergenceMs === null) return end(null);
    if (!mayRepeatReads) return end(baseOptions);
    if (isLast) return end(optionsAfterWait);
    // A malformed answer must not end the wait, or a store that is only late would be accused of a loss.
    const judged = withRealClock(() => judgeWellFormed(clients.history, optionsAfterWait));
    if (judged instanceof Error) return end(baseOptions);
    const { verdict } = judged;
    if (mayStillPass(verdict)) return 'missing';
    if (!verdict.anomalies.some(isAbsence)) return end(baseOptions);
    // Another anomaly already makes this a violation, so do not wait for the missing data.
    return clock.now() <= deadlines.after(reader.beganAt, waitedMs) ? end(null) : 'missing';
  }
  const pauseNs = (round: number): number => Math.min(PROBE_PAUSE_NS * 2 ** round, ROUND_PAUSE_MAX_NS);
  yield* deadlines.retry(readRound, { since: reader.beganAt, limitMs: waitedMs, pauseNs });
  return result as FinalReads;
}

/** Whether everything was read, and no data was still being waited for. */
export const foundEverything = ({ unreadable, judgeOptions }: FinalReads): boolean =>
  unreadable === null && judgeOptions !== null && judgeOptions.waitedMs === undefined;

class FinalReader {
  readonly keysRead = new Set<string | null>();
  /** The read that failed for good, by node, or under null if any node may answer. That node is not asked again. */
  readonly unreadable = new Map<NodeId | null, UnreadableData>();
  /** The node that answered each read of the latest round. */
  readonly answeredBy = new Map<Invocation, NodeId>();
  /** The reads that kept failing through one node, and were then answered through another. */
  readonly movedReads = new Set<Invocation>();
  readonly beganAt: number;
  readonly #trial: TrialContext;
  readonly #nodes: readonly NodeId[];
  readonly #waitMs: number;
  /** Bounds the draining of a queue that never becomes empty. */
  #elementsLeft = 0;

  constructor(trial: TrialContext, nodes: readonly NodeId[], waitMs: number) {
    this.#trial = trial;
    this.#nodes = nodes;
    this.#waitMs = waitMs;
    this.beganAt = trial.system.world.clock.now();
  }

  readEverything(): Coroutine {
    const { workload, clients } = this.#trial;
    const invocations = workload.finalOperations();
    this.answeredBy.clear();
    this.#elementsLeft = clients.invoked * (workload.readsInPieces ? this.#nodes.length : 1);
    if (workload.agreesInMs !== null)
      return clients.visitNodes(this.#nodes, (client) => this.#readAll(client, invocations, client.home));
    const shared = invocations.values();
    return runConcurrently(clients.all.map((client) => this.#readAll(client, shared, null)));
  }

  /**
   * Reads through `node`, or if it is null, through any that serves. Some reads take several operations, such as
   * draining a queue or paging through a log. The workload then gives the next one, or 'behind' if the node lags.
   */
  *#readAll(client: TrialClient, pending: Iterable<Invocation>, node: NodeId | null): Coroutine {
    const { system, deadlines } = this.#trial;
    const reader = this;
    let progressAt = this.beganAt;
    for (const first of pending) {
      let invocation = first;
      let timesBehind = 0;
      function* readOn(): Coroutine<'behind' | null> {
        while (!reader.unreadable.has(node)) {
          const next = yield* reader.#readPiece(client, first, invocation, node);
          if (next === 'behind' && ++timesBehind >= QUICK_TRIES) return next;
          if (next === 'behind') continue;
          if (next === null || --reader.#elementsLeft < 0) break;
          // A node that is catching up gets its full time again.
          if (timesBehind > 0) progressAt = system.world.clock.now();
          invocation = next;
          timesBehind = 0;
        }
        return null;
      }
      yield* deadlines.retry(readOn, {
        since: () => progressAt,
        limitMs: this.#waitMs,
        pauseNs: () => BEHIND_PAUSE_NS,
      });
    }
  }

  /** Runs one operation of the read that began with `first`, and returns the next. */
  *#readPiece(
    client: TrialClient,
    first: Invocation,
    invocation: Invocation,
    node: NodeId | null,
  ): Coroutine<Invocation | 'behind' | null> {
    const trial = this.#trial;
    const mayRefuse = invocation !== first && isPastEnd(trial, invocation);
    const isNeeded = !mayRefuse && mayHoldChange(trial, first);
    const { home } = client;
    const candidateNodes = node === null ? this.#nodes : [node];
    const exchange = yield* readWithRetries(trial, client, invocation, isNeeded ? candidateNodes : []);
    const { outcome, result } = exchange.answer;
    if (client.home !== home) this.movedReads.add(first);
    if (outcome !== 'ok') {
      if (isNeeded) this.unreadable.set(node, exchange);
      return mayRefuse ? trial.workload.readOn(invocation, []) : null;
    }
    this.answeredBy.set(first, exchange.answer.node);
    for (const key of keysOf(first)) this.keysRead.add(key);
    return trial.workload.readOn(invocation, result);
  }
}

/** After the quick tries, goes on through `nodes` for the recovery time. Returns the last try. */
export function* readWithRetries(
  { clients, deadlines, system }: TrialContext,
  client: TrialClient,
  invocation: Invocation,
  nodes: readonly NodeId[],
): Coroutine<AnsweredCall> {
  const since = system.world.clock.now();
  let answer = yield* clients.runFaultFree(client, invocation);
  for (let tries = 1; tries < QUICK_TRIES && answer.outcome !== 'ok'; tries++)
    answer = yield* clients.runFaultFree(client, invocation);
  function* tryEachNode(round: number): Coroutine<ClientAnswer | null> {
    const next = nodes.indexOf(client.home) + 1;
    for (const node of [...nodes.slice(next), ...nodes.slice(0, next)]) {
      clients.moveTo(client, node);
      answer = yield* clients.runFaultFree(client, invocation, 1 + round);
      if (answer.outcome === 'ok') return null;
    }
    return answer;
  }
  if (answer.outcome !== 'ok' && nodes.length > 0) yield* deadlines.retry(tryEachNode, { since });
  return { invocation, answer };
}

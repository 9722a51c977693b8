/**
 * Final reads: everything that was acknowledged can still be read. Every key is read, and for convergence, through
 * every node. Where a store may be late, the reads are repeated until nothing is missing, for the whole recovery time
 * at most.
 */

import { isAbsence, mayStillPass } from '../../checker/absence.ts';
import { judgeWellFormed } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import { AGREE_MS } from '../../checker/models/whole/convergence.ts';
import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import { keysOf } from '../../workload/operation-kinds.ts';
import type { NodeId } from '../../world/world.ts';
import { systemOf } from '../spec/definitions.ts';
import { findsAbsences, judgingOf } from '../verdict/judging.ts';
import type { Client, Trial } from './clients.ts';
import { type Exchange, PROBE_PAUSE_NS } from './probe.ts';
import { type Steps, sleep, together } from './steps.ts';

export interface FinalReads {
  /** The index of the last round's first operation. */
  readonly from: number;
  readonly keysRead: number;
  /** The last try of a read of acknowledged data that never succeeded. */
  readonly unreadable: Exchange | null;
  /** How to judge the history. Null if the reads stopped before they could show a loss. */
  readonly judging: JudgeOptions | null;
}

/** After this many tries, a read pauses between tries, and moves from node to node. */
const QUICK_TRIES = 5;
const BEHIND_PAUSE_NS = 250 * MS;
const PAUSE_MAX_NS = 1000 * MS;
const ROUND_PAUSE_MAX_NS = 2000 * MS;

export function* finalReads(trial: Trial, nodes: readonly NodeId[]): Steps<FinalReads> {
  const { spec, system, workload, clients } = trial;
  const { clock } = system.world;
  const { agreesInMs } = workload;
  const { withRealClock = (work) => work() } = system;
  const waitedMs = Math.max(spec.recoveryMs, workload.traits.statesAgreeTime ? (agreesInMs ?? 0) : 0);
  const reader = new Reader(trial, nodes, waitedMs * MS);
  const usual = judgingOf(spec);
  const patient = { ...usual, waitedMs };
  const repeats = findsAbsences(spec) && workload.last().length > 0;
  // Our models excuse a read that came too early. A user's judge may not.
  const excusesEarlyReads = repeats && typeof usual.model === 'string' && usual.model !== 'auto';
  if (agreesInMs !== null && !excusesEarlyReads && !workload.readsInPieces) yield* sleep(clock, agreesInMs * MS);
  // A job whose worker failed halfway looks done, until another worker takes it over.
  if (usual.expect?.includes('exactly-once') && spec.schedule.length > 0)
    yield* sleep(clock, (systemOf(spec).failoverMs || AGREE_MS) * MS);
  for (let round = 0; ; round++) {
    const from = clients.invoked;
    const isLast = clock.now() > reader.deadline;
    yield* reader.readEverything();
    const [unreadable = null] = reader.unreadable.values();
    const end = (judging: JudgeOptions | null): FinalReads => ({
      from,
      keysRead: reader.read.size,
      unreadable,
      judging,
    });
    if (unreadable !== null && agreesInMs === null) return end(null);
    if (!repeats) return end(usual);
    if (isLast) return end(patient);
    // A malformed answer must not end the wait, or a store that is only late would be accused of a loss.
    const judged = withRealClock(() => judgeWellFormed(clients.history, patient));
    if (judged instanceof Error) return end(usual);
    const { verdict } = judged;
    if (!mayStillPass(verdict) && !verdict.anomalies.some(isAbsence)) return end(usual);
    const leftNs = reader.deadline - clock.now();
    // With a contradiction at hand, what else is missing is not worth the wait.
    if (leftNs >= 0 && !mayStillPass(verdict)) return end(null);
    if (leftNs >= 0) yield* sleep(clock, Math.min(PROBE_PAUSE_NS * 2 ** round, ROUND_PAUSE_MAX_NS, leftNs + 1));
  }
}

class Reader {
  readonly read = new Set<string | null>();
  /** By node, if each node is read. Such a node is not asked again. */
  readonly unreadable = new Map<NodeId | null, Exchange>();
  readonly deadline: number;
  readonly #trial: Trial;
  readonly #nodes: readonly NodeId[];
  readonly #waitNs: number;
  /** Bounds the draining of a queue that never becomes empty. */
  #elementsLeft = 0;

  constructor(trial: Trial, nodes: readonly NodeId[], waitNs: number) {
    this.#trial = trial;
    this.#nodes = nodes;
    this.#waitNs = waitNs;
    this.deadline = trial.system.world.clock.now() + waitNs;
  }

  readEverything(): Steps {
    const { workload, clients } = this.#trial;
    const invocations = workload.last();
    this.#elementsLeft = clients.invoked * (workload.readsInPieces ? this.#nodes.length : 1);
    if (workload.agreesInMs !== null)
      return clients.visit(this.#nodes, (client) => this.#readAll(client, invocations, client.home));
    const shared = invocations.values();
    return together(clients.all.map((client) => this.#readAll(client, shared, null)));
  }

  /** Reads through one node, or through any that serves. */
  *#readAll(client: Client, pending: Iterable<Invocation>, node: NodeId | null): Steps {
    const { system, workload, clients } = this.#trial;
    const { clock } = system.world;
    const through = node === null ? this.#nodes : [node];
    let { deadline } = this;
    for (const first of pending) {
      let invocation = first;
      let timesBehind = 0;
      const keys = keysOf(invocation);
      const isNeeded = !workload.mayRefuse && keys.some((key) => key === null || clients.changedKeys.has(key));
      while (!this.unreadable.has(node)) {
        const isPastEnd = invocation !== first && this.#isPastEnd(invocation);
        const exchange = yield* retry(this.#trial, client, invocation, isNeeded && !isPastEnd ? through : []);
        const { outcome, result } = exchange.answer;
        if (outcome === 'ok') for (const key of keys) this.read.add(key);
        else if (isNeeded && !isPastEnd) this.unreadable.set(node, exchange);
        const next = outcome === 'ok' || isPastEnd ? workload.readOn(invocation, outcome === 'ok' ? result : []) : null;
        if (next !== 'behind') {
          if (next === null || --this.#elementsLeft < 0) break;
          // A node that is catching up gets its full time again.
          if (timesBehind > 0) deadline = clock.now() + this.#waitNs;
          [invocation, timesBehind] = [next, 0];
        } else if (++timesBehind >= QUICK_TRIES) {
          if (clock.now() > deadline) break;
          yield* sleep(clock, BEHIND_PAUSE_NS);
        }
      }
    }
  }

  /**
   * Whether this polls beyond every offset that a client has seen. Nothing acknowledged is there, so a store may refuse
   * it.
   */
  #isPastEnd(invocation: Invocation): boolean {
    const { workload } = this.#trial;
    return invocation.f === 'poll' && workload.traits.pollsPastEnd && workload.readOn(invocation, []) !== 'behind';
  }
}

/** After the quick tries, goes on through `nodes` for the spec's recovery time, and then once more through each. */
function* retry(trial: Trial, client: Client, invocation: Invocation, nodes: readonly NodeId[]): Steps<Exchange> {
  const { clock } = trial.system.world;
  const deadline = clock.now() + trial.spec.recoveryMs * MS;
  let lateTries = 0;
  for (let tries = 1; ; tries++) {
    const slowTries = Math.max(0, tries - QUICK_TRIES);
    const answer = yield* trial.clients.ask(client, invocation, slowTries);
    if (answer.outcome === 'ok') return { invocation, answer };
    if (tries < QUICK_TRIES) continue;
    if (lateTries === nodes.length) return { invocation, answer };
    if (clock.now() > deadline) lateTries++;
    yield* sleep(clock, Math.min(PROBE_PAUSE_NS * (1 + slowTries), PAUSE_MAX_NS));
    trial.clients.moveTo(client, nodes[tries % nodes.length]);
  }
}

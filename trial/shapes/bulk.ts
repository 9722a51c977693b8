/**
 * The bulk keys: written before the faults, partly deleted again, and read at the end. They make a store grow its
 * tables, split its pages and merge them again. A sample is also read after each stage, because a restart may
 * repair what was lost in memory.
 */

import { MS } from '../../history/time-units.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import type { NodeId } from '../../world/world.ts';
import type { TrialClient, TrialContext } from '../phases/clients.ts';
import { type Coroutine, runConcurrently, sleep } from '../phases/coroutine.ts';
import { readWithRetries } from '../phases/final-reads.ts';
import { PROBE_PAUSE_NS, type ServingNodeCounts } from '../phases/probe.ts';
import { countRequiredNodes, readThroughEachNode, type UnreadableData } from '../phases/replica-reads.ts';
import { allowsStaleReads } from '../spec/expect.ts';
import { BULK_CHECK_MS, BULK_LOAD_MS } from '../spec/time-limit.ts';
import { hasBackgroundFaults } from '../spec/traits.ts';
import type { BulkResult } from './findings.ts';
import { describeAnswer } from './limits.ts';
import { formatBulkKey, SWEEP_KEYS } from './shapes.ts';
import { SideKey } from './side-key.ts';

/** After the sweep, every third run of so many keys is deleted, which empties whole pages. */
const DELETED_RUN = 200;
const SAMPLED_ONE_IN = 31;
/** The history gets no more wrong keys than this. */
const WRONG_KEYS_MAX = 3;
/** No more keys than this are read again through each node. */
const SUSPECT_KEYS_MAX = 20;
/** A stage ends once its clients have had this many failures each, without a success between them. */
const FAILURES_PER_CLIENT_MAX = 8;
const READ_TRIES = 4;
/** More would only wait in a slow store's queue, until their calls time out. */
const CLIENTS_MAX = 8;

const isToBeDeleted = (position: number): boolean =>
  position < SWEEP_KEYS ? position % 2 === 1 : Math.floor(position / DELETED_RUN) % 3 === 1;

/** One try of a call that has failed so often. It is settled unless it must be tried again. */
type Attempt = (
  client: TrialClient,
  key: SideKey,
  failures: number,
) => Coroutine<{ readonly answer: ClientAnswer | null; readonly isSettled: boolean }>;

export class BulkKeys {
  readonly result: BulkResult = { written: 0, deleted: 0, wrong: 0 };
  readonly #trial: TrialContext;
  /** Those whose write was sent. */
  readonly #keys: SideKey[] = [];
  /** Under a weaker model, a wrong answer may be allowed, and so must not end the check. */
  readonly #isStrict: boolean;
  /** The position of the next key to write. */
  #end = 0;

  constructor(trial: TrialContext) {
    this.#trial = trial;
    this.#isStrict = !allowsStaleReads(trial.spec.expect) && trial.spec.model === undefined;
  }

  /** Adds a key that was written elsewhere to those that `check` reads. */
  include(key: SideKey): void {
    this.#keys.push(key);
  }

  /** Writes the next keys, up to this position. Returns why it stopped early, if it did: a refusal, or the time. */
  *write(end: number, limitMs: number): Coroutine<ClientAnswer | 'time' | null> {
    const { spec, clients } = this.#trial;
    const scripted = new Set(spec.script?.map(({ key }) => key));
    const bulk = this;
    const positions = Array.from({ length: end }, (_, position) => position).slice(this.#end);
    function* write(client: TrialClient, key: SideKey): Coroutine<ClientAnswer> {
      const answer = yield* key.write(client);
      if (key.isWritten) bulk.result.written++;
      return answer;
    }
    // Followers may refuse writes.
    const [writer] = clients.changedAt.keys();
    for (const client of clients.all.slice(0, CLIENTS_MAX))
      if (!clients.changedAt.has(client.home)) clients.moveTo(client, writer);
    const stoppedBy = yield* this.#runStage(positions, limitMs, function* (client, position) {
      bulk.#end = position + 1;
      if (scripted.has(formatBulkKey(position))) return null;
      const key = new SideKey(clients, formatBulkKey(position), position + 1);
      bulk.#keys.push(key);
      return yield* write(client, key);
    });
    // Those that met a node that was starting or busy may be the only ones of their length.
    return (
      stoppedBy ??
      (yield* this.#runStage(
        this.#keys.filter(({ isRefused }) => isRefused),
        limitMs / 2,
        write,
      ))
    );
  }

  /** Stops at the first stage that shows a violation. The sweep comes first, so that a wrong length needs few keys. */
  *load(count: number): Coroutine {
    const { clients } = this.#trial;
    for (const end of new Set([Math.min(count, SWEEP_KEYS), count])) {
      if (this.#hasProof() || this.result.failure !== undefined) break;
      // The preflight has written more keys within this time.
      yield* this.write(end, 2 * BULK_LOAD_MS);
      yield* this.#readSample();
    }
    if (this.#trial.workload.deletes && !this.#hasProof() && this.result.failure === undefined) {
      yield* this.#deleteSome();
      yield* this.#readSample();
    }
    for (const client of clients.all) clients.moveTo(client);
  }

  *#deleteSome(): Coroutine {
    const { result } = this;
    const keys = this.#keys.filter((key, position) => key.isWritten && isToBeDeleted(position));
    yield* this.#runAndInsist(keys, 'a delete', function* (client, key, failures) {
      const answer = yield* key.delete(client, failures);
      if (answer.outcome === 'ok') result.deleted++;
      // A store may refuse to change anything.
      return { answer, isSettled: !answer.isTimeout };
    });
  }

  *#readSample(): Coroutine {
    if (!this.#isStrict) return;
    const isSweep = this.#end <= SWEEP_KEYS;
    const sample = this.#keys.filter((_, position) => isSweep || position % SAMPLED_ONE_IN === 0);
    const bulk = this;
    yield* this.#runAndInsist(sample, 'a read', function* (client, key, failures) {
      const answer = yield* bulk.#read(client, key, failures);
      return { answer, isSettled: answer === null || answer.outcome === 'ok' };
    });
    this.#recordWrongKeys([]);
  }

  /** No fault is in force yet, so a call that fails is repeated until the recovery time is over. */
  *#runAndInsist(keys: readonly SideKey[], call: string, attempt: Attempt): Coroutine {
    const { spec, system, clients } = this.#trial;
    const { clock } = system.world;
    const { nodes } = clients;
    const failingSince = new Map<SideKey, number>();
    yield* this.#runStage(keys, BULK_LOAD_MS, function* (client, key) {
      const since = clock.now();
      const { answer, isSettled } = yield* attempt(client, key, 0);
      if (!isSettled) failingSince.set(key, since);
      return answer;
    });
    if (failingSince.size === 0 || hasBackgroundFaults(spec)) return;
    const client = clients.all[0] as TrialClient;
    for (const [key, since] of failingSince) {
      for (let failures = 1, lateTries = 0; this.result.failure === undefined; failures++) {
        if (clock.now() > since + spec.recoveryMs * MS) lateTries++;
        const { answer, isSettled } = yield* attempt(client, key, failures);
        if (isSettled || answer === null) break;
        if (lateTries === nodes.length) this.result.failure = `${call} of ${key.key} ${describeAnswer(answer)}`;
        clients.reconnect(client, nodes[failures % nodes.length]);
        yield* sleep(clock, PROBE_PAUSE_NS);
      }
    }
    clients.reconnect(client);
  }

  /** Returns the last try of a read that never succeeded, or not through enough nodes, if there is one. */
  *check(nodes: readonly NodeId[], servingBeforeFaults?: ServingNodeCounts): Coroutine<UnreadableData | null> {
    const { spec, clients } = this.#trial;
    if (this.#hasProof()) return null;
    const bulk = this;
    const unread = new Set(this.#keys.filter(({ isWritten }) => isWritten));
    const limitMs = BULK_CHECK_MS + spec.recoveryMs;
    let failedCount = 0;
    /** The keys that one node failed to read, with the node that then did. */
    const moved = new Map<SideKey, NodeId>();
    yield* this.#runStage(this.#keys, limitMs, function* (client, key) {
      const { home } = client;
      const answer = yield* bulk.#read(client, key, 0, nodes);
      if (answer?.outcome === 'ok' && client.home !== home) moved.set(key, client.home);
      if (answer?.outcome === 'ok') unread.delete(key);
      else if (answer !== null) failedCount++;
      return answer;
    });
    // Each key whose reads failed gets all the patience of a final read, and so is recorded. They precede those for
    // which there was no time, which alone may stay unchecked.
    const insisted = this.#hasProof() ? [] : [...unread].slice(0, Math.max(WRONG_KEYS_MAX, failedCount));
    const isSuspect = ({ readCall }: SideKey): boolean =>
      !this.#hasProof() && countRequiredNodes(servingBeforeFaults, readCall, nodes) > 1;
    const suspects = [...moved].filter(([key]) => isSuspect(key)).slice(-SUSPECT_KEYS_MAX);
    this.#recordWrongKeys([...insisted, ...suspects.map(([key]) => key)]);
    this.result.unchecked = unread.size;
    for (const { readCall } of insisted) {
      const exchange = yield* readWithRetries(this.#trial, clients.all[0] as TrialClient, readCall, nodes);
      if (exchange.answer.outcome !== 'ok') return exchange;
      this.result.unchecked--;
    }
    if (suspects.length === 0) return null;
    for (const [{ key }] of suspects) clients.changedKeys.add(key);
    const answeredBy = new Map(suspects.map(([{ readCall }, node]) => [readCall, node]));
    return (yield* readThroughEachNode(this.#trial, nodes, answeredBy, servingBeforeFaults)).unreadable;
  }

  #hasProof(): boolean {
    return this.#isStrict && this.result.wrong > 0;
  }

  /** Null if enough keys are wrong already. */
  *#read(
    client: TrialClient,
    key: SideKey,
    earlierFailures: number,
    nodes = this.#trial.clients.nodes,
  ): Coroutine<ClientAnswer | null> {
    const { clients, system } = this.#trial;
    if (this.#isStrict && this.result.wrong >= WRONG_KEYS_MAX) return null;
    let answer = yield* key.read(client, earlierFailures);
    for (
      let failures = 1;
      answer.outcome !== 'ok' && key.isWritten && failures < READ_TRIES + nodes.length;
      failures++
    ) {
      if (failures > 1) yield* sleep(system.world.clock, PROBE_PAUSE_NS);
      if (failures > 1) clients.moveTo(client, nodes[(nodes.indexOf(client.home) + 1) % nodes.length]);
      answer = yield* key.read(client, Math.min(failures - 1, 2));
    }
    if (key.wrongResult !== undefined) this.result.wrong++;
    // Nothing shows that the store can read a key that it would not write.
    return key.isWritten ? answer : null;
  }

  /** A weaker model may allow an empty key, but never a value that nobody wrote. So such values come first. */
  #recordWrongKeys(others: readonly SideKey[]): void {
    const wrong = this.#keys.filter(({ wrongResult }) => wrongResult !== undefined);
    const isText = ({ wrongResult }: SideKey): number => Number(typeof wrongResult === 'string');
    const isFilled = ({ wrongResult }: SideKey): number => Number(wrongResult !== null);
    const first = wrong.sort((a, b) => isText(b) - isText(a) || isFilled(b) - isFilled(a)).slice(0, WRONG_KEYS_MAX);
    this.#trial.clients.recordLate([...first, ...others].flatMap((key) => key.takeUnrecorded()));
  }

  /**
   * The clients share the items. One whose call has failed follows the last that succeeded, or else tries the next
   * node. Afterwards each has a new process number, so that a process's operations stay in order however late they are
   * recorded.
   */
  *#runStage<Item>(
    items: readonly Item[],
    limitMs: number,
    act: (client: TrialClient, item: Item) => Coroutine<ClientAnswer | null>,
  ): Coroutine<ClientAnswer | 'time' | null> {
    const { clients, system } = this.#trial;
    const { clock } = system.world;
    const { nodes } = clients;
    const deadline = clock.now() + limitMs * MS;
    const pending = items.values();
    const working = clients.all.slice(0, CLIENTS_MAX);
    let stoppedBy: ClientAnswer | 'time' | null = null;
    let servingNode: NodeId | undefined;
    let failures = 0;
    yield* runConcurrently(
      working.map(function* (client) {
        for (const item of pending) {
          if (clock.now() > deadline) stoppedBy ??= 'time';
          if (stoppedBy !== null) return;
          const answer = yield* act(client, item);
          if (answer === null) continue;
          if (answer.outcome === 'ok') {
            servingNode = client.home;
            failures = 0;
            continue;
          }
          if (++failures >= FAILURES_PER_CLIENT_MAX * working.length) stoppedBy ??= answer;
          const nextNode = nodes[(nodes.indexOf(client.home) + 1) % nodes.length];
          clients.moveTo(client, servingNode === client.home ? nextNode : (servingNode ?? nextNode));
          // A store may only be busy.
          if (failures > working.length) yield* sleep(clock, PROBE_PAUSE_NS);
        }
      }),
    );
    for (const client of working) clients.reconnect(client);
    return stoppedBy;
  }
}

/**
 * The bulk keys: written before the faults, partly deleted again, and read at the end. They make a store grow its
 * tables, split its pages and merge them again. A sample is also read after each stage, because a restart may
 * repair what was lost in memory. With the workload `scan`, one scan must also return them all.
 */

import { listReads, rangeOf } from '../../history/declarations/keys-and-values.ts';
import { isDelete } from '../../history/declarations/questions.ts';
import { MS } from '../../history/time-units.ts';
import { joinWithAnd, pluralize } from '../../runtime/text.ts';
import { KEY_COUNT_MIN } from '../../systems/define/limits.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import type { NodeId } from '../../world/world.ts';
import type { TrialClient, TrialContext } from '../phases/clients.ts';
import { type Coroutine, runConcurrently, sleep } from '../phases/coroutine.ts';
import { readWithRetries } from '../phases/final-reads.ts';
import { buildMismatch } from '../phases/mismatch.ts';
import { type AnsweredCall, PROBE_PAUSE_NS, type ServingNodeCounts } from '../phases/probe.ts';
import { countRequiredNodes, readThroughEachNode, type UnreadableData } from '../phases/replica-reads.ts';
import { allowsStaleReads } from '../spec/expect.ts';
import { BRIEF_LOAD_MS, BULK_CHECK_MS, BULK_LOAD_MS } from '../spec/time-limit.ts';
import { hasBackgroundFaults } from '../spec/world-kind.ts';
import type { BulkResult } from './findings.ts';
import { type FailedCall, insist, type ShapeFailure, unlessOk } from './insist.ts';
import { describeLengths, limitsOf, roomForBulkKeys, suggestLimits } from './limits.ts';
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

/** One try of a call that has failed so often. Null if there is nothing to try. */
type Attempt = (client: TrialClient, key: SideKey, failures: number) => Coroutine<AnsweredCall | null>;

export class BulkKeys {
  readonly result: BulkResult = { written: 0, deleted: 0, wrong: 0 };
  /** The keys that the check of lengths has tried to write. */
  readonly testKeys: SideKey[] = [];
  readonly #trial: TrialContext;
  readonly #keys: SideKey[] = [];
  /** Keys that were written elsewhere, and that `check` reads too. */
  readonly #otherKeys: SideKey[] = [];
  /** Under a weaker model, a wrong answer may be allowed, and so must not end the check. */
  readonly #isStrict: boolean;

  constructor(trial: TrialContext) {
    this.#trial = trial;
    this.#isStrict = !allowsStaleReads(trial.spec.expect) && trial.spec.model === undefined;
  }

  /** About how many keys the trial has put into the store. */
  countStoredKeys(): number {
    return this.result.written + this.#countTestKeys() + this.#trial.clients.changedKeys.size;
  }

  #countTestKeys(): number {
    return this.testKeys.filter(({ isWritten }) => isWritten).length;
  }

  include(key: SideKey): void {
    this.#otherKeys.push(key);
  }

  /** Stops at the first stage that shows a violation. The sweep comes first, so that a wrong length needs few keys. */
  *load(wanted: number): Coroutine<ShapeFailure | null> {
    const { spec, clients, workload } = this.#trial;
    const count = Math.max(0, Math.min(wanted, roomForBulkKeys(limitsOf(spec)) - this.#countTestKeys()));
    // Followers may refuse writes.
    const [writer] = clients.changedAt.keys();
    for (const client of clients.all.slice(0, CLIENTS_MAX))
      if (!clients.changedAt.has(client.home)) clients.moveTo(client, writer);
    const stages = [
      this.#write(0, Math.min(count, SWEEP_KEYS)),
      ...(count > SWEEP_KEYS ? [this.#write(SWEEP_KEYS, count)] : []),
      ...(workload.deletes ? [this.#deleteSome()] : []),
    ];
    for (const stage of stages) {
      const failed = this.#hasProof() ? null : ((yield* stage) ?? (yield* this.#readSample()));
      const failure = failed && (yield* this.explain(failed));
      if (failure !== null) return failure;
    }
    for (const client of clients.all) clients.moveTo(client);
    return null;
  }

  /** Each length has been written before, so it is the number of keys that is new. Null if the call works after all. */
  *explain({ outage, ...failed }: FailedCall): Coroutine<ShapeFailure | null> {
    const trial = this.#trial;
    const { spec, clients } = trial;
    const { invocation } = failed;
    if (outage) return { outage };
    // The store has acknowledged this key, so no limit excuses its read.
    const unread = this.#keys.find(({ readCall }) => readCall === invocation);
    if (unread !== undefined) {
      clients.recordLate(unread.takeUnrecorded());
      const lastRoundStart = clients.invoked;
      const unreadable = unlessOk(
        yield* readWithRetries(trial, clients.all[0] as TrialClient, invocation, clients.nodes),
      );
      return unreadable && { finalReads: { lastRoundStart, keysRead: 0, unreadable, judgeOptions: null } };
    }
    const keyCount = this.countStoredKeys();
    const lengths = describeLengths(clients.shaped?.encoding.lengthsOf(invocation.key) ?? {});
    const sent = [...lengths, `${pluralize(keyCount, 'key')} in the store`];
    // A scan that fails shows only that its keys are too many.
    const found = {
      keyCount: rangeOf(invocation) === null ? keyCount : Math.max(KEY_COUNT_MIN, Math.ceil(keyCount / 2)),
    };
    const hint = isDelete(invocation) ? `it was sent with ${joinWithAnd(sent)}` : suggestLimits(spec, sent, found);
    return { clientMismatch: buildMismatch(trial, failed, undefined, hint) };
  }

  *#write(from: number, to: number): Coroutine<FailedCall | null> {
    const { result } = this;
    const scripted = new Set(this.#trial.spec.script?.map(({ key }) => key));
    const keys = Array.from({ length: to - from }, (_, at) => from + at)
      .map((position) => new SideKey(this.#trial, formatBulkKey(position), position + 1))
      .filter(({ key }) => !scripted.has(key));
    const tried = new Set<SideKey>();
    const failed = yield* this.#runAndInsist(keys, function* (client, key, failures) {
      tried.add(key);
      const written = yield* key.write(client, failures);
      if (key.isWritten) result.written++;
      return written;
    });
    for (const key of tried) this.#keys.push(key);
    result.unwritten = (result.unwritten ?? 0) + keys.length - tried.size;
    return failed;
  }

  *#deleteSome(): Coroutine<FailedCall | null> {
    const { result } = this;
    const keys = this.#keys.filter((key, position) => key.isWritten && !key.isUnsettled && isToBeDeleted(position));
    return yield* this.#runAndInsist(keys, function* (client, key, failures) {
      const deleted = yield* key.delete(client, failures);
      if (deleted.answer.outcome === 'ok') result.deleted++;
      return deleted;
    });
  }

  *#readSample(): Coroutine<FailedCall | null> {
    if (!this.#isStrict) return null;
    const isSweep = this.#keys.length <= SWEEP_KEYS;
    const sample = this.#keys.filter((_, position) => isSweep || position % SAMPLED_ONE_IN === 0);
    const failed = yield* this.#runAndInsist(sample, (client, key, failures) => this.#read(client, key, failures));
    this.#recordWrongKeys([]);
    if (failed !== null || hasBackgroundFaults(this.#trial.spec)) return failed;
    return yield* insist(this.#trial, (client, failures) => this.#scanAll(client, failures));
  }

  /** Returns the scan if it failed. A wrong one is recorded, with all the changes that it should have shown. */
  *#scanAll(client: TrialClient, failures: number): Coroutine<AnsweredCall | null> {
    const { clients } = this.#trial;
    const [first, last] = [this.#keys[0]?.readCall, this.#keys.at(-1)?.readCall];
    if (!first || !last || rangeOf(first) === null || !this.#isStrict || this.#hasProof()) return null;
    const invocation = { ...first, value: last.value };
    const { call, answer } = yield* clients.runAside(client, invocation, failures);
    clients.reconnect(client);
    if (answer.outcome !== 'ok') return { invocation, answer };
    const entries = listReads(call);
    const found = new Map(entries);
    const isAscending = entries.every(([key], at) => at === 0 || String(entries[at - 1]?.[0]) < String(key));
    if (isAscending && this.#keys.every((key) => key.mayHold(found.get(key.key) ?? null))) return null;
    this.result.wrong++;
    clients.recordLate([...this.#keys.flatMap((key) => key.takeUnrecorded()), call]);
    return null;
  }

  /** Unless the simulator's own faults are in force, each call must succeed. Returns the first that does not. */
  *#runAndInsist(keys: readonly SideKey[], attempt: Attempt): Coroutine<FailedCall | null> {
    const trial = this.#trial;
    const { clock } = trial.system.world;
    const endsAt = clock.now() + (trial.spec.onlyPreflight ? BRIEF_LOAD_MS : BULK_LOAD_MS) * MS;
    const pending = keys.values();
    for (;;) {
      const failedKeys: SideKey[] = [];
      const wasFailing = yield* this.#runStage(pending, endsAt, function* (client, key) {
        const exchange = yield* attempt(client, key, 0);
        if (exchange !== null && exchange.answer.outcome !== 'ok') failedKeys.push(key);
        return exchange?.answer ?? null;
      });
      if (hasBackgroundFaults(trial.spec)) return null;
      for (const key of failedKeys) {
        const failed = yield* insist(trial, function* (client, failures) {
          const exchange = yield* attempt(client, key, failures);
          return exchange && unlessOk(exchange);
        });
        if (failed !== null) return failed;
      }
      trial.clients.reconnect(trial.clients.all[0] as TrialClient);
      if (!wasFailing) return null;
    }
  }

  /** Returns the last try of a read that never succeeded, or not through enough nodes, if there is one. */
  *check(nodes: readonly NodeId[], servingBeforeFaults?: ServingNodeCounts): Coroutine<UnreadableData | null> {
    const { spec, system, clients, deadlines } = this.#trial;
    if (this.#hasProof()) return null;
    const bulk = this;
    const keys = [...this.#otherKeys, ...this.#keys];
    const unread = new Set(keys.filter(({ isWritten }) => isWritten));
    const endsAt = system.world.clock.now() + (BULK_CHECK_MS + spec.recoveryMs) * MS;
    let failedCount = 0;
    /** The keys that one node failed to read, with the node that then did. */
    const moved = new Map<SideKey, NodeId>();
    yield* this.#runStage(keys.values(), endsAt, function* (client, key) {
      const { home } = client;
      const answer = (yield* bulk.#read(client, key, 0, nodes))?.answer ?? null;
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
    const scanner = clients.all[0] as TrialClient;
    const failedScan = yield* deadlines.retry(function* (round) {
      if (round > 0) clients.moveTo(scanner, nodes[round % nodes.length]);
      return yield* bulk.#scanAll(scanner, round);
    });
    if (failedScan !== null || suspects.length === 0) return failedScan;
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
  ): Coroutine<AnsweredCall | null> {
    const { clients, system } = this.#trial;
    if (this.#isStrict && this.result.wrong >= WRONG_KEYS_MAX) return null;
    let read = yield* key.read(client, earlierFailures);
    for (
      let failures = 1;
      read.answer.outcome !== 'ok' && key.isWritten && failures < READ_TRIES + nodes.length;
      failures++
    ) {
      if (failures > 1) yield* sleep(system.world.clock, PROBE_PAUSE_NS);
      if (failures > 1) clients.moveTo(client, nodes[(nodes.indexOf(client.home) + 1) % nodes.length]);
      read = yield* key.read(client, Math.min(failures - 1, 2));
    }
    if (key.wrongResult !== undefined) this.result.wrong++;
    // Nothing shows that the store can read a key that it would not write.
    return key.isWritten ? read : null;
  }

  /** A weaker model may allow an empty key, but never a value that nobody wrote. So such values come first. */
  #recordWrongKeys(others: readonly SideKey[]): void {
    const wrong = [...this.#otherKeys, ...this.#keys].filter(({ wrongResult }) => wrongResult !== undefined);
    const isText = ({ wrongResult }: SideKey): number => Number(typeof wrongResult === 'string');
    const isFilled = ({ wrongResult }: SideKey): number => Number(wrongResult !== null);
    const first = wrong.sort((a, b) => isText(b) - isText(a) || isFilled(b) - isFilled(a)).slice(0, WRONG_KEYS_MAX);
    this.#trial.clients.recordLate([...first, ...others].flatMap((key) => key.takeUnrecorded()));
  }

  /**
   * The clients share the keys. One whose call has failed follows the last that succeeded, or else tries the next
   * node. Afterwards each has a new process number, so that a process's operations stay in order however late they are
   * recorded. Returns true if it stopped early because all calls failed.
   */
  *#runStage(
    pending: Iterator<SideKey>,
    endsAt: number,
    act: (client: TrialClient, key: SideKey) => Coroutine<ClientAnswer | null>,
  ): Coroutine<boolean> {
    const { clients, system } = this.#trial;
    const { clock } = system.world;
    const { nodes } = clients;
    const working = clients.all.slice(0, CLIENTS_MAX);
    let servingNode: NodeId | undefined;
    let failures = 0;
    let isFailing = false;
    yield* runConcurrently(
      working.map(function* (client) {
        while (!isFailing && clock.now() <= endsAt) {
          const { value: key } = pending.next();
          if (key === undefined) return;
          const answer = yield* act(client, key);
          if (answer === null) continue;
          if (answer.outcome === 'ok') {
            servingNode = client.home;
            failures = 0;
            continue;
          }
          isFailing ||= ++failures >= FAILURES_PER_CLIENT_MAX * working.length;
          const nextNode = nodes[(nodes.indexOf(client.home) + 1) % nodes.length];
          clients.moveTo(client, servingNode === client.home ? nextNode : (servingNode ?? nextNode));
          // A store may only be busy.
          if (failures > working.length) yield* sleep(clock, PROBE_PAUSE_NS);
        }
      }),
    );
    for (const client of working) clients.reconnect(client);
    return isFailing;
  }
}

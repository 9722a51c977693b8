/**
 * The clients of a trial. Every phase runs its operations through them, and they record each one in the history. As in
 * Jepsen, a client whose operation is indeterminate ('info') continues under a new process number. Unlike in Jepsen, a
 * reply that arrives after the timeout can still complete that operation.
 */

import { toRecordedCompletion } from '../../checker/models/mismatch.ts';
import type { UserModel } from '../../checker/models/user/user-model.ts';
import { isUnconditionalUpdate } from '../../checker/refusals.ts';
import { keysOf } from '../../history/declarations/keys-and-values.ts';
import { isReadOnlyOperation, mayHaveChangedNothing } from '../../history/declarations/questions.ts';
import { continueWatch, isWatch, isWatchAnswer } from '../../history/declarations/watches.ts';
import { endTimeOf, type Invocation, type MutableOperation, type Operation } from '../../history/operation.ts';
import type { Recorder } from '../../history/store/recorder.ts';
import { MS } from '../../history/time-units.ts';
import type { ClientAnswer, ClientIdentity, Connection, RunningSystem } from '../../systems/running-system.ts';
import type { WorkloadRun } from '../../workload/run.ts';
import type { NodeId } from '../../world/world.ts';
import { DataEncoding, withEncoding } from '../shapes/encoding.ts';
import type { ShapeFindings } from '../shapes/findings.ts';
import { sentShapesOf } from '../shapes/shapes.ts';
import { modelOf, systemOf } from '../spec/definitions.ts';
import { holdMsOf } from '../spec/hold-time.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { clientNodesOf } from '../spec/spec.ts';
import { checksForMissingData } from '../verdict/judging.ts';
import { awaitCallback, type Coroutine, runConcurrently } from './coroutine.ts';
import type { Deadlines } from './deadlines.ts';
import { LeaseHolders } from './lease-holders.ts';

export type DriverRecorder = Pick<Recorder, 'invoke' | 'complete' | 'fault' | 'overloaded'>;

/** An operation that ran without being recorded. */
export type SideCall = Omit<Operation, 'index'>;

/** What all phases of a trial work with. */
export interface TrialContext {
  readonly spec: CompleteSpec;
  readonly system: RunningSystem;
  readonly workload: WorkloadRun;
  readonly recorder: DriverRecorder;
  readonly clients: Clients;
  readonly deadlines: Deadlines;
}

/** One client. It gets a new process number with each new connection. */
export interface TrialClient {
  readonly number: number;
  /** The node that it connects to. */
  home: NodeId;
  process: number;
  connection: Connection;
  /** How many operations it has taken from the workload. */
  count: number;
  /** When its last operation was completed. */
  completedAt: number;
  /** The index of its operation in flight. */
  inFlightIndex: number | null;
  /** The watch that would continue the stream of its connection. */
  openWatch?: Invocation | undefined;
}

/** Without faults, allow time to try several nodes. */
const FAULT_FREE_TIMEOUT_MS = 1000;
/** Retries wait longer and longer, up to this, so that a busy machine is not mistaken for a dead store. */
const RETRY_TIMEOUT_MAX_MS = 8000;
/** Real timers may fire a little early. */
const TIMEOUT_SHARE_MIN = 0.9;

const UNANSWERED = { outcome: 'info', result: null, error: null, completedAt: null } as const;

export class Clients {
  readonly all: readonly TrialClient[];
  /** The initial members that take clients. */
  readonly nodes: readonly NodeId[];
  readonly counts = { ok: 0, fail: 0, info: 0 };
  /** The keys with an acknowledged change. Null stands for an object without keys. */
  readonly changedKeys = new Set<string | null>();
  /** For each node, when the latest change that it had to store, and acknowledged, was invoked. */
  readonly changedAt = new Map<NodeId, number>();
  /** For each client method, how many calls have failed since the last one that was answered. */
  readonly failuresInARow = new Map<string, number>();
  /** The first call that has met a bug in the client's own code, since this was last cleared. */
  firstMistake: { readonly invocation: Invocation; readonly answer: ClientAnswer; readonly at: number } | undefined;
  /** Sees each answer, before the client reconnects. */
  onAnswer: ((client: TrialClient, call: Invocation, invokedAt: number, answer: ClientAnswer) => void) | undefined;
  /** How many changes were acknowledged. */
  changeCount = 0;
  /** When the latest operation began. */
  lastInvokedAt = -1;
  /** How many operations were recorded. */
  invoked = 0;
  /** The completed operations, if the final reads need them to tell what is missing. */
  history: Operation[] = [];
  /** False once the history is complete. Later operations are left out of it. */
  recording = true;
  /** Those later operations, numbered as if they continued it. */
  readonly unrecorded: MutableOperation[] = [];
  /** The operations that a late reply has completed, by index, as they were when their clients gave up. */
  readonly timedOut = new Map<number, Operation>();
  /** For each operation that was redirected, by index, the node that its client had asked. */
  readonly redirectedFrom = new Map<number, NodeId>();
  /** Undefined if the trial's data is plain. */
  readonly shaped: ShapeFindings | undefined;
  readonly #trial: Omit<TrialContext, 'clients' | 'deadlines'>;
  readonly #model: string | UserModel;
  readonly #keepsHistory: boolean;
  readonly #leaseHolders: LeaseHolders | null;
  #startsCalls = true;
  #stopped = false;
  #acceptsLateWrites = true;
  #haveFinalReadsBegun = false;
  #onIdle: (() => void) | null = null;

  constructor(trial: Omit<TrialContext, 'clients' | 'deadlines'>) {
    this.#trial = trial;
    this.#model = modelOf(trial.spec);
    const shapes = sentShapesOf(trial.spec);
    const isForUserWorkload = trial.spec.shapes !== undefined && trial.workload.traits.hasOwnRules;
    this.shaped = shapes && { encoding: new DataEncoding(shapes, isForUserWorkload) };
    this.nodes = systemOf(trial.spec).roles
      ? clientNodesOf(trial.spec)
      : trial.system.world.nodes.slice(0, trial.spec.nodes);
    this.#keepsHistory = checksForMissingData(trial.spec);
    const holdMs = holdMsOf(trial.spec);
    this.#leaseHolders = holdMs === undefined ? null : new LeaseHolders(trial.system.world.clock, holdMs);
    this.all = Array.from({ length: trial.spec.clients }, (_, number) => {
      const home = this.#initialHomeOf(number);
      const connection = this.#connect({ client: number, process: number, home });
      return { number, home, process: number, connection, count: 0, completedAt: -1, inFlightIndex: null };
    });
  }

  /** Gives the client a new process number and a connection that shares no state with the old one. */
  reconnect(client: TrialClient, home = client.home): void {
    if (this.#leaseHolders === null) client.connection.close();
    else this.#leaseHolders.retire(client.connection);
    client.home = home;
    client.openWatch = undefined;
    client.process += this.all.length;
    client.connection = this.#connect({ client: client.number, process: client.process, home });
  }

  moveTo(client: TrialClient, home = this.#initialHomeOf(client.number)): void {
    if (client.home !== home) this.reconnect(client, home);
  }

  /**
   * Visits each node with a client that is connected to it. With fewer clients than nodes, a client visits several in
   * turn.
   */
  visitNodes(nodes: readonly NodeId[], act: (client: TrialClient) => Coroutine): Coroutine {
    const { world } = this.#trial.system;
    const clients = this;
    const nodeOrder = [...new Set([...this.nodes, ...world.nodes])];
    return runConcurrently(
      this.all.map(function* (client) {
        for (const node of nodes) {
          if (nodeOrder.indexOf(node) % clients.all.length !== client.number) continue;
          clients.moveTo(client, node);
          yield* act(client);
        }
      }),
    );
  }

  /** Runs and records one operation. */
  runOperation(
    client: TrialClient,
    invocation: Invocation,
    timeoutNs: number,
    done: (answer: ClientAnswer) => void,
  ): void {
    if (!this.#startsCalls) return;
    if (this.#leaseHolders?.wouldReenter(client.connection, invocation)) this.reconnect(client);
    const { system, recorder, workload } = this.#trial;
    const { clock } = system.world;
    // Two operations of one client must not share a timestamp, or they would count as concurrent.
    const invokedAt = Math.max(clock.now(), client.completedAt + 1);
    const { f, key, value } = invocation;
    const index = this.invoked;
    this.lastInvokedAt = invokedAt;
    const invokeRecord = { process: client.process, f, key, value, invokedAt, node: client.home };
    if (this.recording) {
      this.invoked++;
      client.inFlightIndex = recorder.invoke(invokeRecord);
    }
    const unrecorded = this.recording
      ? null
      : { ...invokeRecord, ...UNANSWERED, index: index + this.unrecorded.length };
    if (unrecorded !== null) this.unrecorded.push(unrecorded);
    let recorded: Operation | null = null;
    const onAnswer = (answer: ClientAnswer): void => {
      if (this.#stopped) return;
      const { outcome, result, error } = workload.onCompleted(client.number, invocation, answer);
      client.completedAt = Math.max(clock.now(), invokedAt);
      const completion = { outcome, result, error, completedAt: client.completedAt, node: this.#nodeToRecord(answer) };
      if (unrecorded !== null) Object.assign(unrecorded, completion);
      if (client.inFlightIndex !== null) {
        recorded = { index, ...invokeRecord, ...completion };
        this.#record(recorded);
        if (completion.node !== answer.node) this.redirectedFrom.set(index, answer.node);
      }
      client.inFlightIndex = null;
      this.#leaseHolders?.onAnswer(client.connection, invocation, completion);
      if (workload.traits.followsFeed && isWatch(invocation))
        client.openWatch = outcome === 'ok' && isWatchAnswer(result) ? continueWatch(invocation, result) : undefined;
      this.onAnswer?.(client, invocation, invokedAt, answer);
      if (answer.isMistake) this.firstMistake ??= { invocation, answer, at: client.completedAt };
      if (outcome === 'info') this.reconnect(client);
      this.failuresInARow.set(f, answer.outcome === 'ok' ? 0 : 1 + (this.failuresInARow.get(f) ?? 0));
      if (outcome === 'ok' && !isReadOnlyOperation(invocation)) {
        for (const changed of keysOf(invocation)) this.changedKeys.add(changed);
        this.changeCount++;
        if (!mayHaveChangedNothing(invocation, result)) this.changedAt.set(answer.node, invokedAt);
      }
      done(answer);
      this.#notifyIfIdle();
    };
    client.connection.invoke(this.#toRequest(invocation), timeoutNs, onAnswer, (answer) => {
      if (recorded !== null) this.#completeLate(client, recorded, answer);
    });
  }

  /** Like `runFaultFree`, but nothing is recorded or counted unless the call is passed to `recordLate`. */
  runAside(client: TrialClient, invocation: Invocation, failures = 0) {
    const { clock } = this.#trial.system.world;
    const { f, key, value } = invocation;
    return awaitCallback<{ readonly call: SideCall; readonly answer: ClientAnswer }>((done) => {
      if (!this.#startsCalls) return;
      const invokedAt = Math.max(clock.now(), client.completedAt + 1);
      client.connection.invoke(this.#toRequest(invocation), this.faultFreeTimeoutNs(failures), (answer) => {
        if (this.#stopped) return;
        const { outcome, result, error } = toRecordedCompletion(f, answer);
        const completedAt = Math.max(clock.now(), invokedAt);
        const { process } = client;
        client.completedAt = completedAt;
        if (outcome === 'info') this.reconnect(client);
        const call = {
          process,
          f,
          key,
          value,
          invokedAt,
          outcome,
          result,
          error,
          completedAt,
          node: this.#nodeToRecord(answer),
        };
        done({ call, answer: this.#markTimeout(answer, invokedAt, failures) });
      });
    });
  }

  /** Adds earlier operations to the history, which must have no later ones of their keys or their processes. */
  recordLate(calls: readonly SideCall[]): void {
    for (const call of calls.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
      const { process, f, key, value, invokedAt, node } = call;
      this.#trial.recorder.invoke({ process, f, key, value, invokedAt, node });
      this.#record({ ...call, index: this.invoked++ });
    }
  }

  /**
   * Some checkers expect the final reads to show every acknowledged write. For them, a write whose late reply arrives
   * from now on stays indeterminate.
   */
  beginFinalReads(): void {
    const { spec } = this.#trial;
    this.#haveFinalReadsBegun = true;
    this.#acceptsLateWrites = !checksForMissingData(spec) && typeof modelOf(spec) === 'string';
  }

  /** Runs an operation while no fault is active. Its timeout grows with the number of earlier `failures`. */
  runFaultFree(client: TrialClient, invocation: Invocation, failures = 0): Coroutine<ClientAnswer> {
    return awaitCallback((done) => {
      const invokedAt = this.#trial.system.world.clock.now();
      const onAnswer = (answer: ClientAnswer) => done(this.#markTimeout(answer, invokedAt, failures));
      this.runOperation(client, invocation, this.faultFreeTimeoutNs(failures), onAnswer);
    });
  }

  #markTimeout(answer: ClientAnswer, invokedAt: number, failures: number): ClientAnswer {
    const waitedNs = this.#trial.system.world.clock.now() - invokedAt;
    const isTimeout = answer.outcome !== 'ok' && waitedNs >= TIMEOUT_SHARE_MIN * this.faultFreeTimeoutNs(failures);
    return isTimeout ? { ...answer, isTimeout } : answer;
  }

  faultFreeTimeoutNs(failures = 0): number {
    const backoffTimeoutMs = Math.min(FAULT_FREE_TIMEOUT_MS * (1 + failures), RETRY_TIMEOUT_MAX_MS);
    return Math.max(this.#trial.spec.operationTimeoutMs, backoffTimeoutMs) * MS;
  }

  /** Waits until no operation is in flight. */
  awaitIdle(): Coroutine {
    return awaitCallback((done) => {
      this.#onIdle = done;
      this.#notifyIfIdle();
    });
  }

  /** Starts no more operations, and calls `done` once those in flight have been answered or have timed out. */
  drain(done: () => void): void {
    this.#startsCalls = false;
    this.#onIdle = done;
    this.#notifyIfIdle();
  }

  /** Starts no more operations. Those in flight keep an unknown outcome. */
  stop(): void {
    this.#startsCalls = false;
    this.#stopped = true;
    this.#leaseHolders?.stop();
    this.history = [];
  }

  #connect(identity: ClientIdentity): Connection {
    const { system } = this.#trial;
    const connection = system.connect(identity);
    return this.shaped === undefined ? connection : withEncoding(connection, this.shaped.encoding, system.world);
  }

  /**
   * The history names the node that answered. But the checkers of eventually consistent workloads expect a final read
   * of each node that it names, and a node may pass that read on. There, the read counts for the node that was asked.
   */
  #nodeToRecord({ node, redirectedTo = node }: ClientAnswer): NodeId {
    if (this.#trial.workload.agreesInMs === null) return redirectedTo;
    return this.#haveFinalReadsBegun || !this.nodes.includes(redirectedTo) ? node : redirectedTo;
  }

  #toRequest(invocation: Invocation): Invocation {
    return isUnconditionalUpdate(this.#model, invocation) ? { ...invocation, isUnconditional: true } : invocation;
  }

  #record(operation: Operation): void {
    const { index, outcome, result, error, node } = operation;
    this.#trial.recorder.complete(index, { outcome, result, error, completedAt: endTimeOf(operation), node });
    if (this.#keepsHistory) this.history[index] = operation;
    this.counts[outcome]++;
  }

  /**
   * Records a reply that arrived after its timeout. The client has continued under a new process number, so the
   * operation overlaps no other of its process.
   */
  #completeLate(client: TrialClient, timedOut: Operation, answer: ClientAnswer): void {
    const { system, workload } = this.#trial;
    const isChange = !isReadOnlyOperation(timedOut);
    // Once the history is complete, an answer may show writes that are not in it.
    if (this.#stopped || !this.recording) return;
    if (answer.outcome === 'info' || (isChange && !this.#acceptsLateWrites)) return;
    const completion = workload.onLateReply(client.number, timedOut, answer);
    this.timedOut.set(timedOut.index, timedOut);
    this.counts.info--;
    this.#record({ ...timedOut, ...completion, completedAt: system.world.clock.now() });
    if (completion.outcome === 'ok' && isChange) for (const key of keysOf(timedOut)) this.changedKeys.add(key);
  }

  #notifyIfIdle(): void {
    const done = this.#onIdle;
    if (done === null || this.all.some(({ inFlightIndex }) => inFlightIndex !== null)) return;
    this.#onIdle = null;
    done();
  }

  #initialHomeOf(client: number): NodeId {
    return this.nodes[client % this.nodes.length] as NodeId;
  }
}

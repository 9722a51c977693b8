/** The clients of a trial. Every phase runs its operations through them, and they record each one. */

import { endTimeOf, type Invocation, type MutableOperation, type Operation } from '../../history/operation.ts';
import type { Recorder } from '../../history/store/recorder.ts';
import { MS } from '../../history/time-units.ts';
import type { Answer, Connection, RunningSystem } from '../../systems/running-system.ts';
import { keysOf, onlyReads } from '../../workload/operation-kinds.ts';
import type { WorkloadRun } from '../../workload/run.ts';
import type { NodeId } from '../../world/world.ts';
import { modelOf, systemOf } from '../spec/definitions.ts';
import { holdMsOf } from '../spec/hold-time.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { clientNodesOf } from '../spec/spec.ts';
import { findsAbsences } from '../verdict/judging.ts';
import { LeaseHolders } from './lease-holders.ts';
import { type Steps, together, until } from './steps.ts';

export type DriverRecorder = Pick<Recorder, 'invoke' | 'complete' | 'fault' | 'overloaded'>;

/** What all phases of a trial work with. */
export interface Trial {
  readonly spec: CompleteSpec;
  readonly system: RunningSystem;
  readonly workload: WorkloadRun;
  readonly recorder: DriverRecorder;
  readonly clients: Clients;
}

/** One client. It gets a new process number with each new connection. */
export interface Client {
  readonly number: number;
  home: NodeId;
  process: number;
  connection: Connection;
  /** How many operations it has taken from the workload. */
  count: number;
  /** When its last operation was completed. */
  completedAt: number;
  /** The index of its operation in flight. */
  open: number | null;
}

/** Without faults, allow time to try several nodes. */
const CALM_TIMEOUT_MS = 1000;
/** Retries wait longer and longer, up to this, so that a busy machine is not mistaken for a dead store. */
const PATIENT_TIMEOUT_MS = 8000;

const UNANSWERED = { outcome: 'info', result: null, error: null, completedAt: null } as const;

export class Clients {
  readonly all: readonly Client[];
  /** The initial members that take clients. */
  readonly nodes: readonly NodeId[];
  readonly counts = { ok: 0, fail: 0, info: 0 };
  /** The keys with an acknowledged change. Null stands for an object without keys. */
  readonly changedKeys = new Set<string | null>();
  /** For each node, when the latest change that it acknowledged was invoked. */
  readonly changedAt = new Map<NodeId, number>();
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
  readonly #trial: Omit<Trial, 'clients'>;
  readonly #keepsHistory: boolean;
  readonly #holders: LeaseHolders | null;
  #stopped = false;
  #takesLateChanges = true;
  #onIdle: (() => void) | null = null;

  constructor(trial: Omit<Trial, 'clients'>) {
    this.#trial = trial;
    this.nodes = systemOf(trial.spec).roles
      ? clientNodesOf(trial.spec)
      : trial.system.world.nodes.slice(0, trial.spec.nodes);
    this.#keepsHistory = findsAbsences(trial.spec);
    const holdMs = holdMsOf(trial.spec);
    this.#holders = holdMs === undefined ? null : new LeaseHolders(trial.system.world.clock, holdMs);
    this.all = Array.from({ length: trial.spec.clients }, (_, number) => {
      const home = this.#firstHome(number);
      const connection = trial.system.connect({ client: number, process: number, home });
      return { number, home, process: number, connection, count: 0, completedAt: -1, open: null };
    });
  }

  /** Gives the client a new process number and a connection that shares no state with the old one. */
  reconnect(client: Client, home = client.home): void {
    if (this.#holders === null) client.connection.close();
    else this.#holders.retire(client.connection);
    client.home = home;
    client.process += this.all.length;
    client.connection = this.#trial.system.connect({ client: client.number, process: client.process, home });
  }

  moveTo(client: Client, home = this.#firstHome(client.number)): void {
    if (client.home !== home) this.reconnect(client, home);
  }

  /**
   * Visits each node with a client that is connected to it. With fewer clients than nodes, a client visits several in
   * turn.
   */
  visit(nodes: readonly NodeId[], act: (client: Client) => Steps): Steps {
    const { world } = this.#trial.system;
    const clients = this;
    const inTurn = [...new Set([...this.nodes, ...world.nodes])];
    return together(
      this.all.map(function* (client) {
        for (const node of nodes) {
          if (inTurn.indexOf(node) % clients.all.length !== client.number) continue;
          clients.moveTo(client, node);
          yield* act(client);
        }
      }),
    );
  }

  /** Runs and records one operation. */
  operate(
    client: Client,
    invocation: Invocation,
    timeoutNs: number,
    done: (answer: Answer) => void,
    toRecord = (answer: Answer) => answer,
  ): void {
    if (this.#stopped) return;
    if (this.#holders?.reenters(client.connection, invocation)) this.reconnect(client);
    const { system, recorder, workload } = this.#trial;
    const { clock } = system.world;
    // Two operations of one client must not share a timestamp, or they would count as concurrent.
    const invokedAt = Math.max(clock.now(), client.completedAt + 1);
    const { f, key, value } = invocation;
    const index = this.invoked;
    const begun = { process: client.process, f, key, value, invokedAt, node: client.home };
    if (this.recording) {
      this.invoked++;
      client.open = recorder.invoke(begun);
    }
    const unrecorded = this.recording ? null : { ...begun, ...UNANSWERED, index: index + this.unrecorded.length };
    if (unrecorded !== null) this.unrecorded.push(unrecorded);
    let recorded: Operation | null = null;
    const answered = (answer: Answer): void => {
      if (this.#stopped) return;
      const { outcome, result, error } = workload.completed(client.number, invocation, toRecord(answer));
      client.completedAt = Math.max(clock.now(), invokedAt);
      const completion = { outcome, result, error, completedAt: client.completedAt, node: answer.node };
      if (unrecorded !== null) Object.assign(unrecorded, completion);
      if (client.open !== null) {
        recorded = { index, ...begun, ...completion };
        this.#record(recorded);
      }
      client.open = null;
      this.#holders?.answered(client.connection, invocation, completion);
      if (outcome === 'info') this.reconnect(client);
      if (outcome === 'ok' && !onlyReads(invocation)) {
        for (const changed of keysOf(invocation)) this.changedKeys.add(changed);
        this.changedAt.set(answer.node, invokedAt);
      }
      done(answer);
      this.#tellIfIdle();
    };
    client.connection.invoke(invocation, timeoutNs, answered, (answer) => {
      if (recorded !== null) this.#completeLate(client, recorded, toRecord(answer));
    });
  }

  /**
   * Some judges expect the final reads to show every acknowledged change. For them, a change that is answered from
   * now on keeps its unknown outcome.
   */
  beginFinalReads(): void {
    const { spec } = this.#trial;
    this.#takesLateChanges = !findsAbsences(spec) && typeof modelOf(spec) === 'string';
  }

  /** Runs an operation while no fault is active. Its timeout grows with the number of earlier `failures`. */
  ask(client: Client, invocation: Invocation, failures = 0): Steps<Answer> {
    return until((done) => this.operate(client, invocation, this.calmTimeoutNs(failures), done));
  }

  calmTimeoutNs(failures = 0): number {
    const patienceMs = Math.min(CALM_TIMEOUT_MS * (1 + failures), PATIENT_TIMEOUT_MS);
    return Math.max(this.#trial.spec.operationTimeoutMs, patienceMs) * MS;
  }

  /** Waits until no operation is in flight. */
  idle(): Steps {
    return until((done) => {
      this.#onIdle = done;
      this.#tellIfIdle();
    });
  }

  /** Starts no more operations. Those in flight keep an unknown outcome. */
  stop(): void {
    this.#stopped = true;
    this.#holders?.stop();
    this.history = [];
  }

  #record(operation: Operation): void {
    const { index, outcome, result, error, node } = operation;
    this.#trial.recorder.complete(index, { outcome, result, error, completedAt: endTimeOf(operation), node });
    if (this.#keepsHistory) this.history[index] = operation;
    this.counts[outcome]++;
  }

  /** The client has gone on under a new process number, so the operation overlaps no other of its process. */
  #completeLate(client: Client, timedOut: Operation, answer: Answer): void {
    const { system, workload } = this.#trial;
    const isChange = !onlyReads(timedOut);
    // Once the history is complete, an answer may show writes that are not in it.
    if (this.#stopped || !this.recording) return;
    if (answer.outcome === 'info' || (isChange && !this.#takesLateChanges)) return;
    const completion = workload.completedLate(client.number, timedOut, answer);
    this.timedOut.set(timedOut.index, timedOut);
    this.counts.info--;
    this.#record({ ...timedOut, ...completion, completedAt: system.world.clock.now() });
    if (completion.outcome === 'ok' && isChange) for (const key of keysOf(timedOut)) this.changedKeys.add(key);
  }

  #tellIfIdle(): void {
    const done = this.#onIdle;
    if (done === null || this.all.some(({ open }) => open !== null)) return;
    this.#onIdle = null;
    done();
  }

  #firstHome(client: number): NodeId {
    return this.nodes[client % this.nodes.length] as NodeId;
  }
}

/**
 * What a client does in the main phase when its turn comes: it chooses a node, and runs the workload's next operation.
 *
 * A write to a write-once key may come before that operation, and a delete and reads of such keys after it. They take
 * no turns of their own, so the other keys keep their load, and an operation keeps its time slot when shrinking omits
 * others.
 */

import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { crashesNodes, delaysMessages } from '../../nemesis/lookup.ts';
import { currentLeader } from '../../nemesis/targets/targets.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import { buildDelete } from '../../workload/operation-kinds.ts';
import { usesImages } from '../images/moments.ts';
import { worldKindOf } from '../spec/world-kind.ts';
import { AgeingTurns, REST_NS } from './ageing-turns.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { LastWrites } from './last-writes.ts';
import { LeaderFollowing, mayFollowLeader } from './leader-following.ts';
import { ReadOnlyClients } from './read-only-clients.ts';
import { WriteOnceChecks } from './write-once-checks.ts';

const REREADS_PER_TURN_MAX = 4;

interface Phase {
  /** Whether clients speed up before some fault. */
  readonly hasRush: boolean;
  isOver(): boolean;
  /** Called before each operation, with the sequence number of its turn. */
  onCall(client: TrialClient, count: number): void;
}

interface ClientTurn {
  readonly client: TrialClient;
  readonly count: number;
  readonly burst: number | undefined;
  readonly done: () => void;
}

export class ClientTurns {
  /** Null unless the trial has images. */
  readonly ageing: AgeingTurns | null;
  readonly #trial: TrialContext;
  readonly #phase: Phase;
  readonly #readers: ReadOnlyClients;
  readonly #lastWrites: LastWrites | null;
  readonly #following: LeaderFollowing | null;
  readonly #writeOnce: WriteOnceChecks | null;

  constructor(trial: TrialContext, phase: Phase) {
    const { spec, system, workload, clients } = trial;
    const { isRegister, isAdjustable, writeOnceFunction } = workload.traits;
    const writesOnce = spec.writeOnceKeys && writeOnceFunction !== null && spec.schedule.some(isAbrupt);
    this.#trial = trial;
    this.#phase = phase;
    this.#readers = new ReadOnlyClients(trial);
    this.ageing = usesImages(spec) ? new AgeingTurns(trial) : null;
    this.#lastWrites = phase.hasRush && isRegister && isAdjustable ? new LastWrites() : null;
    this.#following = mayFollowLeader(trial) ? new LeaderFollowing(clients.nodes) : null;
    const sparesOperations = spec.examineReplicas !== undefined && worldKindOf(spec) === 'servers';
    this.#writeOnce = writesOnce ? new WriteOnceChecks(() => currentLeader(system), sparesOperations) : null;
  }

  /** A fault is about to begin. */
  onRush(index: number, rushNs: number): void {
    this.#readers.onRush(index, rushNs);
    this.#writeOnce?.openWindow();
  }

  /** A fault has begun or ended. */
  onFault(fault: FaultRecord): void {
    this.#readers.onFault(fault);
    this.ageing?.onFault(fault);
    if (isAbrupt(fault)) this.#writeOnce?.onFault(fault);
    if (fault.endedAt === null && crashesNodes(fault)) this.#lastWrites?.onCrash(this.#trial.system.world.clock.now());
  }

  /** Runs the client's next turn. It ends at the first operation that does not succeed. */
  run(client: TrialClient, burst: number | undefined, done: () => void): void {
    const { workload, clients, system } = this.#trial;
    const turn = { client, count: client.count++, burst, done };
    if (this.ageing?.mustRest(client)) return void system.world.clock.after(REST_NS, done);
    if (this.#following !== null)
      clients.moveTo(client, this.#following.chooseNode(client, this.#readers.mustRead(client)));
    // A read never waits behind a write, which would hang on a node that is cut off.
    const writesOnce =
      this.#writeOnce?.isWriteDue(client.home) &&
      !this.#readers.mustRead(client) &&
      workload.isChangeNext(client.number, turn.count, burst);
    const write = writesOnce ? workload.drawWriteOnce(client.number) : null;
    if (write === null) this.#runDrawnOperation(turn);
    else this.#runWriteOnce(turn, write);
  }

  #runWriteOnce(turn: ClientTurn, write: Invocation): void {
    const endWrite = this.#writeOnce?.beginWrite(turn.client.home, write);
    this.#call(turn, write, (answer) => {
      endWrite?.(answer);
      if (this.#mayContinue(answer)) this.#runDrawnOperation(turn);
      else turn.done();
    });
  }

  #runDrawnOperation(turn: ClientTurn): void {
    const { client, count, burst } = turn;
    const { workload, system } = this.#trial;
    const invocation =
      this.#buildRead(this.#lastWrites?.pickUnreadKey(client.number)) ??
      workload.next(client.number, count, this.#readers.mustRead(client), burst);
    const invokedAt = system.world.clock.now();
    this.#call(turn, invocation, (answer) => {
      if (answer.outcome === 'ok') this.#lastWrites?.onSuccess(invocation, invokedAt);
      const reread = (previous: ClientAnswer): void => this.#rereadKeys(turn, previous, REREADS_PER_TURN_MAX);
      const key = this.#mayDeleteAfter(invocation, answer) ? this.#writeOnce?.takeKeyToDelete() : undefined;
      if (key === undefined) reread(answer);
      else this.#call(turn, buildDelete(key), reread);
    });
  }

  /** Only an acknowledged delete proves anything, so it goes to a node that has just taken a change. */
  #mayDeleteAfter(invocation: Invocation, answer: ClientAnswer): boolean {
    const { spec, workload } = this.#trial;
    if (spec.examineReplicas === undefined || !workload.deletes) return false;
    return this.#mayContinue(answer) && !isReadOnlyOperation(invocation) && answer.result !== false;
  }

  #rereadKeys(turn: ClientTurn, previous: ClientAnswer, readsLeft: number): void {
    const mayRead = readsLeft > 0 && this.#mayContinue(previous);
    const key = mayRead ? this.#writeOnce?.takeUnreadKey(previous.node) : undefined;
    const read = this.#buildRead(key);
    if (key === undefined || read === undefined) turn.done();
    else
      this.#call(turn, read, (answer) => {
        if (answer.outcome !== 'ok') this.#writeOnce?.onReadFailed(key);
        this.#rereadKeys(turn, answer, readsLeft - 1);
      });
  }

  #mayContinue({ outcome }: ClientAnswer): boolean {
    return outcome === 'ok' && !this.#phase.isOver();
  }

  #buildRead(key: string | undefined): Invocation | undefined {
    return key === undefined ? undefined : this.#trial.workload.finalOperations([key])[0];
  }

  #call({ client, count }: ClientTurn, invocation: Invocation, done: (answer: ClientAnswer) => void): void {
    const { spec, system, clients } = this.#trial;
    const { nodes } = clients;
    const isRead = isReadOnlyOperation(invocation);
    this.#phase.onCall(client, count);
    const reportOutcome = system.world.witness?.operation(client.home, isRead ? 'reads' : 'writes');
    clients.runOperation(client, invocation, spec.operationTimeoutMs * MS, (answer) => {
      reportOutcome?.(answer.node, answer.outcome === 'ok');
      this.#readers.onAnswer(client, invocation, answer);
      // A follower may answer a compare-and-set that does not match.
      if (answer.outcome === 'ok' && !isRead && answer.result !== false) this.#writeOnce?.onChange(answer.node);
      if (answer.outcome === 'ok' && !isRead) this.ageing?.onChange(client);
      if (this.#following !== null) this.#following.onAnswer(client.home, invocation, answer);
      else if (spec.clientsMoveOn && answer.outcome === 'fail')
        clients.moveTo(client, nodes[(nodes.indexOf(client.home) + 1) % nodes.length]);
      done(answer);
    });
  }
}

/** Added latency causes no sudden change of state. A scheduled "slow:db" still counts, so that its seeds stay. */
const isAbrupt = ({ kind }: { readonly kind: string }): boolean => !delaysMessages(kind) || kind.includes(':');

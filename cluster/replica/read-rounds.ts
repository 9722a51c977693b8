/**
 * Linearizable reads without the log (ReadIndex; Raft dissertation, section 6.4), at any node. One confirmation is in
 * flight at a time; reads that arrive meanwhile share the next. A confirmed read waits until the machine has applied
 * its read index.
 */

import type { KvCommand } from '../kv/command.ts';
import type { KvMachine } from '../kv/machine.ts';
import type { Raft } from '../raft/raft.ts';
import type { RaftNodeId } from '../raft/types.ts';
import type { Requester, Responder } from './responder.ts';
import type { ReplicaRules } from './rules.ts';

interface Read {
  readonly to: Requester;
  readonly command: KvCommand;
}

interface Round {
  /** The id with which the Raft core reports this round as confirmed or refused. */
  readonly context: number;
  readonly reads: readonly Read[];
  ticks: number;
}

interface ConfirmedRound {
  readonly index: number;
  readonly reads: readonly Read[];
  ticks: number;
}

export class ReadRounds {
  readonly #responder: Responder;
  readonly #machine: KvMachine;
  readonly #rules: ReplicaRules;
  /** A read times out after waiting this many ticks for confirmation or for the state machine. */
  readonly #timeoutTicks: number;
  #waiting: Read[] = [];
  #round: Round | null = null;
  /** Reads in the order in which they were confirmed, which need not be index order. */
  #confirmed: ConfirmedRound[] = [];
  #lastContext = 0;
  #pending = 0;

  constructor(responder: Responder, machine: KvMachine, rules: ReplicaRules, timeoutTicks: number) {
    this.#responder = responder;
    this.#machine = machine;
    this.#rules = rules;
    this.#timeoutTicks = timeoutTicks;
  }

  get pending(): number {
    return this.#pending;
  }

  /** The lowest index that a confirmed read waits for; Infinity if none waits. */
  get awaitedIndex(): number {
    return Math.min(...this.#confirmed.map(({ index }) => index));
  }

  add(to: Requester, command: KvCommand): void {
    this.#waiting.push({ to, command });
    this.#pending++;
  }

  /** Whether `begin` would ask Raft for a confirmation. */
  get isDue(): boolean {
    return this.#round === null && this.#waiting.length > 0;
  }

  begin(raft: Raft): void {
    if (!this.isDue) return;
    this.#round = { context: ++this.#lastContext, reads: this.#waiting, ticks: 0 };
    this.#waiting = [];
    raft.readIndex(this.#round.context);
  }

  onConfirmed(context: number, index: number, appliedIndex: number): void {
    const round = this.#endRound(context);
    if (round === null) return;
    if (index <= appliedIndex) this.#serve(round.reads);
    else this.#confirmed.push({ index, reads: round.reads, ticks: 0 });
  }

  onRefused(context: number, leader: RaftNodeId | null): void {
    const round = this.#endRound(context);
    if (round === null) return;
    const message = leader === null ? 'no leader is known' : 'the leader changed';
    this.#fail(round.reads, `the read could not be confirmed: ${message}`);
  }

  /** The machine has applied everything up to this index. */
  onApplied(appliedIndex: number): void {
    if (this.#confirmed.length === 0) return;
    const waiting = this.#confirmed;
    this.#confirmed = [];
    for (const confirmed of waiting) {
      if (confirmed.index <= appliedIndex) this.#serve(confirmed.reads);
      else this.#confirmed.push(confirmed);
    }
  }

  tick(count: number): void {
    if (this.#round !== null) {
      this.#round.ticks += count;
      if (this.#round.ticks > this.#timeoutTicks) this.onRefused(this.#round.context, null);
    }
    if (this.#confirmed.length === 0) return;
    for (const confirmed of this.#confirmed) confirmed.ticks += count;
    const expired = this.#confirmed.filter((confirmed) => confirmed.ticks > this.#timeoutTicks);
    if (expired.length === 0) return;
    this.#confirmed = this.#confirmed.filter((confirmed) => confirmed.ticks <= this.#timeoutTicks);
    for (const { reads } of expired) this.#fail(reads, 'this node lags behind and did not catch up in time');
  }

  /** Ticks until a pending read times out. */
  ticksUntilDue(): number {
    let oldest = this.#round === null ? Number.NEGATIVE_INFINITY : this.#round.ticks;
    for (const { ticks } of this.#confirmed) oldest = Math.max(oldest, ticks);
    return this.#timeoutTicks + 1 - oldest;
  }

  /** Ends the current round if it has this context. Replies to abandoned rounds are ignored. */
  #endRound(context: number): Round | null {
    const round = this.#round;
    if (round?.context !== context) return null;
    this.#round = null;
    return round;
  }

  #serve(reads: readonly Read[]): void {
    this.#pending -= reads.length;
    for (const { to, command } of reads) this.#responder.sendResult(to, this.#machine.read(command));
  }

  #fail(reads: readonly Read[], message: string): void {
    if (this.#rules.refusalFreesRead) this.#pending -= reads.length;
    for (const { to } of reads) this.#responder.sendError(to, 'unavailable', true, message);
  }
}

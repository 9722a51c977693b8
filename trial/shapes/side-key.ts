/**
 * A key that is written once, perhaps replaced or deleted, and otherwise only read. Its operations stay out of the
 * history unless an answer looks wrong. They are then recorded with their true times, and the usual checker decides.
 */

import { listReads, rangeOf } from '../../history/declarations/keys-and-values.ts';
import type { Invocation, Json } from '../../history/operation.ts';
import { buildDelete } from '../../workload/operation-kinds.ts';
import type { Clients, SideCall, TrialClient, TrialContext } from '../phases/clients.ts';
import type { Coroutine } from '../phases/coroutine.ts';
import type { AnsweredCall } from '../phases/probe.ts';
import { FIRST_SHORT_VALUE } from './encoding.ts';

export class SideKey {
  readonly key: string;
  /** A read, or a scan that holds only this key. */
  readonly readCall: Invocation;
  /** Whether the store has acknowledged the write. */
  isWritten = false;
  /** An earlier try of the write had an unknown outcome, so it could still follow a later change. */
  isUnsettled = false;
  /** An answer that no outcome of the earlier changes explains. */
  wrongResult: Json | undefined;
  readonly #value: number;
  readonly #clients: Clients;
  /** What a read may find. A change with an unknown outcome may take effect at any time, or never. */
  #possible: readonly Json[] = [null];
  #unrecorded: SideCall[] = [];

  constructor({ clients, workload }: TrialContext, group: string, value: number) {
    this.#clients = clients;
    this.readCall = workload.finalOperations([group])[0] as Invocation;
    this.key = this.readCall.key as string;
    this.#value = value;
  }

  *write(client: TrialClient, failures = 0): Coroutine<AnsweredCall> {
    // The checker tells writes apart by their values, and an earlier try with the same value adds nothing.
    this.#unrecorded = this.#unrecorded.filter(({ value }) => value !== this.#value);
    const written = yield* this.#change(
      client,
      { f: 'write', key: this.key, value: this.#value },
      this.#value,
      failures,
    );
    this.isWritten = written.answer.outcome === 'ok';
    this.isUnsettled ||= written.answer.outcome === 'info';
    return written;
  }

  /** Writes one of the values that stay short whatever lengths the key has. */
  writeShort(client: TrialClient, failures: number, turn: number): Coroutine<AnsweredCall> {
    const value = FIRST_SHORT_VALUE + turn;
    return this.#change(client, { f: 'write', key: this.key, value }, value, failures);
  }

  /** Only for a key that is written and settled. */
  delete(client: TrialClient, failures = 0): Coroutine<AnsweredCall> {
    return this.#change(client, buildDelete(this.key), null, failures);
  }

  /** A compare-and-set from the written value to another. Only for a key that is written and settled. */
  *replace(client: TrialClient, failures: number): Coroutine<AnsweredCall> {
    const next = this.#value + 1;
    const replaced = yield* this.#change(
      client,
      { f: 'cas', key: this.key, value: [this.#value, next] },
      next,
      failures,
    );
    if (replaced.answer.outcome === 'ok' && replaced.answer.result === false) this.wrongResult = false;
    return replaced;
  }

  *read(client: TrialClient, failures = 0): Coroutine<AnsweredCall> {
    const { call, answer } = yield* this.#clients.runAside(client, this.readCall, failures);
    const found = rangeOf(call) === null ? answer.result : this.#findInScan(call);
    if (answer.outcome === 'ok' && !this.mayHold(found)) {
      this.wrongResult = found;
      this.#unrecorded.push(call);
    }
    return { invocation: this.readCall, answer };
  }

  mayHold(value: Json): boolean {
    return this.#possible.includes(value);
  }

  /** The changes and the wrong reads that the history does not have yet. */
  takeUnrecorded(): SideCall[] {
    return this.#unrecorded.splice(0);
  }

  /** The whole answer, if that has any other key. */
  #findInScan(call: SideCall): Json {
    const [[key, value] = [this.key, null], ...others] = listReads(call);
    return key === this.key && others.length === 0 ? value : call.result;
  }

  *#change(client: TrialClient, invocation: Invocation, after: Json, failures = 0): Coroutine<AnsweredCall> {
    const { call, answer } = yield* this.#clients.runAside(client, invocation, failures);
    this.#unrecorded.push(call);
    if (call.outcome === 'ok') this.#possible = [after];
    if (call.outcome === 'info') this.#possible = [...this.#possible, after];
    return { invocation, answer };
  }
}

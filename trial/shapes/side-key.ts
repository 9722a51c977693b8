/**
 * A key that is written once, perhaps replaced or deleted, and otherwise only read. Its operations stay out of the
 * history unless an answer looks wrong. They are then recorded with their true times, and the usual checker decides.
 */

import type { Invocation, Json } from '../../history/operation.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import { buildDelete } from '../../workload/operation-kinds.ts';
import type { Clients, SideCall, TrialClient } from '../phases/clients.ts';
import type { Coroutine } from '../phases/coroutine.ts';

export class SideKey {
  readonly key: string;
  readonly readCall: Invocation;
  /** Whether the store has acknowledged the write. */
  isWritten = false;
  /** The write has definitely failed, so it may be sent again. */
  isRefused = false;
  /** An answer that no outcome of the earlier changes explains. */
  wrongResult: Json | undefined;
  readonly #value: number;
  readonly #clients: Clients;
  /** What a read may find. A change with an unknown outcome may take effect at any time, or never. */
  #possible: readonly Json[] = [null];
  #unrecorded: SideCall[] = [];

  constructor(clients: Clients, key: string, value: number) {
    this.#clients = clients;
    this.key = key;
    this.#value = value;
    this.readCall = { f: 'read', key, value: null };
  }

  *write(client: TrialClient, failures = 0): Coroutine<ClientAnswer> {
    // The checker tells writes apart by their values, and a refused one with the same value proves nothing.
    this.#unrecorded = [];
    const call = { f: 'write', key: this.key, value: this.#value };
    const answer = yield* this.#change(client, call, this.#value, failures);
    this.isWritten = answer.outcome === 'ok';
    this.isRefused = answer.outcome === 'fail';
    return answer;
  }

  /** Only for a key that `isWritten`: a write with an unknown outcome could still follow the delete. */
  delete(client: TrialClient, failures = 0): Coroutine<ClientAnswer> {
    return this.#change(client, buildDelete(this.key), null, failures);
  }

  /** A compare-and-set from the written value to another. Only for a key that `isWritten`. */
  *replace(client: TrialClient, failures: number): Coroutine<ClientAnswer> {
    const next = this.#value + 1;
    const answer = yield* this.#change(client, { f: 'cas', key: this.key, value: [this.#value, next] }, next, failures);
    if (answer.outcome === 'ok' && answer.result === false) this.wrongResult = false;
    return answer;
  }

  *read(client: TrialClient, failures = 0): Coroutine<ClientAnswer> {
    const { call, answer } = yield* this.#clients.runAside(client, this.readCall, failures);
    if (answer.outcome === 'ok' && !this.#possible.includes(answer.result)) {
      this.wrongResult = answer.result;
      this.#unrecorded.push(call);
    }
    return answer;
  }

  /** The changes and the wrong reads that the history does not have yet. */
  takeUnrecorded(): SideCall[] {
    return this.#unrecorded.splice(0);
  }

  *#change(client: TrialClient, invocation: Invocation, after: Json, failures = 0): Coroutine<ClientAnswer> {
    const { call, answer } = yield* this.#clients.runAside(client, invocation, failures);
    this.#unrecorded.push(call);
    if (call.outcome === 'ok') this.#possible = [after];
    if (call.outcome === 'info') this.#possible = [...this.#possible, after];
    return answer;
  }
}

/**
 * The invocations in a file of events that still wait for their completions. Usually a client has one at a time. A call
 * is "detached" if it names no client, or if its client has gone on to another call. Only its id can then pair it.
 */

import type { Json, MutableOperation } from '../../operation.ts';
import type { RecordFields } from '../dialect/fields.ts';
import type { ClientId } from './builder.ts';

export type CallId = string | number;

/** `position` is that of its operation, or IDLE once it is complete. */
export interface Call {
  readonly clientId: ClientId;
  id: CallId | undefined;
  position: number;
  f: string;
  invokedValue: Json;
  operation: MutableOperation | undefined;
}

export const IDLE = -1;

export function readCallId({ plan, values }: RecordFields): CallId | undefined {
  const id = plan.callId && values[plan.callId.at];
  return typeof id === 'string' || typeof id === 'number' ? id : undefined;
}

export class OpenCalls {
  /** The latest call of each client that has an invocation in the file. The object is reused for its next call. */
  readonly latest: { [clientId: string]: Call | undefined } = Object.create(null);
  /** Clients may number their calls independently, so several calls can have one id. */
  readonly #detached = new Map<CallId, Call[]>();

  get open(): Call[] {
    const calls = [...Object.values(this.latest), ...this.#detached.values()].flat();
    return calls.filter((call): call is Call => call !== undefined && call.position !== IDLE);
  }

  /** The open calls with this id: those of one client, or of all if none is named. */
  findById(id: CallId, clientId: ClientId): Call[] {
    const latest = clientId === undefined ? Object.values(this.latest) : [this.latest[clientId]];
    return [...latest, ...(this.#detached.get(id) ?? [])].filter(
      (call): call is Call =>
        call?.id === id && call.position !== IDLE && (clientId === undefined || call.clientId === clientId),
    );
  }

  /** Returns an idle call for the client's next invocation, and detaches the one that it still has open. */
  begin(clientId: ClientId, id: CallId | undefined): Call {
    const previous = clientId === undefined ? undefined : this.latest[clientId];
    if (previous?.position === IDLE) {
      previous.id = id;
      return previous;
    }
    const call: Call = { clientId, id, position: IDLE, f: '', invokedValue: null, operation: undefined };
    const detached = clientId === undefined ? call : previous;
    if (detached?.id !== undefined) this.#detached.getOrInsert(detached.id, []).push(detached);
    if (clientId !== undefined) this.latest[clientId] = call;
    return call;
  }

  /** Forgets a call if it is detached, and returns whether it was. */
  removeDetached(call: Call): boolean {
    const calls = this.#detached.get(call.id as CallId);
    if (!calls?.includes(call)) return false;
    calls.splice(calls.indexOf(call), 1);
    if (calls.length === 0) this.#detached.delete(call.id as CallId);
    return true;
  }
}

/** Adapts a user's promise-based client to a callback-based connection, and maps its results and errors to outcomes. */

import type { Invocation, Json } from '../../../history/operation.ts';
import { returnsFoundValue } from '../../../history/operation-names.ts';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import { findErrorLocation } from '../../../runtime/user-code/user-file.ts';
import { messageOf } from '../../../runtime/user-code/user-results.ts';
import type { Clock, NodeId } from '../../../world/world.ts';
import type { Answer, Connection } from '../../running-system.ts';
import type { Client, TransactionStep } from '../system.ts';
import { type CallOutcome, failedCall, jsonOf, NonsenseError, outcomeOfCall, outcomeOfDelete } from './call-outcome.ts';
import { isMistake, watchingFetch } from './client-mistakes.ts';
import type { TextValues } from './text-values.ts';

type Outcome = Omit<Answer, 'node'>;

/** A client that has refused this many operations in a row may have lost its connection, so it is replaced. */
const REFUSALS_MAX = 10;

/** Names of the operations that a client can do. */
export function operationsOf(client: Client): ReadonlySet<string> {
  const names = new Set<string>();
  for (let part: object = client; part !== Object.prototype && part !== null; part = Object.getPrototypeOf(part))
    for (const name of Object.getOwnPropertyNames(part))
      if (typeof client[name] === 'function' && name !== 'constructor' && name !== 'close') names.add(name);
  return names;
}

/** Connects a client, which calls `turnsTo` when it switches to another node. */
export type Connect = (turnsTo: (node: NodeId) => void) => Promise<Client>;

/** Learns how the clients of each node fare. */
export interface ClientWatcher {
  answered(home: NodeId, answer: Answer): void;
  closing(home: NodeId, closed: Promise<unknown>): void;
}

export interface ConnectionSettings {
  /** Is prepended to keys in the system, but not in the history. */
  readonly prefix?: string;
  /** The folder of the system file, and the place of its `client`. */
  readonly folder?: string;
  readonly place?: string | undefined;
  readonly watcher?: ClientWatcher;
  readonly texts?: TextValues;
  /** True for a node that Ordeal has emptied. What it answers before it is a member says nothing about the store. */
  isJoining?(node: NodeId): boolean;
}

export class UserConnection implements Connection {
  readonly #clock: Clock;
  readonly #home: NodeId;
  /** The node that the client is currently using. */
  #node: NodeId;
  readonly #connect: Connect;
  readonly #onNonsense: (reason: Reason) => void;
  readonly #settings: ConnectionSettings;
  #client: Promise<Client> | null = null;
  #refusals = 0;

  /** `connect` is called on first use. */
  constructor(
    clock: Clock,
    home: NodeId,
    connect: Connect,
    onNonsense: (reason: Reason) => void,
    settings: ConnectionSettings = {},
  ) {
    this.#clock = clock;
    this.#home = home;
    this.#node = home;
    this.#connect = connect;
    this.#onNonsense = onNonsense;
    this.#settings = settings;
  }

  open(timeoutNs: number, done: (opened: boolean) => void): void {
    this.#withinTime(this.#connected(), timeoutNs, (settled) => done(settled !== null && 'value' in settled));
  }

  invoke(operation: Invocation, timeoutNs: number, done: (answer: Answer) => void): void {
    const { prefix = '', folder = '.', place: clientPlace, watcher, texts } = this.#settings;
    const tell = (outcome: Outcome): void => {
      this.#refusals = outcome.outcome === 'fail' ? this.#refusals + 1 : 0;
      if (this.#refusals > 0 && this.#refusals % REFUSALS_MAX === 0) this.close();
      const answer = { ...outcome, node: this.#node };
      watcher?.answered(this.#home, answer);
      done(answer);
    };
    const deadline = this.#clock.now() + timeoutNs;
    this.#withinTime(this.#connected(), timeoutNs, (connected) => {
      // Without a connection nothing was sent, so the operation definitely failed.
      const unsent = { outcome: 'fail', result: null, place: clientPlace } as const;
      if (connected === null)
        return tell({ ...unsent, error: 'timeout: client() has not returned', noClient: 'waiting' });
      if ('error' in connected) {
        const { error } = connected;
        const place = findErrorLocation(error, folder) ?? clientPlace;
        return tell({ ...unsent, error: messageOf(error), noClient: 'threw', place, isMistake: isMistake(error) });
      }
      if (this.#settings.isJoining?.(this.#node))
        return tell({ outcome: 'fail', result: null, error: `not sent: ${this.#node} has not joined yet` });
      texts?.invoked(operation);
      const answered = answerOf(connected.value, operation, prefix);
      this.#withinTime(answered, deadline - this.#clock.now(), (settled) => {
        if (settled === null) return tell({ outcome: 'info', result: null, error: 'timeout: no answer' });
        const { thrown, body, ...outcome } = 'value' in settled ? settled.value : failedCall(settled.error);
        if (thrown instanceof NonsenseError) this.#onNonsense(thrown.reason);
        const result = texts?.resultOf(operation, outcome.result, body) ?? outcome.result;
        if (outcome.outcome !== 'info') return tell({ ...outcome, result });
        const place = findErrorLocation(thrown, folder) ?? undefined;
        tell({ ...outcome, place, ...(isMistake(thrown) && { isMistake: true }) });
      });
    });
  }

  close(): void {
    // Errors from closing a retired client do not end the trial.
    const close = (client: Client): Promise<unknown> => {
      const closed = (async () => client.close?.())();
      this.#settings.watcher?.closing(this.#home, closed);
      return closed;
    };
    this.#client?.then(close).catch(() => {});
    this.#client = null;
  }

  #connected(): Promise<Client> {
    if (this.#client === null) this.#node = this.#home;
    this.#client ??= this.#connect((node) => {
      this.#node = node;
    });
    const { promise } = { promise: this.#client };
    // A later operation tries again.
    promise.catch(() => {
      if (this.#client === promise) this.#client = null;
    });
    return promise;
  }

  /** Calls `done` exactly once, with null on timeout. */
  #withinTime<T>(
    promise: Promise<T>,
    timeoutNs: number,
    done: (settled: { readonly value: T } | { readonly error: unknown } | null) => void,
  ): void {
    let open = true;
    const settle = (settled: Parameters<typeof done>[0]): void => {
      if (!open) return;
      open = false;
      cancel();
      done(settled);
    };
    const cancel = this.#clock.after(Math.max(0, timeoutNs), () => settle(null));
    promise.then(
      (value) => settle({ value }),
      (error: unknown) => settle({ error }),
    );
  }
}

/** Calls the client's method. Rejects if the method throws. */
async function answerOf(client: Client, invocation: Invocation, prefix: string): Promise<CallOutcome> {
  const { f, key, value, ignoresResult } = invocation;
  const method = client[f] as ((...given: unknown[]) => unknown) | undefined;
  if (typeof method !== 'function') throw new NonsenseError(because('method-missing', { name: f }));
  const renames = f === 'txn' && prefix !== '';
  // The argument is copied, because a method may fill its results into it.
  const given = renames ? renamed(value, (step) => prefix + step) : jsonOf(value, 'the workload');
  const values = f === 'cas' && Array.isArray(given) ? given : given === null ? [] : [given];
  const call = (): unknown => method.apply(client, key === null ? values : [prefix + key, ...values]);
  if (ignoresResult) return outcomeOfDelete(await watchingFetch(call, 'delete'));
  const answer = await outcomeOfCall(f, await watchingFetch(call, returnsFoundValue(f) ? 'read' : 'change'));
  if (!renames || answer.outcome !== 'ok') return answer;
  return { ...answer, result: renamed(answer.result, (step) => step.slice(prefix.length)) };
}

/** Renames the keys in a transaction's steps. */
function renamed(steps: Json, rename: (key: string) => string): Json {
  return (steps as readonly TransactionStep[]).map(([f, key, value]) => [f, rename(key), value]);
}

/** Adapts a user's promise-based client to a callback-based connection, and maps its results and errors to outcomes. */

import { replaceInArgument } from '../../../history/declarations/keys-and-values.ts';
import {
  isReadOnlyOperation,
  listMethodArguments,
  reportsFoundValue,
} from '../../../history/declarations/questions.ts';
import { type Invocation, isRecord, type Json } from '../../../history/operation.ts';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import { findErrorLocation } from '../../../runtime/user-code/user-file.ts';
import { messageOf } from '../../../runtime/user-code/user-results.ts';
import type { Clock, NodeId } from '../../../world/world.ts';
import type { ClientAnswer, Connection } from '../../running-system.ts';
import type { Client } from '../system.ts';
import {
  type CallOutcome,
  NonsenseError,
  outcomeOfCall,
  outcomeOfDelete,
  outcomeOfError,
  toStrictJson,
} from './call-outcome.ts';
import { callWatchingFetch, classifyClientError } from './client-mistakes.ts';
import { isHttpUrl } from './node-addresses.ts';
import { RedirectWatch } from './redirects.ts';
import type { TextValues } from './text-values.ts';

type Outcome = Omit<ClientAnswer, 'node'>;

/** A client that has refused this many operations in a row may have lost its connection, so it is replaced. */
const CONSECUTIVE_FAILURES_MAX = 10;

/** Names of the operations that a client can do. */
export function listOperations(client: Client): ReadonlySet<string> {
  const names = new Set<string>();
  for (let owner: object = client; owner !== Object.prototype && owner !== null; owner = Object.getPrototypeOf(owner))
    for (const name of Object.getOwnPropertyNames(owner))
      if (typeof client[name] === 'function' && name !== 'constructor' && name !== 'close') names.add(name);
  return names;
}

/** Connects a client, which calls `turnsTo` when it switches to another node, or is redirected to a URL. */
export type ConnectClient = (turnsTo: (node: NodeId) => void) => Promise<Client>;

/** Observes the clients' answers and `close()` calls. `home` is the node that a client contacts first. */
export interface ClientWatcher {
  onAnswer(home: NodeId, answer: ClientAnswer): void;
  onClosing(home: NodeId, closed: Promise<unknown>): void;
}

export interface ConnectionSettings {
  /** Is prepended to keys in the system, but not in the history. */
  readonly prefix?: string;
  /** The folder of the system file. */
  readonly folder?: string;
  /** The source location of the file's `client` function. */
  readonly clientLocation?: string | undefined;
  readonly watcher?: ClientWatcher;
  readonly texts?: TextValues;
  /** True for a node that Ordeal has emptied. What it answers before it is a member says nothing about the store. */
  isJoining?(node: NodeId): boolean;
  /** True from a node's crash until it is ready again. */
  isDown?(node: NodeId): boolean;
  findNode?(url: string): NodeId | undefined;
}

export class UserConnection implements Connection {
  readonly #clock: Clock;
  readonly #home: NodeId;
  /** The node that the client is currently using. */
  #node: NodeId;
  /** The node at the URL from which the current operation got its answer, if that is another. */
  #redirectedTo: NodeId | undefined;
  readonly #connect: ConnectClient;
  readonly #onInvalidResult: (reason: Reason) => void;
  readonly #settings: ConnectionSettings;
  #client: Promise<Client> | null = null;
  #consecutiveFailures = 0;

  /** `connect` is called on first use. */
  constructor(
    clock: Clock,
    home: NodeId,
    connect: ConnectClient,
    onInvalidResult: (reason: Reason) => void,
    settings: ConnectionSettings = {},
  ) {
    this.#clock = clock;
    this.#home = home;
    this.#node = home;
    this.#connect = connect;
    this.#onInvalidResult = onInvalidResult;
    this.#settings = settings;
  }

  open(timeoutNs: number, done: (opened: boolean) => void): void {
    this.#awaitWithTimeout(this.#ensureConnected(), timeoutNs, (settled) =>
      done(settled !== null && 'value' in settled),
    );
  }

  invoke(operation: Invocation, timeoutNs: number, done: (answer: ClientAnswer) => void): void {
    const { prefix = '', folder = '.', clientLocation, watcher, texts } = this.#settings;
    this.#redirectedTo = undefined;
    const complete = (outcome: Outcome): void => {
      this.#consecutiveFailures = outcome.outcome === 'fail' ? this.#consecutiveFailures + 1 : 0;
      if (this.#consecutiveFailures > 0 && this.#consecutiveFailures % CONSECUTIVE_FAILURES_MAX === 0) this.close();
      const answer = { ...outcome, node: this.#node, ...(this.#redirectedTo && { redirectedTo: this.#redirectedTo }) };
      watcher?.onAnswer(this.#home, answer);
      done(answer);
    };
    const deadline = this.#clock.now() + timeoutNs;
    this.#awaitWithTimeout(this.#ensureConnected(), timeoutNs, (connected) => {
      // Without a connection nothing was sent, so the operation definitely failed.
      const unsent = { outcome: 'fail', result: null, place: clientLocation } as const;
      if (connected === null)
        return complete({ ...unsent, error: 'timeout: client() has not returned', noClient: 'waiting' });
      if ('error' in connected) {
        const { error } = connected;
        const place = findErrorLocation(error, folder) ?? clientLocation;
        return complete({
          ...unsent,
          error: messageOf(error),
          noClient: 'threw',
          place,
          ...classifyClientError(error),
        });
      }
      if (this.#settings.isJoining?.(this.#node))
        return complete({ outcome: 'fail', result: null, error: `not sent: ${this.#node} has not joined yet` });
      texts?.onInvoke(operation);
      const pendingOutcome = invokeMethod(
        connected.value,
        operation,
        prefix,
        () => this.#settings.isDown?.(this.#redirectedTo ?? this.#node) === true,
        (url) => this.#onAnswerFrom(url),
      );
      this.#awaitWithTimeout(pendingOutcome, deadline - this.#clock.now(), (settled) => {
        if (settled === null) return complete({ outcome: 'info', result: null, error: 'timeout: no answer' });
        const { thrown, body, ...outcome } = 'value' in settled ? settled.value : outcomeOfError(settled.error);
        if (thrown instanceof NonsenseError) this.#onInvalidResult(thrown.reason);
        const result = texts?.decodeResult(operation, outcome.result, body) ?? outcome.result;
        if (outcome.outcome !== 'info') return complete({ ...outcome, result });
        const place = findErrorLocation(thrown, folder) ?? undefined;
        complete({ ...outcome, place, ...classifyClientError(thrown) });
      });
    });
  }

  close(): void {
    // Errors from closing a retired client do not end the trial.
    const close = (client: Client): Promise<unknown> => {
      const closed = (async () => client.close?.())();
      this.#settings.watcher?.onClosing(this.#home, closed);
      return closed;
    };
    this.#client?.then(close).catch(() => {});
    this.#client = null;
  }

  #onAnswerFrom(url: string): void {
    const node = this.#settings.findNode?.(url);
    this.#redirectedTo = node === this.#node ? undefined : node;
  }

  #ensureConnected(): Promise<Client> {
    if (this.#client === null) this.#node = this.#home;
    this.#client ??= this.#connect((nodeOrUrl) => {
      if (isHttpUrl(nodeOrUrl)) return this.#onAnswerFrom(nodeOrUrl);
      this.#node = nodeOrUrl;
      this.#redirectedTo = undefined;
    });
    const promise = this.#client;
    // A later operation tries again.
    promise.catch(() => {
      if (this.#client === promise) this.#client = null;
    });
    return promise;
  }

  /** Calls `done` exactly once, with null on timeout. */
  #awaitWithTimeout<T>(
    promise: Promise<T>,
    timeoutNs: number,
    done: (settled: { readonly value: T } | { readonly error: unknown } | null) => void,
  ): void {
    let isPending = true;
    const settle = (settled: Parameters<typeof done>[0]): void => {
      if (!isPending) return;
      isPending = false;
      cancelTimer();
      done(settled);
    };
    const cancelTimer = this.#clock.after(Math.max(0, timeoutNs), () => settle(null));
    promise.then(
      (value) => settle({ value }),
      (error: unknown) => settle({ error }),
    );
  }
}

/** Calls the client's method. Rejects if the method throws. */
async function invokeMethod(
  client: Client,
  invocation: Invocation,
  prefix: string,
  isNodeDown: () => boolean,
  onAnswerFrom: (url: string) => void,
): Promise<CallOutcome> {
  const { f, key, ignoresResult, isUnconditional } = invocation;
  const method = client[f] as ((...input: unknown[]) => unknown) | undefined;
  if (typeof method !== 'function') throw new NonsenseError(because('method-missing', { name: f }));
  // The argument is copied, because a method may fill its results into it.
  const input = toStrictJson(replaceInArgument(invocation, { key: (named) => prefix + named }), 'the workload');
  const args = listMethodArguments({ ...invocation, value: input });
  const call = (): unknown => method.apply(client, key === null ? [...args] : [prefix + key, ...args]);
  const kind = ignoresResult ? 'delete' : reportsFoundValue(invocation) ? 'read' : 'change';
  const redirects = new RedirectWatch();
  const returned = await redirects
    .run(() => callWatchingFetch(call, kind, onAnswerFrom))
    .finally(() => isReadOnlyOperation(invocation) || redirects.requireMethodKept());
  if (ignoresResult) return outcomeOfDelete(returned);
  const answer = await outcomeOfCall(f, returned, isNodeDown);
  if (isUnconditional && answer.result === false)
    throw new NonsenseError(because('update-returned-false', { name: f }));
  return prefix === '' ? answer : { ...answer, result: removePrefix(answer.result, prefix) };
}

/** The prefix is unique to the trial, so wherever it stands in an answer, it came from a key. */
function removePrefix(json: Json, prefix: string): Json {
  if (typeof json === 'string') return json.replaceAll(prefix, '');
  if (Array.isArray(json)) return json.map((item: Json) => removePrefix(item, prefix));
  if (!isRecord(json)) return json;
  return Object.fromEntries(
    Object.entries(json).map(([name, item]) => [name.replaceAll(prefix, ''), removePrefix(item, prefix)]),
  );
}

/**
 * Adapts the handlers of a user-defined node (node.ts) to `HostedNode`, the interface through which both the simulator
 * and a real process drive a node. It routes messages, requests and timers to the handlers, and reads the node's status
 * after each event. A misuse of the API (a "mistake") freezes the node and is reported in its status.
 */

import path from 'node:path';
import type { Invocation, Json } from '../../../history/operation.ts';
import type { NodeMistake } from '../../../history/trial-records.ts';
import { cloneViaJson } from '../../../runtime/plain-data.ts';
import { findErrorLocation } from '../../../runtime/user-code/user-file.ts';
import { describeUserValue, messageOf } from '../../../runtime/user-code/user-results.ts';
import type { Host } from '../../../world/host.ts';
import type { HostedNode, HostedStatus, NodeProtocol, NodeRequest, PeerFrame } from '../../../world/hosted-node.ts';
import type { HandlerListener } from '../../../world/simulator/debug-stops.ts';
import { hasRaftLog, type ReportWithLog } from '../raft/reported-state.ts';
import { findMistakeInStatus } from '../raft/status-mistakes.ts';
import { createCheckedHost, createCheckedReply, type ReportMisuse } from './checked-host.ts';
import type { DefinedHost, Handlers, NodeDefinition, RaftReport, Reply } from './node.ts';

export interface DefinedProtocol extends NodeProtocol {
  /** `file` is where the node is defined: each process imports it. */
  readonly settings: { readonly file: string; readonly options: DefinedHost['options'] };
  readonly request: NodeRequest & Invocation;
  readonly response:
    | { readonly id: number; readonly ok: true; readonly result: Json }
    | {
        readonly id: number;
        readonly ok: false;
        readonly error: 'unavailable';
        readonly definite: boolean;
        readonly message: string;
      };
}

/** Calls the node's code, and decides whether that code may currently use its host. */
export interface HandlerGuard {
  /** Runs `call`, which invokes the node's function `source`. Returns undefined if the guard aborted it. */
  handle<T>(call: () => T, source: unknown, log: (text: string) => void): T | undefined;
  canUseHost(): boolean;
}

const UNGUARDED: HandlerGuard = { handle: (call) => call(), canUseHost: () => true };

export class DefinedNode implements HostedNode<DefinedProtocol> {
  readonly #host: Host<DefinedProtocol>;
  readonly #id: string;
  readonly #folder: string;
  readonly #nodes: readonly string[];
  readonly #guard: HandlerGuard;
  #handlerListener: HandlerListener | undefined;
  readonly #log: (text: string) => void;
  readonly #handlers: Handlers | undefined;
  readonly #isRaft: boolean | undefined;
  /** The status after the last complete event. */
  #report: RaftReport = { role: 'running' };
  /** From its first mistake on, the node does nothing, so that clients see no effect of the mistake. */
  #mistake: NodeMistake | undefined;
  #lastPublished:
    | { readonly role: string; readonly term: number | undefined; readonly members: string | undefined }
    | undefined;

  constructor(
    definition: NodeDefinition,
    host: Host<DefinedProtocol>,
    id: string,
    nodes: readonly string[],
    { file, options }: DefinedProtocol['settings'],
    guard = UNGUARDED,
  ) {
    host.disk.syncExistingFiles();
    this.#host = host;
    this.#id = id;
    this.#nodes = nodes;
    this.#guard = guard;
    this.#log = (text) => host.log('info', text);
    this.#isRaft = definition.raft;
    this.#folder = path.dirname(file);
    const start = (): Handlers => {
      const handlers = definition.start(createCheckedHost(this.#createHost(options), this.#reportMistake));
      const mistake = findMistakeInHandlers(handlers);
      if (mistake !== null) this.#reportMistake('start', mistake);
      return handlers;
    };
    this.#handlers = this.#runGuarded(start, definition.start);
    this.#publishStatus();
  }

  onFrame(from: string, frame: PeerFrame): void {
    this.#deliver(from, frame.message as Json);
  }

  onRequest(connection: number, { id, f, key, value }: DefinedProtocol['request']): void {
    const respond = (response: DefinedProtocol['response']): void => {
      if (this.#canAct()) this.#host.respond(connection, response);
    };
    const createErrorReply = (definite: boolean) => (message: string) =>
      respond({ id, ok: false, error: 'unavailable', definite, message });
    const reply: Reply = {
      // The node may go on changing a list that it has answered with.
      ok: (result = null) =>
        respond({ id, ok: true, result: typeof result === 'object' && result ? structuredClone(result) : result }),
      notDone: createErrorReply(true),
      unknown: createErrorReply(false),
    };
    // A node may fill its results into the value, which in the simulator belongs to the history.
    const operation = { f, key, value: cloneViaJson(value) };
    this.#handleEvent(
      () => this.#handlers?.request(operation, createCheckedReply(reply, f, this.#reportMistake)),
      this.#handlers?.request,
    );
  }

  beforeNextHandler(listener: HandlerListener): void {
    this.#handlerListener = listener;
  }

  status(): HostedStatus {
    const { role, term = 0, members: voters = this.#nodes } = this.#report;
    if (this.#mistake !== undefined) return { role, term, voters, mistake: this.#mistake };
    const state = this.raftReport();
    if (state === undefined) return { role, term, voters };
    const { log, commitIndex, firstIndex = 1 } = state;
    return { role, term, voters, firstIndex, lastIndex: firstIndex + log.length - 1, commitIndex };
  }

  /** The status, if it shows a Raft log. */
  raftReport(): ReportWithLog | undefined {
    return hasRaftLog(this.#report, this.#isRaft) ? this.#report : undefined;
  }

  get exposesState(): boolean {
    return this.#handlers === undefined || this.#handlers.state !== undefined;
  }

  /** Exposes the node's state to the invariants. */
  state(): unknown {
    return this.#handlers?.state?.();
  }

  #createHost(options: DefinedHost['options']): DefinedHost {
    const host = this.#host;
    const { disk } = host;
    const id = this.#id;
    const guardEffect = <Args extends readonly unknown[]>(method: (...args: Args) => void) => {
      return (...args: Args): void => {
        if (this.#canAct()) method(...args);
      };
    };
    const wrapCallback = (done: () => void) => () => this.#handleEvent(done, done);
    return {
      id,
      nodes: this.#nodes,
      options,
      disk: {
        list: () => disk.list(),
        read: (name) => disk.read(name),
        truncate: guardEffect((name, length) => disk.truncate(name, length)),
        append: guardEffect((name, bytes) => disk.append(name, bytes)),
        sync: guardEffect((name, done) => disk.sync(name, wrapCallback(done))),
        replace: guardEffect((name, bytes, done) => disk.replace(name, bytes, wrapCallback(done))),
        remove: guardEffect((name) => disk.remove(name)),
      },
      now: () => host.now(),
      after: guardEffect((delayNs, fire) => this.#after(delayNs, wrapCallback(fire))),
      random: (purpose, which) => host.random(purpose, which),
      mark: (name) => host.mark(name),
      log: this.#log,
      send: guardEffect((to, message) => {
        // A node's message to itself crosses no link.
        if (to === id) host.after(0, () => this.#deliver(id, message));
        else host.send(to, { type: typeOf(message), term: termOf(message), message });
      }),
    };
  }

  /**
   * A host wakes all timers whenever its clock is set, even to the same time. Those that are not due go back to sleep.
   */
  #after(delayNs: number, fire: () => void): void {
    const host = this.#host;
    const dueAt = host.now() + delayNs;
    host.after(delayNs, () => {
      // A clock that jumps back does not prolong the wait.
      const remainingNs = Math.min(delayNs, dueAt - host.now());
      if (remainingNs > 0) this.#after(remainingNs, fire);
      else fire();
    });
  }

  #deliver(from: string, message: Json): void {
    this.#handleEvent(() => this.#handlers?.message?.(from, message as never), this.#handlers?.message);
  }

  #handleEvent(call: () => unknown, source: unknown): void {
    this.#handlerListener?.(source);
    this.#handlerListener = undefined;
    this.#runGuarded(call, source);
    this.#publishStatus();
  }

  #runGuarded<T>(call: () => T, source: unknown): T | undefined {
    if (this.#mistake !== undefined) return undefined;
    try {
      return this.#guard.handle(call, source, this.#log);
    } catch (error) {
      if (this.#mistake === undefined) throw error;
      return undefined;
    }
  }

  #canAct(): boolean {
    return this.#mistake === undefined && this.#guard.canUseHost();
  }

  readonly #reportMistake: ReportMisuse = (name, cause) => {
    if (this.#mistake !== undefined) return;
    const place = findErrorLocation(new Error(), this.#folder);
    this.#mistake = { name, cause, ...(place !== null && { place }) };
    this.#report = { role: `mistaken ${name}: ${cause}` };
    this.#publishStatus();
  };

  #readStatus(): RaftReport {
    if (this.#handlers === undefined || this.#mistake !== undefined) return this.#report;
    try {
      const report = this.#handlers.status === undefined ? { role: 'running' } : this.#handlers.status();
      const mistake = findMistakeInStatus(report, this.#isRaft, this.#nodes);
      if (mistake !== null) return this.#rejectStatus(mistake);
      const role = report.role.toLowerCase();
      return role === report.role ? report : { ...report, role };
    } catch (error) {
      return this.#rejectStatus(messageOf(error));
    }
  }

  #rejectStatus(mistake: string): RaftReport {
    this.#reportMistake('status', mistake);
    return this.#report;
  }

  /** Reports a change of status immediately, for the display and for faults. */
  #publishStatus(): void {
    this.#report = this.#readStatus();
    const { role, term } = this.#report;
    const members = this.#report.members?.join();
    const previous = this.#lastPublished;
    if (previous !== undefined && role === previous.role && term === previous.term && members === previous.members)
      return;
    this.#lastPublished = { role, term, members };
    this.#host.statusChanged(this.status());
  }
}

function findMistakeInHandlers(handlers: Handlers | undefined): string | null {
  if (typeof handlers?.request !== 'function')
    return `it returned ${describeUserValue(handlers)}, not an object with the function "request"`;
  if ('invariants' in handlers) return '"invariants" belongs beside "start", not among the handlers that it returns';
  for (const name of ['message', 'status'] as const) {
    const handler: unknown = handlers[name] ?? null;
    if (typeof handler === 'function') continue;
    if (handler !== null) return `the handler "${name}" must be a function, not ${describeUserValue(handler)}`;
    const misspelt = Object.keys(handlers).find((key) => key.toLowerCase() === `on${name}`);
    if (misspelt !== undefined) return `the handler "${misspelt}" must be called "${name}"`;
  }
  return null;
}

/** Messages are counted and shown by their type, if they have one. */
function typeOf(message: Json): string {
  const { type } = (message ?? {}) as { readonly type?: Json };
  return typeof type === 'string' ? type : 'message';
}

function termOf(message: Json): number {
  const { term } = (message ?? {}) as { readonly term?: Json };
  return Number.isSafeInteger(term) ? (term as number) : 0;
}

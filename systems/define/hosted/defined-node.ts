/** Runs the handlers of a user-defined node (node.ts) as a hosted node. */

import path from 'node:path';
import type { Invocation, Json } from '../../../history/operation.ts';
import type { NodeMistake } from '../../../history/trial-records.ts';
import { cloneViaJson } from '../../../runtime/plain-data.ts';
import { findErrorLocation } from '../../../runtime/user-code/user-file.ts';
import { describeUserValue, messageOf } from '../../../runtime/user-code/user-results.ts';
import type { Host } from '../../../world/host.ts';
import type { HostedNode, HostedStatus, NodeProtocol, NodeRequest, PeerFrame } from '../../../world/hosted-node.ts';
import { type ShownLog, showsLog } from '../raft/shown-state.ts';
import { mistakeInStatus } from '../raft/status-mistakes.ts';
import { checkedHost, checkedReply, type Refuse } from './checked-host.ts';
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
export interface Guard {
  /** Runs `call`, which invokes the node's function `source`. Returns undefined if the guard aborted it. */
  handle<T>(call: () => T, source: unknown): T | undefined;
  mayUse(): boolean;
}

const UNGUARDED: Guard = { handle: (call) => call(), mayUse: () => true };

export class DefinedNode implements HostedNode<DefinedProtocol> {
  readonly #host: Host<DefinedProtocol>;
  readonly #id: string;
  readonly #folder: string;
  readonly #nodes: readonly string[];
  readonly #guard: Guard;
  readonly #handlers: Handlers | undefined;
  readonly #isRaft: boolean | undefined;
  /** The status after the last complete event. */
  #report: RaftReport = { role: 'running' };
  /** From its first mistake on, the node does nothing, so that clients see no effect of the mistake. */
  #mistake: NodeMistake | undefined;
  #told: { readonly role: string; readonly term: number | undefined; readonly members: string | undefined } | undefined;

  constructor(
    definition: NodeDefinition,
    host: Host<DefinedProtocol>,
    id: string,
    nodes: readonly string[],
    { file, options }: DefinedProtocol['settings'],
    guard = UNGUARDED,
  ) {
    this.#host = host;
    this.#id = id;
    this.#nodes = nodes;
    this.#guard = guard;
    this.#isRaft = definition.raft;
    this.#folder = path.dirname(file);
    const start = (): Handlers => {
      const handlers = definition.start(checkedHost(this.#hostOf(options), this.#refuse));
      const mistake = mistakeInHandlers(handlers);
      if (mistake !== null) this.#refuse('start', mistake);
      return handlers;
    };
    this.#handlers = this.#run(start, definition.start);
    this.#tellStatus();
  }

  onFrame(from: string, frame: PeerFrame): void {
    this.#deliver(from, frame.message as Json);
  }

  onRequest(connection: number, { id, f, key, value }: DefinedProtocol['request']): void {
    const respond = (response: DefinedProtocol['response']): void => {
      if (this.#mayAct()) this.#host.respond(connection, response);
    };
    const refused = (definite: boolean) => (message: string) =>
      respond({ id, ok: false, error: 'unavailable', definite, message });
    const reply: Reply = {
      // The node may go on changing a list that it has answered with.
      ok: (result = null) =>
        respond({ id, ok: true, result: typeof result === 'object' && result ? structuredClone(result) : result }),
      notDone: refused(true),
      unknown: refused(false),
    };
    // A node may fill its results into the value, which in the simulator belongs to the history.
    const operation = { f, key, value: cloneViaJson(value) };
    this.#handle(
      () => this.#handlers?.request(operation, checkedReply(reply, f, this.#refuse)),
      this.#handlers?.request,
    );
  }

  status(): HostedStatus {
    const { role, term = 0, members: voters = this.#nodes } = this.#report;
    if (this.#mistake !== undefined) return { role, term, voters, mistake: this.#mistake };
    const state = this.shownLog();
    if (state === undefined) return { role, term, voters };
    const { log, commitIndex, firstIndex = 1 } = state;
    return { role, term, voters, firstIndex, lastIndex: firstIndex + log.length - 1, commitIndex };
  }

  /** The status, if it shows a Raft log. */
  shownLog(): ShownLog | undefined {
    return showsLog(this.#report, this.#isRaft) ? this.#report : undefined;
  }

  get showsState(): boolean {
    return this.#handlers === undefined || this.#handlers.state !== undefined;
  }

  /** Exposes the node's state to the invariants. */
  state(): unknown {
    return this.#handlers?.state?.();
  }

  #hostOf(options: DefinedHost['options']): DefinedHost {
    const host = this.#host;
    const { disk } = host;
    const id = this.#id;
    const called = <Given extends readonly unknown[]>(method: (...given: Given) => void) => {
      return (...given: Given): void => {
        if (this.#mayAct()) method(...given);
      };
    };
    const callback = (done: () => void) => () => this.#handle(done, done);
    return {
      id,
      nodes: this.#nodes,
      options,
      disk: {
        list: () => disk.list(),
        read: (name) => disk.read(name),
        truncate: called((name, length) => disk.truncate(name, length)),
        append: called((name, bytes) => disk.append(name, bytes)),
        sync: called((name, done) => disk.sync(name, callback(done))),
        replace: called((name, bytes, done) => disk.replace(name, bytes, callback(done))),
        remove: called((name) => disk.remove(name)),
      },
      now: () => host.now(),
      after: called((delayNs, fire) => this.#after(delayNs, callback(fire))),
      random: (purpose, which) => host.random(purpose, which),
      mark: (name) => host.mark(name),
      log: (text) => host.log('info', text),
      send: called((to, message) => {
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
      const leftNs = Math.min(delayNs, dueAt - host.now());
      if (leftNs > 0) this.#after(leftNs, fire);
      else fire();
    });
  }

  #deliver(from: string, message: Json): void {
    this.#handle(() => this.#handlers?.message?.(from, message as never), this.#handlers?.message);
  }

  #handle(call: () => unknown, source: unknown): void {
    this.#run(call, source);
    this.#tellStatus();
  }

  #run<T>(call: () => T, source: unknown): T | undefined {
    if (this.#mistake !== undefined) return undefined;
    try {
      return this.#guard.handle(call, source);
    } catch (error) {
      if (this.#mistake === undefined) throw error;
      return undefined;
    }
  }

  #mayAct(): boolean {
    return this.#mistake === undefined && this.#guard.mayUse();
  }

  readonly #refuse: Refuse = (name, cause) => {
    if (this.#mistake !== undefined) return;
    const place = findErrorLocation(new Error(), this.#folder);
    this.#mistake = { name, cause, ...(place !== null && { place }) };
    this.#report = { role: `mistaken ${name}: ${cause}` };
    this.#tellStatus();
  };

  #readStatus(): RaftReport {
    if (this.#handlers === undefined || this.#mistake !== undefined) return this.#report;
    try {
      const report = this.#handlers.status === undefined ? { role: 'running' } : this.#handlers.status();
      const mistake = mistakeInStatus(report, this.#isRaft, this.#nodes);
      if (mistake !== null) return this.#mistaken(mistake);
      const role = report.role.toLowerCase();
      return role === report.role ? report : { ...report, role };
    } catch (error) {
      return this.#mistaken(messageOf(error));
    }
  }

  #mistaken(mistake: string): RaftReport {
    this.#refuse('status', mistake);
    return this.#report;
  }

  /** Reports a change of status immediately, for the display and for faults. */
  #tellStatus(): void {
    this.#report = this.#readStatus();
    const { role, term } = this.#report;
    const members = this.#report.members?.join();
    const told = this.#told;
    if (told !== undefined && role === told.role && term === told.term && members === told.members) return;
    this.#told = { role, term, members };
    this.#host.statusChanged(this.status());
  }
}

function mistakeInHandlers(handlers: Handlers | undefined): string | null {
  if (typeof handlers?.request !== 'function')
    return `it returned ${describeUserValue(handlers)}, not an object with the function "request"`;
  if ('invariants' in handlers) return '"invariants" belongs beside "start", not among the handlers that it returns';
  for (const name of ['message', 'status'] as const) {
    const handler: unknown = handlers[name] ?? null;
    if (typeof handler === 'function') continue;
    if (handler !== null) return `the handler "${name}" must be a function, not ${describeUserValue(handler)}`;
    const misspelt = Object.keys(handlers).find((one) => one.toLowerCase() === `on${name}`);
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

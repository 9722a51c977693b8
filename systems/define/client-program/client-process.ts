/**
 * Manages a client program: a user's program, in any language, that performs the operations of all clients of a trial
 * and speaks JSON lines on its standard input and output. `connect` offers it as an ordinary `Client`.
 *
 * The program is restarted after a crash, and when it stops answering. A failing program looks like a store that is
 * down, so this also records when it crashed or was silent, for `clientOutageReason`.
 */

import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { operationTraitsOf } from '../../../history/declarations/built-in.ts';
import type { Json } from '../../../history/operation.ts';
import { because, type Reason, reasonFor } from '../../../history/reasons/reason.ts';
import { IS_AGENT } from '../../../runtime/is-agent.ts';
import { killStrays } from '../../../world/processes/supervisor/process-tree.ts';
import type { StartPlan } from '../../running-system.ts';
import { isHttpUrl } from '../client/node-addresses.ts';
import { resolvePrograms } from '../start-nodes.ts';
import { type Client, type ClientAccess, type ClientProgram, type Node, type NodeReport, NotDone } from '../system.ts';
import { ERROR_AS_RESULT, type ProgramReply } from './protocol.ts';
import { ProgramRun, type ProgramRunSettings } from './run.ts';

/** Leaves time for `go run` to compile the standard library. */
const START_TIMEOUT_MS = 60_000;
const RESTART_PAUSE_MS = 100;
/**
 * How long the program may stay silent after an operation has timed out. This doubles, in case its own timeouts are
 * longer.
 */
const SILENCE_LIMIT_MS = 5000;
const CRASHES_WITHOUT_REPLY_MAX = 3;
/** The client number of `status` and `prepare` requests. Real clients count from 1. */
const NO_CLIENT = 0;
/** What a program may answer besides operations. */
const NON_OPERATION_CALLS = ['status', 'close', 'prepare'];

type NodeWithUrls = Node & Pick<ClientAccess, 'urls'>;

export interface ProgramObserver {
  log(text: string): void;
  /** `spoilsHistory`: answers that are already recorded may be wrong. */
  onFailure(reason: Reason, spoilsHistory?: boolean): void;
}

export class ClientProcess {
  /** The command as the user wrote it. */
  readonly name: string;
  /** Resolves once the program is ready, to the names of the calls that it supports. */
  readonly started: Promise<readonly string[]>;
  restarts = 0;
  /** Those of the restarts that followed an exit. After the others it was only waiting, as for a paused node. */
  crashes = 0;
  readonly #settings: ProgramRunSettings;
  readonly #observer: ProgramObserver;
  #run: ProgramRun;
  #restarted: Promise<unknown> = Promise.resolve();
  #clientCount = 0;
  #hasReplied = false;
  #hasReportedProtocolError = false;
  #isStopped = false;
  #silence: { timer?: NodeJS.Timeout | undefined; limitMs: number } = { limitMs: SILENCE_LIMIT_MS };
  /** When each of these last happened. */
  readonly #lastAtMs = { healing: 0, crash: -1, error: -1, unanswered: -1 };
  #lastCrashCause = '';

  constructor(
    name: string,
    program: ClientProgram,
    folder: string,
    { directory, startMs }: StartPlan,
    observer: ProgramObserver,
  ) {
    const [{ command = [], environment = {} } = {}] = resolvePrograms(program, folder);
    this.name = name;
    this.#observer = observer;
    this.#settings = {
      name: this.name,
      command,
      environment: { PYTHONUNBUFFERED: '1', ...environment },
      token: randomBytes(12).toString('hex'),
      directory: folder,
      ...(directory !== '' && { outputFile: path.join(directory, 'client.log') }),
      startMs: startMs ?? START_TIMEOUT_MS,
      log: observer.log,
      onProtocolError: observer.onFailure,
      onCrash: (exitReason) => this.#onCrash(exitReason),
    };
    this.#run = new ProgramRun(this.#settings);
    this.started = this.#run.ready;
  }

  /** Each client has a number of its own, one node, and one operation at a time. */
  async connect(node: NodeWithUrls & ClientAccess): Promise<Client> {
    const supportedCalls = await this.started;
    const fields = encodeClientFields(node, ++this.#clientCount);
    let isWaiting = false;
    let isClosed = false;
    let wasUsed = false;
    const createMethod =
      (f: string) =>
      async (...args: Json[]) => {
        isWaiting = true;
        wasUsed = true;
        await this.#restarted;
        const reply = isClosed
          ? null
          : await this.#run.request(`${fields},"f":${JSON.stringify(f)},"args":${JSON.stringify(args)}`);
        isWaiting = false;
        if (reply === null || this.#run.isOver) this.#lastAtMs.unanswered = performance.now();
        else this.#onReply(reply);
        if (reply?.outcome === 'ok' && reply.value === false && operationTraitsOf({ f }).neverReturnsFalse)
          this.#throwProtocolError(ERROR_AS_RESULT, { id: reply.id, ok: false }, true);
        node.turnsTo(node.nodes.find((id) => id === reply?.node) ?? node.id);
        if (reply?.node !== undefined && isHttpUrl(reply.node)) node.turnsTo(reply.node);
        return unwrapReply(reply);
      };
    const close = (): void => {
      isClosed = true;
      if (isWaiting) this.#onOperationTimeout();
      if (wasUsed && supportedCalls.includes('close')) void this.#run.request(`${fields},"f":"close","args":[]`);
    };
    const operations = supportedCalls.filter((name) => !NON_OPERATION_CALLS.includes(name));
    return { ...Object.fromEntries(operations.map((f) => [f, createMethod(f)])), close };
  }

  async status(node: NodeWithUrls): Promise<NodeReport> {
    const report = unwrapReply(
      await this.#run.request(`${encodeClientFields(node, NO_CLIENT)},"f":"status","args":[]`),
    ) as NodeReport | null;
    if (report === null) throw new Error(`${node.id} has no status`);
    if (typeof report.role === 'string') return report;
    return this.#throwProtocolError('a status without a "role", such as {"role": "leader", "term": 3}', report);
  }

  async prepare(node: NodeWithUrls): Promise<void> {
    if ((await this.started).includes('prepare'))
      unwrapReply(await this.#run.request(`${encodeClientFields(node, NO_CLIENT)},"f":"prepare","args":[]`));
  }

  onHealed(): void {
    this.#lastAtMs.healing = performance.now();
  }

  /**
   * Returns a reason if the program, not the store, may explain an outage since the faults were healed: it has crashed,
   * or has recently left requests unanswered without reporting any error. Otherwise null.
   */
  clientOutageReason(): Reason | null {
    const { healing, crash, error, unanswered } = this.#lastAtMs;
    const halfwaySinceHealing = (healing + performance.now()) / 2;
    if (crash > healing) return because('client-crashed', { program: this.name, cause: this.#lastCrashCause });
    return unanswered > halfwaySinceHealing && error < halfwaySinceHealing
      ? because('client-silent', { program: this.name })
      : null;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#silence.timer);
    await this.#run.stop('the trial is over');
    if (!IS_AGENT) killStrays(this.#settings.token);
  }

  #throwProtocolError(problem: string, reply: object, spoilsHistory = false): never {
    const line = JSON.stringify(reply);
    if (!this.#hasReportedProtocolError)
      this.#observer.onFailure(
        because('client-broke-protocol', { program: this.name, name: problem, line }),
        spoilsHistory,
      );
    this.#hasReportedProtocolError = true;
    throw new Error(problem);
  }

  #onReply({ outcome }: ProgramReply): void {
    this.#hasReplied = true;
    if (outcome !== 'ok') this.#lastAtMs.error = performance.now();
    this.#cancelSilenceTimer();
  }

  #cancelSilenceTimer(): void {
    clearTimeout(this.#silence.timer);
    this.#silence.timer = undefined;
  }

  #onOperationTimeout(): void {
    this.#lastAtMs.unanswered = performance.now();
    // A program that is starting has its own time limit.
    if (!this.#run.isServing) return;
    const { limitMs } = this.#silence;
    this.#silence.timer ??= setTimeout(() => {
      this.#silence = { limitMs: 2 * limitMs };
      if (!this.#run.isOver) this.#restart(`the client program answered nothing for ${limitMs / 1000} s`);
    }, limitMs).unref();
  }

  #onCrash(exitReason: string): void {
    this.#lastAtMs.crash = performance.now();
    this.#lastCrashCause = exitReason;
    if (!this.#isStopped) this.crashes++;
    if (this.#hasReplied || this.restarts + 1 < CRASHES_WITHOUT_REPLY_MAX)
      this.#restart(`the client program exited (${exitReason})`);
    else this.#observer.onFailure(because('client-crashed', { program: this.name, cause: exitReason }));
  }

  #restart(reason: string): void {
    if (this.#isStopped) return;
    this.restarts++;
    this.#cancelSilenceTimer();
    this.#observer.log(`${reason}; restarting it`);
    const restart = async (): Promise<void> => {
      await Promise.all([this.#run.stop(reason), sleep(RESTART_PAUSE_MS)]);
      if (this.#isStopped) return;
      const run = new ProgramRun(this.#settings);
      this.#run = run;
      await run.ready;
    };
    this.#restarted = restart().catch((error) => this.#isStopped || this.#observer.onFailure(reasonFor(error)));
  }
}

/** The fields that all requests of one client share, as JSON without its braces. */
function encodeClientFields(
  { id, role, url, urls, host, port, ports, nodes, options, workload, trial }: NodeWithUrls,
  client: number,
): string {
  const fields = { client, url, node: id, role, host, port, ports, nodes, urls, options, workload, trial };
  return JSON.stringify(fields).slice(1, -1);
}

function unwrapReply(reply: ProgramReply | null): Json {
  if (reply === null) throw new NotDone('not sent: the client program is not running, or does not read its input');
  if (reply.outcome === 'ok') return reply.value;
  const reason = typeof reply.value === 'string' ? reply.value : JSON.stringify(reply.value);
  throw reply.outcome === 'fail' ? new NotDone(reason) : new Error(reason);
}

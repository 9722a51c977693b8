/**
 * Supervises the program that serves all clients of a trial, and offers it as an ordinary client. It is restarted after
 * a crash, and when it has stopped answering. From outside, a program in trouble looks like a store that is down, so
 * this also keeps what tells them apart.
 */

import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Json } from '../../../history/operation.ts';
import { because, type Reason, reasonFor } from '../../../history/reasons/reason.ts';
import { IS_AGENT } from '../../../runtime/is-agent.ts';
import { killStrays } from '../../../world/processes/supervisor/process-tree.ts';
import type { StartPlan } from '../../running-system.ts';
import { programsOf } from '../start-nodes.ts';
import { type Client, type ClientAccess, type ClientProgram, type Node, type NodeReport, NotDone } from '../system.ts';
import { ERROR_AS_RESULT, type Reply } from './protocol.ts';
import { ProgramRun, type RunSettings } from './run.ts';

/** Leaves time for `go run` to compile the standard library. */
const START_MS = 60_000;
const RESTART_PAUSE_MS = 100;
/**
 * How long the program may stay silent after an operation has timed out. This doubles, in case its own timeouts are
 * longer.
 */
const SILENCE_MS = 5000;
const CRASHES_WITHOUT_REPLY_MAX = 3;
/** What a program may answer besides operations. */
const EXTRAS = ['status', 'close', 'prepare'];
/** Operations for which false can only be meant as an error. */
const NEVER_FALSE = ['write', 'put', 'append', 'enqueue', 'submit', 'txn'];

type Addressed = Node & Pick<ClientAccess, 'urls'>;

export interface ProgramObserver {
  log(text: string): void;
  /** `spoilsHistory`: answers that are already recorded may be wrong. */
  failed(reason: Reason, spoilsHistory?: boolean): void;
}

export class ClientProcess {
  /** The command as the user wrote it. */
  readonly name: string;
  /** Resolves to the names that the program answers. */
  readonly started: Promise<readonly string[]>;
  restarts = 0;
  readonly #settings: RunSettings;
  readonly #observer: ProgramObserver;
  #run: ProgramRun;
  #restarted: Promise<unknown> = Promise.resolve();
  #sessions = 0;
  #hasReplied = false;
  #isMistaken = false;
  #isStopped = false;
  #silence: { timer?: NodeJS.Timeout | undefined; limitMs: number } = { limitMs: SILENCE_MS };
  /** When each of these last happened. */
  readonly #latest = { healing: 0, crash: -1, error: -1, unanswered: -1 };
  #lastCrash = '';

  constructor(program: ClientProgram, folder: string, { directory, startMs }: StartPlan, observer: ProgramObserver) {
    const [{ command = [], environment = {} } = {}] = programsOf(program, folder);
    this.name = program.command.join(' ');
    this.#observer = observer;
    this.#settings = {
      name: this.name,
      command,
      environment: { PYTHONUNBUFFERED: '1', ...environment },
      token: randomBytes(12).toString('hex'),
      directory: folder,
      ...(directory !== '' && { outputFile: path.join(directory, 'client.log') }),
      startMs: startMs ?? START_MS,
      log: observer.log,
      mistaken: observer.failed,
      crashed: (how) => this.#crashed(how),
    };
    this.#run = new ProgramRun(this.#settings);
    this.started = this.#run.ready;
  }

  /** Each client has a number of its own, one node, and one operation at a time. */
  async connect(node: Addressed & ClientAccess): Promise<Client> {
    const names = await this.started;
    const fields = fieldsOf(node, ++this.#sessions);
    let isWaiting = false;
    let isClosed = false;
    let wasUsed = false;
    const operation =
      (f: string) =>
      async (...args: Json[]) => {
        [isWaiting, wasUsed] = [true, true];
        await this.#restarted;
        const reply = isClosed
          ? null
          : await this.#run.ask(`${fields},"f":${JSON.stringify(f)},"args":${JSON.stringify(args)}`);
        isWaiting = false;
        if (reply === null || this.#run.isOver) this.#latest.unanswered = performance.now();
        else this.#heard(reply);
        if (reply?.outcome === 'ok' && reply.value === false && NEVER_FALSE.includes(f))
          this.#mistaken(ERROR_AS_RESULT, { id: reply.id, ok: false }, true);
        node.turnsTo(node.nodes.find((id) => id === reply?.node) ?? node.id);
        return resultOf(reply);
      };
    const close = (): void => {
      isClosed = true;
      if (isWaiting) this.#timedOut();
      if (wasUsed && names.includes('close')) void this.#run.ask(`${fields},"f":"close","args":[]`);
    };
    const operations = names.filter((name) => !EXTRAS.includes(name));
    return { ...Object.fromEntries(operations.map((f) => [f, operation(f)])), close };
  }

  async status(node: Addressed): Promise<NodeReport> {
    const report = resultOf(await this.#run.ask(`${fieldsOf(node, 0)},"f":"status","args":[]`)) as NodeReport | null;
    if (report === null) throw new Error(`${node.id} has no status`);
    if (typeof report.role === 'string') return report;
    return this.#mistaken('a status without a "role", such as {"role": "leader", "term": 3}', report);
  }

  async prepare(node: Addressed): Promise<void> {
    if ((await this.started).includes('prepare'))
      resultOf(await this.#run.ask(`${fieldsOf(node, 0)},"f":"prepare","args":[]`));
  }

  healed(): void {
    this.#latest.healing = performance.now();
  }

  /** Why the program cannot show that the store has been down since the healing; null if it can. */
  doubt(): Reason | null {
    const { healing, crash, error, unanswered } = this.#latest;
    const lately = (healing + performance.now()) / 2;
    if (crash > healing) return because('client-crashed', { program: this.name, cause: this.#lastCrash });
    return unanswered > lately && error < lately ? because('client-silent', { program: this.name }) : null;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#silence.timer);
    await this.#run.stop('the trial is over');
    if (!IS_AGENT) killStrays(this.#settings.token);
  }

  #mistaken(problem: string, written: object, spoilsHistory = false): never {
    const line = JSON.stringify(written);
    if (!this.#isMistaken)
      this.#observer.failed(
        because('client-broke-protocol', { program: this.name, name: problem, line }),
        spoilsHistory,
      );
    this.#isMistaken = true;
    throw new Error(problem);
  }

  #heard({ outcome }: Reply): void {
    this.#hasReplied = true;
    if (outcome !== 'ok') this.#latest.error = performance.now();
    this.#endSilence();
  }

  #endSilence(): void {
    clearTimeout(this.#silence.timer);
    this.#silence.timer = undefined;
  }

  #timedOut(): void {
    this.#latest.unanswered = performance.now();
    // A program that is starting has its own time limit.
    if (!this.#run.isServing) return;
    const { limitMs } = this.#silence;
    this.#silence.timer ??= setTimeout(() => {
      this.#silence = { limitMs: 2 * limitMs };
      if (!this.#run.isOver) this.#restart(`the client program answered nothing for ${limitMs / 1000} s`);
    }, limitMs).unref();
  }

  #crashed(how: string): void {
    [this.#latest.crash, this.#lastCrash] = [performance.now(), how];
    if (this.#hasReplied || this.restarts + 1 < CRASHES_WITHOUT_REPLY_MAX)
      this.#restart(`the client program exited (${how})`);
    else this.#observer.failed(because('client-crashed', { program: this.name, cause: how }));
  }

  #restart(why: string): void {
    if (this.#isStopped) return;
    this.restarts++;
    this.#endSilence();
    this.#observer.log(`${why}; restarting it`);
    const restart = async (): Promise<void> => {
      await Promise.all([this.#run.stop(why), sleep(RESTART_PAUSE_MS)]);
      if (this.#isStopped) return;
      const run = new ProgramRun(this.#settings);
      this.#run = run;
      await run.ready;
    };
    this.#restarted = restart().catch((error) => this.#isStopped || this.#observer.failed(reasonFor(error)));
  }
}

/** The fields that all requests of one client share, as JSON without its braces. */
function fieldsOf(
  { id, role, url, urls, host, port, ports, nodes, options, workload, trial }: Addressed,
  client: number,
): string {
  const fields = { client, url, node: id, role, host, port, ports, nodes, urls, options, workload, trial };
  return JSON.stringify(fields).slice(1, -1);
}

function resultOf(reply: Reply | null): Json {
  if (reply === null) throw new NotDone('not sent: the client program is not running, or does not read its input');
  if (reply.outcome === 'ok') return reply.value;
  const reason = typeof reply.value === 'string' ? reply.value : JSON.stringify(reply.value);
  throw reply.outcome === 'fail' ? new NotDone(reason) : new Error(reason);
}

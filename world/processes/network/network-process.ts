/**
 * The trial's handle on the network process (main.ts), which carries all traffic between nodes. It sets link rules,
 * fetches counts and registers child processes with the watchdog. Consecutive trials may reuse one process.
 */

import { because, ReasonError } from '../../../history/reasons/reason.ts';
import { compiledPath } from '../../../runtime/compiled.ts';
import type { LogLevel } from '../../host.ts';
import type { FilterCounts, FirstMatch, MessageFilter, RemoveFilter } from '../../message-filters.ts';
import type { LinkCounts, NodeId, RuledLink, WorldObserver } from '../../world.ts';
import { describeExit, findExitCauseLine } from '../supervisor/exit-output.ts';
import { buildOrdealCommand, NodeProcess, type ProcessEnd } from '../supervisor/node-process.ts';
import { withSockDiag } from '../supervisor/sock-diag.ts';
import { createTrialClock } from '../trial-clock.ts';
import type { Addresses, FromNetwork, NetworkConfig, ToNetwork } from './control.ts';

const LISTENING_TIMEOUT_MS = 60_000;
const CLOSING_TIMEOUT_MS = 2000;

interface Listener {
  onMessage(message: FromNetwork): void;
  onLogLine(level: LogLevel, text: string): void;
  onClosed(end: ProcessEnd): void;
}

/** A process, and the trial that it serves. */
interface PooledProcess {
  readonly child: NodeProcess;
  trial: Listener;
}

/** The processes that wait for another trial. Null unless `keepNetworkProcesses` was called. */
let idlePool: PooledProcess[] | null = null;

/**
 * Lets trials with proxies use the network process of an earlier trial. A new one spends most of a short trial on
 * starting and compiling. Call the returned function before this process exits.
 */
export function keepNetworkProcesses(): () => Promise<unknown> {
  idlePool = [];
  const end = (pooled: PooledProcess): Promise<unknown> =>
    new Promise((onClosed) => {
      pooled.trial = { onMessage() {}, onLogLine() {}, onClosed };
      pooled.child.kill();
    });
  return () => {
    const running = (idlePool ?? []).filter(({ child }) => !child.ended);
    idlePool = null;
    return Promise.all(running.map(end));
  };
}

function acquireProcess(config: NetworkConfig, trial: Listener): PooledProcess {
  const reused = config.links === 'proxies' ? idlePool?.pop() : undefined;
  if (reused !== undefined && !reused.child.ended) {
    reused.child.send({ type: 'open', config } satisfies ToNetwork);
    return Object.assign(reused, { trial });
  }
  const command = buildOrdealCommand(compiledPath('network.cjs'), config);
  const child = new NodeProcess({
    ...(config.links === 'proxies' ? withSockDiag(command) : { command }),
    channel: () => (message: FromNetwork) => pooled.trial.onMessage(message),
    onLogLine: (level, text) => pooled.trial.onLogLine(level, text),
    onClosed: (end) => pooled.trial.onClosed(end),
  });
  const pooled = { child, trial };
  return pooled;
}

export class NetworkProcess {
  /** Resolves once the process listens, or rejects with an Error that says why it does not. */
  readonly listening: Promise<Addresses>;
  /** As of the latest `counts`. */
  unwatchedNodes: readonly NodeId[] = [];
  #pooled!: PooledProcess;
  readonly #waiting = new Map<number, (filtered?: FilterCounts) => void>();
  readonly #matchListeners = new Map<number, (match: FirstMatch) => void>();
  readonly #hasProxies: boolean;
  /** 'passed on' means that the process has gone back to the pool, and may serve another trial. */
  #state: 'starting' | 'listening' | 'ending' | 'passed on' = 'starting';
  #ended: Promise<void> | undefined;
  #lastRequestId = 0;
  #counts: readonly LinkCounts[] = [];

  constructor(config: NetworkConfig, observer: WorldObserver) {
    const { now } = createTrialClock(config.origin);
    this.#hasProxies = config.links === 'proxies';
    this.listening = new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        void this.end();
        reject(new Error(`the network process did not listen within ${LISTENING_TIMEOUT_MS / 1000} s`));
      }, LISTENING_TIMEOUT_MS);
      this.#pooled = acquireProcess(config, {
        onMessage: (message) => {
          if (message.type === 'bypass') observer.failure(message.reason, null);
          else if (message.type === 'ack') {
            this.unwatchedNodes = message.unwatchedNodes ?? this.unwatchedNodes;
            this.#onReply(message.id, message.counts, message.filtered);
          } else if (message.type === 'first-match') this.#matchListeners.get(message.filterId)?.(message.match);
          else {
            clearTimeout(timer);
            this.#state = 'listening';
            resolve(message.addresses);
          }
        },
        onLogLine: (level, text) => observer.logLine({ at: now(), node: 'network', level, text }),
        onClosed: (end) => {
          clearTimeout(timer);
          for (const id of [...this.#waiting.keys()]) this.#onReply(id);
          const reason = because('network-ended', { name: describeExit(end), cause: findExitCauseLine(end.output) });
          if (this.#state === 'listening') observer.failure(reason, { ...end });
          else reject(new ReasonError(reason));
        },
      });
    });
  }

  get pid(): number | undefined {
    return this.#state === 'passed on' ? undefined : this.#pooled.child.pid;
  }

  send(message: ToNetwork): void {
    if (this.#state !== 'passed on') this.#pooled.child.send(message);
  }

  setLinks(rules: readonly RuledLink[], done: () => void): void {
    this.send({ type: 'links', id: this.#registerRequest(done), rules });
  }

  addFilter(filter: MessageFilter, onFirstMatch: (match: FirstMatch) => void): RemoveFilter {
    const filterId = ++this.#lastRequestId;
    this.#matchListeners.set(filterId, onFirstMatch);
    this.send({ type: 'add-filter', filterId, filter });
    return (done) => {
      const id = this.#registerRequest((filtered = { lost: 0, held: 0 }) => {
        this.#matchListeners.delete(filterId);
        done(filtered);
      });
      this.send({ type: 'remove-filter', id, filterId });
    };
  }

  /** Reports the last known counts if the network process has exited. */
  counts(done: (counts: readonly LinkCounts[]) => void): void {
    this.send({ type: 'counts', id: this.#registerRequest(() => done(this.#counts)) });
  }

  /** Resolves once the process has exited, or has closed the trial's links. */
  end(): Promise<void> {
    this.#ended ??= this.#end();
    return this.#ended;
  }

  async #end(): Promise<void> {
    const { child } = this.#pooled;
    // An answer that is still due would reach the next trial.
    const isReusable = idlePool !== null && this.#hasProxies && this.#state === 'listening' && this.#waiting.size === 0;
    this.#state = 'ending';
    const timer = setTimeout(() => child.kill(), CLOSING_TIMEOUT_MS);
    await new Promise<void>((resolve) => {
      const id = this.#registerRequest(() => resolve());
      if (isReusable) this.send({ type: 'close', id });
      else child.kill();
    });
    clearTimeout(timer);
    if (child.ended) return;
    if (idlePool === null || this.#waiting.size > 0) return child.kill();
    this.#state = 'passed on';
    this.#pooled.trial = { onMessage() {}, onLogLine() {}, onClosed() {} };
    idlePool.push(this.#pooled);
  }

  /** Returns a new request id. Calls `done` when that request is answered, or when the process is gone. */
  #registerRequest(done: (filtered?: FilterCounts) => void): number {
    const id = ++this.#lastRequestId;
    if (this.#state === 'passed on' || this.#pooled.child.ended) setImmediate(done);
    else this.#waiting.set(id, done);
    return id;
  }

  #onReply(id: number, counts = this.#counts, filtered?: FilterCounts): void {
    this.#counts = counts;
    this.#waiting.get(id)?.(filtered);
    this.#waiting.delete(id);
  }
}

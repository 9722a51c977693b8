/**
 * A world's handle on the network process: sets link rules, fetches counts and registers child processes with the
 * watchdog.
 */

import { because, ReasonError } from '../../../history/reasons/reason.ts';
import { compiledPath } from '../../../runtime/compiled.ts';
import type { LogLevel } from '../../host.ts';
import type { LinkCounts, RuledLink, WorldObserver } from '../../world.ts';
import { Child, type ChildEnd, ownProgram } from '../supervisor/child.ts';
import { howItEnded, lastWords } from '../supervisor/last-words.ts';
import { withSockDiag } from '../supervisor/sock-diag.ts';
import { trialClock } from '../trial-clock.ts';
import type { Addresses, FromNetwork, NetworkConfig, ToNetwork } from './control.ts';

const LISTENING_TIMEOUT_MS = 60_000;
const CLOSING_TIMEOUT_MS = 2000;

interface Listener {
  heard(message: FromNetwork): void;
  line(level: LogLevel, text: string): void;
  gone(end: ChildEnd): void;
}

/** A process, and the trial that it serves. */
interface Serving {
  readonly child: Child;
  trial: Listener;
}

/** The processes that wait for another trial. Null unless `keepNetworkProcesses` was called. */
let idle: Serving[] | null = null;

/**
 * Lets trials with proxies use the network process of an earlier trial. A new one spends most of a short trial on
 * starting and compiling. Call the returned function before this process exits.
 */
export function keepNetworkProcesses(): () => Promise<unknown> {
  idle = [];
  const end = (serving: Serving): Promise<unknown> =>
    new Promise((gone) => {
      serving.trial = { heard() {}, line() {}, gone };
      serving.child.kill();
    });
  return () => {
    const living = (idle ?? []).filter(({ child }) => !child.ended);
    idle = null;
    return Promise.all(living.map(end));
  };
}

function serve(config: NetworkConfig, trial: Listener): Serving {
  const kept = config.links === 'proxies' ? idle?.pop() : undefined;
  if (kept !== undefined && !kept.child.ended) {
    kept.child.send({ type: 'open', config } satisfies ToNetwork);
    return Object.assign(kept, { trial });
  }
  const command = ownProgram(compiledPath('network.cjs'), config);
  const child = new Child({
    ...(config.links === 'proxies' ? withSockDiag(command) : { command }),
    channel: () => (message: FromNetwork) => serving.trial.heard(message),
    line: (level, text) => serving.trial.line(level, text),
    gone: (end) => serving.trial.gone(end),
  });
  const serving = { child, trial };
  return serving;
}

export class NetworkProcess {
  /** Resolves once the process listens, or rejects with an Error that says why it does not. */
  readonly listening: Promise<Addresses>;
  #serving!: Serving;
  readonly #waiting = new Map<number, () => void>();
  readonly #hasProxies: boolean;
  #state: 'starting' | 'listening' | 'ending' | 'passed on' = 'starting';
  #ended: Promise<void> | undefined;
  #requests = 0;
  #counts: readonly LinkCounts[] = [];

  constructor(config: NetworkConfig, observer: WorldObserver) {
    const { now } = trialClock(config.origin);
    this.#hasProxies = config.links === 'proxies';
    this.listening = new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        void this.end();
        reject(new Error(`the network process did not listen within ${LISTENING_TIMEOUT_MS / 1000} s`));
      }, LISTENING_TIMEOUT_MS);
      this.#serving = serve(config, {
        heard: (message) => {
          if (message.type === 'bypass') observer.failure(message.reason, null);
          else if (message.type === 'ack') this.#answered(message.id, message.counts);
          else {
            clearTimeout(timer);
            this.#state = 'listening';
            resolve(message.addresses);
          }
        },
        line: (level, text) => observer.logLine({ at: now(), node: 'network', level, text }),
        gone: (end) => {
          clearTimeout(timer);
          for (const id of [...this.#waiting.keys()]) this.#answered(id);
          const reason = because('network-ended', { name: howItEnded(end), cause: lastWords(end.output) });
          if (this.#state === 'listening') observer.failure(reason, { ...end });
          else reject(new ReasonError(reason));
        },
      });
    });
  }

  get pid(): number | undefined {
    return this.#state === 'passed on' ? undefined : this.#serving.child.pid;
  }

  tell(message: ToNetwork): void {
    if (this.#state !== 'passed on') this.#serving.child.send(message);
  }

  setLinks(rules: readonly RuledLink[], done: () => void): void {
    this.tell({ type: 'links', id: this.#expect(done), rules });
  }

  /** Reports the last known counts if the network process has exited. */
  counts(done: (counts: readonly LinkCounts[]) => void): void {
    this.tell({ type: 'counts', id: this.#expect(() => done(this.#counts)) });
  }

  /** Resolves once the process has exited, or has closed the trial's links. */
  end(): Promise<void> {
    this.#ended ??= this.#end();
    return this.#ended;
  }

  async #end(): Promise<void> {
    const { child } = this.#serving;
    // An answer that is still due would reach the next trial.
    const isKept = idle !== null && this.#hasProxies && this.#state === 'listening' && this.#waiting.size === 0;
    this.#state = 'ending';
    const timer = setTimeout(() => child.kill(), CLOSING_TIMEOUT_MS);
    await new Promise<void>((resolve) => {
      const id = this.#expect(resolve);
      if (isKept) this.tell({ type: 'close', id });
      else child.kill();
    });
    clearTimeout(timer);
    if (child.ended) return;
    if (idle === null || this.#waiting.size > 0) return child.kill();
    this.#state = 'passed on';
    this.#serving.trial = { heard() {}, line() {}, gone() {} };
    idle.push(this.#serving);
  }

  /** Returns a new request id. Calls `done` when that request is answered, or when the process is gone. */
  #expect(done: () => void): number {
    const id = ++this.#requests;
    if (this.#state === 'passed on' || this.#serving.child.ended) setImmediate(done);
    else this.#waiting.set(id, done);
    return id;
  }

  #answered(id: number, counts = this.#counts): void {
    this.#counts = counts;
    this.#waiting.get(id)?.();
    this.#waiting.delete(id);
  }
}

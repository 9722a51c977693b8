/** A world's handle on the network process: sets link rules, fetches counts and registers child processes with the watchdog. */

import { because, ReasonError } from '../../../history/reasons/reason.ts';
import { compiled } from '../../../runtime/compiled.ts';
import type { LinkCounts, RuledLink, WorldObserver } from '../../world.ts';
import { Child, ownProgram } from '../supervisor/child.ts';
import { howItEnded, lastWords } from '../supervisor/last-words.ts';
import { withSockDiag } from '../supervisor/sock-diag.ts';
import { trialClock } from '../trial-clock.ts';
import type { Addresses, FromNetwork, NetworkConfig, ToNetwork } from './control.ts';

const LISTENING_TIMEOUT_MS = 60_000;

export class NetworkProcess {
  /** Resolves once the process listens, or rejects with an Error that says why it does not. */
  readonly listening: Promise<Addresses>;
  #child!: Child;
  readonly #waiting = new Map<number, () => void>();
  #state: 'starting' | 'listening' | 'ending' = 'starting';
  #requests = 0;
  #counts: readonly LinkCounts[] = [];

  constructor(config: NetworkConfig, observer: WorldObserver) {
    const { now } = trialClock(config.origin);
    const command = ownProgram(compiled('network.cjs'), config);
    this.listening = new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        void this.end();
        reject(new Error(`the network process did not listen within ${LISTENING_TIMEOUT_MS / 1000} s`));
      }, LISTENING_TIMEOUT_MS);
      const heard = (message: FromNetwork): void => {
        if (message.type === 'bypass') observer.failure(message.reason, null);
        else if (message.type === 'ack') this.#answered(message.id, message.counts);
        else {
          clearTimeout(timer);
          this.#state = 'listening';
          resolve(message.addresses);
        }
      };
      this.#child = new Child({
        ...(config.links === 'proxies' ? withSockDiag(command) : { command }),
        channel: () => heard,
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
    return this.#child.pid;
  }

  tell(message: ToNetwork): void {
    this.#child.send(message);
  }

  setLinks(rules: readonly RuledLink[], done: () => void): void {
    this.tell({ type: 'links', id: this.#expect(done), rules });
  }

  /** Reports the last known counts if the network process has exited. */
  counts(done: (counts: readonly LinkCounts[]) => void): void {
    this.tell({ type: 'counts', id: this.#expect(() => done(this.#counts)) });
  }

  /** Kills the process and resolves once it has exited. */
  end(): Promise<void> {
    this.#state = 'ending';
    this.#child.kill();
    return new Promise((resolve) => this.#expect(resolve));
  }

  /** Returns a new request id. Calls `done` when that request is answered, or when the process is gone. */
  #expect(done: () => void): number {
    const id = ++this.#requests;
    if (this.#child.ended) setImmediate(done);
    else this.#waiting.set(id, done);
    return id;
  }

  #answered(id: number, counts = this.#counts): void {
    this.#counts = counts;
    this.#waiting.get(id)?.();
    this.#waiting.delete(id);
  }
}

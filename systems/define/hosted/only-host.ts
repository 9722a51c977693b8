/**
 * Restricts simulated nodes to their host. Real clocks, randomness, timers, files, and work that continues after a
 * handler returns would make two runs of one seed differ. Each such use is rejected and reported with its line number.
 */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import { relativePath } from '../../../runtime/slashes.ts';
import { findErrorLocation, listFileAndImports, prefixErrorLocation } from '../../../runtime/user-code/user-file.ts';
import type { Guard } from './defined-node.ts';

/** Aborts a handler that did something nondeterministic. The problem has already been reported. */
class NotRepeatableError extends Error {
  override readonly name = 'NotRepeatableError';
}

type Refused = readonly [holder: object, name: string, called: string, instead: string];

const CLOCK = 'host.now()';
const CHANCE = 'host.random(purpose, which)';
const TIMER = 'host.after(delayNs, fire)';
const REFUSED: readonly Refused[] = [
  [Date, 'now', 'Date.now', CLOCK],
  [performance, 'now', 'performance.now', CLOCK],
  [process, 'hrtime', 'process.hrtime', CLOCK],
  [Math, 'random', 'Math.random', CHANCE],
  [crypto, 'randomUUID', 'crypto.randomUUID', CHANCE],
  [crypto, 'getRandomValues', 'crypto.getRandomValues', CHANCE],
  [globalThis, 'setTimeout', 'setTimeout', TIMER],
  [globalThis, 'setInterval', 'setInterval', TIMER],
  [globalThis, 'setImmediate', 'setImmediate', TIMER],
  [globalThis, 'queueMicrotask', 'queueMicrotask', TIMER],
  [process, 'nextTick', 'process.nextTick', TIMER],
  [globalThis, 'fetch', 'fetch', 'host.send(node, message)'],
];

/** Modules rejected at import, because their functions cannot be intercepted individually. */
const OUTSIDE =
  /^(?:import|export)\b[^;'"]*?\bfrom\s*['"](?:node:)?(child_process|cluster|dgram|dns|fs|http|https|http2|net|os|perf_hooks|process|timers|tls|worker_threads)(?:\/\w+)?['"]/gm;

export class OnlyHost implements Guard {
  readonly #file: string;
  readonly #found: (problem: Reason) => void;
  #handling = false;
  #reported = false;
  #allow = (): void => {};

  /** `file`: the node's source file. `found` receives the first use of nondeterminism. */
  constructor(file: string, found: (problem: Reason) => void) {
    this.#file = file;
    this.#found = found;
  }

  /**
   * Runs `act`, which advances the simulation, with real clocks, randomness and timers disabled, even for a user's
   * workload.
   */
  during(act: () => void): void {
    this.#forbid();
    try {
      act();
    } catch (error) {
      // A workload caused this error. It has been reported, which ends the trial.
      if (!(error instanceof NotRepeatableError)) throw error;
    } finally {
      this.#allow();
    }
  }

  /** Gives Ordeal's own work the real clock back, in the middle of `during`. */
  outside<T>(work: () => T): T {
    this.#allow();
    try {
      return work();
    } finally {
      this.#forbid();
    }
  }

  #forbid(): void {
    const RealDate = Date;
    const before = REFUSED.map(([holder, name]) => Reflect.get(holder, name) as unknown);
    for (const [holder, name, called, instead] of REFUSED)
      Reflect.set(holder, name, () => this.#refuse(`${called} differs from run to run; use ${instead}`));
    const refuseNow = (): never => this.#refuse(`new Date() differs from run to run; use ${CLOCK}`);
    globalThis.Date = new Proxy(RealDate, {
      construct: (target, given) => (given.length === 0 ? refuseNow() : Reflect.construct(target, given)),
      apply: refuseNow,
    });
    this.#allow = () => {
      globalThis.Date = RealDate;
      for (const [at, [holder, name]] of REFUSED.entries()) Reflect.set(holder, name, before[at]);
    };
  }

  handle<T>(call: () => T, source: unknown): T | undefined {
    this.#handling = true;
    try {
      const result = call();
      if (!(result instanceof Promise)) return result;
      result.catch(() => {});
      this.#refuse(
        "a handler must not wait for a promise; use the host's callbacks instead",
        placeOf(source, this.#file),
      );
    } catch (error) {
      if (!(error instanceof NotRepeatableError)) throw prefixErrorLocation(error, path.dirname(this.#file));
      return undefined;
    } finally {
      this.#handling = false;
    }
  }

  /**
   * Only a running handler may use the host. Does not throw, because an error in a promise continuation would crash the
   * process.
   */
  mayUse(): boolean {
    if (!this.#handling)
      this.#report('the host was used after the handler had returned: asynchronous code is not deterministic');
    return this.#handling;
  }

  #refuse(problem: string, place?: string | null): never {
    this.#report(problem, place);
    throw new NotRepeatableError(problem);
  }

  #report(problem: string, place = findErrorLocation(new Error(), path.dirname(this.#file))): void {
    if (this.#reported) return;
    this.#reported = true;
    this.#found(
      because('node-not-deterministic', { place: place ?? relativePath(process.cwd(), this.#file), problem }),
    );
  }
}

/** An error message ("my-node.js:3: …") for the first import that bypasses the host, or null. */
export function importPastHost(file: string): string | null {
  for (const part of listFileAndImports(file)) {
    const text = readFileSync(part, 'utf8');
    const [found] = text.matchAll(OUTSIDE);
    if (found === undefined) continue;
    const place = `${relativePath(process.cwd(), part)}:${lineAt(text, found.index)}`;
    return `${place}: a node in the simulator can't use the module "${found[1]}": it has the clock, timers, disk and network of its host`;
  }
  return null;
}

/** Locates a function in a file by searching for its first line; null if the source text differs. */
function placeOf(given: unknown, file: string): string | null {
  const [first = ''] = String(given).split('\n');
  const text = readFileSync(file, 'utf8');
  const at = text.indexOf(first);
  return at < 0 ? null : `${relativePath(process.cwd(), file)}:${lineAt(text, at)}`;
}

function lineAt(text: string, index: number): number {
  return text.slice(0, index).split('\n').length;
}

/**
 * Keeps user-defined nodes deterministic in the simulator, by making them do all I/O through their host. Real clocks,
 * randomness, timers, files, and work that continues after a handler returns would make two runs of one seed differ. So
 * those globals are replaced while the simulation runs, and the first use is reported with its line number.
 */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { format } from 'node:util';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import { relativePath } from '../../../runtime/slashes.ts';
import { findErrorLocation, listFileAndImports, prefixErrorLocation } from '../../../runtime/user-code/user-file.ts';
import type { HandlerGuard } from './defined-node.ts';

/** Aborts a handler that did something nondeterministic. The problem has already been reported. */
class NotRepeatableError extends Error {
  override readonly name = 'NotRepeatableError';
}

/** The function `holder[name]`. Messages call it `label`, and recommend `alternative`. */
interface ForbiddenGlobal {
  readonly holder: object;
  readonly name: string;
  readonly label: string;
  readonly alternative: string;
}

const HOST_CLOCK = 'host.now()';
const HOST_RANDOM = 'host.random(purpose, which)';
const HOST_TIMER = 'host.after(delayNs, fire)';
/** Node can be built without Temporal. */
const TEMPORAL_NOW: object = Reflect.get(globalThis, 'Temporal')?.Now ?? {};
const FORBIDDEN_GLOBALS: readonly ForbiddenGlobal[] = [
  ...Object.getOwnPropertyNames(TEMPORAL_NOW).map((name) => ({
    holder: TEMPORAL_NOW,
    name,
    label: `Temporal.Now.${name}`,
    alternative: HOST_CLOCK,
  })),
  { holder: Date, name: 'now', label: 'Date.now', alternative: HOST_CLOCK },
  { holder: performance, name: 'now', label: 'performance.now', alternative: HOST_CLOCK },
  { holder: process, name: 'hrtime', label: 'process.hrtime', alternative: HOST_CLOCK },
  { holder: Math, name: 'random', label: 'Math.random', alternative: HOST_RANDOM },
  { holder: crypto, name: 'randomUUID', label: 'crypto.randomUUID', alternative: HOST_RANDOM },
  { holder: crypto, name: 'getRandomValues', label: 'crypto.getRandomValues', alternative: HOST_RANDOM },
  { holder: globalThis, name: 'setTimeout', label: 'setTimeout', alternative: HOST_TIMER },
  { holder: globalThis, name: 'setInterval', label: 'setInterval', alternative: HOST_TIMER },
  { holder: globalThis, name: 'setImmediate', label: 'setImmediate', alternative: HOST_TIMER },
  { holder: globalThis, name: 'queueMicrotask', label: 'queueMicrotask', alternative: HOST_TIMER },
  { holder: process, name: 'nextTick', label: 'process.nextTick', alternative: HOST_TIMER },
  { holder: globalThis, name: 'fetch', label: 'fetch', alternative: 'host.send(node, message)' },
];

/** These write to a stream, which would call `process.nextTick`. A handler's output goes to its node's log instead. */
const CONSOLE_METHODS = ['log', 'info', 'debug', 'warn', 'error'] as const;

/** Modules rejected at import, because their functions cannot be intercepted individually. */
const FORBIDDEN_IMPORT =
  /^(?:import|export)\b[^;'"]*?\bfrom\s*['"](?:node:)?(child_process|cluster|dgram|dns|fs|http|https|http2|net|os|perf_hooks|process|timers|tls|worker_threads)(?:\/\w+)?['"]/gm;

export class DeterminismGuard implements HandlerGuard {
  readonly #file: string;
  readonly #onProblem: (problem: Reason) => void;
  #isInHandler = false;
  #log = (_text: string): void => {};
  #hasReported = false;
  #restoreGlobals = (): void => {};

  /** `file` is the node's source file. `onProblem` receives the first use of nondeterminism. */
  constructor(file: string, onProblem: (problem: Reason) => void) {
    this.#file = file;
    this.#onProblem = onProblem;
  }

  /** Runs `simulate` with real clocks, randomness and timers disabled, even for a user's workload. */
  runRestricted(simulate: () => void): void {
    this.#replaceGlobals();
    try {
      simulate();
    } catch (error) {
      // A workload caused this error. It has been reported, which ends the trial.
      if (!(error instanceof NotRepeatableError)) throw error;
    } finally {
      this.#restoreGlobals();
    }
  }

  /** Gives Ordeal's own work the real clock back, in the middle of `runRestricted`. */
  runUnrestricted<T>(work: () => T): T {
    this.#restoreGlobals();
    try {
      return work();
    } finally {
      this.#replaceGlobals();
    }
  }

  #replaceGlobals(): void {
    const RealDate = Date;
    const originals = FORBIDDEN_GLOBALS.map(({ holder, name }) => Reflect.get(holder, name) as unknown);
    for (const { holder, name, label, alternative } of FORBIDDEN_GLOBALS)
      Reflect.set(holder, name, () => this.#abortHandler(`${label} differs from run to run; use ${alternative}`));
    const rejectCurrentDate = (): never => this.#abortHandler(`new Date() differs from run to run; use ${HOST_CLOCK}`);
    globalThis.Date = new Proxy(RealDate, {
      construct: (target, args) => (args.length === 0 ? rejectCurrentDate() : Reflect.construct(target, args)),
      apply: rejectCurrentDate,
    });
    const realConsole = Object.fromEntries(CONSOLE_METHODS.map((name) => [name, console[name]]));
    for (const name of CONSOLE_METHODS)
      console[name] = (...args) =>
        this.#isInHandler ? this.#log(format(...args)) : this.runUnrestricted(() => console[name](...args));
    this.#restoreGlobals = () => {
      Object.assign(console, realConsole);
      globalThis.Date = RealDate;
      for (const [index, { holder, name }] of FORBIDDEN_GLOBALS.entries()) Reflect.set(holder, name, originals[index]);
    };
  }

  handle<T>(call: () => T, source: unknown, log: (text: string) => void): T | undefined {
    this.#log = log;
    this.#isInHandler = true;
    try {
      const result = call();
      if (!(result instanceof Promise)) return result;
      result.catch(() => {});
      this.#abortHandler(
        "a handler must not wait for a promise; use the host's callbacks instead",
        locateHandler(source, this.#file),
      );
    } catch (error) {
      if (!(error instanceof NotRepeatableError)) throw prefixErrorLocation(error, path.dirname(this.#file));
      return undefined;
    } finally {
      this.#isInHandler = false;
    }
  }

  /**
   * Only a running handler may use the host. Does not throw, because an error in a promise continuation would crash the
   * process.
   */
  canUseHost(): boolean {
    if (!this.#isInHandler)
      this.#report('the host was used after the handler had returned: asynchronous code is not deterministic');
    return this.#isInHandler;
  }

  #abortHandler(problem: string, location?: string | null): never {
    this.#report(problem, location);
    throw new NotRepeatableError(problem);
  }

  #report(problem: string, location = findErrorLocation(new Error(), path.dirname(this.#file))): void {
    if (this.#hasReported) return;
    this.#hasReported = true;
    this.#onProblem(
      because('node-not-deterministic', { place: location ?? relativePath(process.cwd(), this.#file), problem }),
    );
  }
}

/** An error message ("my-node.js:3: …") for the first import that bypasses the host, or null. */
export function findForbiddenImport(file: string): string | null {
  for (const sourceFile of listFileAndImports(file)) {
    const text = readFileSync(sourceFile, 'utf8');
    const [match] = text.matchAll(FORBIDDEN_IMPORT);
    if (match === undefined) continue;
    const location = `${relativePath(process.cwd(), sourceFile)}:${lineAt(text, match.index)}`;
    return `${location}: a node in the simulator can't use the module "${match[1]}": it has the clock, timers, disk and network of its host`;
  }
  return null;
}

/** Locates a function in a file by searching for its first line; null if the source text differs. */
function locateHandler(handler: unknown, file: string): string | null {
  const [firstLine = ''] = String(handler).split('\n');
  const text = readFileSync(file, 'utf8');
  const index = text.indexOf(firstLine);
  return index < 0 ? null : `${relativePath(process.cwd(), file)}:${lineAt(text, index)}`;
}

function lineAt(text: string, index: number): number {
  return text.slice(0, index).split('\n').length;
}

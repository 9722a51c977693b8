/**
 * Watches the machine, to decide how many trials it can carry and to tell when it was too busy for timing to mean
 * anything.
 */

import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, freemem, getPriority, totalmem } from 'node:os';

export interface LoadSample {
  /** The time since the previous sample. */
  readonly ms: number;
  /** The share of that time in which the processors worked. */
  readonly busy: number;
  /** An estimate. It limits how many trials start, and is never a reason to doubt one. */
  readonly freeBytes: number;
  readonly isOverloaded: boolean;
}

const SAMPLE_EVERY_MS = 250;
/** A timer this late shows a stall or a container's throttling, which the processors' times do not. */
const LATE_MS = 150;
const CROWDED = { busy: 0.95, threadsPerCore: 5 };

/** Samples the load until the returned function is called. */
export function watchLoad(take: (sample: LoadSample) => void): () => void {
  const heedsOverload = process.env.ORDEAL_IGNORE_OVERLOAD !== '1';
  let before = processorTimes();
  const timer = setInterval(() => {
    const now = processorTimes();
    const ms = now.at - before.at;
    // This process may be confined to some of the cores, and then the others' idle time is of no use.
    const busy = (now.busyMs - before.busyMs) / (ms * availableParallelism());
    // Newer kernels count threads that have just gone to sleep as runnable, so the count alone says little.
    const isCrowded = busy > CROWDED.busy && runnableThreads() > CROWDED.threadsPerCore * now.cores;
    const isOverloaded = heedsOverload && (ms > SAMPLE_EVERY_MS + LATE_MS || isCrowded);
    before = now;
    take({ ms, busy: Math.min(1, busy), freeBytes: freeBytes(), isOverloaded });
  }, SAMPLE_EVERY_MS).unref();
  return () => clearInterval(timer);
}

function processorTimes() {
  const all = cpus();
  // Work at a lower priority is in the way only if Ordeal runs under `nice` too.
  const niceShare = getPriority() > 0 ? 1 : 0;
  const busyMs = all.reduce((sum, { times }) => sum + times.user + times.sys + times.irq + niceShare * times.nice, 0);
  return { at: performance.now(), busyMs, cores: Math.max(1, all.length) };
}

/** Only Linux tells. The load average would lag by a minute. */
function runnableThreads(): number {
  return Number(/(\d+)\//.exec(textOf('/proc/loadavg'))?.[1] ?? 0);
}

/** Node counts the page cache as used, in a container and on macOS, although the kernel gives it up on demand. */
function freeBytes(): number {
  if (process.platform === 'darwin') return totalmem();
  const groups = textOf('/proc/self/cgroup');
  const [, v1 = '', group = ''] = /:(memory):(.*)/.exec(groups) ?? /^0:():(.*)/m.exec(groups) ?? [];
  const stat = textOf(`/sys/fs/cgroup/${v1}${group}/memory.stat`) || textOf(`/sys/fs/cgroup/${v1}/memory.stat`);
  const cached = [...stat.matchAll(/^(?:in)?active_file (\d+)/gm)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
  return Math.min(freemem(), (process.availableMemory?.() ?? Infinity) + cached);
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** The share of the processors to aim at, and the share above which no further trial begins. */
const BUSY = { aim: 0.85, full: 0.93 };
/** A full machine does not show how much more its programs wanted. */
const DEMAND_WHEN_FULL = 1.2;
const SPARE_BYTES = 1e9;
const GROW_EVERY_MS = 750;
/** Over about this many samples the load is averaged: now, and in the long run. */
const SAMPLES = { now: 4, long: 40 };

/**
 * How many trials may run at once. A trial's load comes and goes with its faults, so a quiet moment is no reason to add
 * one. The limit follows what a trial costs in the long run, and while the machine is full, a trial that ends is not
 * replaced.
 */
export class Admission {
  limit: number;
  readonly #max: number;
  readonly #usual: number;
  #steady: number;
  #busyNow = 0;
  readonly #long = { busy: 0, running: 0 };
  #unchangedMs = 0;

  constructor(max: number) {
    this.#max = max;
    this.#usual = Math.min(max, 2);
    this.#steady = this.#usual;
    this.limit = this.#usual;
  }

  take({ ms, busy, freeBytes, isOverloaded }: LoadSample, running: number): void {
    const load = isOverloaded ? 1 : busy;
    const long = this.#long;
    this.#busyNow += (load - this.#busyNow) / SAMPLES.now;
    long.busy += ((load > BUSY.full ? DEMAND_WHEN_FULL : load) - long.busy) / SAMPLES.long;
    long.running += (running - long.running) / SAMPLES.long;
    this.#unchangedMs += ms;
    const carried = Math.round((BUSY.aim * long.running) / Math.max(long.busy, Number.EPSILON));
    const hasRoom = this.#busyNow < BUSY.aim && freeBytes > SPARE_BYTES && running >= this.#steady;
    const grows = hasRoom && this.#unchangedMs >= GROW_EVERY_MS;
    if (grows) this.#unchangedMs = 0;
    const wanted = Math.min(this.#max, carried, grows ? Math.ceil(this.#steady * 1.1) : this.#steady);
    this.#steady = Math.max(this.#usual, wanted);
    const isFull = this.#busyNow > BUSY.full;
    this.limit = isFull ? Math.max(this.#usual, Math.min(this.#steady, running - 1)) : this.#steady;
    if (freeBytes < SPARE_BYTES / 2) this.limit = 1;
  }
}

/**
 * Samples the machine's CPU and memory load for the runner. The samples drive admission control (how many trials run at
 * once), and show when the machine was so overloaded that a missed deadline says nothing about the store.
 */

import { availableParallelism, cpus, freemem, getPriority, totalmem } from 'node:os';
import { readTextOrEmpty } from '../runtime/optional-files.ts';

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
const TIMER_LAG_MAX_MS = 150;
const SATURATION = { busy: 0.95, threadsPerCore: 5 };

/** Samples the load until the returned function is called. */
export function watchLoad(onSample: (sample: LoadSample) => void): () => void {
  const detectsOverload = process.env.ORDEAL_IGNORE_OVERLOAD !== '1';
  let before = readCpuTimes();
  const timer = setInterval(() => {
    const now = readCpuTimes();
    const ms = now.at - before.at;
    // This process may be confined to some of the cores, and then the others' idle time is of no use.
    const busy = (now.busyMs - before.busyMs) / (ms * availableParallelism());
    // Newer kernels count threads that have just gone to sleep as runnable, so the count alone says little.
    const isSaturated = busy > SATURATION.busy && countRunnableThreads() > SATURATION.threadsPerCore * now.cores;
    const isOverloaded = detectsOverload && (ms > SAMPLE_EVERY_MS + TIMER_LAG_MAX_MS || isSaturated);
    before = now;
    onSample({ ms, busy: Math.min(1, busy), freeBytes: estimateFreeBytes(), isOverloaded });
  }, SAMPLE_EVERY_MS).unref();
  return () => clearInterval(timer);
}

function readCpuTimes() {
  const all = cpus();
  // Work at a lower priority is in the way only if Ordeal runs under `nice` too.
  const niceShare = getPriority() > 0 ? 1 : 0;
  const busyMs = all.reduce((sum, { times }) => sum + times.user + times.sys + times.irq + niceShare * times.nice, 0);
  return { at: performance.now(), busyMs, cores: Math.max(1, all.length) };
}

/** The current length of the run queue, or 0 outside Linux. The load average would lag by a minute. */
function countRunnableThreads(): number {
  // The fourth field is "runnable/total".
  return Number(/(\d+)\//.exec(readTextOrEmpty('/proc/loadavg'))?.[1] ?? 0);
}

/** Node counts the page cache as used, in a container and on macOS, although the kernel gives it up on demand. */
function estimateFreeBytes(): number {
  if (process.platform === 'darwin') return totalmem();
  const groups = readTextOrEmpty('/proc/self/cgroup');
  // A line is "N:memory:/group" with cgroup v1, and "0::/group" with v2, which has no folder for the controller.
  const [, controller = '', group = ''] = /:(memory):(.*)/.exec(groups) ?? /^0:():(.*)/m.exec(groups) ?? [];
  const stat =
    readTextOrEmpty(`/sys/fs/cgroup/${controller}${group}/memory.stat`) ||
    readTextOrEmpty(`/sys/fs/cgroup/${controller}/memory.stat`);
  const cached = [...stat.matchAll(/^(?:in)?active_file (\d+)/gm)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
  return Math.min(freemem(), (process.availableMemory?.() ?? Infinity) + cached);
}

/** The share of the processors to aim at, and the share above which no further trial begins. */
const BUSY = { target: 0.85, full: 0.93 };
/** The demand that is assumed while the CPUs are saturated, since utilisation cannot show more than 1. */
const DEMAND_WHEN_FULL = 1.2;
const SPARE_BYTES = 1e9;
const GROW_EVERY_MS = 750;
/** The windows of the short-term and long-term exponential moving averages, in samples. */
const SAMPLES = { now: 4, long: 40 };

/**
 * How many trials may run at once. A trial's load comes and goes with its faults, so a quiet moment is no reason to add
 * one. The limit follows what a trial costs in the long run, and while the machine is full, a trial that ends is not
 * replaced.
 */
export class AdmissionControl {
  limit: number;
  readonly #max: number;
  readonly #baseLimit: number;
  /**
   * The limit while the machine is not saturated. It grows in steps of 10 %, up to what the long-term cost per trial
   * allows.
   */
  #steadyLimit: number;
  #busyNow = 0;
  readonly #longTerm = { busy: 0, running: 0 };
  #sinceGrowthMs = 0;

  constructor(max: number) {
    this.#max = max;
    this.#baseLimit = Math.min(max, 2);
    this.#steadyLimit = this.#baseLimit;
    this.limit = this.#baseLimit;
  }

  update({ ms, busy, freeBytes, isOverloaded }: LoadSample, running: number): void {
    const load = isOverloaded ? 1 : busy;
    const longTerm = this.#longTerm;
    this.#busyNow += (load - this.#busyNow) / SAMPLES.now;
    longTerm.busy += ((load > BUSY.full ? DEMAND_WHEN_FULL : load) - longTerm.busy) / SAMPLES.long;
    longTerm.running += (running - longTerm.running) / SAMPLES.long;
    this.#sinceGrowthMs += ms;
    const sustainable = Math.round((BUSY.target * longTerm.running) / Math.max(longTerm.busy, Number.EPSILON));
    const hasHeadroom = this.#busyNow < BUSY.target && freeBytes > SPARE_BYTES && running >= this.#steadyLimit;
    const grows = hasHeadroom && this.#sinceGrowthMs >= GROW_EVERY_MS;
    if (grows) this.#sinceGrowthMs = 0;
    const wanted = Math.min(this.#max, sustainable, grows ? Math.ceil(this.#steadyLimit * 1.1) : this.#steadyLimit);
    this.#steadyLimit = Math.max(this.#baseLimit, wanted);
    const isFull = this.#busyNow > BUSY.full;
    this.limit = isFull ? Math.max(this.#baseLimit, Math.min(this.#steadyLimit, running - 1)) : this.#steadyLimit;
    if (freeBytes < SPARE_BYTES / 2) this.limit = 1;
  }
}

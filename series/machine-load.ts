/** Watches the machine, to decide how many trials it can carry and to tell when it was too busy for timing to mean anything. */

import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, freemem, totalmem } from 'node:os';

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
const RUNNABLE_PER_CORE_MAX = 5;

/** Samples the load until the returned function is called. */
export function watchLoad(take: (sample: LoadSample) => void): () => void {
  let before = processorTimes();
  const timer = setInterval(() => {
    const now = processorTimes();
    const ms = now.at - before.at;
    // This process may be confined to some of the cores, and then the others' idle time is of no use.
    const busy = (now.busyMs - before.busyMs) / (ms * availableParallelism());
    const isCrowded = runnableThreads() > RUNNABLE_PER_CORE_MAX * now.cores;
    const isOverloaded = ms > SAMPLE_EVERY_MS + LATE_MS || isCrowded;
    before = now;
    take({ ms, busy: Math.min(1, busy), freeBytes: freeBytes(), isOverloaded });
  }, SAMPLE_EVERY_MS).unref();
  return () => clearInterval(timer);
}

function processorTimes() {
  const all = cpus();
  const busyMs = all.reduce((sum, { times }) => sum + times.user + times.sys + times.irq, 0);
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

const BUSY = { low: 0.8, high: 0.95 };
const SPARE_BYTES = 1e9;
const GROW_EVERY_MS = 750;
/** Trials take seconds to end, so a lower limit shows its effect late. */
const SHRINK_EVERY_MS = 3000;

/** How many trials may run at once. It grows while the machine has room, and shrinks when it has none. */
export class Admission {
  limit: number;
  readonly #max: number;
  readonly #usual: number;
  #busy = BUSY.low;
  #unchangedMs = 0;

  constructor(max: number) {
    this.#max = max;
    this.#usual = Math.min(max, 2);
    this.limit = this.#usual;
  }

  take({ ms, busy, freeBytes, isOverloaded }: LoadSample, running: number): void {
    this.#busy += ((isOverloaded ? 1 : busy) - this.#busy) / 5;
    this.#unchangedMs += ms;
    const isShort = freeBytes < SPARE_BYTES / 2;
    if ((this.#busy > BUSY.high || isShort) && this.#unchangedMs >= SHRINK_EVERY_MS && running <= this.limit)
      this.#set(Math.max(isShort ? 1 : this.#usual, Math.floor(this.limit * 0.9)));
    const hasRoom = this.#busy < BUSY.low && freeBytes > SPARE_BYTES;
    if (hasRoom && this.#unchangedMs >= GROW_EVERY_MS && running >= this.limit) this.#set(Math.ceil(this.limit * 1.1));
  }

  #set(limit: number): void {
    this.limit = Math.min(this.#max, limit);
    this.#unchangedMs = 0;
  }
}

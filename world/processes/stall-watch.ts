/**
 * Detects stalls of this process: pauses, CPU starvation or a blocked event loop. An election after a stall is not the
 * cluster's fault, and only this evidence can show that.
 */

const POLL_INTERVAL_MS = 50;
/** Shorter delays are normal on a busy machine. */
const STALL_MIN_MS = 100;

/** The log messages for a stall and a slow sync. */
export const describeStall = (ms: number): string => `stood still for ${ms} ms`;
export const describeSlowSync = (ms: number): string => `a sync took ${ms} ms`;

/** Calls back after each stall of this process with its length in milliseconds. Keeps no process alive. */
export function watchForStalls(onStall: (ms: number) => void): void {
  let last = performance.now();
  setInterval(() => {
    const now = performance.now();
    const stallMs = now - last - POLL_INTERVAL_MS;
    last = now;
    if (stallMs >= STALL_MIN_MS) onStall(Math.round(stallMs));
  }, POLL_INTERVAL_MS).unref();
}

/** Whether a sync was slow enough to log. */
export function isSlowSync(ms: number): boolean {
  return ms >= STALL_MIN_MS;
}

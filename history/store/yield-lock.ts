/**
 * Keeps a long series of transactions, such as pruning, from starving other writers. SQLite's lock is not fair: a
 * waiting writer retries only every 100 ms, and so misses the brief gap between two transactions. The series must
 * therefore pause regularly for longer than that.
 */

const WORK_MS = 300;
const PAUSE_MS = 120;

/** Returns the function to call between two transactions. */
export function createLockYielder(): () => void {
  let lastPauseAt = performance.now();
  return () => {
    if (performance.now() - lastPauseAt < WORK_MS) return;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);
    lastPauseAt = performance.now();
  };
}

/**
 * SQLite's lock is not fair: a waiting writer only tries again every 100 ms, and so misses the moment between two
 * transactions of another. Long work must therefore leave the database alone for longer than that, again and again.
 */

const WORK_MS = 300;
const PAUSE_MS = 120;

/** Returns the function to call between two transactions. */
export function takingTurns(): () => void {
  let since = performance.now();
  return () => {
    if (performance.now() - since < WORK_MS) return;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);
    since = performance.now();
  };
}

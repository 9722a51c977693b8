/** The trial's clock on processes: the machine's monotonic clock, in nanoseconds since the trial began. */

import { MS } from '../../history/time-units.ts';
import type { Clock } from '../world.ts';

/**
 * `process.hrtime()` at the start of the trial. The monotonic clock is machine-wide, so children can derive trial time
 * from it.
 */
export type ClockOrigin = readonly [seconds: number, nanoseconds: number];

/**
 * A clock that starts at `origin`, a reading of `process.hrtime()`. Its timers keep no process alive: a trial that was
 * ended early leaves many of them behind.
 */
export function createTrialClock(origin: ClockOrigin): Clock {
  const [seconds, nanoseconds] = origin;
  return {
    now() {
      const [s, ns] = process.hrtime();
      return (s - seconds) * 1_000_000_000 + ns - nanoseconds;
    },
    after(delayNs, fire) {
      if (delayNs <= 0) {
        const immediate = setImmediate(fire);
        return () => clearImmediate(immediate);
      }
      const timer = setTimeout(fire, Math.ceil(delayNs / MS)).unref();
      return () => clearTimeout(timer);
    },
  };
}

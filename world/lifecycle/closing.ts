/** Decides and words how a node's programs ended after SIGTERM, for real processes and the simulator. */

import { SECOND } from '../../history/time-units.ts';
import { describeExit } from '../processes/supervisor/exit-output.ts';
import type { ExitStatus } from '../processes/supervisor/node-process.ts';
import type { Closing, NodeState } from '../world.ts';

/** A server that ignores the signal, or waits for its clients to leave, does so each time. */
const LIMIT_AFTER_LATE_NS = SECOND;
const CRASH_SIGNALS: readonly unknown[] = ['SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGABRT', 'SIGTRAP'];

export const INTERRUPTED_CLOSING: Closing = { outcome: 'interrupted', note: 'went down before it had closed' };

/** The closings of one node. */
export class ClosingHistory {
  #wasLate = false;

  chooseLimitNs(requestedNs: number): number {
    return this.#wasLate ? Math.min(requestedNs, LIMIT_AFTER_LATE_NS) : requestedNs;
  }

  /**
   * `exits` has one entry for each program. No exit is a violation: servers end with any code after SIGTERM, and sound
   * ones crash in their exit handlers, when their data is long safe. But a trial with such a crash does not pass.
   */
  noteClosed(exits: readonly ExitStatus[]): Closing & { readonly exit: ExitStatus } {
    this.#wasLate = false;
    const crash = exits.find(({ signal }) => CRASH_SIGNALS.includes(signal));
    const { code = null, signal = null } = crash ?? exits[0] ?? {};
    const exit = { code, signal };
    const note = `${crash ? 'crashed while it closed' : 'exited after SIGTERM'} (${describeExit(exit)})`;
    return { outcome: 'closed', note, exit, ...(crash && { hasCrashed: true }) };
  }

  noteLate(limitNs: number, state: NodeState): Closing {
    const isPaused = state === 'paused';
    const status = isPaused ? 'paused' : `${this.#wasLate ? 'once more ' : ''}still running`;
    const note = `was ${status} ${limitNs / SECOND} s after SIGTERM, and was killed`;
    this.#wasLate ||= !isPaused;
    return { outcome: 'late', note };
  }
}

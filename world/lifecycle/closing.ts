/** Words what came of a node's SIGTERM, for real processes and the simulator. */

import { SECOND } from '../../history/time-units.ts';
import { describeExit } from '../processes/supervisor/exit-output.ts';
import type { ExitStatus } from '../processes/supervisor/node-process.ts';
import type { Closing, ClosingLimit, NodeState } from '../world.ts';

/** A server that ignores the signal, or waits for its clients to leave, does so each time. */
const LIMIT_AFTER_LATE_NS = SECOND;

export const INTERRUPTED_CLOSING: Closing = { outcome: 'interrupted', note: 'went down before it had closed' };

/** How one program or process has ended after SIGTERM. */
export interface ClosingExit extends ExitStatus {
  /** Set if exit-rule.ts does not excuse the exit: how it ended, and its error. */
  readonly crash?: string;
}

/**
 * The exits after SIGTERM of a node's single processes: the first of each program, and the orphans that were alive at
 * the signal. A program's own exit does not show that its server crashed after a launcher had ended, and it is never
 * judged if some other process stays. These are judged when the closing is over, because their output comes later.
 */
export class ProcessExits {
  readonly #judges: (() => ClosingExit)[] = [];

  add(exit: ExitStatus, judge: () => ClosingExit): void {
    // A launcher ends in this way, and the output may then be that of a server which still runs.
    if (exit.signal !== 'SIGTERM') this.#judges.push(judge);
  }

  clear(): void {
    this.#judges.length = 0;
  }

  judge(): ClosingExit[] {
    return this.#judges.map((judge) => judge());
  }
}

/**
 * A crash counts whatever became of the node's other programs. It is no violation, because sound stores crash in their
 * exit handlers, when their data is long safe. But the trial does not pass.
 */
export function addCrash(closing: Closing, exits: readonly ClosingExit[]): Closing {
  const crash = exits.find((exit) => exit.crash !== undefined)?.crash;
  return crash === undefined ? closing : { ...closing, note: `crashed while it closed (${crash})`, hasCrashed: true };
}

/** The closings of one node. */
export class ClosingHistory {
  #wasLate = false;

  chooseLimit(requested: ClosingLimit): ClosingLimit {
    return this.#wasLate ? { limitNs: Math.min(requested.limitNs, LIMIT_AFTER_LATE_NS) } : requested;
  }

  /** `exits` begins with one entry for each program. */
  noteClosed(exits: readonly ClosingExit[]): Closing & { readonly exit: ExitStatus } {
    this.#wasLate = false;
    const { code = null, signal = null } = exits.find(({ crash }) => crash !== undefined) ?? exits[0] ?? {};
    const exit = { code, signal };
    return { outcome: 'closed', note: `exited after SIGTERM (${describeExit(exit)})`, exit };
  }

  noteLate(limitNs: number, state: NodeState): Closing {
    const isPaused = state === 'paused';
    const status = isPaused ? 'paused' : `${this.#wasLate ? 'once more ' : ''}still running`;
    const note = `was ${status} ${limitNs / SECOND} s after SIGTERM, and was killed`;
    this.#wasLate ||= !isPaused;
    return { outcome: 'late', note, ...(!isPaused && { waitedNs: limitNs }) };
  }
}

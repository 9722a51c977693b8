/**
 * Enforces the time and step limits of a check. The keys of a history are searched in turns, and this also ends each
 * turn. Searches poll `interrupted`.
 */

import type { CheckOptions, UnknownReason } from './outcome.ts';

export const DEFAULT_MEMORY_BYTES = 2 ** 30;
/** Default number of violations to explain. */
export const EXPLAIN_MAX = 10;
/** The default fraction of the time limit that is reserved for explaining violations. */
const EXPLAIN_SHARE = 1 / 5;
/** How long the other keys are searched after a confirmed violation. */
const WIND_DOWN_MS = 1000;
/**
 * The clock is read at least once in this many polls. If reads are more than CLOCK_EVERY_MS apart, every poll reads it.
 */
const CLOCK_EVERY_POLLS = 64;
const CLOCK_EVERY_MS = 2;

export class Limits {
  /** Why the whole check must stop. 'not reached' means that the remaining keys were given up after a violation. */
  exceeded: UnknownReason['cause'] | null = null;
  /** Whether the current key's turn has ended. */
  isTurnOver = false;
  isWindingDown = false;
  /** Called on every clock read, including during a search. */
  readonly onClockRead: () => void;
  readonly memoryMax: number;
  /** When time is up: infinite if there is no limit. */
  deadline: number;
  /** The earlier deadline that applies once a violation has been found. */
  private readonly deadlineToExplain: number;
  private readonly signal: AbortSignal | null;
  private turnDeadline = Number.POSITIVE_INFINITY;
  /** Polls left until the next clock read, and the current interval between reads. */
  private pollsUntilClockRead = 1;
  private pollsPerClockRead = 1;
  private lastClockReadMs: number;
  stepsLeft: number;

  constructor(options: CheckOptions, started: number, onClockRead = (): void => {}) {
    this.onClockRead = onClockRead;
    const timeMs = options.timeMs ?? Number.POSITIVE_INFINITY;
    const explainMs = options.explainMs ?? ((options.explainMax ?? EXPLAIN_MAX) > 0 ? timeMs * EXPLAIN_SHARE : 0);
    this.deadline = started + timeMs;
    this.deadlineToExplain = options.timeMs === undefined ? this.deadline : started + Math.max(0, timeMs - explainMs);
    this.memoryMax = options.memoryBytes ?? DEFAULT_MEMORY_BYTES;
    this.stepsLeft = options.stepsMax ?? Number.POSITIVE_INFINITY;
    this.signal = options.signal ?? null;
    this.lastClockReadMs = started;
  }

  /** Counts steps. Returns false if they exceeded the budget; the caller must then discard their result. */
  spend(steps: number): boolean {
    this.stepsLeft -= steps;
    if (this.stepsLeft <= 0) this.exceeded ??= 'steps';
    return this.stepsLeft >= 0;
  }

  /** Moves the search deadline earlier to reserve time for explanations. */
  keepTimeToExplain(): void {
    this.deadline = Math.min(this.deadline, this.deadlineToExplain);
  }

  /** Leaves only a short time. It is too short to be split among the keys, so turns then end by their steps alone. */
  windDown(): void {
    this.isWindingDown = true;
    this.deadline = Math.min(this.deadline, performance.now() + WIND_DOWN_MS);
  }

  beginTurn(deadline: number): void {
    this.turnDeadline = this.isWindingDown ? Number.POSITIVE_INFINITY : deadline;
    this.isTurnOver = false;
    this.pollsUntilClockRead = 1;
  }

  /** Whether a limit had been reached at the last poll. Does not read the clock. */
  get isOver(): boolean {
    return this.exceeded !== null || this.isTurnOver;
  }

  /** Whether to stop. Cheap enough for hot loops, because it reads the clock only occasionally. */
  readonly interrupted = (): boolean => {
    if (this.signal?.aborted) this.exceeded ??= 'aborted';
    else if (--this.pollsUntilClockRead === 0) this.readClock();
    return this.isOver;
  };

  private readClock(): void {
    const now = performance.now();
    if (now > this.deadline) this.exceeded ??= this.isWindingDown ? 'not reached' : 'time';
    if (now > this.turnDeadline) this.isTurnOver = true;
    const isSlow = now - this.lastClockReadMs > CLOCK_EVERY_MS;
    this.pollsPerClockRead = isSlow ? 1 : Math.min(CLOCK_EVERY_POLLS, 2 * this.pollsPerClockRead);
    this.pollsUntilClockRead = this.pollsPerClockRead;
    this.lastClockReadMs = now;
    this.onClockRead();
  }
}

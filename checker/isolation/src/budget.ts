/** Limits the time, work and memory of the searches. A linear pass always runs to its end. */

const STEPS_BETWEEN_CLOCK_READS = 50_000;

export class Budget {
  readonly memoryBytes: number;
  private deadline: number;
  /** The work done so far, shared by a budget and its parts. A step is about one visit of an edge. */
  private work = { steps: 0 };
  private stepsMax = Number.POSITIVE_INFINITY;
  private nextClockRead = STEPS_BETWEEN_CLOCK_READS;

  constructor(timeMs = Number.POSITIVE_INFINITY, memoryBytes = 2 ** 30) {
    this.deadline = performance.now() + timeMs;
    this.memoryBytes = memoryBytes;
  }

  get isSpent(): boolean {
    return this.work.steps >= this.stepsMax || performance.now() >= this.deadline;
  }

  /** Counts work, and returns whether more may follow. Cheap enough for inner loops. */
  spend(steps: number): boolean {
    this.work.steps += steps;
    if (this.work.steps < this.nextClockRead) return true;
    if (this.isSpent) return false;
    this.nextClockRead = this.work.steps + STEPS_BETWEEN_CLOCK_READS;
    return true;
  }

  /** Whether at least this much work is left. If not, the budget counts as spent from now on. */
  ensureRemaining(steps: number): boolean {
    if (this.work.steps + steps > this.stepsMax) this.stepsMax = this.nextClockRead = 0;
    return this.spend(0);
  }

  /** A share of this budget. It is counted in steps, so that a busy machine gets as far with it as an idle one. */
  createShare(steps: number): Budget {
    const share = new Budget(0, this.memoryBytes);
    share.deadline = this.deadline;
    share.work = this.work;
    share.stepsMax = Math.min(this.stepsMax, this.work.steps + steps);
    return share;
  }

  /** Leaves at most this much time until the deadline. */
  shorten(timeMs: number): void {
    this.deadline = Math.min(this.deadline, performance.now() + timeMs);
  }
}

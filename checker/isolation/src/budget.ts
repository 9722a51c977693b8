/** Limits the time, work and memory of the searches. A linear pass always runs to its end. */

const WORK_BETWEEN_CLOCK_READS = 50_000;

export class Budget {
  readonly memoryBytes: number;
  private deadline: number;
  /** The work done so far, shared by a budget and its shares. One unit is about one visit of an edge. */
  private work = { spent: 0 };
  private workMax = Number.POSITIVE_INFINITY;
  private nextClockRead = WORK_BETWEEN_CLOCK_READS;

  constructor(timeMs = Number.POSITIVE_INFINITY, memoryBytes = 2 ** 30) {
    this.deadline = performance.now() + timeMs;
    this.memoryBytes = memoryBytes;
  }

  get isSpent(): boolean {
    return this.work.spent >= this.workMax || performance.now() >= this.deadline;
  }

  /** Counts work, and returns whether more may follow. Cheap enough for inner loops. */
  spend(units: number): boolean {
    this.work.spent += units;
    if (this.work.spent < this.nextClockRead) return true;
    if (this.isSpent) return false;
    this.nextClockRead = this.work.spent + WORK_BETWEEN_CLOCK_READS;
    return true;
  }

  /** Whether at least this much work is left. If not, the budget counts as spent from now on. */
  ensureRemaining(units: number): boolean {
    if (this.work.spent + units > this.workMax) this.workMax = this.nextClockRead = 0;
    return this.spend(0);
  }

  /**
   * A share of this budget. It is counted in work rather than time, so that a busy machine gets as far with it as an
   * idle one.
   */
  createShare(units: number): Budget {
    const share = new Budget(0, this.memoryBytes);
    share.deadline = this.deadline;
    share.work = this.work;
    share.workMax = Math.min(this.workMax, this.work.spent + units);
    return share;
  }

  /** Leaves at most this much time until the deadline. */
  shorten(timeMs: number): void {
    this.deadline = Math.min(this.deadline, performance.now() + timeMs);
  }
}

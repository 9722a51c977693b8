/** A simulated node's clock, which faults can skew: an integer offset and rate relative to the world's virtual time. */

const MILLION = 1_000_000;

/** The limits on how slow or fast a node's clock may run, in parts per million. */
export const RATE_PPM_MIN = -900_000;
export const RATE_PPM_MAX = 9_000_000;

export class NodeClock {
  /** The sum of its jumps. */
  jumpedNs = 0;
  /** The virtual time at which the clock was last set, and its reading then. */
  private baseTrue = 0;
  private baseLocal = 0;
  private rate = 0;

  get ratePpm(): number {
    return this.rate;
  }

  /** The virtual time at which the clock was last set. `read` is valid only from then on. */
  get setAt(): number {
    return this.baseTrue;
  }

  /** The clock's reading at virtual time `now`, in nanoseconds. */
  read(now: number): number {
    const elapsed = now - this.baseTrue;
    if (this.rate === 0) return this.baseLocal + elapsed;
    // Split so that no intermediate product passes 2^53.
    const whole = Math.floor(elapsed / MILLION);
    const rest = elapsed - whole * MILLION;
    return this.baseLocal + elapsed + whole * this.rate + Math.floor((rest * this.rate) / MILLION);
  }

  /** Jumps by `offsetNs` and runs on at 1 + ratePpm / 10^6. Throws RangeError outside the limits. */
  set(now: number, offsetNs: number, ratePpm: number): void {
    if (!Number.isInteger(ratePpm) || ratePpm < RATE_PPM_MIN || ratePpm > RATE_PPM_MAX)
      throw new RangeError(`clock rate must be an integer from ${RATE_PPM_MIN} to ${RATE_PPM_MAX} ppm, not ${ratePpm}`);
    if (!Number.isSafeInteger(offsetNs)) throw new RangeError(`clock offset must be an integer, not ${offsetNs}`);
    this.baseLocal = this.read(now) + offsetNs;
    this.jumpedNs += offsetNs;
    this.baseTrue = now;
    this.rate = ratePpm;
  }

  /** The first virtual time, not before `now`, at which the clock reads at least `local`. */
  findTimeOfReading(local: number, now: number): number {
    const remainingNs = local - this.read(now);
    if (remainingNs <= 0) return now;
    if (this.rate === 0) return now + remainingNs;
    let time = now + Math.floor((remainingNs / (MILLION + this.rate)) * MILLION);
    while (time > now && this.read(time - 1) >= local) time--;
    while (this.read(time) < local) time++;
    return time;
  }
}

/** Writes down the steps of rounds, one after another, as the entries of a schedule. */

import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import { planFault } from '../../../nemesis/scheduling/params.ts';
import { type RoundStep, type ScheduledFault, SERVICE_WAIT_MAX_NS } from '../../../nemesis/scheduling/schedule.ts';

/** A fault that has begun. Its length is set when it heals. */
export type OpenFault = ScheduledFault & { readonly round: RoundStep };

/** Keeps two steps in order without letting the nodes get anywhere in between. */
const INSTANT_NS = 1000;

export class RoundTimeline {
  readonly schedule: OpenFault[] = [];
  #nowNs = 0;
  #roundNumber = 0;
  #lastStep: { readonly fault: OpenFault; readonly isHeal: boolean } | null = null;

  get nowMs(): number {
    return Math.ceil(this.#nowNs / MS);
  }

  get roundNumber(): number {
    return this.#roundNumber;
  }

  startRound(): void {
    this.#roundNumber++;
  }

  sleep(ms: number): void {
    this.#nowNs += Math.round(ms) * MS;
  }

  /** Begins a fault once the one before it has struck, or with `isSimultaneous`, without waiting for that. */
  begin(kind: string, params: FaultParams, hits: RoundStep['hits'], { isSimultaneous = false } = {}): OpenFault {
    if (!isSimultaneous) this.#nowNs += INSTANT_NS;
    const fault = {
      ...planFault(kind, this.#nowNs, 0, params),
      round: { number: this.#roundNumber, ...(hits && { hits }) },
    };
    this.schedule.push(fault);
    this.#lastStep = { fault, isHeal: false };
    return fault;
  }

  /** Heals the faults in this order, and skips those that are missing. */
  heal(...faults: readonly (OpenFault | undefined)[]): void {
    for (const fault of faults) {
      if (fault === undefined) continue;
      this.#nowNs += INSTANT_NS;
      fault.durationNs = this.#nowNs - fault.at;
      this.#lastStep = { fault, isHeal: true };
    }
  }

  /** After the last step, waits until the system acknowledges a write, or as many as `writes`. */
  awaitService(limitMs: number, writes?: number): void {
    if (this.#lastStep === null) return;
    const { fault, isHeal } = this.#lastStep;
    fault.round[isHeal ? 'waitAfterHealNs' : 'waitAfterBeginNs'] = Math.min(
      Math.round(limitMs) * MS,
      SERVICE_WAIT_MAX_NS,
    );
    if (writes !== undefined) fault.round.writes = writes;
  }
}

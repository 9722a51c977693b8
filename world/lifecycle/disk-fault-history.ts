/**
 * Tracks the disk faults injected into one node, for exit-rule.ts. A node has an excuse if its current incarnation (one
 * run of its process) may have met a disk error, or if one of its files was ever damaged. Once it has served again, the
 * error no longer explains an abort.
 */

import { causesDiskErrors, type DiskCounts, type Evidence, type FileSystemFault } from '../world.ts';
import type { Excuse } from './exit-rule.ts';

export class DiskFaultHistory {
  #isInjectingErrors = false;
  #isDamaged = false;
  #refused = 0;
  /**
   * Whether the current incarnation may have met a disk error since it started or last recovered from one, and how many
   * calls the disk had failed by then.
   */
  #incarnation = { mayFail: false, refusedBefore: 0, hasRecovered: false };

  get isInjectingErrors(): boolean {
    return this.#isInjectingErrors;
  }

  noteStart({ refused }: DiskCounts): void {
    this.#incarnation = { mayFail: this.#isInjectingErrors, refusedBefore: refused, hasRecovered: false };
  }

  /** Call this before the disk's fault changes. Call the returned function with the disk's counts afterwards. */
  noteFaultChange({ kind }: FileSystemFault): (counts: DiskCounts) => void {
    this.#isInjectingErrors = causesDiskErrors(kind);
    this.#incarnation.mayFail ||= this.#isInjectingErrors;
    return ({ refused }) => {
      this.#refused = refused;
      this.#incarnation.mayFail = this.#isInjectingErrors || refused > this.#incarnation.refusedBefore;
    };
  }

  noteRecovery(): void {
    if (this.#isInjectingErrors || !this.#incarnation.mayFail) return;
    Object.assign(this.#incarnation, { mayFail: false, refusedBefore: this.#refused, hasRecovered: true });
  }

  noteDamage({ damaged }: Evidence): void {
    this.#isDamaged ||= damaged === true;
  }

  /** Returns a function that lists the excuses of the current incarnation, even after a restart. */
  bindExcuses(): () => Excuse[] {
    const incarnation = this.#incarnation;
    return () => {
      if (this.#isDamaged) return ['damage'];
      if (incarnation.mayFail) return ['disk-error'];
      return incarnation.hasRecovered ? ['earlier-disk-error'] : [];
    };
  }
}

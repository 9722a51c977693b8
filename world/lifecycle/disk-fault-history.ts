/**
 * Tracks the disk faults injected into one node, for exit-rule.ts. A node has an excuse if its current incarnation (one
 * run of its process) may have met a disk error, or if one of its files was ever damaged.
 */

import { causesDiskErrors, type DiskCounts, type Evidence, type FileSystemFault } from '../world.ts';
import type { Excuse } from './exit-rule.ts';

export class DiskFaultHistory {
  #isInjectingErrors = false;
  #isDamaged = false;
  /**
   * Whether the current incarnation may have met a disk error, and how many calls the disk had failed before it
   * started.
   */
  #incarnation = { mayFail: false, refusedBefore: 0 };

  get isInjectingErrors(): boolean {
    return this.#isInjectingErrors;
  }

  noteStart({ refused }: DiskCounts): void {
    this.#incarnation = { mayFail: this.#isInjectingErrors, refusedBefore: refused };
  }

  /** Call this before the disk's fault changes. Call the returned function with the disk's counts afterwards. */
  noteFaultChange({ kind }: FileSystemFault): (counts: DiskCounts) => void {
    this.#isInjectingErrors = causesDiskErrors(kind);
    this.#incarnation.mayFail ||= this.#isInjectingErrors;
    return ({ refused }) => {
      this.#incarnation.mayFail = this.#isInjectingErrors || refused > this.#incarnation.refusedBefore;
    };
  }

  noteDamage({ damaged }: Evidence): void {
    this.#isDamaged ||= damaged === true;
  }

  /** Returns a function that lists the excuses of the current incarnation, even after a restart. */
  bindExcuses(): () => Excuse[] {
    const incarnation = this.#incarnation;
    return () => (this.#isDamaged ? ['damage'] : incarnation.mayFail ? ['disk-error'] : []);
  }
}

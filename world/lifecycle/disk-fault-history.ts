/**
 * Tracks the disk faults injected into one node, to tell an expected exit from a crash. A node may exit if its current
 * incarnation (one run of its process) may have met a disk error, or if one of its files was ever damaged.
 */

import { causesDiskErrors, type DiskCounts, type Evidence, type FileSystemFault } from '../world.ts';

export class DiskFaultHistory {
  #isInjectingErrors = false;
  #isDamaged = false;
  /**
   * Whether the current incarnation may have met a disk error, and how many calls the disk had failed before it
   * started.
   */
  #incarnation = { mayFail: false, refusedBefore: 0 };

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

  /**
   * Returns a function that tells whether the current incarnation may exit. It stays bound to that incarnation after a
   * restart.
   */
  createMayExitCheck(): () => boolean {
    const incarnation = this.#incarnation;
    return () => incarnation.mayFail || this.#isDamaged;
  }
}

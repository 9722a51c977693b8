/** Whether what faults have done to a node's disk explains an exit. */

import type { DiskCounts, DiskTrouble, Evidence } from '../world.ts';

export class DiskHarm {
  #hasErrors = false;
  #isDamaged = false;
  /** Whether the node's current run may have met a disk error. */
  #run = { mayFail: false, refusedBefore: 0 };

  noteStart({ refused }: DiskCounts): void {
    this.#run = { mayFail: this.#hasErrors, refusedBefore: refused };
  }

  /** Call this before the disk changes, and the result afterwards. */
  noteTrouble({ kind }: DiskTrouble): (counts: DiskCounts) => void {
    this.#hasErrors = kind !== 'none' && kind !== 'slow';
    this.#run.mayFail ||= this.#hasErrors;
    return ({ refused }) => {
      this.#run.mayFail = this.#hasErrors || refused > this.#run.refusedBefore;
    };
  }

  noteDamage({ damaged }: Evidence): void {
    this.#isDamaged ||= damaged === true;
  }

  /** The result tells whether the run that is current now may exit. */
  excuseOfRun(): () => boolean {
    const run = this.#run;
    return () => run.mayFail || this.#isDamaged;
  }
}

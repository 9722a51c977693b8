/** Collects the gaps that are printed with a passing series: what none of its passes and violations has done. */

import { combineGaps, expecting, findGaps, type Gap } from '../history/gaps/gap.ts';
import type { TrialSummary } from './summary.ts';

export class CoverageGaps {
  /** The client's methods. */
  readonly offered = new Set<string>();
  /** Those that succeeded in a pass. */
  readonly succeeded = new Set<string>();
  readonly #effective = new Set<string>();
  #gaps: readonly Gap[] | undefined;
  #hasPass = false;

  /** `countsAsPass` may be true for a vacuous rerun of a failure, if it is enough to show that the failure is gone. */
  add({ outcome, methods, gaps, originallyIneffective = [], tested }: TrialSummary, countsAsPass: boolean): void {
    for (const name of methods?.offered ?? []) this.offered.add(name);
    if (!countsAsPass && (outcome !== 'violation' || gaps === undefined)) return;
    const idle = expecting(
      'effects',
      originallyIneffective.map((name) => [name, 'as in the recorded trial']),
    );
    const own = findGaps([...(gaps ?? []), countsAsPass && idle]);
    this.#gaps = combineGaps(this.#gaps ?? own, own);
    for (const name of tested) this.#effective.add(name);
    this.#hasPass ||= countsAsPass;
    if (countsAsPass) for (const name of methods?.succeeded ?? []) this.succeeded.add(name);
  }

  get shared(): Gap[] {
    return findGaps(this.#gaps ?? [], { effects: this.#effective });
  }

  get all(): Gap[] {
    return this.#hasPass ? this.shared : [];
  }
}

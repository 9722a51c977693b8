/**
 * Collects the coverage gaps that are printed with a passing series. An uncovered gap, such as a node that served no
 * operation, remains only if every pass and every violation has it. An allowed gap is something that a trial had to
 * assume, and remains if any passing trial has it.
 */

import { createGap, decodeGaps, type Gap, textsOf } from '../history/gaps/gap.ts';
import { intersectGaps, kindOfGap, listSharedGaps, type SharedGaps } from '../reports/shared-gaps.ts';
import type { TrialSummary } from './summary.ts';

export class CoverageGaps {
  /** The client's methods. */
  readonly offered = new Set<string>();
  readonly #succeeded = new Set<string>();
  /** For each kind of allowed gap: its latest wording, and how many passes had it. */
  readonly #allowed = new Map<string, { readonly gap: Gap; readonly passes: number }>();
  #uncovered: SharedGaps | undefined;
  #passes = 0;

  /** `countsAsPass` may be true for a vacuous rerun of a failure, if it is enough to show that the failure is gone. */
  add(
    { outcome, methods, gaps, silentNodes, uncalledMethods, originallyIneffective, tested }: TrialSummary,
    countsAsPass: boolean,
  ): void {
    for (const name of methods?.offered ?? []) this.offered.add(name);
    const { uncovered = [], allowed, coded } = gaps ?? {};
    const trialGaps = { silentNodes, uncalledMethods, gaps: uncovered, codedGaps: coded };
    if (countsAsPass || (outcome === 'violation' && gaps !== undefined))
      this.#uncovered = intersectGaps(this.#uncovered ?? trialGaps, trialGaps);
    if (!countsAsPass) return;
    this.#passes++;
    for (const name of methods?.succeeded ?? []) this.#succeeded.add(name);
    const ineffectiveFaults = originallyIneffective?.filter((name) => !tested.includes(name)) ?? [];
    const idleFaults = ineffectiveFaults.map((name) => createGap('fault-idle-as-recorded', name));
    for (const gap of [...decodeGaps(allowed, coded), ...idleFaults]) {
      const kind = kindOfGap(gap.text);
      this.#allowed.set(kind, { gap, passes: 1 + (this.#allowed.get(kind)?.passes ?? 0) });
    }
  }

  /** The client's methods that succeeded in no pass. */
  get untestedMethods(): string[] {
    return [...this.offered].filter((name) => !this.#succeeded.has(name));
  }

  get shared(): SharedGaps {
    const allowed = [...this.#allowed.values()]
      .map(({ gap, passes }) =>
        passes < this.#passes ? { ...gap, text: `${gap.text} (in ${passes} of ${this.#passes} passes)` } : gap,
      )
      .sort((a, b) => (a.text < b.text ? -1 : 1));
    const gaps = [...allowed, ...decodeGaps(this.#uncovered?.gaps, this.#uncovered?.codedGaps)];
    return { ...this.#uncovered, gaps: textsOf(gaps), codedGaps: gaps };
  }

  get all(): Gap[] {
    return this.#passes === 0 ? [] : listSharedGaps(this.shared);
  }
}

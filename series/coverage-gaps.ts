/**
 * Collects the coverage gaps that are printed with a passing series. An uncovered gap, such as a node that served no
 * operation, remains only if every pass and every violation has it. An allowed gap is something that a trial had to
 * assume, and remains if any passing trial has it.
 */

import { describeGaps, intersectGaps, kindOfGap, type SharedGaps } from '../reports/shared-gaps.ts';
import type { TrialSummary } from './summary.ts';

export class CoverageGaps {
  /** The client's methods. */
  readonly offered = new Set<string>();
  readonly #succeeded = new Set<string>();
  /** For each kind of allowed gap: its latest wording, and how many passes had it. */
  readonly #allowed = new Map<string, { readonly text: string; readonly passes: number }>();
  #uncovered: SharedGaps | undefined;
  #passes = 0;

  /** `countsAsPass` may be true for a vacuous rerun of a failure, if it is enough to show that the failure is gone. */
  add(
    { outcome, methods, gaps, silentNodes, uncalledMethods, originallyIneffective, tested }: TrialSummary,
    countsAsPass: boolean,
  ): void {
    for (const name of methods?.offered ?? []) this.offered.add(name);
    const { uncovered = [], allowed = [] } = gaps ?? {};
    const trialGaps = { silentNodes, uncalledMethods, gaps: uncovered };
    if (countsAsPass || (outcome === 'violation' && gaps !== undefined))
      this.#uncovered = intersectGaps(this.#uncovered ?? trialGaps, trialGaps);
    if (!countsAsPass) return;
    this.#passes++;
    for (const name of methods?.succeeded ?? []) this.#succeeded.add(name);
    const ineffectiveFaults = originallyIneffective?.filter((name) => !tested.includes(name)) ?? [];
    for (const text of [
      ...allowed,
      ...ineffectiveFaults.map((name) => `${name} had no effect, as in the recorded trial`),
    ]) {
      const kind = kindOfGap(text);
      this.#allowed.set(kind, { text, passes: 1 + (this.#allowed.get(kind)?.passes ?? 0) });
    }
  }

  /** The client's methods that succeeded in no pass. */
  get untestedMethods(): string[] {
    return [...this.offered].filter((name) => !this.#succeeded.has(name));
  }

  get shared(): SharedGaps {
    const allowed = [...this.#allowed.values()].map(({ text, passes }) =>
      passes < this.#passes ? `${text} (in ${passes} of ${this.#passes} passes)` : text,
    );
    return { ...this.#uncovered, gaps: [...allowed.sort(), ...(this.#uncovered?.gaps ?? [])] };
  }

  get sentences(): string[] {
    return this.#passes === 0 ? [] : describeGaps(this.shared);
  }
}

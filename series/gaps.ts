/** Adds up the gaps of a series: what none of its passes covered, and what any of them took on trust. */

import { describeGaps, intersectGaps, kindOfGap, type SharedGaps } from '../reports/shared-gaps.ts';
import type { TrialSummary } from './summary.ts';

export class Gaps {
  /** The client's methods. */
  readonly offered = new Set<string>();
  readonly #succeeded = new Set<string>();
  readonly #allowed = new Map<string, { readonly text: string; readonly passes: number }>();
  #uncovered: SharedGaps | undefined;
  #passes = 0;

  /** A rerun may count as a pass although it is vacuous by itself; see evidence.ts. */
  add({ methods, gaps, silentNodes, uncalledMethods, idleBefore, tested }: TrialSummary, countsAsPass: boolean): void {
    for (const name of methods?.offered ?? []) this.offered.add(name);
    if (!countsAsPass) return;
    this.#passes++;
    for (const name of methods?.succeeded ?? []) this.#succeeded.add(name);
    const { uncovered = [], allowed = [] } = gaps ?? {};
    const own = { silentNodes, uncalledMethods, gaps: uncovered };
    this.#uncovered = intersectGaps(this.#uncovered ?? own, own);
    const idle = idleBefore?.filter((name) => !tested.includes(name)) ?? [];
    for (const text of [...allowed, ...idle.map((name) => `${name} had no effect, as in the recorded trial`)]) {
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
    return describeGaps(this.shared);
  }
}

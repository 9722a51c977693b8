/** Adds up the gaps of a series: what none of its passes covered, and what any of them took on trust. */

import type { TrialSummary } from './summary.ts';

/** Gaps that differ only in their figures are shown once. */
const withoutFigures = (text: string): string => text.replace(/\b\d[\d,.]*/g, '');

export class Gaps {
  /** The client's methods. */
  readonly offered = new Set<string>();
  readonly #succeeded = new Set<string>();
  readonly #allowed = new Map<string, { readonly text: string; readonly passes: number }>();
  #uncovered: readonly string[] | undefined;
  #passes = 0;

  add({ outcome, methods, gaps }: TrialSummary): void {
    for (const name of methods?.offered ?? []) this.offered.add(name);
    if (outcome !== 'pass') return;
    this.#passes++;
    for (const name of methods?.succeeded ?? []) this.#succeeded.add(name);
    const { uncovered = [], allowed = [] } = gaps ?? {};
    const kinds = uncovered.map(withoutFigures);
    this.#uncovered = (this.#uncovered ?? uncovered).filter((text) => kinds.includes(withoutFigures(text)));
    for (const text of allowed) {
      const kind = withoutFigures(text);
      this.#allowed.set(kind, { text, passes: 1 + (this.#allowed.get(kind)?.passes ?? 0) });
    }
  }

  /** The client's methods that succeeded in no pass. */
  get untestedMethods(): string[] {
    return [...this.offered].filter((name) => !this.#succeeded.has(name));
  }

  get sentences(): string[] {
    const allowed = [...this.#allowed.values()].map(({ text, passes }) =>
      passes < this.#passes ? `${text} (in ${passes} of ${this.#passes} passes)` : text,
    );
    return [...allowed.sort(), ...(this.#uncovered ?? [])];
  }
}

/**
 * Holds the violations that a tally does not list as finds, such as those of reruns and calibration trials. None is
 * dropped: unless the series fails anyway, or the user expects that failure, it makes the series unknown.
 */

import { because } from '../history/reasons/reason.ts';
import { truncate } from '../runtime/text.ts';
import { isSameOracle } from '../trial/verdict/oracle.ts';
import { isSameFailure } from './identity/identity.ts';
import { purposeOf } from './purposes.ts';
import { summarizeWithoutVerdict, type TrialSummary } from './summary.ts';

export class SetAsideViolations {
  /** One violation of each kind, with the unknown trial that stands for it. */
  readonly #byKind = new Map<string, { readonly violation: TrialSummary; readonly doubt: TrialSummary }>();
  readonly #isExcused: (trial: TrialSummary) => boolean;

  constructor(isExcused: (trial: TrialSummary) => boolean = () => false) {
    this.#isExcused = isExcused;
  }

  add(violation: TrialSummary): void {
    const { world, oracle, symptoms, summary } = violation;
    const kind = JSON.stringify([world, oracle, symptoms]);
    if (this.#byKind.has(kind) || this.#isExcused(violation)) return;
    const reason = because('extra-run-failed', { failure: truncate(summary, 400) });
    const doubt = { ...summarizeWithoutVerdict(violation, 'unknown', reason), purpose: purposeOf(violation) };
    this.#byKind.set(kind, { violation, doubt });
  }

  /** An unknown trial for each violation that the series' finds do not account for. */
  listDoubts(finds: Iterable<TrialSummary>): TrialSummary[] {
    let open = [...this.#byKind.values()];
    for (const find of finds) {
      if (open.length === 0 || !this.#isExcused(find)) return [];
      open = open.filter(({ violation }) => !isAlike(find, violation));
    }
    return open.map(({ doubt }) => doubt);
  }
}

/** A wrong answer may have other symptoms in the other world, but another crash is another failure. */
function isAlike(find: TrialSummary, violation: TrialSummary): boolean {
  const mayDiffer = find.world !== violation.world && violation.oracle?.violation !== 'crash';
  return mayDiffer ? isSameOracle(find.oracle, violation.oracle) : isSameFailure(find, violation);
}

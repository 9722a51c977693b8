/**
 * Holds the violations that a tally does not list as finds, such as those of reruns and calibration trials. None is
 * dropped: unless the series fails anyway, or the user expects that failure, it makes the series unknown.
 */

import { because } from '../history/reasons/reason.ts';
import { truncate } from '../runtime/text.ts';
import { isSameOracle } from '../trial/verdict/oracle.ts';
import { isSimulated } from '../world/name.ts';
import { includesIdentity, isSameFailure } from './identity/compare.ts';
import { purposeOf } from './purposes.ts';
import { summarizeWithoutVerdict, type TrialSummary } from './summary.ts';

export class SetAsideViolations {
  /** One violation of each kind, with the unknown trial that stands for it. */
  readonly #byKind = new Map<string, { readonly violation: TrialSummary; readonly doubt: TrialSummary }>();
  readonly #isExcused: ((trial: TrialSummary) => boolean) | undefined;

  constructor(isExcused?: (trial: TrialSummary) => boolean) {
    this.#isExcused = isExcused;
  }

  add(violation: TrialSummary): void {
    const { world, oracle, symptoms, summary, fingerprints = [] } = violation;
    const kind = JSON.stringify([world, oracle, symptoms]);
    if (this.#byKind.has(kind) || this.#isExcused?.(violation)) return;
    const ids = fingerprints.map(({ id, isStackUnread }) => (isStackUnread ? '' : ` [${id}]`)).join('');
    const reason = because('extra-run-failed', { failure: truncate(summary, 400) + ids });
    const doubt = { ...summarizeWithoutVerdict(violation, 'unknown', reason), purpose: purposeOf(violation) };
    this.#byKind.set(kind, { violation, doubt });
  }

  /** An unknown trial for each violation that the series' finds do not account for. */
  listDoubts(finds: Iterable<TrialSummary>): TrialSummary[] {
    let open = [...this.#byKind.values()];
    for (const find of finds) {
      if (open.length === 0 || this.#isExcused === undefined) return [];
      if (getsIdsWhenStored(find) || this.#isExcused(find))
        open = open.filter(({ violation }) => !isAlike(find, violation));
      else if (getsIdFromExperiment(find)) open = open.filter(({ violation }) => !hasAllSymptoms(find, violation));
      else return [];
    }
    return open.map(({ doubt }) => doubt);
  }
}

/** Holds for a planning trial, and for a crash whose replay failed. Either may then turn out to be expected. */
const getsIdsWhenStored = ({ fingerprints }: TrialSummary): boolean =>
  fingerprints?.some(({ isStackUnread, lacksGdb }) => isStackUnread && !lacksGdb) ?? true;

/** A loss at a kill may need no fault at all, and be expected under that id. */
const getsIdFromExperiment = (find: TrialSummary): boolean => isSimulated(find) && find.cause !== undefined;

const hasAllSymptoms = (find: TrialSummary, { symptoms }: TrialSummary): boolean =>
  symptoms?.every((symptom) => includesIdentity(find.symptoms ?? [], symptom)) ?? false;

/** A wrong answer may have other symptoms in a rerun in the other world, but another crash is another failure. */
function isAlike(find: TrialSummary, violation: TrialSummary): boolean {
  const isCrossCheck = find.world !== violation.world && purposeOf(violation) === 'confirmation';
  // If both have ids, these have decided: the find is expected, and the violation is not.
  if (!isCrossCheck && find.fingerprints && violation.fingerprints) return false;
  const mayDiffer = isCrossCheck && violation.oracle?.violation !== 'crash';
  return mayDiffer ? isSameOracle(find.oracle, violation.oracle) : isSameFailure(find, violation);
}

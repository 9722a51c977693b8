/** Says which standard scenarios a hunt on processes has missed, and the budget that all would need. */

import type { TrialOutcome } from '../../../history/trial-records.ts';
import type { Hunt } from '../hunt.ts';
import type { HuntTally } from '../hunt-tally.ts';
import { listSuitableScenarios } from '../scenarios/table.ts';
import { buildSeedSpec } from '../seed-spec.ts';
import { estimateMainPhaseMs } from './trial-length.ts';

/** The suggested budget is the estimate times `margin`, rounded up to a multiple of `stepMs`. */
const SUGGESTED_BUDGET = { margin: 1.25, stepMs: 10_000 };

export const isConclusive = (outcome: TrialOutcome): boolean => outcome === 'pass' || outcome === 'violation';

export interface StandardCoverage {
  readonly tested: readonly string[];
  /** These ran, but in no trial that came to a pass or a violation. */
  readonly inconclusive: readonly string[];
  readonly missed: readonly string[];
  /** Enough for all of them, even one at a time. Null unless some were missed. */
  readonly budgetMs: number | null;
}

/** Null in the simulator, and with `--scenario`. Those that the system or the hunt's faults rule out are in no list. */
export function computeStandardCoverage(hunt: Hunt, tally: HuntTally): StandardCoverage | null {
  if (hunt.kind !== 'processes' || hunt.scenario !== undefined) return null;
  const untimed = { ...hunt, plan: { ...hunt.plan, timeMs: null } };
  const possible = listSuitableScenarios(untimed).filter(({ standardName }) => standardName);
  const listNames = (holds: (outcomes: readonly TrialOutcome[]) => boolean): string[] =>
    possible.flatMap(({ name, standardName = '' }) =>
      holds(tally.processOutcomes.get(name) ?? []) ? standardName : [],
    );
  const missed = listNames(({ length }) => length === 0);
  const { overheadMs, planningMs = tally.effort.wallMs } = tally;
  const sumMs = possible
    .map(({ name }) => estimateMainPhaseMs(buildSeedSpec(1, { ...untimed, scenario: name }), overheadMs))
    .reduce((sum, ms) => sum + ms + overheadMs, planningMs);
  // A trial that had to be stopped shows that the system is slower than expected.
  const neededMs = sumMs + (tally.stopped.length > 0 ? tally.effort.wallMs : 0);
  const { margin, stepMs } = SUGGESTED_BUDGET;
  return {
    tested: listNames((outcomes) => outcomes.some(isConclusive)),
    inconclusive: listNames((outcomes) => outcomes.length > 0 && !outcomes.some(isConclusive)),
    missed,
    budgetMs: missed.length === 0 ? null : Math.ceil((margin * neededMs) / stepMs) * stepMs,
  };
}

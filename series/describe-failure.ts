/** Words a trial's result for the terminal, with the name and the sentence that its report has. */

import { diagnose } from '../diagnosis/diagnose.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { BRIEF_STEPS_MAX, formatShrunkSteps } from '../reports/trial/script-steps.ts';
import { describeShapes } from '../reports/trial/sentence/shapes.ts';
import { summarizeVerdict } from '../reports/trial/sentence/short-verdict.ts';
import type { TrialData } from '../reports/trial/trial-data.ts';
import { describeShrunkAnomaly } from '../trial/shrunk.ts';
import { loadTrialData } from '../trial/trial-report.ts';
import type { TrialEvent, TrialSummary } from './summary.ts';

/** Returns "Stale read: …" for a violation, and otherwise why there is no verdict. */
export const describeFailure = ({ title, summary }: Pick<TrialSummary, 'title' | 'summary'>): string =>
  title === undefined ? summary : `${title}: ${summary}`;

export function describeStoredResult(data: TrialData, omitsBlame = false): string {
  const { title, sentence } = summarizeVerdict(data, omitsBlame);
  return describeFailure({ title: title ?? undefined, summary: sentence });
}

export interface ShrunkDescription {
  readonly sentence: string;
  /** The same without the needed faults. */
  readonly bareSentence: string;
  /** The numbered steps of its script, or on processes those of its faults. */
  readonly steps: readonly string[];
  /** The same, abridged for a terminal. */
  readonly briefSteps: readonly string[];
  /** Set if the smaller trial shows another anomaly, or may do so. */
  readonly change: string | null;
  /** Says so if it still has long keys, long values or bulk keys. */
  readonly shapeNote?: string | undefined;
}

const NO_GDB =
  'This may be another crash than the original one. Install gdb (apt-get install gdb) to compare their stacks.';

export function describeShrunkTrial(database: ResultsDatabase, id: string): ShrunkDescription {
  const data = loadTrialData(database, id);
  return {
    sentence: describeStoredResult(data),
    bareSentence: describeStoredResult(data, true),
    steps: formatShrunkSteps(data),
    briefSteps: formatShrunkSteps(data, BRIEF_STEPS_MAX),
    shapeNote: describeShapes(data.verdict, diagnose(data).primary).join(' '),
    change: describeShrunkAnomaly(database, id) ?? (data.verdict.anomalies[0]?.facts.lacksGdb ? NO_GDB : null),
  };
}

/** Says why a simulated trial that has ended runs again. Null for other events. */
export function describeRerun(event: TrialEvent): string | null {
  if ('environmentRerun' in event)
    return `finding the environment variables that it needs (replay ${event.environmentRerun})`;
  return 'readsStacks' in event ? 'reading its stacks and writing its report' : null;
}

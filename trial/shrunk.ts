/**
 * Links the reports of a failed trial and of its shrunk versions: smaller trials, found by `ordeal shrink`, that still
 * fail.
 */

import { normaliseAsJudged } from '../diagnosis/record.ts';
import { countScript, hasScript, type ScriptCounts } from '../diagnosis/script.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { originalOf, type TrialRow } from '../history/store/stored-trial.ts';
import type { TrialData } from '../reports/trial/trial-data.ts';
import { formatCount, pluralize } from '../runtime/text.ts';
import { asVerdict } from './stored.ts';

/** The links for a trial's report. They lead to the other reports in the results folder. */
export function buildShrinkLinks(database: ResultsDatabase, trial: TrialRow): NonNullable<TrialData['related']> {
  const link = (label: string, { id }: TrialRow, change: string) => ({
    text: `${label} ${id}${change && `: ${change}`}`,
    href: `${id}.html`,
  });
  const linksToShrunk = database
    .listShrunk(trial.id)
    .map((shrunkTrial) => link('Shrunk to', shrunkTrial, describeChange(database, trial, shrunkTrial)));
  const name = originalOf(trial);
  if (name === null) return linksToShrunk;
  const original = database.getOriginal(trial.id);
  if (original === null) return [{ text: `Shrunk from ${name}`, href: null }, ...linksToShrunk];
  return [link('Shrunk from', original, describeChange(database, original, trial)), ...linksToShrunk];
}

/** Says that a shrunk trial shows another anomaly than its original. Null if it shows the same. */
export function describeShrunkAnomaly(database: ResultsDatabase, shrunk: string): string | null {
  const original = database.getOriginal(shrunk);
  return original && describeAnomalyChange(original, database.getTrial(shrunk));
}

/** Leaves out Ordeal's own probes and final reads, where the verdict tells them apart. */
export function countMainOperations(database: ResultsDatabase, id: string): number {
  return asVerdict(database.getTrial(id).verdict)?.coverage?.load?.ran ?? database.countOperations(id);
}

export function countStoredScript(database: ResultsDatabase, id: string): ScriptCounts | undefined {
  const trial = database.getTrial(id);
  const verdict = asVerdict(trial.verdict);
  if (verdict === null || !hasScript({ verdict })) return undefined;
  return countScript({
    trial: { ...trial, durationNs: trial.durationNs ?? 0, outcome: verdict.outcome },
    verdict,
    operations: normaliseAsJudged([...database.readOperations(id)], verdict),
    faults: database.readFaults(id),
    nodeEvents: database.readNodeEvents(id),
  });
}

/** Names only what has changed. Empty if nothing has. */
function describeChange(database: ResultsDatabase, original: TrialRow, shrunkTrial: TrialRow): string {
  const compare = (noun: string, count: (trial: TrialRow) => number): string[] => {
    const before = count(original);
    const after = count(shrunkTrial);
    return before === after ? [] : [`${formatCount(before)} → ${pluralize(after, noun)}`];
  };
  const sizes = [
    ...compare(
      'operation',
      ({ id }) => countStoredScript(database, id)?.operations ?? countMainOperations(database, id),
    ),
    ...compare('fault', ({ id }) => database.readFaults(id).length),
    ...compare('node', ({ nodes }) => nodes.length),
  ];
  return [sizes.join(', '), describeAnomalyChange(original, shrunkTrial)].filter(Boolean).join('; ');
}

function describeAnomalyChange({ anomaly: before }: TrialRow, { anomaly: after }: TrialRow): string | null {
  if (before === null || after === null || before === after) return null;
  return `shrinking changed the anomaly from “${before}” to “${after}”`;
}

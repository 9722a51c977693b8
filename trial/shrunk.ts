/** How a trial relates to the one that it was shrunk from, and to those shrunk from it. */

import type { ResultsDatabase } from '../history/store/results-database.ts';
import { originalOf, type TrialRow } from '../history/store/stored-trial.ts';
import type { TrialData } from '../reports/trial/trial-data.ts';
import { count, plural } from '../reports/wording.ts';

/** The links for a trial's report. They lead to the other reports in the store's folder. */
export function shrinkLinks(store: ResultsDatabase, trial: TrialRow): NonNullable<TrialData['related']> {
  const link = (words: string, { id }: TrialRow, change: string) => ({
    text: `${words} ${id}: ${change}`,
    href: `${id}.html`,
  });
  const smaller = store
    .listShrunk(trial.id)
    .map((small) => link('Shrunk to', small, describeChange(store, trial, small)));
  const name = originalOf(trial);
  if (name === null) return smaller;
  const original = store.getOriginal(trial.id);
  if (original === null) return [{ text: `Shrunk from ${name}`, href: null }, ...smaller];
  return [link('Shrunk from', original, describeChange(store, original, trial)), ...smaller];
}

/** Says that a shrunk trial shows another anomaly than its original. Null if it shows the same. */
export function changeOfAnomaly(store: ResultsDatabase, shrunk: string): string | null {
  const original = store.getOriginal(shrunk);
  return original && anomalyChange(original, store.getTrial(shrunk));
}

function describeChange(store: ResultsDatabase, original: TrialRow, small: TrialRow): string {
  const sizes = `${count(store.countOperations(original.id))} → ${plural(store.countOperations(small.id), 'operation')}`;
  return [sizes, anomalyChange(original, small) ?? []].flat().join('; ');
}

function anomalyChange({ anomaly: before }: TrialRow, { anomaly: after }: TrialRow): string | null {
  if (before === null || after === null || before === after) return null;
  return `shrinking changed the anomaly from “${before}” to “${after}”`;
}

/** The parts of the page's data that depend on which operations it holds. */

import { buildExportedJudging } from '../../../checker/files/exported-judging.ts';
import { isBuiltInModel } from '../../../checker/models/registry.ts';
import { findVacuousHistoryReasons } from '../../../checker/vacuous.ts';
import { isRecord, type Operation } from '../../../history/operation.ts';
import type { TrialData } from '../trial-data.ts';
import { judgingOf } from './judged.ts';
import { ordersOf } from './orders.ts';
import type { Download, PageSample } from './page-data.ts';
import { packPlaces } from './places.ts';
import type { SelectedOperations } from './selection.ts';

export function sampleOf(data: TrialData, { shown, total, keys }: SelectedOperations): PageSample {
  const { placeOf } = data;
  const hasWholeKeys = shown.length === total || keys !== null;
  return {
    sampledKeys: keys,
    download: hasWholeKeys ? downloadOf(data, shown) : null,
    orders: hasWholeKeys ? ordersOf(data, shown) : [],
    places: placeOf === undefined ? null : packPlaces(shown.map(({ index }) => placeOf(index))),
  };
}

/** Null unless `ordeal check FILE` would judge these operations as the report's verdict did. */
function downloadOf({ verdict, trial, notation, operations }: TrialData, shown: readonly Operation[]): Download | null {
  const judging = judgingOf(verdict);
  // Of an imported file, only the original shows that it is an excerpt, has a drain or, in an earlier version's store,
  // implies a first value.
  const needsOriginal =
    notation?.traits?.excerpt ||
    notation?.traits?.drained ||
    (trial.workload === null && verdict.judging === undefined);
  // The meaning of these two settings depends on all keys together.
  const needsAllKeys = isRecord(judging.initial) || judging.nilReads === 'any if 0 at first';
  if (!isBuiltInModel(judging.model) || needsOriginal) return null;
  const isPart = shown.length < operations.length;
  if (
    isPart &&
    (needsAllKeys || (verdict.outcome === 'pass' && findVacuousHistoryReasons(shown, judging.model).length > 0))
  )
    return null;
  return { judging: buildExportedJudging(judging, shown) };
}

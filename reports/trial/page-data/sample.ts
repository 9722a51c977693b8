/**
 * A report of a long history embeds only a sample of its operations. This builds the embedded data that depends on the
 * sample. Linearization orders and a download are offered only if each sampled key is complete.
 */

import { buildExportedJudging } from '../../../checker/files/exported-judging.ts';
import { isBuiltInModel } from '../../../checker/models/registry.ts';
import { findVacuousHistoryReasons } from '../../../checker/vacuous.ts';
import { isRecord, type Operation } from '../../../history/operation.ts';
import type { TrialData } from '../trial-data.ts';
import { judgingOf } from './judging.ts';
import { packLocations } from './locations.ts';
import { findKeyOrders } from './orders.ts';
import type { Download, PageSample } from './page-data.ts';
import type { SelectedOperations } from './selection.ts';

export function buildPageSample(data: TrialData, { shown, total, keys }: SelectedOperations): PageSample {
  const { placeOf } = data;
  const hasWholeKeys = shown.length === total || keys !== null;
  return {
    sampledKeys: keys,
    download: hasWholeKeys ? buildDownload(data, shown) : null,
    orders: hasWholeKeys ? findKeyOrders(data, shown) : [],
    places: placeOf === undefined ? null : packLocations(shown.map(({ index }) => placeOf(index))),
  };
}

/** Null unless `ordeal check FILE` would judge these operations as the report's verdict did. */
function buildDownload(
  { verdict, trial, notation, operations }: TrialData,
  shown: readonly Operation[],
): Download | null {
  const judging = judgingOf(verdict);
  // A download would lose what only the imported file shows: that it is an excerpt, that it drains its queues or, if an
  // earlier version stored no checker settings, that it implies an initial value.
  const needsOriginal =
    notation?.traits?.excerpt ||
    notation?.traits?.drained ||
    (trial.workload === null && verdict.judging === undefined);
  // The meaning of these two settings depends on all keys together.
  const needsAllKeys = isRecord(judging.initial) || judging.nilReads === 'any if 0 at first';
  if (!isBuiltInModel(judging.model) || needsOriginal) return null;
  const isSample = shown.length < operations.length;
  if (
    isSample &&
    (needsAllKeys || (verdict.outcome === 'pass' && findVacuousHistoryReasons(shown, judging.model).length > 0))
  )
    return null;
  return { judging: buildExportedJudging(judging, shown) };
}

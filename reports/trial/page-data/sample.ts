/**
 * A report of a long history embeds only a sample of its operations. This builds the embedded data that depends on the
 * sample. Linearization orders and a download are offered only if each sampled key is complete.
 */

import { buildExportedJudging } from '../../../checker/files/exported-judging.ts';
import { isBuiltInModel } from '../../../checker/models/registry.ts';
import { findVacuousHistoryReasons } from '../../../checker/vacuous.ts';
import { isRecord, type Operation } from '../../../history/operation.ts';
import type { TrialData } from '../trial-data.ts';
import { checkerSettingsOf } from './judging.ts';
import { packLocations } from './locations.ts';
import { findKeyOrders } from './orders.ts';
import type { Download, PageSample } from './page-data.ts';
import type { SelectedOperations } from './selection.ts';

export function buildPageSample(data: TrialData, { shown, total, keys }: SelectedOperations): PageSample {
  const { placeOf: locateInFile } = data;
  // `keys` is set only if the history was sampled by whole keys.
  const hasWholeKeys = shown.length === total || keys !== null;
  return {
    sampledKeys: keys,
    download: hasWholeKeys ? buildDownload(data, shown) : null,
    orders: hasWholeKeys ? findKeyOrders(data, shown) : [],
    places: locateInFile === undefined ? null : packLocations(shown.map(({ index }) => locateInFile(index))),
  };
}

/** Null unless `ordeal check FILE` would judge these operations as the report's verdict did. */
function buildDownload({ verdict, notation, operations }: TrialData, shown: readonly Operation[]): Download | null {
  const settings = checkerSettingsOf(verdict);
  // A download would lose what only the imported file shows: that it is an excerpt, or that it drains its queues.
  const needsOriginal = notation?.traits?.excerpt || notation?.traits?.drained;
  // These settings (initial values by key, and guessing from the history what a nil read means) depend on all keys
  // together.
  const needsAllKeys = isRecord(settings.initial) || settings.nilReads === 'any if 0 at first';
  if (!isBuiltInModel(settings.model) || needsOriginal) return null;
  const isSample = shown.length < operations.length;
  if (
    isSample &&
    (needsAllKeys || (verdict.outcome === 'pass' && findVacuousHistoryReasons(shown, settings.model).length > 0))
  )
    return null;
  return { judging: buildExportedJudging(settings, shown) };
}

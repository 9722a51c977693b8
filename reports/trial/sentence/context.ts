/** Hands a trial's data and its diagnosis to the parts of a report. */

import { modelTraits } from '../../../checker/models/registry.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import type { AnomalyDiagnosis } from '../../../diagnosis/anomaly.ts';
import type { Diagnosis } from '../../../diagnosis/diagnose.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { formatKeyList } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

export interface ReportContext extends Diagnosis {
  readonly data: TrialData;
}

export interface SentenceContext extends ReportContext, AnomalyDiagnosis {}

export const createReportContext = (data: TrialData): ReportContext => ({ ...diagnose(data), data });

export function createSentenceContext(data: TrialData, anomaly: Anomaly): SentenceContext {
  return { ...createReportContext(data), ...diagnoseAnomaly(data, anomaly) };
}

const hasKey = ({ operations }: TrialData, name: string): boolean => operations.some(({ key }) => key === name);

/**
 * Describes a group of keys that transactions touch together. Null for a single key, even if its name contains a comma.
 */
export function describeKeyGroup(data: TrialData, key: string | null): string | null {
  return key === null || !key.includes(', ') || hasKey(data, key) ? null : formatKeyList(key);
}

/**
 * Whether an anomaly's `key` is really a set element. The checker splits a set by element, and names each part after
 * its element if the set has no key.
 */
export const isElement = (data: TrialData, key: string): boolean =>
  isCheckedByElement(data.verdict.model) && !hasKey(data, key);

function isCheckedByElement(model: string): boolean {
  const { holds: dataType, finalReads } = modelTraits(model);
  return dataType === 'set' && finalReads === 'once';
}

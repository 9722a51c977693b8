/** Says where a debugged replay stops if the user names no event. */

import { diagnose } from '../../../diagnosis/diagnose.ts';
import type { Operation } from '../../../history/operation.ts';
import { parseFailureDetail } from '../../../history/schemas/failure.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';

export type DefaultStop =
  /** Where the first of these calls reaches its node. */
  | { readonly calls: readonly Operation[] }
  /** At a failure whose proof has no calls, such as a crash. Only hosted nodes know its `event`. */
  | { readonly at: number; readonly node: string | null; readonly event: number | null };

export function chooseDefaultStop(data: TrialData): DefaultStop {
  const { operations } = data;
  const anomaly = diagnose(data).primary;
  if (anomaly === undefined) return { calls: operations };
  const core = new Set(anomaly.core);
  if (core.size > 0) return { calls: operations.filter(({ index }) => core.has(index)) };
  const { node = null, event = null } = parseFailureDetail(anomaly.facts.detail ?? anomaly.facts);
  return { at: anomaly.at, node, event };
}

/** Says where a debugged replay stops if the user names no event. */

import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import { parseFailureDetail } from '../../history/schemas/failure.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';

export type DefaultStop =
  /** Where a node sends the answer to this call. */
  | { readonly answerTo: Operation }
  /** Where the first of these calls reaches its node. */
  | { readonly calls: readonly Operation[] }
  /** At a failure whose proof has no calls, such as a crash. Only hosted nodes know its `event`. */
  | { readonly at: number; readonly node: string | null; readonly event: number | null };

export function chooseDefaultStop(data: TrialData): DefaultStop {
  const { operations } = data;
  const { primary } = diagnose(data);
  if (primary === undefined) return { calls: operations };
  const anomaly = diagnoseAnomaly(data, primary).cause ?? primary;
  const { core, wronglyAnswered } = diagnoseAnomaly(data, anomaly);
  if (core.length > 0) {
    // Where no single answer is wrong, the last one completes the contradiction.
    const candidates = [wronglyAnswered, ...core.toSorted((a, b) => endTimeOf(b) - endTimeOf(a))];
    const answerTo = candidates.find((call) => call !== undefined && call.outcome !== 'info');
    return answerTo === undefined ? { calls: core } : { answerTo };
  }
  const { node = null, event = null } = parseFailureDetail(anomaly.facts.detail ?? anomaly.facts);
  return { at: anomaly.at, node, event };
}

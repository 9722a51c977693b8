/** Says where a debugged replay stops if the user names no event. */

import { diagnose } from '../../../diagnosis/diagnose.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { fieldOf } from '../../../reports/json-field.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';

export type DefaultStop =
  /** Where the first of these calls reaches its node. */
  | { readonly calls: readonly Operation[] }
  /** At a failure whose proof has no calls, such as a crash. Only hosted nodes know its `event`. */
  | { readonly at: number; readonly node: Json; readonly event: Json };

export function chooseDefaultStop(data: TrialData): DefaultStop {
  const { operations } = data;
  const anomaly = diagnose(data).primary;
  if (anomaly === undefined) return { calls: operations };
  const core = new Set(anomaly.core);
  if (core.size > 0) return { calls: operations.filter(({ index }) => core.has(index)) };
  const facts = fieldOf(anomaly.facts, 'detail') ?? anomaly.facts;
  return { at: anomaly.at, node: fieldOf(facts, 'node'), event: fieldOf(facts, 'event') };
}

/** Chooses the precision of times around an anomaly, so that a reader can verify the sentence's arithmetic. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { chooseTimeScale, refineToDistinguish, refineToMeasure, type TimeScale } from '../../times.ts';
import { findPrecedenceArrows } from '../core/precedence.ts';
import type { TrialData } from '../trial-data.ts';

/**
 * If a fault begins or ends this close to an operation's start or end, more digits are needed to show which came first.
 */
const CLOSE_NS = 1e6;
/** Larger cores are not drawn in full, so their times need not show every ordering. */
const ORDERED_MAX = 36;

/**
 * Picks enough decimals to show the gap between the two conflicting operations to within 1%. These times must also look
 * different: each one's start and end, an end and the next start, and a fault and a nearby operation.
 */
export function chooseAnomalyScale(data: TrialData, anomaly: Anomaly): TimeScale {
  const { witnesses, core: operations } = diagnoseAnomaly(data, anomaly);
  let scale = chooseTimeScale(data.trial.durationNs, data);
  const distinguish = (a: number, b: number): void => {
    scale = refineToDistinguish(scale, a, b);
  };
  const distinguishFromFaults = (time: number): void => {
    for (const { startedAt, endedAt } of diagnose(data).periods)
      for (const at of [startedAt, endedAt]) if (at !== null && Math.abs(at - time) < CLOSE_NS) distinguish(at, time);
  };
  if (witnesses !== null) {
    const { impossible, contradicted } = witnesses;
    for (const operation of contradicted === null ? [impossible] : [impossible, contradicted]) {
      distinguish(operation.invokedAt, endTimeOf(operation));
      distinguishFromFaults(operation.invokedAt);
      distinguishFromFaults(endTimeOf(operation));
    }
    if (contradicted !== null) distinguish(endTimeOf(contradicted), impossible.invokedAt);
    // The sentence for a double compare-and-set does not mention the gap.
    if (contradicted !== null && anomaly.shape !== 'double-cas' && endTimeOf(contradicted) < impossible.invokedAt)
      scale = refineToMeasure(scale, endTimeOf(contradicted), impossible.invokedAt);
  }
  if (operations.length <= ORDERED_MAX)
    for (const [a, b] of findPrecedenceArrows(operations))
      distinguish(operations[a]?.completedAt ?? 0, operations[b]?.invokedAt ?? 0);
  return scale;
}

/**
 * Chooses which operations of an anomaly's core (its minimal violating subhistory) pictures and tables show, and trims
 * their values to the relevant parts.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import type { Operation } from '../../../history/operation.ts';
import { trimToRelevantEvents } from '../../watch-label.ts';
import { describeKey, formatOperationLabel } from '../../wording.ts';
import { trimCommonPrefixes } from '../sentence/long-values.ts';
import type { TrialData } from '../trial-data.ts';
import { trimToRelevantSteps } from './transaction-steps.ts';

/** More operations than this are unreadable; only those nearest to the anomaly are drawn. */
const OPERATIONS_MAX = 36;
/** If a large core is explained by one answer and the states at that time, a few of its neighbours are enough. */
const NEAR_CULPRIT_MAX = 8;

/** The core operations that the picture and tables show, in invocation order. `total` also counts those left out. */
export interface ShownCore {
  readonly operations: readonly Operation[];
  readonly total: number;
}

/** Looks up a core's operations. If there are too many to draw, keeps those nearest in time to the anomaly. */
export function selectShownCore(data: TrialData, anomaly: Anomaly): ShownCore {
  const all = diagnoseAnomaly(data, anomaly).core;
  const nearest = [...all].sort(
    (a, b) => distanceFromAnomaly(a, anomaly) - distanceFromAnomaly(b, anomaly) || a.index - b.index,
  );
  const showsOnlyNeighbours = all.length > OPERATIONS_MAX && anomaly.facts.possibleStates !== undefined;
  return {
    operations: nearest
      .slice(0, showsOnlyNeighbours ? NEAR_CULPRIT_MAX : OPERATIONS_MAX)
      .sort((a, b) => a.invokedAt - b.invokedAt || a.index - b.index)
      .map((operation, _, shown) =>
        trimCommonPrefixes(trimToRelevantEvents(trimToRelevantSteps(operation, anomaly), anomaly), shown),
      ),
    total: all.length,
  };
}

/** Labels an operation, and adds its key if the operations shown with it have other keys. */
export function formatCoreLabel(operation: Operation, all: readonly Operation[]): string {
  const needsKey = operation.key !== null && all.some(({ key }) => key !== null && key !== operation.key);
  return `${needsKey ? `${describeKey(operation.key)}: ` : ''}${formatOperationLabel(operation)}`;
}

/** The operation with the impossible answer (the `culprit`) counts as nearest, so that it is always shown. */
function distanceFromAnomaly(operation: Operation, anomaly: Anomaly): number {
  return operation.index === anomaly.culprit ? -1 : Math.abs(operation.invokedAt - anomaly.at);
}

/**
 * Whether to mark an operation as the impossible answer. In a cycle, no transaction is more to blame than the others.
 */
export function isCulprit({ culprit, facts }: Anomaly, index: number): boolean {
  const isIsolationAnomaly = facts.example !== undefined;
  return index === culprit && !isIsolationAnomaly;
}

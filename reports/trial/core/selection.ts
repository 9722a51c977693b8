/** Chooses the operations of a core that pictures and tables show. */

import type { Anomaly } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import { keyWords, label } from '../../wording.ts';
import { cutToDifference } from '../sentence/long-values.ts';
import { withStepsThatMatter } from './transaction-steps.ts';

/** More operations than this are unreadable; only those nearest to the anomaly are drawn. */
const OPERATIONS_MAX = 36;

/** The core operations that the picture and tables show, in invocation order. `total` also counts those left out. */
export interface Core {
  readonly operations: readonly Operation[];
  readonly total: number;
}

/** Looks up a core's operations. If there are too many to draw, keeps those nearest in time to the anomaly. */
export function coreOf(byIndex: ReadonlyMap<number, Operation>, anomaly: Anomaly): Core {
  const all = anomaly.core.map((index) => byIndex.get(index)).filter((operation) => operation !== undefined);
  const nearest = [...all].sort((a, b) => distance(a, anomaly) - distance(b, anomaly) || a.index - b.index);
  return {
    operations: nearest
      .slice(0, OPERATIONS_MAX)
      .sort((a, b) => a.invokedAt - b.invokedAt || a.index - b.index)
      .map((operation, _, shown) => cutToDifference(withStepsThatMatter(operation, anomaly), shown)),
    total: all.length,
  };
}

/** Names the operation's key too, if the operations beside it have other keys. */
export function labelAmong(operation: Operation, all: readonly Operation[]): string {
  const isNeeded = operation.key !== null && all.some(({ key }) => key !== null && key !== operation.key);
  return `${isNeeded ? `${keyWords(operation.key)}: ` : ''}${label(operation)}`;
}

function distance(operation: Operation, anomaly: Anomaly): number {
  return operation.index === anomaly.culprit ? -1 : Math.abs(operation.invokedAt - anomaly.at);
}

/** Transaction steps in the notation of Elle and Knossos: ["r", "x", null], ["w", "x", 1], ["append", "x", 1]. */

import type { Json, Operation } from '../../history/operation.ts';
import { stripColon } from '../models/history-model.ts';

/** One step of a transaction: [function, key, value]. */
export type MicroOperation = readonly Json[];

/** "r", "w" or "append", however the history spells it. */
export const normaliseStepName = (spelled: string): string => {
  // The common EDN keywords are matched first, which avoids creating a string for each step.
  const name = spelled === ':r' ? 'r' : spelled === ':append' ? 'append' : spelled === ':w' ? 'w' : stripColon(spelled);
  return name === 'read' ? 'r' : name === 'write' ? 'w' : name;
};

export const stepName = (step: MicroOperation): string => normaliseStepName(String(step[0]));

export const isRead = (step: MicroOperation): boolean => stepName(step) === 'r';

/**
 * The key that a step accesses. If the operation has its own key, that becomes a prefix, to keep independent tests
 * apart.
 */
export const stepKey = ({ key: test }: Pick<Operation, 'key'>, [, key = null]: MicroOperation): string => {
  const name = typeof key === 'string' ? key : JSON.stringify(key);
  return test === null ? name : `${test}: ${name}`;
};

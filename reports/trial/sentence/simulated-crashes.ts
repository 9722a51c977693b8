/**
 * Adds the simulator's own crashes to a violation's headline. Apart from the nemesis's faults, the simulator crashes
 * nodes between two of their steps, and only node events record that.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import type { NodeEvent } from '../../../history/trial-records.ts';
import { joinWithAnd, pluralize } from '../../../runtime/text.ts';
import { fieldOf } from '../../json-field.ts';
import { formatTime } from '../../times.ts';
import type { TrialData } from '../trial-data.ts';

const NAMED_MAX = 2;

export const findSimulatedCrashes = ({ nodeEvents }: TrialData): NodeEvent[] =>
  nodeEvents.filter(({ kind, detail }) => kind === 'exited' && fieldOf(detail, 'code') === 'crash');

/** Names any crashes between the start of the anomaly's `core` (its minimal violating subhistory) and the anomaly. */
export function describeSimulatedCrashes(data: TrialData, { core, at }: Anomaly): string[] {
  const allCrashes = findSimulatedCrashes(data);
  if (allCrashes.length === 0) return [];
  const coreIndexes = new Set(core);
  const from = data.operations.find(({ index }) => coreIndexes.has(index))?.invokedAt ?? Infinity;
  const crashes = allCrashes.filter((crash) => crash.at >= from && crash.at <= at);
  if (crashes.length === 0) return [];
  const named = crashes.slice(0, NAMED_MAX).map((crash) => `${crash.node} at ${formatTime(crash.at)}`);
  const rest = crashes.length > NAMED_MAX ? `, among ${pluralize(crashes.length, 'crash', 'crashes')}` : '';
  return [`Meanwhile, the simulator crashed ${joinWithAnd(named)}${rest}.`];
}

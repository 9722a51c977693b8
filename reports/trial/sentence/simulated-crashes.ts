/** The simulator also crashes nodes between two of their steps. Those crashes are in no fault's record. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { field } from '../../json-field.ts';
import { moment } from '../../times.ts';
import { listed, plural } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

const TOLD_MAX = 2;

/** Names the crashes between the first operation of the proof and the anomaly, if there were any. */
export function simulatedCrashSentences({ nodeEvents, operations }: TrialData, { core, at }: Anomaly): string[] {
  const all = nodeEvents.filter(({ kind, detail }) => kind === 'exited' && field(detail, 'code') === 'crash');
  if (all.length === 0) return [];
  const proof = new Set(core);
  const from = operations.find(({ index }) => proof.has(index))?.invokedAt ?? Infinity;
  const crashes = all.filter((crash) => crash.at >= from && crash.at <= at);
  if (crashes.length === 0) return [];
  const told = crashes.slice(0, TOLD_MAX).map((crash) => `${crash.node} at ${moment(crash.at)}`);
  const rest = crashes.length > TOLD_MAX ? `, among ${plural(crashes.length, 'crash', 'crashes')}` : '';
  return [`Meanwhile, the simulator crashed ${listed(told)}${rest}.`];
}

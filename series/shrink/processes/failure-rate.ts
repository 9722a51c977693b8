/** Says how often a trial that was shrunk on real processes fails, with its faults and without them. */

import type { FaultRecord } from '../../../history/trial-records.ts';
import { blocksLinks, delaysMessages, faultTraits, type NamedFault } from '../../../nemesis/lookup.ts';
import { pluralize } from '../../../runtime/text.ts';
import type { FailureRate } from '../../repro/certainty.ts';
import type { CandidateRuns } from './repeated-test.ts';

export interface FailedRun {
  readonly faults: readonly FaultRecord[];
  /** When the anomaly was complete. */
  readonly anomalyEndNs: number;
}

/** `control` holds the runs without faults. It is null if the trial has none. */
export function describeFailureRate(
  { same, tries }: CandidateRuns,
  control: FailureRate | null,
  run: FailedRun,
): string {
  const rate = `in ${same} of ${pluralize(tries, 'replay')}`;
  if (control === null) return `Fails ${rate}. No fault is needed.`;
  const later = run.faults.filter(({ startedAt }) => startedAt > run.anomalyEndNs).length;
  const [onlyFault, otherFault] = run.faults;
  const cause = onlyFault !== undefined && otherFault === undefined ? nounOf(onlyFault) : 'faults';
  const controlText = control.tries
    ? `without the ${cause} in ${control.same} of ${control.tries}`
    : `no time was left to replay it without the ${cause}`;
  return `Fails ${rate}${later === 0 ? '' : `, which have ${pluralize(later, 'later fault')} too`}; ${controlText}.`;
}

function nounOf(fault: NamedFault): string {
  if (blocksLinks(fault)) return 'cut';
  return delaysMessages(fault) ? 'delay' : (faultTraits(fault).words?.noun ?? 'fault');
}

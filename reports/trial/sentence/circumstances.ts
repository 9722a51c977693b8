/** Says which faults were near an anomaly, as plain facts for below its headline. */

import { selectFaults } from '../../../diagnosis/faults/anomaly-faults.ts';
import { mayNeedSimulatedCrashes } from '../../../diagnosis/faults/needed.ts';
import { findStallsBefore } from '../../../diagnosis/faults/periods.ts';
import { isSimulatedCrash } from '../../../diagnosis/faults/restarts.ts';
import { findAnomalyInterval, findProofStart } from '../../../diagnosis/findings.ts';
import { joinWithAnd, pluralize } from '../../../runtime/text.ts';
import { formatDuration, formatTime } from '../../times.ts';
import { capitalize, formatClient, operationNounOf } from '../../wording.ts';
import { describeCrashAndRestart, faultNameOf, listFaults } from '../faults/describe.ts';
import { describeLossFault } from '../loss/describe.ts';
import type { SentenceContext } from './context.ts';

const CRASHES_MAX = 2;

/** Relates the anomaly to the nearest faults. Empty if there are none. */
export function describeNearestFaults(context: SentenceContext): string {
  const { faults, missing, periods } = context;
  const nearest = faults.find(({ reason }) => reason !== 'needed');
  if (nearest === undefined) return '';
  const { period, reason } = nearest;
  const all = selectFaults(faults, reason);
  const call = nameWrongCall(context);
  const { from = 0, to = 0 } = findAnomalyInterval(context) ?? {};
  switch (reason) {
    case 'failed-restart':
      return `Ordeal was restarting it after the ${faultNameOf(period)}.`;
    case 'near-write':
      return [
        missing && describeLossFault(missing, period),
        ...findStallsBefore(periods, all).map(
          ({ startedAt }) => `Ordeal had stalled syncs since ${formatTime(startedAt)}.`,
        ),
      ].join(' ');
    case 'before-recovery':
      return `This came after ${listFaults(all)}.`;
    case 'active':
      if (call !== null) return `${capitalize(call)} ran during ${listFaults(all)}.`;
      return `${from < to ? 'That time overlapped' : 'This was during'} ${listFaults(all)}.`;
    case 'ended': {
      const ending = context.wronglyAnswered?.outcome === 'ok' ? 'was answered' : 'was over';
      const gap = formatDuration(to - (period.endedAt ?? to));
      return `The ${faultNameOf(period)} had ended ${gap} ${call === null ? 'earlier' : `before ${call} ${ending}`}.`;
    }
    default:
      return '';
  }
}

/** "the read". If the call that it contradicts has the same function: "the later read", or "client 3's read". */
function nameWrongCall({ witnesses, data }: SentenceContext): string | null {
  if (witnesses === null) return null;
  const { impossible, contradicted } = witnesses;
  const noun = operationNounOf(impossible.f);
  if (contradicted?.f !== impossible.f) return `the ${noun}`;
  if (contradicted.process !== impossible.process && !data.notation?.anonymous)
    return `${formatClient(impossible, data.notation)}'s ${noun}`;
  return `the ${contradicted.invokedAt > impossible.invokedAt ? 'earlier' : 'later'} ${noun}`;
}

/** Names the simulator's own crashes since the start of the anomaly's proof, or else a failing node's last crash. */
export function describeCrashes(context: SentenceContext): string[] {
  const { data, anomaly, faults, blame } = context;
  const from = findProofStart(context);
  const crashes = data.nodeEvents.filter(
    (event) => isSimulatedCrash(event) && event.at >= from && event.at <= anomaly.at,
  );
  if (crashes.length === 0 || !mayNeedSimulatedCrashes(blame))
    return selectFaults(faults, 'recent-crash')
      .filter((crash) => !selectFaults(faults, 'ended').includes(crash))
      .map(
        (crash) => `It followed ${describeCrashAndRestart(crash)} at ${formatTime(crash.endedAt ?? crash.startedAt)}.`,
      );
  const named = crashes.slice(0, CRASHES_MAX).map(({ node, at }) => `${node} at ${formatTime(at)}`);
  const rest = crashes.length > CRASHES_MAX ? `, among ${pluralize(crashes.length, 'crash', 'crashes')}` : '';
  return [`Meanwhile, the simulator crashed ${joinWithAnd(named)}${rest}.`];
}

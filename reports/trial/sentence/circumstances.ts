/** Writes the sentences about the faults around an anomaly. Each is empty if there is nothing to say. */

import type { AnomalyFaults } from '../../../diagnosis/faults/anomaly-faults.ts';
import { joinWithAnd, pluralize } from '../../../runtime/text.ts';
import { formatTime } from '../../times.ts';
import { formatClient, operationNounOf } from '../../wording.ts';
import { buildFaultClause, buildFaultSentence, describeCrashAndRestart, faultNameOf } from '../faults/describe.ts';
import { isImportedHistory } from '../trial-data.ts';
import type { SentenceContext } from './context.ts';

const CRASHES_MAX = 2;

/** Completes an opening such as "This was at 4.420 s", if a fault was near. */
export function describeFaultsAt(faults: AnomalyFaults, opening: string): string {
  const clause = buildCircumstanceClause(faults);
  return clause && `${opening}${clause}.`;
}

export const buildCircumstanceClause = ({ beforeRestart, nearby }: AnomalyFaults): string =>
  beforeRestart ? `, when Ordeal restarted it after the ${faultNameOf(beforeRestart)}` : buildFaultClause(nearby);

/**
 * Names the faults during the operation whose answer is impossible. If the operation that it contradicts has the same
 * function, the subject tells them apart: "the later read", or "client 3's read".
 */
export function describeFaultsDuringAnswer(context: SentenceContext): string {
  const { impossible, contradicted } = context.witnesses ?? {};
  if (impossible === undefined) return '';
  const isSameFunction = contradicted != null && contradicted.f === impossible.f;
  const ordinal = contradicted != null && contradicted.invokedAt > impossible.invokedAt ? 'the earlier' : 'the later';
  const determiner = !isSameFunction
    ? 'the'
    : contradicted.process === impossible.process
      ? ordinal
      : `${formatClient(impossible, context.data.notation)}'s`;
  const ending = impossible.outcome === 'ok' ? 'was answered' : 'was over';
  return buildFaultSentence(context.faults.nearby, `${determiner} ${operationNounOf(impossible.f)}`, ending);
}

/** Names the last faults that took effect, for a system that did not recover. */
export function describeLastFaults({ suspects }: AnomalyFaults): string {
  const names = joinWithAnd(suspects.map((period) => `the ${faultNameOf(period)}`));
  return names && `The last ${suspects.length === 1 ? 'fault was' : 'faults were'} ${names}.`;
}

/** Names the latest earlier fault, for an anomaly that had none nearby. An imported history has no faults to name. */
export function describeLatestFault({ data, anomaly, faults: { latest, simulatedCrashes } }: SentenceContext): string {
  if (isImportedHistory(data.trial)) return '';
  const when = `This was at ${formatTime(anomaly.at)}`;
  if (latest) return `${when}. The latest fault was the ${faultNameOf(latest)}, at ${formatTime(latest.startedAt)}.`;
  if (simulatedCrashes.length > 0) return '';
  return `${when}, ${data.faults.length === 0 ? 'without any fault' : 'before any fault had taken effect'}.`;
}

/** Names the simulator's own crashes since the start of the anomaly's proof, or else a failing node's last crash. */
export function describeCrashes(context: SentenceContext): string[] {
  const from = context.core.reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity);
  const crashes = context.faults.simulatedCrashes.filter(({ at }) => at >= from);
  const { recentCrash } = context.faults;
  if (crashes.length === 0)
    return recentCrash
      ? [
          `It followed ${describeCrashAndRestart(recentCrash)} at ${formatTime(recentCrash.endedAt ?? recentCrash.startedAt)}.`,
        ]
      : [];
  const named = crashes.slice(0, CRASHES_MAX).map(({ node, at }) => `${node} at ${formatTime(at)}`);
  const rest = crashes.length > CRASHES_MAX ? `, among ${pluralize(crashes.length, 'crash', 'crashes')}` : '';
  return [`Meanwhile, the simulator crashed ${joinWithAnd(named)}${rest}.`];
}

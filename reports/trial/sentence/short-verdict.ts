/**
 * The verdict of a trial as a name and one short sentence: what went wrong, on which node, a panic that may explain
 * it, and which faults it is known to need. Roles, nearby faults and premises are left to the long form in verdict.ts.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { findFaultBeforeRestart } from '../../../diagnosis/faults/failed-restart.ts';
import { capitalize } from '../../wording.ts';
import { describeRelatedExceptions } from '../log/exceptions.ts';
import { describeLoss } from '../loss/describe.ts';
import { formatNodeName } from '../nodes/describe.ts';
import type { TrialData } from '../trial-data.ts';
import { anomalyTitleOf, buildStatement, describeCause, formatCoreLocations } from './anomaly-sentence.ts';
import { describeBlame } from './blame.ts';
import { createSentenceContext, type SentenceContext } from './context.ts';
import { chooseAnomalyScale } from './precision.ts';
import { buildHeadedVerdict } from './verdict.ts';

export interface ShortVerdict {
  /** The anomaly's name, such as "Stale read". Null if there is no anomaly. */
  readonly title: string | null;
  /** It does not repeat the title or the outcome. */
  readonly sentence: string;
}

/** `omitsBlame` is for a list that shows the needed faults separately. */
export function summarizeVerdict(data: TrialData, omitsBlame = false): ShortVerdict {
  const anomaly = diagnose(data).primary;
  if (anomaly === undefined) return { title: null, sentence: buildHeadedVerdict(data).body };
  return summarizeAnomaly(data, anomaly, omitsBlame);
}

export function summarizeAnomaly(
  data: TrialData,
  anomaly: Anomaly,
  omitsBlame = false,
): ShortVerdict & { readonly title: string } {
  const context = createSentenceContext(data, anomaly);
  const exception = describeRelatedExceptions(data, anomaly).slice(0, 1);
  const sentences = [describeWhatHappened(context), ...describeCause(context), ...exception];
  if (!omitsBlame || context.blame === undefined) sentences.push(...describeBlame(context));
  return { title: anomalyTitleOf(data, anomaly), sentence: sentences.join(' ') };
}

function describeWhatHappened(context: SentenceContext): string {
  const { data, anomaly, missing, periods, wronglyAnswered } = context;
  if (missing && periods.length > 0)
    return `${capitalize(describeLoss(missing, anomaly), data.trial.nodes)}${formatCoreLocations(context)}.`;
  const { lead } = buildStatement(context, chooseAnomalyScale(data, anomaly), 'short');
  const node = formatNodeName(wronglyAnswered?.node ?? '');
  const claim = lead.includes(node) ? lead : `${lead} (seen via ${node})`;
  return findFaultBeforeRestart(data, periods, anomaly)
    ? `While restarting, ${claim}.`
    : `${capitalize(claim, data.trial.nodes)}.`;
}

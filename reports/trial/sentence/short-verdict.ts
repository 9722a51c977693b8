/**
 * The verdict of a trial as a name and one short sentence: what went wrong, on which node, and during or after which
 * fault. Times, roles, counts and premises are left to the long form in verdict.ts.
 */

import type { MissingWrite } from '../../../checker/loss/fate.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import type { HeadlineFaults } from '../../../diagnosis/faults/anomaly-faults.ts';
import { findDroppedCopies } from '../../../diagnosis/io/dropped-copies.ts';
import { findInAnomaly } from '../../../diagnosis/record.ts';
import { dropsUnsynced } from '../../../nemesis/lookup.ts';
import { truncate } from '../../../runtime/text.ts';
import { capitalize, truncateMiddle } from '../../wording.ts';
import { describeCrashAndRestart, listActiveFaults } from '../faults/describe.ts';
import { describeLossWithFault } from '../loss/describe.ts';
import type { TrialData } from '../trial-data.ts';
import { anomalyTitleOf, buildStatement, formatCoreLocations } from './anomaly-sentence.ts';
import { createSentenceContext, type SentenceContext } from './context.ts';
import { describeCrashPlace } from './crash-place.ts';
import { chooseAnomalyScale } from './precision.ts';
import { buildHeadedVerdict } from './verdict.ts';

export interface ShortVerdict {
  /** The anomaly's name, such as "Stale read". Null if there is no anomaly. */
  readonly title: string | null;
  /** It does not repeat the title or the outcome. */
  readonly sentence: string;
}

export function summarizeVerdict(data: TrialData): ShortVerdict {
  const anomaly = diagnose(data).primary;
  if (anomaly === undefined) return { title: null, sentence: buildHeadedVerdict(data).body };
  return summarizeAnomaly(data, anomaly);
}

export function summarizeAnomaly(data: TrialData, anomaly: Anomaly): ShortVerdict & { readonly title: string } {
  const context = createSentenceContext(data, anomaly);
  const { missing, faults } = context;
  const text =
    missing && faults.nearWrite && faults.headline
      ? describeMissingWrite(context, missing, faults.headline)
      : describeWithFault(context);
  const sentence = [`${capitalize(text)}.`, ...describeCrashPlace(data, anomaly)].join(' ');
  return { title: anomalyTitleOf(data, anomaly), sentence };
}

/** For a missing write, the fault that matters is the one near the write. The read may come much later. */
function describeMissingWrite(context: SentenceContext, missing: MissingWrite, headline: HeadlineFaults): string {
  const { data, anomaly } = context;
  const copy = findDroppedCopies(data, anomaly).find(
    ({ stop }) => stop.index === context.faults.nearWrite?.index && dropsUnsynced(stop),
  );
  const file = copy === undefined ? '' : `; the cut dropped the write from ${truncateMiddle(copy.file, 60)}`;
  return describeLossWithFault(missing, anomaly, describeFaults(headline)) + formatCoreLocations(context) + file;
}

function describeWithFault(context: SentenceContext): string {
  const { data, anomaly } = context;
  const { lead } = buildStatement(context, chooseAnomalyScale(data, anomaly), 'short');
  const culprit = context.witnesses?.impossible ?? findInAnomaly(data, anomaly, anomaly.culprit);
  const node = truncate(culprit?.node ?? '', 24);
  const claim = lead.includes(node) ? lead : `${lead} (seen via ${node})`;
  const { headline, recentCrash } = context.faults;
  const afterCrash = recentCrash ? `soon after ${describeCrashAndRestart(recentCrash)}, ` : '';
  if (headline === null) return afterCrash + claim;
  return headline.relation === 'last'
    ? `${afterCrash}${claim}; ${describeFaults(headline)}`
    : `${describeFaults(headline)}, ${afterCrash}${claim}`;
}

const describeFaults = ({ relation, periods }: HeadlineFaults): string =>
  `${relation === 'last' ? 'the last fault was' : relation} ${listActiveFaults(periods, 'brief')}`;

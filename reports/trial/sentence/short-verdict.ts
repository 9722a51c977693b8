/**
 * The verdict of a trial as a name and one short sentence: what went wrong, on which node, and during or after which
 * fault. Times, roles, counts and premises are left to the long form in verdict.ts.
 */

import type { MissingWrite } from '../../../checker/loss/fate.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { type FaultPeriod, isSameAttack } from '../../../diagnosis/faults/periods.ts';
import { findDroppedCopies } from '../../../diagnosis/io/dropped-copies.ts';
import { findOperation } from '../../../diagnosis/record.ts';
import { dropsUnsynced } from '../../../nemesis/lookup.ts';
import { truncate } from '../../../runtime/text.ts';
import { capitalize, truncateMiddle } from '../../wording.ts';
import { listActiveFaults } from '../faults/describe.ts';
import { describeLossWithFault } from '../loss/describe.ts';
import type { TrialData } from '../trial-data.ts';
import { anomalyTitleOf, buildStatement, formatCoreLocations } from './anomaly-sentence.ts';
import { createSentenceContext, type SentenceContext } from './context.ts';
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
    missing && faults.nearWrite ? describeMissingWrite(context, missing, faults.nearWrite) : describeWithFault(context);
  return { title: anomalyTitleOf(data, anomaly), sentence: `${capitalize(text)}.` };
}

/** For a missing write, the fault that matters is the one near the write. The read may come much later. */
function describeMissingWrite(context: SentenceContext, missing: MissingWrite, fault: FaultPeriod): string {
  const { data, anomaly } = context;
  const copy = findDroppedCopies(data, anomaly).find(({ stop }) => stop.index === fault.index && dropsUnsynced(stop));
  const file = copy === undefined ? '' : `; the cut dropped the write from ${truncateMiddle(copy.file, 60)}`;
  return (
    describeLossWithFault(missing, fault, anomaly, nameWholeFault(context, fault)) + formatCoreLocations(context) + file
  );
}

function describeWithFault(context: SentenceContext): string {
  const { data, anomaly } = context;
  const { lead } = buildStatement(context, chooseAnomalyScale(data, anomaly), 'short');
  const culprit = context.witnesses?.impossible ?? findOperation(data, anomaly.culprit);
  const node = truncate(culprit?.node ?? '', 24);
  const claim = lead.includes(node) ? lead : `${lead} (seen via ${node})`;
  const nearby = context.faults.suspects.filter((period) => !showsNoEffect(period));
  const last = nearby.at(-1) ?? context.faults.latest;
  if (last === undefined) return claim;
  if (anomaly.facts.healedAt !== undefined) return `${claim}; the last fault was ${nameWholeFault(context, last)}`;
  const { sinceNs = anomaly.at, boundNs = 0 } = anomaly.facts;
  const from = culprit?.invokedAt ?? Number(sinceNs) - Number(boundNs);
  const active = nearby.filter(({ endedAt }) => endedAt === null || endedAt > from);
  return `${active.length > 0 ? `during ${listActiveFaults(active, 'brief')}` : `after ${nameWholeFault(context, last)}`}, ${claim}`;
}

function nameWholeFault({ periods }: SentenceContext, fault: FaultPeriod): string {
  const parts = periods.filter((period) => isSameAttack(period, fault));
  return listActiveFaults(parts, 'brief');
}

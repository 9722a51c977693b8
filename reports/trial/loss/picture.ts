/**
 * Renders the picture of a data loss as strips on one time axis: the faults, a histogram of acknowledged writes with
 * the lost ones marked, one lost write, and the read that missed it.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { html, type Markup } from '../../escape.ts';
import { chooseTimeScale, formatGap, formatTime } from '../../times.ts';
import { describeKey, describeRequest, formatCount, formatOperationLabel, truncate } from '../../wording.ts';
import { selectFaultsToDraw } from '../faults/selection.ts';
import { trimCommonPrefixes } from '../sentence/long-values.ts';
import {
  createPercentScale,
  type PercentScale,
  renderAxisStrip,
  renderBlock,
  renderFaultBlock,
  renderFaultStrips,
  renderStackedBars,
  renderStrip,
  renderStrips,
} from '../strips.ts';
import type { TrialData } from '../trial-data.ts';
import { lostNounOf } from './describe.ts';
import { type DataLoss, isAcknowledgedWrite } from './loss.ts';

const BINS = 60;
const HEIGHT = 96;

export function renderLossPicture(data: TrialData, anomaly: Anomaly, loss: DataLoss): Markup {
  const { write, read } = loss;
  const { from, to } = chooseWindow(loss, data.trial.durationNs);
  const toPercent = createPercentScale(from, to);
  const scale = chooseTimeScale(data.trial.durationNs, data);
  const shownFaults = selectFaultsToDraw(data, anomaly, from, to);
  const shade = shownFaults.faults.map((period) => renderFaultBlock('fault-ground', period, toPercent));
  const shown = data.operations.filter(
    (operation) => isAcknowledgedWrite(operation) && endTimeOf(operation) >= from && endTimeOf(operation) <= to,
  );
  const lost = shown.filter((operation) => loss.lost.has(operation)).length;
  const legend = html`<b>Acknowledged ${lostNounOf(loss)}s</b> <small>per ${formatGap((to - from) / BINS, scale)}</small>
<span class="key culprit">${formatCount(lost)} lost</span> <span class="key ok">${formatCount(shown.length - lost)} others</span>`;
  const renderExample = (
    operation: Operation,
    title: string,
    describe: (shown: Operation) => string,
    style: string,
  ): Markup => {
    const text = describe(trimCommonPrefixes(operation, [write, read ?? write]));
    const where = [
      operation.node === null ? '' : `via ${truncate(operation.node, 24)}`,
      `at ${formatTime(endTimeOf(operation), scale)}`,
    ].join(' ');
    const isAfterWindow = endTimeOf(operation) > to;
    const mark = isAfterWindow
      ? html`<text x="100%" dx="-4" y="12" text-anchor="end">later →</text>`
      : renderBlock(style, toPercent(operation.invokedAt), toPercent(endTimeOf(operation)));
    const name = html`<b>${title}:</b> <a href="#op=${operation.index}">${text}</a> <small>${where}</small>`;
    return renderStrip(name, [shade, mark]);
  };
  const describeMiss = (operation: Operation): string => {
    if (loss.isOfRegister)
      return `${formatOperationLabel(operation)}${operation.key === null ? '' : ` on ${describeKey(operation.key)}`}`;
    return operation.f === 'txn'
      ? 'a later transaction read the list without it'
      : `${describeRequest(operation)}, without it`;
  };
  return renderStrips('What was acknowledged, and what was lost', [
    renderFaultStrips(shownFaults, toPercent, scale),
    renderStrip(legend, [shade, renderHistogram(shown, loss, toPercent)], HEIGHT),
    renderExample(write, 'One of the lost', describeRequest, 'lost'),
    read === null ? null : renderExample(read, 'What was left', describeMiss, 'found'),
    renderAxisStrip(from, to, scale),
  ]);
}

/**
 * From a little before the first loss to a little after the last. It includes the fault and the read unless they would
 * dwarf the losses.
 */
function chooseWindow(
  { lost, read, fault }: DataLoss,
  durationNs: number,
): { readonly from: number; readonly to: number } {
  const times = [...lost].map(endTimeOf).sort((a, b) => a - b);
  const first = times[0] ?? 0;
  const last = times.at(-1) ?? 0;
  const latestEnd = last + 10 * Math.max(last - first, durationNs / 100);
  const others = [fault?.startedAt, fault?.endedAt, read && endTimeOf(read)].filter((at) => typeof at === 'number');
  const end = Math.max(last, ...others.filter((at) => at <= latestEnd));
  const margin = Math.max((end - first) / 4, durationNs / 200, 1);
  return { from: Math.max(0, first - margin), to: Math.min(Math.max(durationNs, end), end + margin) };
}

function renderHistogram(acknowledged: readonly Operation[], loss: DataLoss, toPercent: PercentScale): Markup[] {
  const ok = new Array<number>(BINS).fill(0);
  const lost = new Array<number>(BINS).fill(0);
  for (const operation of acknowledged) {
    const counts = loss.lost.has(operation) ? lost : ok;
    const bin = Math.min(BINS - 1, Math.floor((toPercent(endTimeOf(operation)) * BINS) / 100));
    counts[bin] = (counts[bin] ?? 0) + 1;
  }
  return renderStackedBars({ ok, lost }, HEIGHT);
}

/** Renders many losses as a histogram of the acknowledged writes, with the lost ones marked, below the faults. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { formatCount } from '../../../runtime/text.ts';
import { html, type Markup } from '../../escape.ts';
import { chooseTimeScale, formatGap } from '../../times.ts';
import { selectFaultsToDraw } from '../faults/selection.ts';
import {
  createPercentScale,
  type PercentScale,
  renderAxisStrip,
  renderFaultBlock,
  renderFaultStrips,
  renderStackedBars,
  renderStrip,
  renderStrips,
} from '../strips.ts';
import type { TrialData } from '../trial-data.ts';
import { lostNounOf } from './describe.ts';
import { type DataLoss, isAcknowledgedWrite, lossOf } from './loss.ts';

const BINS = 60;
const HEIGHT = 64;
/** Fewer losses show no pattern, and the first picture has an example. */
const LOSSES_MIN = 10;

export function renderLossHistogram(data: TrialData, anomaly: Anomaly): Markup | null {
  const loss = lossOf(data, anomaly);
  if (loss === null || loss.lost.size < LOSSES_MIN) return null;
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
  return renderStrips('What was acknowledged, and what was lost', [
    renderFaultStrips(shownFaults, toPercent, scale),
    renderStrip(legend, [shade, renderHistogram(shown, loss, toPercent)], HEIGHT),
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

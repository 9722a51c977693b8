/**
 * Renders the faults around the transactions of a dependency cycle. The cycle's own picture has no time axis, so they
 * get a small timeline below it.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { html, type Markup } from '../../escape.ts';
import { formatTimeRange } from '../../times.ts';
import { selectShownCore } from '../core/selection.ts';
import { selectFaultsToDraw } from '../faults/selection.ts';
import type { ReportContext } from '../sentence/context.ts';
import { chooseAnomalyScale } from '../sentence/precision.ts';
import { createPercentScale, renderBlock, renderFaultStrips, renderStrip, renderStrips } from '../strips.ts';

/** Null if no fault was near. */
export function renderCycleFaults({ data, byIndex }: ReportContext, anomaly: Anomaly): Markup | null {
  const { operations } = selectShownCore(byIndex, anomaly);
  const from = operations[0]?.invokedAt ?? anomaly.at;
  const to = Math.max(from, ...operations.map(endTimeOf));
  const shownFaults = selectFaultsToDraw(data, anomaly, from, to);
  if (shownFaults.faults.length === 0) return null;
  const times = [from, to, ...shownFaults.faults.flatMap(({ startedAt, endedAt }) => [startedAt, endedAt ?? to])];
  const toPercent = createPercentScale(Math.min(...times), Math.max(...times));
  const scale = chooseAnomalyScale(data, anomaly);
  const label = html`<b>These transactions</b> <small>${formatTimeRange(from, to, scale, '–')}</small>`;
  const bars = operations.map((transaction) =>
    renderBlock('lost', toPercent(transaction.invokedAt), toPercent(endTimeOf(transaction))),
  );
  return renderStrips('The faults around these transactions', [
    renderFaultStrips(shownFaults, toPercent, scale),
    renderStrip(label, bars),
  ]);
}

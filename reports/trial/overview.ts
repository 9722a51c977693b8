/** One picture of the whole trial that needs no script: the faults, and the outcomes of operations, over time. */

import { showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { faultPeriodsOf } from '../../diagnosis/faults/periods.ts';
import { groupBy } from '../../history/lists.ts';
import { truncate } from '../../runtime/text.ts';
import { html, type Markup } from '../escape.ts';
import { chooseTimeScale, hasTimeUnit } from '../times.ts';
import type { ChartSeries } from './page-data/series.ts';
import {
  createPercentScale,
  renderAxisStrip,
  renderBlock,
  renderFaultBlock,
  renderStackedBars,
  renderStrip,
  renderStrips,
} from './strips.ts';
import type { TrialData } from './trial-data.ts';

const HEIGHT = 64;
const FAULTS_MAX = 400;
const ANOMALIES_MAX = 50;
/** Rates are not shown for records shorter than this. */
const MIN_DURATION_FOR_RATES_NS = 1e6;

/** Rates and latencies are meaningless if times are event positions or a few ticks of a logical clock. */
export function hasRates(data: TrialData): boolean {
  return hasTimeUnit(data) && data.trial.durationNs >= MIN_DURATION_FOR_RATES_NS;
}

/** Null if the record has no usable times. */
export function renderOverview(data: TrialData, { ok, fail, info, binNs }: ChartSeries): Markup | null {
  if (!hasRates(data)) return null;
  const end = binNs * ok.length;
  const toPercent = createPercentScale(0, end);
  const faults = [...groupBy(faultPeriodsOf(data).slice(0, FAULTS_MAX), ({ kind }) => kind)].map(([kind, periods]) => {
    const bands = periods.map((period) =>
      renderFaultBlock(showsNoEffect(period) ? 'fail' : 'fault-band', period, toPercent),
    );
    return renderStrip(html`<span class="of-fault">${truncate(kind, 24)}</span>`, bands, 12);
  });
  const anomalies = data.verdict.anomalies
    .slice(0, ANOMALIES_MAX)
    .map(({ at }) => renderBlock('lost', toPercent(at), toPercent(at)));
  const legend = html`<b>Operations</b> <span class="key ok">ok</span> <span class="key info">info</span> <span class="key refused">fail</span>`;
  const rows = [
    faults,
    renderStrip(legend, renderStackedBars({ ok, info, refused: fail }, HEIGHT), HEIGHT),
    anomalies.length === 0 ? null : renderStrip(html`<b>Anomalies</b>`, anomalies, 12),
    renderAxisStrip(0, end, chooseTimeScale(data.trial.durationNs, data)),
  ];
  return renderStrips('Faults and operations over time', rows, 'glance');
}

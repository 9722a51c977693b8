/** One picture of the whole trial that needs no script: the outcomes of operations, and the faults, over time. */

import { html, type Markup } from '../escape.ts';
import { axisScale, hasTimeUnit, moment, scaleOf } from '../times.ts';
import { shortened } from '../wording.ts';
import { periodsOf } from './faults/periods.ts';
import { showsNoEffect } from './nodes/timeline.ts';
import type { Series } from './page-data/series.ts';
import type { TrialData } from './trial-data.ts';

const WIDTH = 960;
/** Rates are not shown for records shorter than this. */
const RATED_MIN_NS = 1e6;

/** Rates and latencies are meaningless if times are event positions or a few ticks of a logical clock. */
export function hasRates(data: TrialData): boolean {
  return hasTimeUnit(data) && data.trial.durationNs >= RATED_MIN_NS;
}

/** Null if the record has no usable times. */
export function glance(data: TrialData, series: Series): Markup | null {
  if (!hasRates(data)) return null;
  const { ok, fail, info, binNs } = series;
  const peak = Math.max(1, ...ok.map((n, i) => n + (fail[i] ?? 0) + (info[i] ?? 0)));
  const total = binNs * ok.length;
  const x = (at: number): string => ((at / total) * WIDTH).toFixed(1);
  const lanes = periodsOf(data).slice(0, 400);
  const kinds = [...new Set(lanes.map((fault) => fault.kind))].sort();
  const top = kinds.length * 18;
  const height = top + 76;
  const bars = ok.map((n, i) => {
    const left = (i / ok.length) * WIDTH;
    const width = WIDTH / ok.length - 0.6;
    let y = top + 56;
    return (['ok', 'info', 'fail'] as const).map((kind) => {
      const amount = kind === 'ok' ? n : (series[kind][i] ?? 0);
      if (amount === 0) return null;
      const tall = Math.max(0.8, (amount / peak) * 48);
      y -= tall;
      return html`<rect class="glance-${kind}" x="${left.toFixed(1)}" y="${y.toFixed(1)}" width="${width.toFixed(2)}" height="${tall.toFixed(1)}"/>`;
    });
  });
  const scale = axisScale(scaleOf(data.trial.durationNs, data), total / 40);
  const texts = [0, 0.25, 0.5, 0.75, 1].map((part) => ({ part, text: moment(total * part, scale) }));
  const ticks = texts
    .filter(({ text }, i) => text !== texts[i - 1]?.text)
    .map(({ part, text }) => {
      const anchor = part === 0 ? 'start' : part === 1 ? 'end' : 'middle';
      return html`<text class="tick-text" x="${(part * WIDTH).toFixed(0)}" y="${top + 71}" text-anchor="${anchor}">${text}</text>`;
    });
  const bands = lanes.map((fault) => {
    const width = Math.max(2, Number(x((fault.endedAt ?? total) - fault.startedAt))).toFixed(1);
    return html`<rect class="glance-fault${showsNoEffect(fault) ? ' idle' : ''}" x="${x(fault.startedAt)}" y="${kinds.indexOf(fault.kind) * 18 + 2}"
 width="${width}" height="13" rx="2"><title>${fault.words}</title></rect>`;
  });
  const names = kinds.map(
    (kind, i) => html`<text class="glance-kind" x="4" y="${i * 18 + 12.5}">${shortened(kind, 24)}</text>`,
  );
  const anomalies = data.verdict.anomalies
    .slice(0, 50)
    .map(({ at }) => html`<path class="glance-anomaly" d="M${x(at)} ${top} v58"/>`);
  const caption = [
    `The bars count operations over the whole ${data.trial.world === null ? 'history' : 'trial'}, with info and fail stacked on top of ok.`,
    lanes.length > 0 && 'The faults are above them.',
    anomalies.length > 0 && 'Vertical lines mark anomalies.',
  ];
  return html`<figure class="glance"><svg viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="Operations over time, with the faults above">
${bands}${names}${bars}${anomalies}<line class="axis" x1="0" x2="${WIDTH}" y1="${top + 56.5}" y2="${top + 56.5}"/>${ticks}</svg>
<figcaption>${caption.filter(Boolean).join(' ')}</figcaption></figure>`;
}

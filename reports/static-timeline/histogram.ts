/** Draws counts over time as stacked bars, below their title and legend. */

import { formatCount } from '../../runtime/text.ts';
import { html } from '../escape.ts';
import { measureText } from '../text-layout.ts';
import { type Extent, wrapWithin } from './layout.ts';
import { drawLine, LINE_HEIGHT, renderBox, renderText, type Slice } from './shapes.ts';
import type { Histogram } from './timeline.ts';

const HEIGHT = 64;
/** A single operation among thousands stays visible. */
const BAR_HEIGHT_MIN = 2;
const BAR_SHARE_OF_BIN = 0.88;
const SWATCH_SIZE = 10;

export function drawHistogram(histogram: Histogram, axis: Extent): Slice[] {
  const title = wrapWithin(axis, histogram.title, 'bold').map((line) => drawLine('label', axis.left, line));
  return [...title, drawLegend(histogram, axis), drawBars(histogram, axis)];
}

function drawLegend({ layers }: Histogram, axis: Extent): Slice {
  let next = axis.left;
  const content = layers.map(({ style, label }) => {
    const swatch = { left: next, right: next + SWATCH_SIZE };
    next = swatch.right + measureText(label) + 16;
    return [renderBox(`count ${style}`, swatch, 2, SWATCH_SIZE), renderText('remark', swatch.right + 4, 11, label)];
  });
  return { height: LINE_HEIGHT, content };
}

function drawBars({ layers, peak = 1, binNs }: Histogram, { left, right }: Extent): Slice {
  const totals = (layers[0]?.counts ?? []).map((_, bin) =>
    layers.reduce((sum, { counts }) => sum + (counts[bin] ?? 0), 0),
  );
  const highest = Math.max(peak, ...totals);
  const topRate = binNs === undefined ? 0 : roundUp((highest * 1e9) / binNs);
  const barsHeight = HEIGHT - BAR_HEIGHT_MIN * layers.length;
  const pixelsPerCount = barsHeight / (binNs === undefined ? highest : (topRate * binNs) / 1e9);
  const binWidth = (right - left) / totals.length;
  const barWidth = (binWidth * BAR_SHARE_OF_BIN).toFixed(2);
  const tops: number[] = [];
  const content = layers.map(({ style, counts }) => {
    const bars = counts.map((count, bin) => {
      if (count === 0) return null;
      const height = Math.max(BAR_HEIGHT_MIN, Math.round(count * pixelsPerCount));
      tops[bin] = (tops[bin] ?? HEIGHT) - height;
      return `M${(left + bin * binWidth).toFixed(2)} ${tops[bin]}h${barWidth}v${height}h-${barWidth}z`;
    });
    return html`<path class="count ${style}" d="${bars}"/>`;
  });
  if (binNs === undefined) return { height: HEIGHT, content };
  const top = HEIGHT - barsHeight;
  const scale = html`<path class="axis" d="M${left} ${top}V${HEIGHT}"/><path class="rule" d="M${left} ${top}H${right}"/>`;
  const rate = `${topRate < 1 ? topRate : formatCount(topRate)}/s`;
  const labels = [
    measureText(rate) + 8 <= left
      ? renderText('remark end', left - 4, top + 4, rate)
      : renderText('remark end', right, top - 4, rate),
    renderText('remark end', left - 4, HEIGHT, '0'),
  ];
  return { height: HEIGHT, content: [scale, labels, content] };
}

/** To one significant digit. */
function roundUp(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(value));
  return Number((Math.ceil(value / unit) * unit).toPrecision(1));
}

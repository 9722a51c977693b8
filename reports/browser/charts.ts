/**
 * Draws the report's charts of the whole trial with Chart.js; plots.ts defines their contents. Each chart has a
 * labelled row of bands for each kind of fault, and shows the timeline's window and cursor. A click on a chart centres
 * the timeline on that time.
 */

import {
  Chart,
  type ChartConfiguration,
  Filler,
  Legend,
  type LegendItem,
  LinearScale,
  LineController,
  LineElement,
  LogarithmicScale,
  type Plugin,
  PointElement,
  type Scale,
  ScatterController,
} from 'chart.js';
import { showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { measureText as estimateWidth } from '../text-layout.ts';
import { chooseAxisScale, formatTime } from '../times.ts';
import { ChartOverlay } from './chart-overlay.ts';
import { createElement } from './element.ts';
import type { TimelineModel } from './model.ts';
import { onSchemeChange, type Palette, readPalette } from './palette.ts';
import { buildPlots, type Dataset, type Datum, hasClockOffsets, type Plot } from './plots.ts';
import { shadeFaults } from './timeline/fault-bands.ts';
import { drawText, FONT, measureText, truncateToWidth } from './timeline/pen.ts';
import type { View } from './timeline/view.ts';

Chart.register(
  Filler,
  Legend,
  LinearScale,
  LineController,
  LineElement,
  LogarithmicScale,
  PointElement,
  ScatterController,
);

/**
 * Sizes in pixels. All charts have the same axis width, so that their times line up and a fault's name fits beside its
 * row.
 */
const CHART_HEIGHT = 210;
const AXIS_WIDTH = 68;
const FAULT_ROW_HEIGHT = 13;
const LEGEND_ROW_HEIGHT = 22;
/** The sample of a line in the legend, and the space around it. */
const LEGEND_SAMPLE_WIDTH = 42;

export function mountCharts(root: HTMLElement, model: TimelineModel, view: View): void {
  const { clocks } = model.page;
  const plots = buildPlots(model.page);
  const charts: Chart<'line' | 'scatter', Datum[]>[] = [];
  const overlays: ChartOverlay[] = [];
  const canvases = plots.map((plot) => {
    const canvas = createElement('canvas', { role: 'img', 'aria-label': `${plot.title}: ${plot.description}` });
    const box = createElement('div', { class: 'chart-box' }, canvas);
    overlays.push(new ChartOverlay(box));
    root.append(createElement('figure', { class: 'chart' }, createElement('figcaption', {}, plot.title), box));
    canvas.addEventListener('click', (event) => {
      const chart = Chart.getChart(canvas);
      const seconds = chart?.scales.x?.getValueForPixel(event.offsetX);
      if (seconds === undefined) return;
      const { from, to } = view.state;
      view.setWindow(seconds * 1e9 - (to - from) / 2, seconds * 1e9 + (to - from) / 2);
    });
    return canvas;
  });
  if (Object.keys(clocks).length > 0 && !hasClockOffsets(clocks))
    root.append(
      createElement(
        'figure',
        { class: 'chart' },
        createElement('figcaption', {}, 'Clock offsets'),
        createElement('p', { class: 'note' }, 'No clock was changed.'),
      ),
    );
  const updateOverlays = (): void => {
    charts.forEach((chart, i) => {
      overlays[i]?.update(chart, view.state);
    });
  };
  const draw = (): void => {
    for (const chart of charts.splice(0)) chart.destroy();
    const palette = readPalette();
    plots.forEach((plot, i) => {
      const canvas = canvases[i] as HTMLCanvasElement;
      const box = canvas.parentElement as HTMLElement;
      const legendHeight = LEGEND_ROW_HEIGHT * countFurtherLegendRows(plot.datasets(palette), box.clientWidth);
      box.style.height = `${CHART_HEIGHT + FAULT_ROW_HEIGHT * model.faultKinds.length + legendHeight}px`;
      charts.push(new Chart(canvas, buildChartConfiguration(plot, palette, model, updateOverlays)));
    });
    updateOverlays();
  };
  draw();
  onSchemeChange(draw);
  let pendingFrame = 0;
  view.listen((state, before) => {
    if (state.from === before.from && state.to === before.to && state.cursor === before.cursor) return;
    if (pendingFrame !== 0 || charts.length === 0) return;
    pendingFrame = requestAnimationFrame(() => {
      pendingFrame = 0;
      updateOverlays();
    });
  });
}

/** Chart.js cuts off a legend that needs much of the height, as the long names of nodes do on a phone. */
function countFurtherLegendRows(datasets: readonly Dataset[], width: number): number {
  const widest = Math.max(0, ...datasets.map(({ label = '' }) => estimateWidth(label)));
  const columns = Math.max(1, Math.floor(width / (widest + LEGEND_SAMPLE_WIDTH)));
  return Math.max(0, Math.ceil(datasets.length / columns) - 1);
}

function buildChartConfiguration(
  plot: Plot,
  palette: Palette,
  model: TimelineModel,
  onResize: () => void,
): ChartConfiguration<'line' | 'scatter', Datum[]> {
  const { decades } = plot;
  const datasets = plot.datasets(palette);
  const axis = { grid: { color: palette.line }, border: { color: palette.line } };
  return {
    type: 'line',
    data: { datasets },
    plugins: [createFaultBandsPlugin(model, palette)],
    options: {
      animation: false,
      // Chart.js calls onResize before it has updated its layout.
      onResize: () => void requestAnimationFrame(onResize),
      maintainAspectRatio: false,
      events: [],
      parsing: false,
      layout: { padding: { right: 8, top: FAULT_ROW_HEIGHT * model.faultKinds.length + 8 } },
      scales: {
        x: {
          type: 'linear',
          min: 0,
          max: model.end / 1e9,
          ...axis,
          ticks: {
            color: palette.muted,
            maxTicksLimit: 9,
            includeBounds: false,
            callback: (tick, _, ticks) =>
              formatTime(Number(tick) * 1e9, chooseAxisScale(model.scale, tickSpacingOf(ticks) * 1e9)),
            maxRotation: 0,
          },
        },
        y: {
          ...(decades === undefined
            ? { type: 'linear', beginAtZero: true, suggestedMax: plot.suggestedMax ?? 0 }
            : buildLogarithmicAxis(decades)),
          afterFit: (scale) => {
            scale.width = AXIS_WIDTH;
          },
          ...axis,
          title: { display: true, text: plot.unit, color: palette.muted },
          ticks: {
            color: palette.muted,
            maxTicksLimit: 6,
            callback: (tick) => formatTick(Number(tick)),
          },
        },
      },
      plugins: {
        legend: {
          display: datasets.length > 1,
          position: 'bottom',
          labels: {
            color: palette.ink,
            usePointStyle: true,
            ...(datasets[0]?.type === 'line' && { pointStyleWidth: 26 }),
            boxHeight: 7,
            generateLabels: (chart) => buildLegend(chart.data.datasets as Dataset[], palette),
          },
        },
      },
    },
  };
}

/**
 * Builds a legend that shows dash patterns, so that lines can be told apart without colour. Chart.js omits them by
 * default.
 */
function buildLegend(datasets: readonly Dataset[], palette: Palette): LegendItem[] {
  return datasets.map((dataset, datasetIndex) => ({
    text: dataset.label ?? '',
    fontColor: palette.ink,
    strokeStyle: dataset.borderColor as string,
    fillStyle: dataset.backgroundColor as string,
    lineWidth: 1.6,
    lineDash: ((dataset as { readonly borderDash?: number[] }).borderDash ?? []) as number[],
    pointStyle: dataset.pointStyle as 'line',
    datasetIndex,
  }));
}

/** An axis with a tick at each power of ten. */
function buildLogarithmicAxis([minExponent, maxExponent]: readonly [number, number]) {
  const ticks = Array.from({ length: maxExponent - minExponent + 1 }, (_, i) => ({ value: 10 ** (minExponent + i) }));
  const afterBuildTicks = (scale: Scale): void => {
    scale.ticks = ticks.map((tick) => ({ ...tick }));
  };
  return { type: 'logarithmic', min: 10 ** minExponent, max: 10 ** maxExponent, afterBuildTicks } as const;
}

/** Returns the distance between adjacent axis ticks. If there is only one tick, returns its distance from zero. */
function tickSpacingOf(ticks: readonly { readonly value: number }[]): number {
  const [first, second] = ticks;
  return Math.abs((second?.value ?? 0) - (first?.value ?? 0)) || first?.value || 1;
}

/** Formats an axis tick to four significant digits, which is enough to tell adjacent ticks apart. */
function formatTick(tick: number): string {
  return tick.toLocaleString('en', { maximumSignificantDigits: 4 });
}

/** Draws a named row of bands above the chart for each kind of fault, and a line for each anomaly. */
function createFaultBandsPlugin(model: TimelineModel, palette: Palette): Plugin<'line' | 'scatter'> {
  return {
    id: 'bands',
    beforeDatasetsDraw: ({ ctx, chartArea, scales }) => {
      const x = (at: number): number => Math.min(chartArea.right, scales.x?.getPixelForValue(at / 1e9) ?? 0);
      ctx.save();
      ctx.font = FONT;
      ctx.textAlign = 'left';
      ctx.textBaseline = 'alphabetic';
      for (const [row, kind] of model.faultKinds.entries()) {
        const name = truncateToWidth(ctx, kind, chartArea.left - 6);
        ctx.fillStyle = palette.muted;
        drawText(ctx, name, chartArea.left - 6 - measureText(ctx, name), row * FAULT_ROW_HEIGHT + 10);
        ctx.fillStyle = palette.fault;
        for (const band of model.bands.filter((period) => period.kind === kind && !showsNoEffect(period))) {
          const width = Math.max(1, x(band.endedAt ?? model.end) - x(band.startedAt));
          ctx.fillRect(x(band.startedAt), row * FAULT_ROW_HEIGHT + 4, width, 5);
        }
      }
      ctx.globalAlpha = 0.1;
      // With several kinds, nearly the whole chart would be shaded.
      if (model.faultKinds.length === 1) shadeFaults(ctx, model, x, chartArea.top, chartArea.height);
      ctx.globalAlpha = 0.9;
      ctx.fillStyle = palette.bad;
      for (const anomaly of model.page.anomalies) ctx.fillRect(x(anomaly.at), chartArea.top, 1.5, chartArea.height);
      ctx.restore();
    },
  };
}

/**
 * Draws charts in the browser with Chart.js: nightly trends and two overlaid trials, from JSON that the page embeds,
 * and a running trial's throughput, from points that live.ts adds.
 */

import {
  CategoryScale,
  type CategoryScaleOptions,
  Chart,
  type ChartConfiguration,
  Filler,
  Legend,
  LinearScale,
  LineController,
  LineElement,
  PointElement,
  Tooltip,
} from 'chart.js';
import { onSchemeChange, type Palette, readPalette } from '../../reports/browser/palette.ts';

Chart.register(CategoryScale, Filler, Legend, LinearScale, LineController, LineElement, PointElement, Tooltip);

interface Trend {
  readonly name: string;
  readonly unit: 'count' | 'share' | 'ns' | 'ms';
  readonly points: readonly { readonly night: string; readonly value: number | null }[];
}

interface ComparedSeries {
  readonly name: string;
  readonly binNs: number;
  readonly ok: readonly number[];
  readonly p99: readonly (number | null)[];
}

type Point = { x: number; y: number | null };

function readEmbeddedJson<T>(id: string): T | null {
  const element = document.getElementById(id);
  return element === null ? null : (JSON.parse(element.textContent ?? 'null') as T | null);
}

/** Draws now, and again when the colour scheme changes. */
function drawWithPalette(draw: (palette: Palette) => Chart[]): void {
  let charts = draw(readPalette());
  onSchemeChange(() => {
    for (const chart of charts) chart.destroy();
    charts = draw(readPalette());
  });
}

function buildAxisOptions(palette: Palette, title?: string) {
  return {
    grid: { color: palette.line },
    border: { color: palette.line },
    ticks: { color: palette.muted, maxTicksLimit: 6, font: { size: 11 } },
    ...(title !== undefined && { title: { display: true, text: title, color: palette.muted } }),
  };
}

const BASE_OPTIONS = { animation: false, responsive: true, maintainAspectRatio: false } as const;

const DISPLAY_UNITS: { readonly [unit in Trend['unit']]: { readonly divisor: number; readonly label: string } } = {
  count: { divisor: 1, label: '' },
  share: { divisor: 0.01, label: '%' },
  ns: { divisor: 1e6, label: 'ms' },
  ms: { divisor: 1000, label: 's' },
};

export function drawTrends(): void {
  const trends = readEmbeddedJson<Trend[]>('trend-data');
  if (trends === null) return;
  drawWithPalette((palette) =>
    [...document.querySelectorAll<HTMLCanvasElement>('canvas[data-trend]')].flatMap((canvas) => {
      const trend = trends[Number(canvas.dataset.trend)];
      if (trend === undefined) return [];
      const { divisor, label } = DISPLAY_UNITS[trend.unit];
      const xAxis = buildAxisOptions(palette);
      // Dates are written as in the strip of outcomes. Some are skipped, rather than turned or squeezed.
      const ticks: Partial<CategoryScaleOptions['ticks']> = {
        maxRotation: 0,
        autoSkipPadding: 24,
        callback: (position) => trend.points[Number(position)]?.night.slice('YYYY-'.length),
      };
      const configuration: ChartConfiguration<'line', (number | null)[], string> = {
        type: 'line',
        data: {
          labels: trend.points.map(({ night }) => night),
          datasets: [
            {
              label: trend.name,
              data: trend.points.map(({ value }) => (value === null ? null : value / divisor)),
              borderColor: palette['ok-edge'],
              backgroundColor: palette.ok,
              borderWidth: 1.5,
              pointRadius: 2.5,
            },
          ],
        },
        options: {
          ...BASE_OPTIONS,
          plugins: { legend: { display: false } },
          scales: {
            x: { ...xAxis, ticks: { ...xAxis.ticks, ...ticks } },
            y: { ...buildAxisOptions(palette, label), beginAtZero: true },
          },
        },
      };
      return [new Chart(canvas, configuration)];
    }),
  );
}

export function drawComparison(): void {
  const trials = readEmbeddedJson<ComparedSeries[]>('compare-data');
  if (trials === null) return;
  drawWithPalette((palette) =>
    [...document.querySelectorAll<HTMLCanvasElement>('canvas[data-compare]')].map((canvas) => {
      const isRateChart = canvas.dataset.compare === 'rate';
      const toPoints = ({ binNs, ok, p99 }: ComparedSeries): Point[] =>
        isRateChart
          ? ok.map((n, i) => ({ x: (i * binNs) / 1e9, y: (n * 1e9) / binNs }))
          : p99.map((ms, i) => ({ x: (i * binNs) / 1e9, y: ms }));
      const colours = [palette['ok-edge'], palette.info];
      const configuration: ChartConfiguration<'line', Point[]> = {
        type: 'line',
        data: {
          datasets: trials.map((trial, i) => ({
            label: trial.name,
            data: toPoints(trial),
            borderColor: colours[i] ?? palette.ink,
            // Keeps the lines distinguishable without colour.
            borderDash: i === 0 ? [] : [5, 3],
            borderWidth: 1.5,
            pointRadius: 0,
          })),
        },
        options: {
          ...BASE_OPTIONS,
          parsing: false,
          plugins: { legend: { labels: { color: palette.ink, boxHeight: 0, boxWidth: 26 } } },
          scales: {
            x: { type: 'linear', ...buildAxisOptions(palette, 's') },
            y: { ...buildAxisOptions(palette, isRateChart ? 'per second' : 'ms'), beginAtZero: true },
          },
        },
      };
      return new Chart(canvas, configuration);
    }),
  );
}

export interface RateChart {
  /** Adds a point: seconds since the trial began, operations per second, active faults. */
  add(second: number, rate: number, faults: number): void;
  /** Draws a vertical line at the time of a violation. */
  markViolation(second: number): void;
}

const POINTS_MAX = 600;

export function createRateChart(canvas: HTMLCanvasElement): RateChart {
  const points: Point[] = [];
  const faults: Point[] = [];
  const violation: Point[] = [];
  let current: Chart<'line', Point[]> | null = null;
  drawWithPalette((palette) => {
    current = new Chart<'line', Point[]>(canvas, {
      type: 'line',
      data: {
        datasets: [
          {
            label: 'operations per second',
            data: points,
            borderColor: palette['ok-edge'],
            borderWidth: 1.5,
            pointRadius: 0,
          },
          {
            label: 'active faults',
            data: faults,
            yAxisID: 'faults',
            stepped: true,
            fill: true,
            borderColor: palette.fault,
            backgroundColor: palette['fault-soft'],
            borderWidth: 1,
            pointRadius: 0,
          },
          {
            label: 'violation',
            data: violation,
            yAxisID: 'whole',
            order: -1,
            borderColor: palette.bad,
            backgroundColor: palette.bad,
            borderWidth: 2,
            pointRadius: 0,
          },
        ],
      },
      options: {
        ...BASE_OPTIONS,
        parsing: false,
        plugins: {
          legend: {
            labels: {
              color: palette.ink,
              boxHeight: 8,
              boxWidth: 20,
              filter: ({ text }) => text !== 'violation' || violation.length > 0,
            },
          },
        },
        scales: {
          x: { type: 'linear', ...buildAxisOptions(palette, 's') },
          y: { ...buildAxisOptions(palette), beginAtZero: true },
          faults: {
            position: 'right',
            min: 0,
            suggestedMax: 4,
            ...buildAxisOptions(palette),
            grid: { display: false },
          },
          // A hidden axis from 0 to 1, so that the violation's line spans the full height.
          whole: { display: false, min: 0, max: 1 },
        },
      },
    });
    return [current as unknown as Chart];
  });
  return {
    add(second, rate, activeFaults) {
      points.push({ x: second, y: rate });
      faults.push({ x: second, y: activeFaults });
      if (points.length > POINTS_MAX) {
        points.shift();
        faults.shift();
      }
      current?.update();
    },
    markViolation(second) {
      violation.push({ x: second, y: 0 }, { x: second, y: 1 });
      current?.update();
    },
  };
}

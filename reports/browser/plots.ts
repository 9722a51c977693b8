/**
 * Defines the charts of a trial's report (availability, rate, latency, clock offsets, commit lag): their titles, units
 * and Chart.js datasets. charts.ts draws them.
 */

import type { ChartDataset } from 'chart.js';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';
import type { Clocks } from '../trial/page-data/clocks.ts';
import type { PageRecord } from '../trial/page-data/page-data.ts';
import type { Point } from '../trial/page-data/series.ts';
import { operationNounOf } from '../wording.ts';

type Palette = { readonly [name in (typeof COLOURS | typeof OUTCOMES)[number]]: string };

/** `x` is in seconds. A null `y` is a gap in the line. */
export type Datum = { x: number; y: number | null };
export type Dataset = ChartDataset<'line' | 'scatter', Datum[]>;

export interface Plot {
  readonly title: string;
  /** Description for screen readers. */
  readonly description: string;
  readonly unit: string;
  /** For a logarithmic axis: the powers of ten at its ends. */
  readonly decades?: readonly [minExponent: number, maxExponent: number];
  /** A linear axis reaches at least this value. */
  readonly suggestedMax?: number;
  readonly datasets: (palette: Palette) => Dataset[];
}

const DASHES: readonly number[][] = [[], [6, 3], [2, 3], [9, 3, 2, 3], [4, 4], [1, 2], [12, 4]];
const COLOURS = ['ok', 'series-green', 'series-orange', 'series-pink', 'info', 'series-teal', 'muted'] as const;
const QUANTILES = ['p50', 'p95', 'p99', 'max'] as const;
const OUTCOMES = ['ok', 'fail', 'info'] as const;
const POINT_STYLES = { ok: 'circle', fail: 'crossRot', info: 'triangle' } as const;

export function buildPlots({ series, clocks }: Pick<PageRecord, 'series' | 'clocks'>): Plot[] {
  const { binNs, kinds, latency, availability, commitLag } = series;
  // All kinds of operation share one latency axis, so that their charts can be compared.
  const decades = findEnclosingDecades(kinds.flatMap(({ p50, max }) => [...p50, ...max]));
  const plots: (Plot | false)[] = [
    {
      title: 'Availability',
      description:
        'share of operations that the system answered, including compare-and-sets that found a different value',
      unit: '% answered',
      suggestedMax: 100,
      datasets: (palette) => [
        {
          ...buildLineDataset('answered', toStepLine(availability.percent, availability.binNs), palette.ok, 0),
          fill: 'origin',
          backgroundColor: `${palette.ok}33`,
        } as Dataset,
      ],
    },
    {
      title: 'Rate',
      description: 'operations completed per second',
      unit: 'per second',
      datasets: (palette) =>
        OUTCOMES.map((outcome, i) => {
          const rates = series[outcome].map((n) => (n * 1e9) / binNs);
          return buildLineDataset(outcome, toBinCentres(rates, binNs), palette[outcome], i);
        }),
    },
    {
      title: 'Latency of every operation',
      description: 'ok, fail and info operations, milliseconds on a logarithmic axis',
      unit: 'ms',
      decades: findEnclosingDecades(OUTCOMES.flatMap((outcome) => latency[outcome].map(([, ms]) => ms))),
      datasets: (palette) =>
        OUTCOMES.map((outcome) => ({
          type: 'scatter',
          label: outcome,
          data: toDataInSeconds(latency[outcome]),
          borderColor: palette[outcome],
          backgroundColor: palette[outcome],
          pointRadius: outcome === 'ok' ? 1.8 : 3.2,
          pointStyle: POINT_STYLES[outcome],
        })),
    },
    ...kinds.map(
      (kind): Plot => ({
        title: `Latency of ok answers: ${kind.f === null ? 'all other operations' : operationNounOf(kind.f)}`,
        description: 'percentiles over time, milliseconds on a logarithmic axis',
        unit: 'ms',
        decades,
        datasets: (palette) =>
          QUANTILES.map((name, i) =>
            buildLineDataset(name, toBinCentres(kind[name], kind.binNs), seriesColour(palette, i), i),
          ),
      }),
    ),
    hasClockOffsets(clocks) && {
      title: 'Clock offsets',
      description: 'offset of each node’s clock in milliseconds',
      unit: 'ms',
      datasets: (palette) =>
        Object.entries(clocks).map(([node, points], i) => {
          const data = points.map(([at, offset]) => ({ x: at / 1e9, y: offset / 1e6 }));
          return buildLineDataset(node, data, seriesColour(palette, i), i);
        }),
    },
    Object.keys(commitLag).length > 0 && {
      title: 'Commit lag',
      description: 'how many entries each node’s commit index lags behind the highest',
      unit: 'entries',
      datasets: (palette) =>
        Object.entries(commitLag).map(([node, points], i) => ({
          ...buildLineDataset(node, toDataInSeconds(points), seriesColour(palette, i), i),
          stepped: 'before',
        })),
    },
  ];
  return plots.filter((plot) => plot !== false);
}

export const hasClockOffsets = (clocks: Clocks): boolean =>
  Object.values(clocks).some((points) => points.some(([, offset]) => offset !== 0));

/** The powers of ten just below and above all values, so that even a constant has two numbers on its axis. */
function findEnclosingDecades(values: readonly (number | null)[]): readonly [number, number] {
  const exponents = values.flatMap((value) => (value === null ? [] : Math.log10(value)));
  if (exponents.length === 0) return [0, 1];
  const min = exponents.reduce((a, b) => Math.min(a, b));
  const max = exponents.reduce((a, b) => Math.max(a, b));
  return [Math.ceil(min) - 1, Math.floor(max) + 1];
}

const seriesColour = (palette: Palette, n: number): string => palette[COLOURS[n % COLOURS.length] ?? 'ok'];

const toDataInSeconds = (points: readonly Point[]): Datum[] => points.map(([ms, y]) => ({ x: ms / 1000, y }));

const toBinCentres = (values: readonly (number | null)[], binNs: number): Datum[] =>
  values.map((y, i) => ({ x: ((i + 0.5) * binNs) / 1e9, y }));

/** Each value holds from the start of its bin to the end. */
const toStepLine = (values: readonly (number | null)[], binNs: number): Datum[] =>
  values.flatMap((y, i) => [i, i + 1].map((edge) => ({ x: (edge * binNs) / 1e9, y })));

function buildLineDataset(label: string, data: Datum[], stroke: string, dashIndex: number): Dataset {
  const isBetweenGaps = (i: number): boolean => (data[i - 1]?.y ?? null) === null && (data[i + 1]?.y ?? null) === null;
  return {
    type: 'line',
    label: escapeInvisible(label),
    data,
    borderColor: stroke,
    backgroundColor: stroke,
    borderWidth: 1.6,
    borderDash: DASHES[dashIndex % DASHES.length] ?? [],
    // A value between two gaps has no line, so it gets a dash of its own.
    pointRadius: data.map((_, i) => (isBetweenGaps(i) ? 1.5 : 0)),
    pointBorderWidth: 1.6,
    pointStyle: 'line',
  };
}

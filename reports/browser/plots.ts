/** What the charts show: their titles, units and lines. */

import type { ChartDataset } from 'chart.js';
import { visible } from '../../runtime/visible.ts';
import type { Clocks } from '../trial/page-data/clocks.ts';
import type { PageRecord } from '../trial/page-data/page-data.ts';
import type { Point } from '../trial/page-data/series.ts';
import { verb } from '../wording.ts';

type Palette = { readonly [name in (typeof COLOURS | typeof OUTCOMES)[number]]: string };

/** `x` is in seconds. A null `y` is a gap in the line. */
export type Datum = { x: number; y: number | null };
export type Dataset = ChartDataset<'line' | 'scatter', Datum[]>;

export interface Plot {
  readonly title: string;
  /** Description for screen readers. */
  readonly about: string;
  readonly unit: string;
  /** For a logarithmic axis: the powers of ten at its ends. */
  readonly decades?: readonly [number, number];
  /** A linear axis reaches at least this value. */
  readonly top?: number;
  readonly datasets: (palette: Palette) => Dataset[];
}

const DASHES: readonly number[][] = [[], [6, 3], [2, 3], [9, 3, 2, 3], [4, 4], [1, 2], [12, 4]];
const COLOURS = ['ok', 'series-green', 'series-orange', 'series-pink', 'info', 'series-teal', 'muted'] as const;
const QUANTILES = ['p50', 'p95', 'p99', 'max'] as const;
const OUTCOMES = ['ok', 'fail', 'info'] as const;
const MARKS = { ok: 'circle', fail: 'crossRot', info: 'triangle' } as const;

export function plotsOf({ series, clocks }: Pick<PageRecord, 'series' | 'clocks'>): Plot[] {
  const { binNs, kinds, latency, availability, commitLag } = series;
  // All kinds share one axis, so that their charts can be compared.
  const decades = decadesOf(kinds.flatMap(({ p50, max }) => [...p50, ...max]));
  const plots: (Plot | false)[] = [
    {
      title: 'Availability',
      about: 'share of operations that the system answered, including compare-and-sets that found a different value',
      unit: '% answered',
      top: 100,
      datasets: (palette) => [
        {
          ...line('answered', steps(availability.percent, availability.binNs), palette.ok, 0),
          fill: 'origin',
          backgroundColor: `${palette.ok}33`,
        } as Dataset,
      ],
    },
    {
      title: 'Rate',
      about: 'operations completed per second',
      unit: 'per second',
      datasets: (palette) =>
        OUTCOMES.map((outcome, i) => {
          const rates = series[outcome].map((n) => (n * 1e9) / binNs);
          return line(outcome, binned(rates, binNs), palette[outcome], i);
        }),
    },
    {
      title: 'Latency of every operation',
      about: 'ok, fail and info operations, milliseconds on a logarithmic axis',
      unit: 'ms',
      decades: decadesOf(OUTCOMES.flatMap((outcome) => latency[outcome].map(([, ms]) => ms))),
      datasets: (palette) =>
        OUTCOMES.map((outcome) => ({
          type: 'scatter',
          label: outcome,
          data: inSeconds(latency[outcome]),
          borderColor: palette[outcome],
          backgroundColor: palette[outcome],
          pointRadius: outcome === 'ok' ? 1.8 : 3.2,
          pointStyle: MARKS[outcome],
        })),
    },
    ...kinds.map(
      (kind): Plot => ({
        title: `Latency of ok answers: ${kind.f === null ? 'all other operations' : verb(kind.f)}`,
        about: 'percentiles over time, milliseconds on a logarithmic axis',
        unit: 'ms',
        decades,
        datasets: (palette) =>
          QUANTILES.map((name, i) => line(name, binned(kind[name], kind.binNs), colour(palette, i), i)),
      }),
    ),
    clocksChanged(clocks) && {
      title: 'Clock offsets',
      about: 'offset of each node’s clock in milliseconds',
      unit: 'ms',
      datasets: (palette) =>
        Object.entries(clocks).map(([node, points], i) => {
          const data = points.map(([at, offset]) => ({ x: at / 1e9, y: offset / 1e6 }));
          return line(node, data, colour(palette, i), i);
        }),
    },
    Object.keys(commitLag).length > 0 && {
      title: 'Commit lag',
      about: 'how many entries each node’s commit index lags behind the highest',
      unit: 'entries',
      datasets: (palette) =>
        Object.entries(commitLag).map(([node, points], i) => ({
          ...line(node, inSeconds(points), colour(palette, i), i),
          stepped: 'before',
        })),
    },
  ];
  return plots.filter((plot) => plot !== false);
}

export const clocksChanged = (clocks: Clocks): boolean =>
  Object.values(clocks).some((points) => points.some(([, offset]) => offset !== 0));

/** The powers of ten just below and above all values, so that even a constant has two numbers on its axis. */
function decadesOf(values: readonly (number | null)[]): readonly [number, number] {
  const powers = values.flatMap((value) => (value === null ? [] : Math.log10(value)));
  if (powers.length === 0) return [0, 1];
  const least = powers.reduce((a, b) => Math.min(a, b));
  const most = powers.reduce((a, b) => Math.max(a, b));
  return [Math.ceil(least) - 1, Math.floor(most) + 1];
}

const colour = (palette: Palette, n: number): string => palette[COLOURS[n % COLOURS.length] ?? 'ok'];

const inSeconds = (points: readonly Point[]): Datum[] => points.map(([ms, y]) => ({ x: ms / 1000, y }));

const binned = (values: readonly (number | null)[], binNs: number): Datum[] =>
  values.map((y, i) => ({ x: ((i + 0.5) * binNs) / 1e9, y }));

/** Each value holds from the start of its bin to the end. */
const steps = (values: readonly (number | null)[], binNs: number): Datum[] =>
  values.flatMap((y, i) => [i, i + 1].map((edge) => ({ x: (edge * binNs) / 1e9, y })));

function line(label: string, data: Datum[], stroke: string, style: number): Dataset {
  const isAlone = (i: number): boolean => (data[i - 1]?.y ?? null) === null && (data[i + 1]?.y ?? null) === null;
  return {
    type: 'line',
    label: visible(label),
    data,
    borderColor: stroke,
    backgroundColor: stroke,
    borderWidth: 1.6,
    borderDash: DASHES[style % DASHES.length] ?? [],
    // A value between two gaps has no line, so it gets a dash of its own.
    pointRadius: data.map((_, i) => (isAlone(i) ? 1.5 : 0)),
    pointBorderWidth: 1.6,
    pointStyle: 'line',
  };
}

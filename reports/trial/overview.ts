import { diagnose } from '../../diagnosis/diagnose.ts';
import { showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { groupBy } from '../../history/lists.ts';
import type { Markup } from '../escape.ts';
import { renderTimeline } from '../static-timeline/picture.ts';
import type { Band } from '../static-timeline/timeline.ts';
import { chooseTimeScale, hasTimeUnit } from '../times.ts';
import { toBand } from './faults/selection.ts';
import type { ChartSeries } from './page-data/series.ts';
import type { TrialData } from './trial-data.ts';

const FAULTS_MAX = 400;
const ANOMALIES_MAX = 50;
/** Rates are not shown for records shorter than this. */
const MIN_DURATION_FOR_RATES_NS = 1e6;

/** Rates and latencies are meaningless if times are event positions or a few ticks of a logical clock. */
export function hasRates(data: TrialData): boolean {
  return hasTimeUnit(data) && data.trial.durationNs >= MIN_DURATION_FOR_RATES_NS;
}

/** Null if the record has no usable times. */
export function renderOverview(data: TrialData, series: ChartSeries): Markup | null {
  if (!hasRates(data)) return null;
  const faults = [...groupBy(diagnose(data).periods.slice(0, FAULTS_MAX), ({ kind }) => kind)].map(
    ([name, periods]) => ({
      name,
      blocks: periods.map(
        (period): Band => ({ ...toBand(period), ...(showsNoEffect(period) && { style: 'no-effect' }) }),
      ),
    }),
  );
  const layers = (['ok', 'info', 'fail'] as const).map((style) => ({ style, label: style, counts: series[style] }));
  const blocks = data.verdict.anomalies
    .slice(0, ANOMALIES_MAX)
    .map(({ at }): Band => ({ from: at, to: at, style: 'lost' }));
  const anomalies = blocks.length === 0 ? [] : [{ name: 'anomalies', blocks }];
  return renderTimeline({
    title: 'Faults and operations over time',
    lanes: [...faults, { histogram: { title: 'Operations', layers } }, ...anomalies],
    times: { from: 0, to: series.binNs * series.ok.length },
    scale: chooseTimeScale(data.trial.durationNs, data),
  });
}

/** Draws the whole of a trial without a violation: its faults, each node's roles, and the rate of operations. */

import { diagnose } from '../../diagnosis/diagnose.ts';
import { showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { type FaultPeriod, isStall } from '../../diagnosis/faults/periods.ts';
import { pluralize } from '../../runtime/text.ts';
import type { Markup } from '../escape.ts';
import { mergeFaultLabels } from '../fault-labels.ts';
import { renderTimeline } from '../static-timeline/picture.ts';
import type { Band, Block } from '../static-timeline/timeline.ts';
import { chooseTimeScale, hasTimeUnit } from '../times.ts';
import { toBand, toNamedBand } from './faults/selection.ts';
import { findHit } from './lanes/story.ts';
import { sortNodeNames } from './nodes/describe.ts';
import type { ChartSeries } from './page-data/series.ts';
import type { TrialData } from './trial-data.ts';

const FAULTS_MAX = 400;
const NODES_MAX = 12;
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
  const { spans } = diagnose(data);
  const periods = diagnose(data).periods.slice(0, FAULTS_MAX);
  const faults = [...Map.groupBy(periods, ({ kind }) => kind)].map(([name, ofKind]) => ({
    name,
    blocks: mergeFaultLabels(ofKind).map((period) => toBlock(data, period)),
  }));
  const nodes = sortNodeNames([...spans.keys()])
    .slice(0, NODES_MAX)
    .map((name) => ({
      name,
      spans: spans.get(name) ?? [],
      shades: periods.filter((period) => findHit(data, period, name) !== null).map(toBand),
    }));
  const hasRole = (name: string): boolean => nodes.some((lane) => lane.spans.some(({ role }) => role?.endsWith(name)));
  const notes = [
    hasRole('leader') && 'A leader is dark green.',
    hasRole('candidate') && 'A yellow role is a candidate.',
    nodes.some((lane) => lane.spans.some(({ gap }) => gap)) && 'A dotted role is unknown.',
    nodes.some(({ shades }) => shades.length > 0) && 'A fault tints the nodes that it hit.',
    periods.some(isStall) && 'A stall holds back syncs before a crash.',
    spans.size > nodes.length && `Not drawn: ${pluralize(spans.size - nodes.length, 'other node')}.`,
  ];
  const layers = (['ok', 'info', 'fail'] as const).map((style) => ({ style, label: style, counts: series[style] }));
  const blocks = data.verdict.anomalies
    .slice(0, ANOMALIES_MAX)
    .map(({ at }): Band => ({ from: at, to: at, style: 'lost' }));
  const anomalies = blocks.length === 0 ? [] : [{ name: 'anomalies', blocks }];
  return renderTimeline({
    title: 'Faults, roles and operations over time',
    lanes: [...faults, ...nodes, { histogram: { title: 'Operations', layers, binNs: series.binNs } }, ...anomalies],
    note: notes.filter(Boolean).join(' '),
    times: { from: 0, to: series.binNs * series.ok.length },
    scale: chooseTimeScale(data.trial.durationNs, data),
  });
}

function toBlock(data: TrialData, period: FaultPeriod): Block {
  if (showsNoEffect(period)) return { ...toNamedBand(period), style: 'no-effect', texts: ['no effect'] };
  const { nodes } = data.trial;
  const hit = nodes.filter((node) => findHit(data, period, node) !== null);
  const isAll = hit.length > 1 && hit.length === nodes.length;
  return {
    ...toNamedBand(period),
    texts: isAll
      ? [period.params.shape === 'ring' ? 'ring' : 'all nodes', 'all']
      : hit.length > 1
        ? [hit.join(', '), `${hit.length} nodes`]
        : hit,
  };
}

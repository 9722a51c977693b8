/** The /compare page: two trials side by side, or the list in which to tick them. */

import type { FaultRecord } from '../../history/trial-records.ts';
import { escapeScriptJson, html, type Markup } from '../../reports/escape.ts';
import { formatTrendValue } from '../../reports/nightly/trends.ts';
import { renderList, renderParagraph, renderSection, renderTable } from '../../reports/parts.ts';
import { formatTime } from '../../reports/times.ts';
import { joinWithAnd, pluralize, truncate } from '../../runtime/text.ts';
import { isImportedHistory } from '../../trial/imported/history-source.ts';
import { toFaultJson } from '../api/schemas.ts';
import { type ComparedTrial, compareTrials, type Measure } from '../compare.ts';
import type { TrialService } from '../trial-service.ts';
import { type Page, renderChartFigure, renderOutcome, renderTrialLink } from './layout.ts';
import { listTickedTrials, renderTrialsPage } from './trials.ts';

const FAULTS_SHOWN = 60;

export async function renderComparePage(trialService: TrialService, query: object): Promise<Page> {
  const [a, b, third] = listTickedTrials(query);
  if (a === undefined || b === undefined || third !== undefined)
    return renderTrialsPage(trialService, query, '/compare');
  const body = html`<h1>Two trials compared</h1>${await renderComparedTrials(trialService, a, b)}`;
  return { title: 'Compare', navigationPath: '/trials', body };
}

async function renderComparedTrials(trialService: TrialService, left: string, right: string): Promise<Markup> {
  const {
    a,
    b,
    spec: specDifferences,
    sameSchedule,
    measures,
    marks: coverageCounters,
  } = await compareTrials(trialService, left, right);
  const sides = Object.entries({ A: a, B: b });
  const chartData = sides.flatMap(([name, { series }]) =>
    series === null ? [] : { name, binNs: series.binNs, ok: series.ok, p99: series.p99 },
  );
  const untimed = sides.flatMap(([name, { series }]) => (series === null ? name : []));
  const differences = specDifferences.map(({ field, a: x, b: y }) => [html`<code>${field}</code>`, x, y]);
  const charts = [
    renderChartFigure('ok answers per second', html`data-compare="rate"`, 'ok answers per second, A and B'),
    renderChartFigure(
      'p99 latency of ok answers (ms)',
      html`data-compare="p99"`,
      '99th percentile of latency, A and B',
    ),
  ];
  const sections = [
    renderSection(
      'Spec',
      specDifferences.length === 0
        ? renderParagraph(
            isImportedHistory(a.trial) === isImportedHistory(b.trial)
              ? 'Both trials have the same spec.'
              : 'An uploaded history has no spec to compare.',
          )
        : renderTable('Differences between the specs', [{ title: 'field', kind: 'head' }, 'A', 'B'], differences),
    ),
    renderSection('Latency and rate', [
      untimed.length === 0
        ? null
        : renderParagraph(
            `Rates and latencies are unknown for ${joinWithAnd(untimed)}: the upload has no unit of time.`,
          ),
      chartData.length === 0
        ? null
        : html`<div class="charts js-only">${charts}</div><script type="application/json" id="compare-data">${escapeScriptJson(chartData)}</script>`,
      renderMeasureTable('Numbers', measures),
    ]),
    renderSection('Schedule', [
      sameSchedule === null
        ? null
        : renderParagraph(sameSchedule ? 'Both had the same schedule of faults.' : 'The schedules of faults differ.'),
      html`<div class="pair">${renderFaultList('A', a.faults)}${renderFaultList('B', b.faults)}</div>`,
    ]),
    coverageCounters.length === 0
      ? null
      : renderSection('Coverage', renderMeasureTable('Rare states reached', coverageCounters)),
  ];
  return html`<div class="pair">${renderVerdictCard('A', a)}${renderVerdictCard('B', b)}</div>${sections}`;
}

function renderVerdictCard(name: string, { trial, sentence }: ComparedTrial): Markup {
  return html`<section class="verdict ${trial.outcome ?? 'none'}">
<div class="verdict-line"><b>${name}</b> ${renderOutcome(trial.outcome, trial.state)}</div>
${renderParagraph(renderTrialLink(trial.id))}${renderParagraph(sentence === null ? 'Not judged.' : truncate(sentence.body, 400))}</section>`;
}

function renderFaultList(name: string, faults: readonly FaultRecord[] | null): Markup {
  if (faults === null)
    return html`<div><h3>${name}: unknown</h3><p>Faults are not read from an uploaded history.</p></div>`;
  const lines = faults.slice(0, FAULTS_SHOWN).map((fault) => {
    const { summary, tookEffect } = toFaultJson(fault);
    return html`<code>${formatTime(fault.startedAt)}</code> ${truncate(summary, 120)}${tookEffect ? '' : ' (no effect seen)'}`;
  });
  return html`<div><h3>${name}: ${pluralize(faults.length, 'fault')}</h3>${renderList(lines, 'plain')}</div>`;
}

function renderMeasureTable(label: string, measures: readonly Measure[]): Markup {
  return renderTable(
    label,
    [
      { title: label.toLowerCase(), kind: 'head' },
      ...['A', 'B', 'B to A'].map((title) => ({ title, kind: 'number' }) as const),
    ],
    measures
      .filter(({ a, b }) => a !== null || b !== null)
      .map(({ name, unit, a, b }) => [
        name,
        formatTrendValue(unit, a),
        formatTrendValue(unit, b),
        a === null || b === null || a === 0 ? '–' : `×${(b / a).toFixed(2)}`,
      ]),
  );
}

/** Two trials side by side. */

import { z } from 'zod';
import type { FaultRecord } from '../../history/trial-records.ts';
import { escapeScriptJson, html, type Markup } from '../../reports/escape.ts';
import { formatTrendValue } from '../../reports/nightly/trends.ts';
import { renderList, renderParagraph, renderSection, renderTable } from '../../reports/parts.ts';
import { formatTime } from '../../reports/times.ts';
import { pluralize, truncate } from '../../reports/wording.ts';
import { faultJson, trialParams } from '../api/schemas.ts';
import { type ComparedTrial, compare, type Measure } from '../compare.ts';
import { invalidRequest } from '../problem.ts';
import type { TrialService } from '../trial-service.ts';
import { chartFigure, outcome, type Page, trialLink } from './layout.ts';
import { trialTable } from './trial-table.ts';

const LATEST = 30;
const FAULTS_SHOWN = 60;

/** The trial list sends one `t` parameter per ticked checkbox. */
const querySchema = z.strictObject({
  t: z
    .union([z.string().transform((name) => [name]), z.array(z.string())])
    .pipe(z.array(trialParams.shape.trial).min(1).max(2, 'at most two trials can be compared'))
    .optional(),
});

export async function comparePage(trialService: TrialService, query: object): Promise<Page> {
  const parsed = querySchema.safeParse(query);
  if (!parsed.success) throw invalidRequest('query', parsed.error);
  const [a, b] = parsed.data.t ?? [];
  const body =
    a === undefined || b === undefined
      ? choose(trialService, a ?? null)
      : html`<h1>Two trials compared</h1>${await compared(trialService, a, b)}`;
  return { title: 'Compare', under: '/trials', body };
}

function choose(trialService: TrialService, first: string | null): Markup {
  const { listing } = trialService.parts;
  const trials = listing.page({}, LATEST).trials.filter(({ id }) => id !== first);
  return html`<h1>Compare ${first === null ? 'two trials' : html`${trialLink(first)} with …`}</h1>
<form method="get" action="/compare">${first === null ? null : html`<input type="hidden" name="t" value="${first}">`}
<p>Choose ${first === null ? 'two' : 'one'} of the latest. <button type="submit">Compare</button></p>
${trialTable(listing, trials, 'Latest trials', true)}</form>`;
}

async function compared(trialService: TrialService, left: string, right: string): Promise<Markup> {
  const { a, b, spec, sameSchedule, measures, marks } = await compare(trialService, left, right);
  const data = [a, b].map(({ trial, series }) => ({
    id: trial.id,
    binNs: series.binNs,
    ok: series.ok,
    p99: series.p99,
  }));
  const differences = spec.map(({ field, a: x, b: y }) => [html`<code>${field}</code>`, x, y]);
  const charts = [
    chartFigure('ok answers per second', html`data-compare="rate"`, 'ok answers per second, A and B'),
    chartFigure('p99 latency of ok answers (ms)', html`data-compare="p99"`, '99th percentile of latency, A and B'),
  ];
  const sections = [
    renderSection(
      'Spec',
      spec.length === 0
        ? renderParagraph('Both trials have the same spec.')
        : renderTable('Differences between the specs', [{ title: 'field', kind: 'head' }, 'A', 'B'], differences),
    ),
    renderSection('Latency and rate', [
      html`<div class="charts js-only">${charts}</div><script type="application/json" id="compare-data">${escapeScriptJson(data)}</script>`,
      measureTable('Numbers', measures),
    ]),
    renderSection('Schedule', [
      renderParagraph(sameSchedule ? 'Both had the same schedule of faults.' : 'The schedules of faults differ.'),
      html`<div class="pair">${faults('A', a.faults)}${faults('B', b.faults)}</div>`,
    ]),
    marks.length === 0 ? null : renderSection('Coverage', measureTable('Rare states reached', marks)),
  ];
  return html`<div class="pair">${side('A', a)}${side('B', b)}</div>${sections}`;
}

function side(name: string, { trial, sentence }: ComparedTrial): Markup {
  return html`<section class="verdict ${trial.outcome ?? 'none'}">
<div class="verdict-line"><b>${name}</b> ${outcome(trial.outcome, trial.state)}</div>
${renderParagraph(trialLink(trial.id))}${renderParagraph(sentence === null ? 'Not judged.' : truncate(sentence.body, 400))}</section>`;
}

function faults(name: string, all: readonly FaultRecord[]): Markup {
  const lines = all.slice(0, FAULTS_SHOWN).map((fault) => {
    const { summary, tookEffect } = faultJson(fault);
    return html`<code>${formatTime(fault.startedAt)}</code> ${truncate(summary, 120)}${tookEffect ? '' : ' (no effect seen)'}`;
  });
  return html`<div><h3>${name}: ${pluralize(all.length, 'fault')}</h3>${renderList(lines, 'plain')}</div>`;
}

function measureTable(label: string, all: readonly Measure[]): Markup {
  return renderTable(
    label,
    [
      { title: label.toLowerCase(), kind: 'head' },
      ...['A', 'B', 'B to A'].map((title) => ({ title, kind: 'number' }) as const),
    ],
    all.map(({ name, unit, a, b }) => [
      name,
      formatTrendValue(unit, a),
      formatTrendValue(unit, b),
      a === null || b === null || a === 0 ? '–' : `×${(b / a).toFixed(2)}`,
    ]),
  );
}

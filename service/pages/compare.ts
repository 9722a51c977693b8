/** Two trials side by side. */

import { z } from 'zod';
import type { FaultRecord } from '../../history/trial-records.ts';
import { html, type Markup, scriptJson } from '../../reports/escape.ts';
import { trendValue } from '../../reports/nightly/summary.ts';
import { table } from '../../reports/parts.ts';
import { moment } from '../../reports/times.ts';
import { count, shortened } from '../../reports/wording.ts';
import { faultJson, trialParams } from '../api/schemas.ts';
import { type ComparedTrial, compare, type Measure } from '../compare.ts';
import { invalidRequest } from '../problem.ts';
import type { TrialService } from '../trial-service.ts';
import { outcome, type Page, trialLink, trialTable } from './layout.ts';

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
  const trials = trialService.parts.listing.page({}, LATEST).trials.filter(({ id }) => id !== first);
  return html`<h1>Compare ${first === null ? 'two trials' : html`${trialLink(first)} with …`}</h1>
<form method="get" action="/compare">${first === null ? null : html`<input type="hidden" name="t" value="${first}">`}<p>Choose ${first === null ? 'two' : 'one'} of the latest. <button type="submit">Compare</button></p>${trialTable(trials, 'Latest trials', true)}</form>`;
}

async function compared(trialService: TrialService, left: string, right: string): Promise<Markup> {
  const { a, b, spec, sameSchedule, measures, marks } = await compare(trialService, left, right);
  const data = [a, b].map(({ trial, series }) => ({
    id: trial.id,
    binNs: series.binNs,
    ok: series.ok,
    p99: series.p99,
  }));
  return html`<div class="pair">${side('A', a)}${side('B', b)}</div>
<section><h2>Spec</h2>${
    spec.length === 0
      ? html`<p>Both trials have the same spec.</p>`
      : table(
          'Differences between the specs',
          [{ title: 'field', kind: 'head' }, 'A', 'B'],
          spec.map(({ field, a: x, b: y }) => [html`<code>${field}</code>`, x, y]),
        )
  }</section>
<section><h2>Latency and rate</h2><div class="charts js-only"><figure class="chart"><figcaption>ok answers per second</figcaption><div class="chart-box"><canvas data-compare="rate" role="img" aria-label="ok answers per second, A and B"></canvas></div></figure><figure class="chart"><figcaption>p99 latency of ok answers (ms)</figcaption><div class="chart-box"><canvas data-compare="p99" role="img" aria-label="99th percentile of latency, A and B"></canvas></div></figure></div><script type="application/json" id="compare-data">${scriptJson(data)}</script>
${measureTable('Numbers', measures)}</section>
<section><h2>Schedule</h2><p>${sameSchedule ? 'Both had the same schedule of faults.' : 'The schedules of faults differ.'}</p><div class="pair">${faults('A', a.faults)}${faults('B', b.faults)}</div></section>
${marks.length === 0 ? null : html`<section><h2>Coverage</h2>${measureTable('Rare states reached', marks)}</section>`}`;
}

function side(name: string, { trial, sentence }: ComparedTrial): Markup {
  return html`<section class="verdict ${trial.outcome ?? 'none'}"><div class="verdict-line"><b>${name}</b> ${outcome(trial.outcome, trial.state)}</div><p>${trialLink(trial.id)}</p><p>${sentence === null ? 'Not judged.' : shortened(sentence.body, 400)}</p></section>`;
}

function faults(name: string, all: readonly FaultRecord[]): Markup {
  return html`<div><h3>${name}: ${count(all.length)} faults</h3><ul class="plain">${all
    .slice(0, FAULTS_SHOWN)
    .map((fault) => {
      const { summary, tookEffect } = faultJson(fault);
      return html`<li><code>${moment(fault.startedAt)}</code> ${shortened(summary, 120)}${tookEffect ? '' : ' (no effect seen)'}</li>`;
    })}</ul></div>`;
}

function measureTable(label: string, all: readonly Measure[]): Markup {
  return table(
    label,
    [
      { title: label.toLowerCase(), kind: 'head' },
      ...['A', 'B', 'B to A'].map((title) => ({ title, kind: 'number' }) as const),
    ],
    all.map(({ name, unit, a, b }) => [
      name,
      trendValue(unit, a),
      trendValue(unit, b),
      a === null || b === null || a === 0 ? '–' : `×${(b / a).toFixed(2)}`,
    ]),
  );
}

/**
 * Renders the page that compares isolation levels. It is one self-contained HTML file that links to a report for each
 * example.
 */

import { loadPageStyle } from '../browser-bundle.ts';
import { html, type Markup } from '../escape.ts';
import { section } from '../parts.ts';
import { staticPage } from '../static-page.ts';
import { capital, count, listed, plural } from '../wording.ts';
import {
  countOf,
  isTested,
  isWeaker,
  levelWords,
  type Phenomenon,
  phenomenaOf,
  type SurveyedLevel,
  type SurveyedSystem,
} from './survey.ts';

export interface IsolationPage {
  readonly systems: readonly SurveyedSystem[];
  /** ISO date. */
  readonly date: string;
  /** The command that regenerates the page. */
  readonly command: string;
}

export function renderIsolationPage({ systems, date, command }: IsolationPage): string {
  const phenomena = phenomenaOf(systems);
  const title = `What isolation levels really allow: ${listed(systems.map((system) => system.title))}`;
  const transactions = systems.flatMap(({ levels }) => levels).reduce((sum, level) => sum + level.transactions, 0);
  const meanings = phenomena.map(
    (phenomenon) => html`<div><dt>${phenomenon.title}</dt><dd>${phenomenon.meaning}</dd></div>`,
  );
  const body = html`<main class="isolation">
<header><h1>${title}</h1>
<p>${count(transactions)} transactions ran concurrently at the levels that each database offers.
An anomaly is a result that no serial order explains. Each number counts anomalies and links to an example.
Each kind is either <span class="allowed">allowed</span> by the level, or <span class="forbidden">forbidden</span> by the level’s definition.</p></header>
${systems.map((system) => table(system, phenomena))}
${section('What the columns mean', html`<dl class="meanings">${meanings}</dl>`, 'meanings')}
${section('Examples', systems.map(examples), 'examples')}
<footer class="note"><p>${date}. A zero is not a guarantee: a test can show that an anomaly happens, but not that it never does.</p>
<p>Run it yourself: <code>${command}</code></p></footer>
</main>`;
  return staticPage(title, loadPageStyle('isolation'), body);
}

function table(system: SurveyedSystem, phenomena: readonly Phenomenon[]): Markup | null {
  const head = phenomena.map(({ title }) => html`<th scope="col" class="seen">${title}</th>`);
  const rows = system.levels.map((level) => {
    const cells = phenomena.map((phenomenon) => cell(system, level, phenomenon));
    return html`<tr><th scope="row">${capital(levelWords(level.name ?? 'all transactions'))}</th>${held(level)}${cells}</tr>`;
  });
  return section(
    system.title,
    html`<table class="survey"><thead><tr><th scope="col">Level</th><th scope="col">What held</th>${head}</tr></thead><tbody>${rows}</tbody></table>`,
  );
}

function held(level: SurveyedLevel): Markup {
  if (!isTested(level)) return html`<td class="held">${level.reasons[0] ?? 'not tested'}</td>`;
  const failure = isWeaker(level) ? `weaker than ${levelWords(level.promised)}` : level.reasons.join(' ');
  const less = level.outcome === 'violation' ? html`<span class="less">${failure}</span>` : null;
  return html`<td class="held">${capital(levelWords(level.held))}${less}</td>`;
}

function cell(system: SurveyedSystem, level: SurveyedLevel, phenomenon: Phenomenon): Markup {
  const { title, kinds } = phenomenon;
  const times = countOf(level, phenomenon);
  const findings = level.findings.filter(({ kind }) => kinds.includes(kind));
  const [example] = findings;
  if (example === undefined) return html`<td class="seen none" data-name="${title}">0</td>`;
  const judgement = findings.some(({ forbidden }) => forbidden) ? 'forbidden' : 'allowed';
  const label = `${title}: ${plural(times, 'time')}, ${judgement}`;
  const link = html`<a class="${judgement}" href="#${placeOf(system, level, example.kind)}" aria-label="${label}">${count(times)}</a>`;
  return html`<td class="seen" data-name="${title}">${link}</td>`;
}

function examples(system: SurveyedSystem): readonly (Markup | null)[] {
  return system.levels.map((level) =>
    level.findings.length === 0
      ? null
      : html`<h3>${system.title}, ${levelWords(level.name ?? 'all transactions')}</h3><ul class="examples">${level.findings.map(
          ({ kind, sentence, report }) =>
            html`<li id="${placeOf(system, level, kind)}">${sentence} <a href="${report}">Report</a></li>`,
        )}</ul>`,
  );
}

function placeOf(system: SurveyedSystem, level: SurveyedLevel, kind: string): string {
  return [system.name, level.name ?? 'all', kind].join('-').replace(/[^\w-]/g, '-');
}

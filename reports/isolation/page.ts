/**
 * Renders the page that compares isolation levels. It is one self-contained HTML file that links to a report for each
 * example.
 */

import { formatCount, joinWithAnd, pluralize } from '../../runtime/text.ts';
import { loadPageStyle } from '../browser-bundle.ts';
import { html, type Markup } from '../escape.ts';
import { renderSection } from '../parts.ts';
import { renderStaticPage } from '../static-page.ts';
import { capitalize } from '../wording.ts';
import {
  countOccurrences,
  formatLevelName,
  isTested,
  isWeakerThanClaimed,
  type Phenomenon,
  type SurveyedLevel,
  type SurveyedSystem,
  selectPhenomena,
} from './survey.ts';

export interface IsolationPage {
  readonly systems: readonly SurveyedSystem[];
  /** ISO date. */
  readonly date: string;
  /** The command that regenerates the page. */
  readonly command: string;
}

export function renderIsolationPage({ systems, date, command }: IsolationPage): string {
  const phenomena = selectPhenomena(systems);
  const title = `What isolation levels really allow: ${joinWithAnd(systems.map((system) => system.title))}`;
  const transactions = systems.flatMap(({ levels }) => levels).reduce((sum, level) => sum + level.transactions, 0);
  const meanings = phenomena.map(
    (phenomenon) => html`<div><dt>${phenomenon.title}</dt><dd>${phenomenon.meaning}</dd></div>`,
  );
  const body = html`<main class="isolation">
<header><h1>${title}</h1>
<p>${formatCount(transactions)} transactions ran concurrently at the levels that each database offers.
An anomaly is a result that no serial order explains. Each number counts anomalies and links to an example.
Each kind is either <span class="allowed">allowed</span> by the level, or <span class="forbidden">forbidden</span> by the level’s definition.</p></header>
${systems.map((system) => renderSurveyTable(system, phenomena))}
${renderSection('What the columns mean', html`<dl class="meanings">${meanings}</dl>`, 'meanings')}
${renderSection('Examples', systems.map(renderExamples), 'examples')}
<footer class="note"><p>${date}. A zero is not a guarantee: a test can show that an anomaly happens, but not that it never does.</p>
<p>Run it yourself: <code>${command}</code></p></footer>
</main>`;
  return renderStaticPage(title, loadPageStyle('isolation'), body);
}

function renderSurveyTable(system: SurveyedSystem, phenomena: readonly Phenomenon[]): Markup | null {
  const head = phenomena.map(({ title }) => html`<th scope="col" class="seen">${title}</th>`);
  const rows = system.levels.map((level) => {
    const cells = phenomena.map((phenomenon) => renderPhenomenonCell(system, level, phenomenon));
    return html`<tr><th scope="row">${capitalize(formatLevelName(level.name ?? 'all transactions'))}</th>${renderHeldLevelCell(level)}${cells}</tr>`;
  });
  return renderSection(
    system.title,
    html`<table class="survey"><thead><tr><th scope="col">Level</th><th scope="col">What held</th>${head}</tr></thead><tbody>${rows}</tbody></table>`,
  );
}

/**
 * Shows the strongest consistency model that the trials satisfied (`held`), and warns if it is weaker than the one that
 * the database claims for this level (`promised`).
 */
function renderHeldLevelCell(level: SurveyedLevel): Markup {
  if (!isTested(level)) return html`<td class="held">${level.reasons[0] ?? 'not tested'}</td>`;
  const failure = isWeakerThanClaimed(level)
    ? `weaker than ${formatLevelName(level.promised)}`
    : level.reasons.join(' ');
  const failureNote = level.outcome === 'violation' ? html`<span class="less">${failure}</span>` : null;
  return html`<td class="held">${capitalize(formatLevelName(level.held))}${failureNote}</td>`;
}

function renderPhenomenonCell(system: SurveyedSystem, level: SurveyedLevel, phenomenon: Phenomenon): Markup {
  const { title, kinds } = phenomenon;
  const occurrences = countOccurrences(level, phenomenon);
  const findings = level.findings.filter(({ kind }) => kinds.includes(kind));
  const [example] = findings;
  if (example === undefined) return html`<td class="seen none" data-name="${title}">0</td>`;
  const judgement = findings.some(({ forbidden }) => forbidden) ? 'forbidden' : 'allowed';
  const label = `${title}: ${pluralize(occurrences, 'time')}, ${judgement}`;
  const link = html`<a class="${judgement}" href="#${exampleAnchorOf(system, level, example.kind)}" aria-label="${label}">${formatCount(occurrences)}</a>`;
  return html`<td class="seen" data-name="${title}">${link}</td>`;
}

function renderExamples(system: SurveyedSystem): readonly (Markup | null)[] {
  return system.levels.map((level) =>
    level.findings.length === 0
      ? null
      : html`<h3>${system.title}, ${formatLevelName(level.name ?? 'all transactions')}</h3><ul class="examples">${level.findings.map(
          ({ kind, sentence, report }) =>
            html`<li id="${exampleAnchorOf(system, level, kind)}">${sentence} <a href="${report}">Report</a></li>`,
        )}</ul>`,
  );
}

function exampleAnchorOf(system: SurveyedSystem, level: SurveyedLevel, kind: string): string {
  return [system.name, level.name ?? 'all', kind].join('-').replace(/[^\w-]/g, '-');
}

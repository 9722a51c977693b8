/** The paginated trial list, filtered by query parameters. */

import { z } from 'zod';
import type { TrialListing } from '../../history/store/trial-listing.ts';
import { OUTCOMES } from '../../history/trial-records.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { renderParagraph } from '../../reports/parts.ts';
import { formatCount } from '../../runtime/text.ts';
import { listTrialChoices } from '../../trial/spec/choices.ts';
import { trialFilterFields } from '../api/trials.ts';
import type { TrialService } from '../trial-service.ts';
import { parseQuery, type QueryTexts, renderFilterForm, renderInputFilter, renderSelectFilter } from './filters.ts';
import type { Page } from './layout.ts';
import { renderTrialTable } from './trial-table.ts';

const PAGE_SIZE = 50;
const QUERY_FIELDS = { ...trialFilterFields, before: z.coerce.number().int().min(1).optional() };

export const NO_TRIALS = html`No trials yet: <a href="/start">start one</a>, or run <code>npx ordeal run</code>.`;

export function renderTrialsPage(trialService: TrialService, query: object): Page {
  const { listing } = trialService.parts;
  const { values, texts } = parseQuery(QUERY_FIELDS, query);
  const { before, ...filter } = values;
  texts.delete('before');
  const { trials, total, newer, next } = listing.page(
    { ...filter, omitsShrunkCopies: true },
    PAGE_SIZE,
    before ?? null,
  );
  const rangeText =
    trials.length === 0
      ? 'none'
      : `${formatCount(newer + 1)} to ${formatCount(newer + trials.length)} of ${formatCount(total)}`;
  const emptyMessage = renderParagraph(texts.size > 0 ? 'No trial matches these filters.' : NO_TRIALS);
  const body = html`<h1>Trials</h1>
${renderFilters(listing, texts)}
<form method="get" action="/compare">
<p class="list-head"><span>${rangeText}${texts.size > 0 ? ' that match' : ''}, newest first</span><button type="submit">Compare the two selected</button></p>
${trials.length === 0 ? emptyMessage : renderTrialTable(trialService, trials, 'Trials', true)}
</form>
<p class="pages">${newer > 0 ? html`<a href="${formatPageUrl(texts, null)}">newest</a>` : null}
${next === null ? null : html`<a rel="next" href="${formatPageUrl(texts, next)}">older →</a>`}</p>`;
  return { title: 'Trials', navigationPath: '/trials', body };
}

function renderFilters(listing: TrialListing, texts: QueryTexts): Markup {
  const { worlds, workloads, bugs } = listTrialChoices();
  return renderFilterForm('/trials', texts, [
    renderSelectFilter(texts, 'outcome', OUTCOMES),
    renderSelectFilter(texts, 'anomaly', listing.valuesOf('anomaly')),
    renderSelectFilter(texts, 'system', listing.valuesOf('system')),
    renderSelectFilter(texts, 'state', ['finished', 'running', 'unfinished']),
    renderSelectFilter(texts, 'world', worlds),
    renderSelectFilter(
      texts,
      'workload',
      workloads.map(({ name }) => name),
    ),
    renderSelectFilter(texts, 'bug', ['none', ...bugs.map(({ name }) => name)], 'planted bug'),
    renderInputFilter(texts, 'name', 'search', 'name contains'),
    renderInputFilter(texts, 'from', 'date'),
    renderInputFilter(texts, 'to', 'date'),
  ]);
}

function formatPageUrl(texts: QueryTexts, before: number | null): string {
  const query = new URLSearchParams([...texts]);
  if (before !== null) query.set('before', String(before));
  return query.size === 0 ? '/trials' : `/trials?${query}`;
}

/** The paginated trial list, filtered by query parameters. */

import { z } from 'zod';
import type { TrialListing } from '../../history/store/trial-listing.ts';
import { OUTCOMES } from '../../history/trial-records.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { renderParagraph } from '../../reports/parts.ts';
import { formatCount } from '../../reports/wording.ts';
import { listTrialChoices } from '../../trial/spec/choices.ts';
import { filterFields } from '../api/trials.ts';
import type { TrialService } from '../trial-service.ts';
import { choiceFilter, filterForm, type Given, parseQuery, typedFilter } from './filters.ts';
import type { Page } from './layout.ts';
import { trialTable } from './trial-table.ts';

const PAGE = 50;
const FIELDS = { ...filterFields, before: z.coerce.number().int().min(1).optional() };

export const NO_TRIALS = html`No trials yet: <a href="/start">start one</a>, or run <code>npx ordeal run</code>.`;

export function trialsPage({ parts: { listing } }: TrialService, query: object): Page {
  const { values, given } = parseQuery(FIELDS, query);
  const { before, ...filter } = values;
  given.delete('before');
  const { trials, total, newer, next } = listing.page({ ...filter, foldsShrunk: true }, PAGE, before ?? null);
  const shown =
    trials.length === 0
      ? 'none'
      : `${formatCount(newer + 1)} to ${formatCount(newer + trials.length)} of ${formatCount(total)}`;
  const nothing = renderParagraph(given.size > 0 ? 'No trial matches these filters.' : NO_TRIALS);
  const body = html`<h1>Trials</h1>
${filters(listing, given)}
<form method="get" action="/compare">
<p class="list-head"><span>${shown}${given.size > 0 ? ' that match' : ''}, newest first</span><button type="submit">Compare the two selected</button></p>
${trials.length === 0 ? nothing : trialTable(listing, trials, 'Trials', true)}
</form>
<p class="pages">${newer > 0 ? html`<a href="${address(given, null)}">newest</a>` : null}
${next === null ? null : html`<a rel="next" href="${address(given, next)}">older →</a>`}</p>`;
  return { title: 'Trials', under: '/trials', body };
}

function filters(listing: TrialListing, given: Given): Markup {
  const { worlds, workloads, bugs } = listTrialChoices();
  return filterForm('/trials', given, [
    choiceFilter(given, 'outcome', OUTCOMES),
    choiceFilter(given, 'anomaly', listing.valuesOf('anomaly')),
    choiceFilter(given, 'system', listing.valuesOf('system')),
    choiceFilter(given, 'state', ['finished', 'running', 'unfinished']),
    choiceFilter(given, 'world', worlds),
    choiceFilter(
      given,
      'workload',
      workloads.map(({ name }) => name),
    ),
    choiceFilter(given, 'bug', ['none', ...bugs.map(({ name }) => name)], 'planted bug'),
    typedFilter(given, 'name', 'search', 'name contains'),
    typedFilter(given, 'from', 'date'),
    typedFilter(given, 'to', 'date'),
  ]);
}

function address(given: Given, before: number | null): string {
  const query = new URLSearchParams([...given]);
  if (before !== null) query.set('before', String(before));
  return query.size === 0 ? '/trials' : `/trials?${query}`;
}

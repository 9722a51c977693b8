/** The paginated trial list, filtered by query parameters. */

import { z } from 'zod';
import type { TrialListing } from '../../history/store/trial-listing.ts';
import { OUTCOMES } from '../../history/trial-records.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { renderParagraph } from '../../reports/parts.ts';
import { formatSystemLabel } from '../../reports/tested-system.ts';
import { formatCount } from '../../runtime/text.ts';
import { listTrialChoices } from '../../trial/spec/choices.ts';
import { trialFilterFields } from '../api/trials.ts';
import type { TrialService } from '../trial-service.ts';
import {
  type Filters,
  formatUrl,
  parseFilters,
  renderFilterForm,
  renderHiddenFields,
  renderInputFilter,
  renderSelectFilter,
} from './filters.ts';
import { type Page, renderTrialLink } from './layout.ts';
import { renderMistakes } from './mistakes.ts';
import { renderTrialTable } from './trial-table.ts';

const PAGE_SIZE = 50;
const QUERY_FIELDS = { ...trialFilterFields, before: z.coerce.number().int().min(1).optional() };

export const NO_TRIALS = html`No trials yet: <a href="/start">start one</a>, or run <code>npx ordeal run</code>.`;

/** At /compare, the list asks for the trials to compare. Ticked trials stay ticked when it is filtered or paged. */
export function renderTrialsPage(
  trialService: TrialService,
  query: object,
  path: '/trials' | '/compare' = '/trials',
): Page {
  const { listing } = trialService.parts;
  const { values, ...filters } = parseFilters(QUERY_FIELDS, query);
  const { before, ...filter } = values;
  const { texts } = filters;
  texts.delete('before');
  const { trials, total, newer, next, previous } = listing.page(
    { ...filter, omitsShrunkCopies: true },
    PAGE_SIZE,
    before ?? null,
  );
  const tickedTrials = listTickedTrials(query).flatMap((id) => listing.findTrial(id) ?? []);
  const ticked = tickedTrials.map(({ id }) => id);
  const kept = new URLSearchParams(ticked.map((id): [string, string] => ['t', id]));
  const rows = [...tickedTrials.filter(({ id }) => !trials.some((trial) => trial.id === id)), ...trials];
  const toParameters = (cursor: number | null): [string, string][] => [
    ...(cursor === null ? texts : new Map(texts).set('before', String(cursor))),
  ];
  const formatPageUrl = (cursor: number | null): string => formatUrl(path, [...kept, ...toParameters(cursor)]);
  const rangeText =
    trials.length === 0
      ? 'none'
      : `${formatCount(newer + 1)} to ${formatCount(newer + trials.length)} of ${formatCount(total)}`;
  const emptyMessage = renderParagraph(texts.size > 0 ? 'No trial matches these filters.' : NO_TRIALS);
  const title = path === '/trials' ? 'Trials' : 'Compare two trials';
  const body = html`<h1>${title}</h1>
${path === '/trials' ? null : renderTickPrompt(ticked)}
${renderFilterForm(path, filters, renderFilters(listing, filters), kept)}
<form method="get" action="/compare">${renderHiddenFields(toParameters(before ?? null))}
<p class="list-head"><span>${rangeText}${texts.size > 0 ? ' that match' : ''}, newest first</span><button type="submit">Compare the two selected</button></p>
${rows.length === 0 ? null : renderTrialTable(trialService, rows, 'Trials', ticked)}
${trials.length === 0 ? emptyMessage : null}
</form>
<p class="pages"><span>${newer > 0 ? html`<a href="${formatPageUrl(null)}">newest</a> · <a rel="prev" href="${formatPageUrl(previous)}">← newer</a>` : null}</span>
${next === null ? null : html`<a rel="next" href="${formatPageUrl(next)}">older →</a>`}</p>`;
  return { title, navigationPath: '/trials', body, status: ticked.length > 2 ? 400 : filters.status };
}

/** The list sends one `t` parameter for each ticked checkbox. */
export const listTickedTrials = ({ t = [] }: { t?: unknown }): string[] => [t].flat().map(String);

function renderTickPrompt([first, ...others]: readonly string[]): Markup | null {
  if (first === undefined) return renderParagraph('Tick two trials.');
  if (others.length === 0) return renderParagraph(html`Tick the trial to compare with ${renderTrialLink(first)}.`);
  return renderMistakes([
    { field: null, message: `${others.length + 1} trials are ticked. Leave two of them ticked.` },
  ]);
}

function renderFilters(listing: TrialListing, filters: Filters): Markup[] {
  const { worlds, workloads, bugs } = listTrialChoices();
  const systems = listing
    .listSystems()
    .flatMap(({ system, systemName }) => formatSystemLabel(system, systemName) ?? []);
  return [
    renderSelectFilter(filters, 'outcome', OUTCOMES),
    renderSelectFilter(filters, 'anomaly', listing.listAnomalies()),
    renderSelectFilter(filters, 'system', systems),
    renderSelectFilter(filters, 'state', ['finished', 'running', 'unfinished']),
    renderSelectFilter(filters, 'world', worlds),
    renderSelectFilter(
      filters,
      'workload',
      workloads.map(({ name }) => name),
    ),
    renderSelectFilter(filters, 'bug', ['none', ...bugs.map(({ name }) => name)], 'planted bug'),
    renderInputFilter(filters, 'name', 'search', 'name contains'),
    renderInputFilter(filters, 'from', 'date'),
    renderInputFilter(filters, 'to', 'date'),
  ];
}
